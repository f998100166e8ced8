import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { wrapAsRetriable } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, hasCallId, type ReplySink } from '@rfs/protocol/service';
import type { BlockManager } from '../blocks/index.js';
import { type Caller, type StateMachine, safeModeRefusal } from '../namespace/index.js';
import { retryCacheClientIdOf, retryOnRowMiss } from '../runtime/index.js';
import type { AuditLog } from './audit/audit-log.js';
import type { CallDeclarations, CallHandler, CallTraits, StartupSafeModeCheck } from './call-declaration.js';
import type { CallerResolver } from './caller-resolver.js';
import type { AccessPolicyCall } from './policy-gate.js';

export interface ClientCallDispatcherDeps {
  readonly machine: Pick<StateMachine, 'misses'>;
  readonly callers: CallerResolver;
}

export interface CallRecorders {
  /** Counts calls by user, method, job and directory. */
  readonly topCalls: { record(method: string, request: object, context: CallContext): void };
  /** Undefined when there is no audit log. */
  readonly audit: AuditLog | undefined;
}

export interface DispatchedCallContext extends CallContext {
  /** Replaces the handler of the method. */
  readonly handler?: CallHandler<ClientMethod, unknown>;
}

/** The declaration of a method, with the dependencies of its handler. */
interface BoundCall extends CallTraits {
  readonly handler: CallHandler<ClientMethod, unknown>;
  readonly deps: unknown;
}

/** Gives the handlers of one layer their dependencies. */
export function bindCallHandlers<Deps, Table extends CallDeclarations<Deps>>(
  deps: Deps,
  calls: Table,
): Record<keyof Table, BoundCall> {
  return Object.fromEntries(
    Object.entries(calls).map(([method, { route, target, audit, needsNoPolicies = false, handler }]) => [
      method,
      { route, target, audit, needsNoPolicies, handler, deps },
    ]),
  ) as Record<keyof Table, BoundCall>;
}

/**
 * Serves a call from this node's own state: identifies the caller, and runs the handler of the method. When a step of
 * the call misses a row of a remote store, the dispatcher starts that step again.
 */
export class ClientCallDispatcher {
  private readonly deps: ClientCallDispatcherDeps;
  /** PERF: this is a Map, because an object with many names is slower to look up. */
  private readonly calls: ReadonlyMap<string, BoundCall>;

  constructor(deps: ClientCallDispatcherDeps, calls: Record<ClientMethod, BoundCall>) {
    this.deps = deps;
    this.calls = new Map(Object.entries(calls));
  }

  serve(method: ClientMethod, request: unknown, context: DispatchedCallContext, sink: ReplySink<unknown>): void {
    const declared = this.calls.get(method) as BoundCall;
    const call = context.handler === undefined ? declared : { ...declared, handler: context.handler };
    const { deps } = this;
    const { user, groups, receivedMs } = context;
    const caller = groups === undefined ? deps.callers.cached(user, receivedMs) : deps.callers.make(user, groups);
    if (caller !== undefined) this.start(method, call, request, context, caller, sink);
    else deps.callers.resolve(user, (resolved) => this.start(method, call, request, context, resolved, sink), context);
  }

  private start(
    method: ClientMethod,
    call: BoundCall,
    request: unknown,
    context: CallContext,
    caller: Caller | Failure,
    sink: ReplySink<unknown>,
  ): void {
    const { machine, callers } = this.deps;
    const { handler, deps } = call;
    const resume = (step: () => void) => retryOnRowMiss(machine.misses, step, sink);
    if (isFailure(caller)) sink.fail(caller);
    else if (callers.gate?.appliesTo(caller) && !call.needsNoPolicies) {
      callers.gate.serve(caller, gatedCallOf(method, call, request, context), sink, (admitted, audited) =>
        resume(() => handler(deps, request as never, context, admitted, audited, resume)),
      );
    } else resume(() => handler(deps, request as never, context, caller, sink, resume));
  }
}

/** The methods that Ranger's audit records name after the HDFS operation of which they are a variant. */
const RANGER_NAMES: { readonly [M in ClientMethod]?: string } = { rename2: 'rename', rfsAdoptReplicas: 'recoverLease' };

/** A call as Ranger's audit records describe it. */
export function gatedCallOf(
  method: ClientMethod,
  { audit, target }: CallTraits,
  request: unknown,
  context: CallContext,
): AccessPolicyCall {
  const rule = audit === 'NONE' ? undefined : audit;
  return {
    name: typeof rule?.command === 'string' ? rule.command : (RANGER_NAMES[method] ?? method),
    callerContext: context.callerContext,
    address: context.clientAddress,
    path: () => (typeof target === 'function' ? target(request).path : rule?.source?.(request, undefined)) ?? '',
  };
}

/** Counts a call. Returns the sink that writes its result to the audit log. */
export function countAndAuditCall<Response>(
  { topCalls, audit }: CallRecorders,
  method: ClientMethod,
  rule: CallTraits['audit'],
  request: object,
  context: CallContext,
  sink: ReplySink<Response>,
): ReplySink<Response> {
  topCalls.record(method, request, context);
  return audit === undefined ? sink : audit.watch(rule, request, context, sink);
}

/**
 * Refuses a change while the startup safe mode is on. Clients retry automatically (RetriableException), because this
 * safe mode ends automatically. Safe mode that was turned on by command is checked when the change is applied.
 */
export function createStartupSafeModeCheck(
  blocks: BlockManager,
  machine: StateMachine,
  clock: Clock,
): StartupSafeModeCheck {
  return (what, call) => {
    if (!blocks.safeMode.startup) return undefined;
    const wasExecuted =
      call &&
      hasCallId(call.context) &&
      machine.wasExecuted(retryCacheClientIdOf(call.context), call.context.callId, [call.kind]);
    return wasExecuted ? undefined : wrapAsRetriable(safeModeRefusal(what(), blocks.safeModeTip(clock.monotonicMs())));
  };
}
