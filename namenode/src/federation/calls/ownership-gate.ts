import { type Failure, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, hasCallId, type ReplySink } from '@rfs/protocol/service';
import type { CallHandler, DispatchedCallContext, ServeCall } from '../../clients/index.js';
import type { RaftGroup } from '../../consensus/replicator/index.js';
import { type FederationState, type StateMachine, WRONG_NAMESERVICE_REFUSAL } from '../../namespace/index.js';
import { callTraitsOf, isMutatingRoute } from '../../routing/index.js';
import { retryCacheClientIdOf, retryOnRowMiss } from '../../runtime/index.js';
import { isLeaderUnreachable } from '../links/index.js';
import { type CallRoutingPlan, type InodePathFinder, planCallRouting } from './routing-plan.js';
import { ANY_MOUNT_TABLE_EPOCH } from './scatter.js';

export interface NameserviceOwnershipGateDeps {
  readonly machine: StateMachine;
  readonly find: InodePathFinder;
  readonly group: Pick<RaftGroup, 'readIndex'>;
  /** The handler of a rename or a delete that changes several nameservices. */
  readonly coordinated: (method: ClientMethod) => CallHandler<ClientMethod, unknown>;
  /** Returns the reason why this nameservice cannot install the newest mount table; undefined if it can. */
  readonly outdated: () => string | undefined;
  /** Records the path of each call that this nameservice serves. */
  readonly count: (path: readonly string[]) => void;
  /**
   * Calls `done` once all nameservices have the root group's shared attributes, or with the reason why one does not.
   */
  readonly whenPublished: (done: (refusal: Failure | undefined) => void) => void;
}

/** A call that this nameservice may serve. */
interface AdmittedCall {
  readonly context: DispatchedCallContext;
  readonly sink: ReplySink<unknown>;
}

/**
 * Checks ownership, once a mount table exists. Fails a call with `WRONG_NAMESERVICE_REFUSAL` if,
 * in the state that would serve the call, this nameservice does not own the target. For writes, `apply` repeats the
 * check.
 */
export class NameserviceOwnershipGate {
  private readonly deps: NameserviceOwnershipGateDeps;

  constructor(deps: NameserviceOwnershipGateDeps) {
    this.deps = deps;
  }

  /** Passes a call to `serve`, or refuses it. */
  admit(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
    serve: ServeCall,
  ): void {
    const { machine, group } = this.deps;
    const { target } = callTraitsOf(method);
    const isLookup = context.partEpoch === ANY_MOUNT_TABLE_EPOCH;
    const attempt = (): void => {
      const admitted = isLookup ? this.checkExecuted(context, sink) : this.checkOwned(method, request, context, sink);
      if (isFailure(admitted)) sink.fail(admitted);
      else serve(method, request, admitted.context, admitted.sink);
    };
    const check = (): void => retryOnRowMiss(machine.misses, attempt, sink);
    if (!isLookup) check();
    else if (target === 'ANY' || target === 'ALL') serve(method, request, context, sink);
    else group.readIndex({ readable: check, refused: (refusal) => sink.fail(refusal) });
  }

  /** Admits a retry cache lookup. The call must not be executed, even if this nameservice owns the path again. */
  private checkExecuted(context: CallContext, sink: ReplySink<unknown>): AdmittedCall | Failure {
    const wasExecuted = this.deps.machine.wasExecuted(retryCacheClientIdOf(context), context.callId);
    return wasExecuted ? { context, sink } : WRONG_NAMESERVICE_REFUSAL;
  }

  private checkOwned(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
  ): AdmittedCall | Failure {
    const { machine, find, coordinated, whenPublished } = this.deps;
    const federation = machine.federation as FederationState;
    const plan = planCallRouting(federation, find, method, request);
    if (!admits(federation, plan, context) || isUnsearched(plan, method, context)) {
      const reason = this.deps.outdated();
      return reason === undefined
        ? WRONG_NAMESERVICE_REFUSAL
        : failure('RetriableException', reason, 'OUTDATED_NAMESERVICE');
    }
    if (plan.kind === 'COORDINATOR') return { context: { ...context, handler: coordinated(method) }, sink };
    if ('path' in plan && plan.path !== undefined) this.deps.count(plan.path);
    // A handler may read asynchronously, after the entries have moved to another nameservice.
    const isLostNow = (): boolean => {
      const now = machine.federation as FederationState;
      return now.table !== federation.table && !admits(now, planCallRouting(now, find, method, request), context);
    };
    let wasLost: boolean | undefined;
    const isLost = (): boolean => wasLost ?? isLostNow();
    const onRead = (): void => {
      wasLost = isLostNow();
    };
    const changes = isMutatingRoute(callTraitsOf(method).route);
    const checked: ReplySink<unknown> = {
      reply: (response, stateId) => {
        if (changes && changesShared(federation, plan, method)) {
          whenPublished((refusal) => (refusal === undefined ? sink.reply(response, stateId) : sink.fail(refusal)));
        } else if (!changes && isLost()) sink.fail(WRONG_NAMESERVICE_REFUSAL);
        else sink.reply(response, stateId);
      },
      fail: (refusal, stateId) =>
        sink.fail(!isLeaderUnreachable(refusal) && isLost() ? WRONG_NAMESERVICE_REFUSAL : refusal, stateId),
    };
    return { context: plan.kind === 'GATHER' ? { ...context, onRead } : context, sink: checked };
  }
}

function admits(federation: FederationState, plan: CallRoutingPlan, { partEpoch, isPart }: CallContext): boolean {
  if (plan.kind === 'ANY') return true;
  if (partEpoch !== undefined && partEpoch !== federation.epoch) {
    const path = isPart && 'path' in plan ? plan.path : undefined;
    if (path === undefined || partEpoch > federation.epoch || federation.changedEpochOf(path) > partEpoch) return false;
  }
  switch (plan.kind) {
    case 'COORDINATOR':
      return federation.self === ROOT_GROUP;
    case 'LOCATE':
      // No nameservice has the inode or block, so let the handler return HDFS's error.
      return partEpoch !== undefined;
    case 'GATHER':
      return partEpoch !== undefined && !federation.isFrozen(plan.path, plan.reach);
    case 'OWNER':
      return plan.owner === federation.self && (plan.path === undefined || !federation.isFrozen(plan.path, plan.reach));
  }
}

/**
 * True for a retried write from a namenode that has no mount table yet, and so has not checked the retry caches of the
 * former owners.
 */
function isUnsearched(plan: CallRoutingPlan, method: ClientMethod, context: CallContext): boolean {
  if (context.retryCount <= 0 || context.partEpoch !== undefined || plan.kind === 'ANY') return false;
  return isMutatingRoute(callTraitsOf(method).route) && hasCallId(context);
}

/** True for a write that the other nameservices copy from the root group. */
function changesShared(federation: FederationState, plan: CallRoutingPlan, method: ClientMethod): boolean {
  if (plan.kind !== 'OWNER') return false;
  if (plan.path === undefined) return callTraitsOf(method).target === 'SHARED';
  return plan.reach === 'ATTRIBUTES' && federation.sharedAt(plan.path) !== undefined;
}
