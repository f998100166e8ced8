import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { ReplySink } from '@rfs/protocol/service';
import type { Caller, Decision, StateMachine } from '../namespace/index.js';

export interface PolicyGateDeps {
  readonly machine: Pick<StateMachine, 'tree'>;
  readonly clock: Clock;
  /** This namenode's settings name a source of policies. */
  readonly isRequired: boolean;
  /** Undefined when decisions are not audited. */
  readonly audit: ((operation: string, decision: Decision) => void) | undefined;
}

const NO_POLICIES = failure(
  'RetriableException',
  'The namenode has not got its first access policies yet, and serves only superusers. "rfs doctor" says why',
);

/** Prepares the calls to which access policies apply. */
export class PolicyGate {
  private readonly deps: PolicyGateDeps;
  private readonly nowMs: () => number;

  constructor(deps: PolicyGateDeps) {
    this.deps = deps;
    this.nowMs = () => deps.clock.nowMs();
  }

  appliesTo(caller: Caller): boolean {
    return !caller.superuser && (this.deps.isRequired || this.deps.machine.tree.authorizer !== undefined);
  }

  /** The caller with the facts that policies ask for. Refuses while the log has no policies. */
  admit(caller: Caller, address: string, observe?: (decision: Decision) => void): Caller | Failure {
    if (this.deps.machine.tree.authorizer === undefined) return NO_POLICIES;
    return caller.inCall({ address, nowMs: this.nowMs, observe });
  }

  /** Admits a call and runs it. Its decisions are audited when it is answered. */
  serve<Response>(
    caller: Caller,
    address: string,
    operation: string,
    sink: ReplySink<Response>,
    run: (caller: Caller, sink: ReplySink<Response>) => void,
  ): void {
    const { audit } = this.deps;
    const audited = audit && new AuditedCall(sink, (decision) => audit(operation, decision));
    const admitted = this.admit(caller, address, audited && ((decision) => audited.add(decision)));
    if (isFailure(admitted)) sink.fail(admitted);
    else run(admitted, audited ?? sink);
  }
}

/** A call may make a check several times: before it is proposed, when it is applied, and after a miss of a remote store. */
class AuditedCall<Response> implements ReplySink<Response> {
  readonly replyBytes?: (response: Uint8Array, stateId: number) => void;
  private readonly sink: ReplySink<Response>;
  private readonly audit: (decision: Decision) => void;
  private decisions: Map<string, Decision> | undefined;

  constructor(sink: ReplySink<Response>, audit: (decision: Decision) => void) {
    this.sink = sink;
    this.audit = audit;
    if (sink.replyBytes === undefined) return;
    this.replyBytes = (response, stateId) => {
      this.record(false);
      sink.replyBytes?.(response, stateId);
    };
  }

  add(decision: Decision): void {
    this.decisions ??= new Map();
    this.decisions.set(`${decision.request.access}${decision.request.path}`, decision);
  }

  reply(response: Response, stateId?: number): void {
    this.record(false);
    this.sink.reply(response, stateId);
  }

  fail(refusal: Failure, stateId?: number): void {
    this.record(true);
    this.sink.fail(refusal, stateId);
  }

  /** A denial in a call that has succeeded has only chosen between two answers. */
  private record(hasFailed: boolean): void {
    for (const decision of this.decisions?.values() ?? []) if (decision.allowed || hasFailed) this.audit(decision);
  }
}
