import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { ReplySink } from '@rfs/protocol/service';
import { Access, type AccessDecision, type Caller, type StateMachine } from '../namespace/index.js';

/** What the audit log says about a call, besides its decisions. */
export interface AuditedOperation {
  /** The name of the call in HDFS's audit log. */
  readonly name: string;
  /** Hadoop's CallerContext, which names the job or the query. */
  readonly callerContext?: string | undefined;
}

/** A call to which the policies apply. */
export interface AccessPolicyCall extends AuditedOperation {
  readonly address: string;
  /** The path in the request; empty if it has none. Only a refusal needs it. */
  readonly path: () => string;
}

export interface AccessPolicyGateDeps {
  readonly machine: Pick<StateMachine, 'tree'>;
  readonly clock: Clock;
  /** True if this namenode's configuration names a source of policies. */
  readonly isRequired: boolean;
  /** Undefined when decisions are not audited. */
  readonly audit: ((operation: AuditedOperation, decision: AccessDecision) => void) | undefined;
}

const NO_POLICIES = failure(
  'RetriableException',
  'The namenode has not loaded the access policies yet, and serves only superusers. Run "rfs doctor" to find the cause',
);

/** Prepares the calls to which access policies apply. */
export class AccessPolicyGate {
  /** Also takes the decisions of worker threads. */
  readonly audit: AccessPolicyGateDeps['audit'];
  private readonly deps: AccessPolicyGateDeps;
  private readonly nowMs: () => number;

  constructor(deps: AccessPolicyGateDeps) {
    this.deps = deps;
    this.audit = deps.audit;
    this.nowMs = () => deps.clock.nowMs();
  }

  /** True while this namenode's settings name a source of policies, and the log has none yet. */
  get awaitsPolicies(): boolean {
    return this.deps.isRequired && this.deps.machine.tree.authorizer === undefined;
  }

  appliesTo(caller: Caller): boolean {
    return !caller.superuser && (this.deps.isRequired || this.deps.machine.tree.authorizer !== undefined);
  }

  /** Admits a read that does not pass the dispatcher. Only its denials are audited. */
  admitRead(caller: Caller, address: string, name: string): Caller | Failure {
    return this.admit(caller, address, this.deps.audit && ((decision) => this.auditDenial(name, decision)));
  }

  /** Writes a decision to the audit log if it denies. */
  auditDenial(name: string, decision: AccessDecision): void {
    if (!decision.allowed) this.deps.audit?.({ name }, decision);
  }

  /** Admits a call and runs it. Its decisions are audited when it completes. */
  serve<Response>(
    caller: Caller,
    call: AccessPolicyCall,
    sink: ReplySink<Response>,
    run: (caller: Caller, sink: ReplySink<Response>) => void,
  ): void {
    const { audit } = this.deps;
    const audited =
      audit &&
      new AuditedCall(
        sink,
        (decision) => audit(call, decision),
        () => this.refusalOf(caller, call),
      );
    const admitted = this.admit(caller, call.address, audited && ((decision) => audited.add(decision)));
    if (isFailure(admitted)) sink.fail(admitted);
    else run(admitted, audited ?? sink);
  }

  /** Adds to the caller the attributes that policies evaluate. Refuses while the log has no policies. */
  private admit(caller: Caller, address: string, observe?: (decision: AccessDecision) => void): Caller | Failure {
    if (this.deps.machine.tree.authorizer === undefined) return NO_POLICIES;
    return caller.inCall({ address, nowMs: this.nowMs, observe });
  }

  /** The record of a refusal that no policy decided, as for a non-owner. Ranger logs it as a denial of `execute`. */
  private refusalOf({ user, groups }: Caller, call: AccessPolicyCall): AccessDecision {
    const path = call.path();
    const subject = { path, owner: '', isFile: false, access: Access.EXECUTE };
    const request = { user, groups, address: call.address, timeMs: this.nowMs(), ...subject };
    return { request, resource: path, allowed: false, verdict: undefined };
  }
}

/** A call may make a check several times: before it is proposed, when it is applied, and after a miss of a remote store. */
class AuditedCall<Response> implements ReplySink<Response> {
  private readonly sink: ReplySink<Response>;
  private readonly audit: (decision: AccessDecision) => void;
  private readonly refusal: () => AccessDecision;
  private decisions: Map<string, AccessDecision> | undefined;

  /** @param refusal makes the record for a call that is refused although none of its decisions denies */
  constructor(sink: ReplySink<Response>, audit: (decision: AccessDecision) => void, refusal: () => AccessDecision) {
    this.refusal = refusal;
    this.sink = sink;
    this.audit = audit;
  }

  add(decision: AccessDecision): void {
    this.decisions ??= new Map();
    this.decisions.set(`${decision.request.access}${decision.request.path}\0${decision.resource}`, decision);
  }

  reply(response: Response, stateId?: number): void {
    this.record(false);
    this.sink.reply(response, stateId);
  }

  fail(refusal: Failure, stateId?: number): void {
    this.record(refusal.code === 'AccessControlException');
    this.sink.fail(refusal, stateId);
  }

  private record(isRefused: boolean): void {
    let hasDenial = false;
    for (const decision of this.decisions?.values() ?? []) {
      hasDenial ||= !decision.allowed;
      this.audit(decision);
    }
    if (isRefused && !hasDenial) this.audit(this.refusal());
  }
}
