import type { Failure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, hasCallId, type ReplySink } from '@rfs/protocol/service';
import type { Admitted, Dispatcher, Handler } from '../../clients/index.js';
import type { Group } from '../../consensus/replicator/index.js';
import { type Federation, NOT_HERE, type StateMachine } from '../../namespace/index.js';
import { callOf, isChange } from '../../routing/index.js';
import { retryIdOf } from '../../runtime/index.js';
import { isUnreachable } from '../links/index.js';
import { ANY_EPOCH } from './parts.js';
import { type PathFinder, type Plan, type PlannedContext, planOf } from './plan.js';

export interface OwnershipGateDeps {
  readonly machine: StateMachine;
  readonly find: PathFinder;
  readonly group: Pick<Group, 'readIndex'>;
  /** Answers from this group's state. */
  readonly dispatcher: Pick<Dispatcher, 'serve' | 'serveIf'>;
  /** The handler of a rename or a delete that changes several groups. */
  readonly coordinated: (method: ClientMethod) => Handler<ClientMethod, unknown>;
  /** Says why this nameservice cannot take the newest mount table; undefined if it can. */
  readonly outdated: () => string | undefined;
  /** Gets the path of each call that this nameservice answers. */
  readonly count: (path: readonly string[]) => void;
  /** Calls `done` when all groups have the root group's shared attributes, or with the reason why one has not. */
  readonly whenPublished: (done: (refusal: Failure | undefined) => void) => void;
}

/**
 * Stands between the router and the dispatcher, once there is a mount table. It refuses with `NOT_HERE` what this nameservice must not answer by the state
 * from which it would answer. For a change `apply` checks that again.
 */
export class OwnershipGate {
  private readonly deps: OwnershipGateDeps;

  constructor(deps: OwnershipGateDeps) {
    this.deps = deps;
  }

  serve(method: ClientMethod, request: unknown, context: CallContext, sink: ReplySink<unknown>): void {
    const { dispatcher } = this.deps;
    const { target } = callOf(method);
    if (context.partEpoch !== ANY_EPOCH)
      dispatcher.serveIf(method, request, sink, () => this.admit(method, request, context, sink));
    else if (target === 'ANY' || target === 'ALL') dispatcher.serve(method, request, context, sink);
    else this.serveRemembered(method, request, context, sink);
  }

  /** The search for the answer to a repeated call. It must not carry the call out, even if the path is back here. */
  private serveRemembered(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
  ): void {
    const { machine, group, dispatcher } = this.deps;
    const admit = () => (machine.wasCarriedOut(retryIdOf(context), context.callId) ? { context, sink } : NOT_HERE);
    group.readIndex({
      readable: () => dispatcher.serveIf(method, request, sink, admit),
      refused: (refusal) => sink.fail(refusal),
    });
  }

  private admit(
    method: ClientMethod,
    request: unknown,
    context: PlannedContext,
    sink: ReplySink<unknown>,
  ): Admitted | Failure {
    const { machine, find, coordinated, whenPublished } = this.deps;
    const federation = machine.federation as Federation;
    const { planned } = context;
    const isPlanned = planned?.federation === federation && planned.request === request;
    const plan = isPlanned ? planned.plan : planOf(federation, find, method, request);
    if (!admits(federation, plan, context) || isUnsearched(plan, method, context)) {
      const reason = this.deps.outdated();
      return reason === undefined ? NOT_HERE : failure('RetriableException', reason, 'OUTDATED_NAMESERVICE');
    }
    if (plan.kind === 'COORDINATOR') return { context, sink, handler: coordinated(method) };
    if ('path' in plan && plan.path !== undefined) this.deps.count(plan.path);
    // A handler may read later, when the entries are gone.
    const isLostNow = (): boolean => {
      const now = machine.federation as Federation;
      return now.table !== federation.table && !admits(now, planOf(now, find, method, request), context);
    };
    let wasLost: boolean | undefined;
    const isLost = (): boolean => wasLost ?? isLostNow();
    const onRead = (): void => {
      wasLost = isLostNow();
    };
    const changes = isChange(callOf(method).route);
    const { replyBytes } = sink;
    const checked: ReplySink<unknown> = {
      reply: (response, stateId) => {
        if (changes && changesShared(federation, plan, method)) {
          whenPublished((refusal) => (refusal === undefined ? sink.reply(response, stateId) : sink.fail(refusal)));
        } else if (!changes && isLost()) sink.fail(NOT_HERE);
        else sink.reply(response, stateId);
      },
      ...(replyBytes && {
        replyBytes: (bytes, stateId) => (isLost() ? sink.fail(NOT_HERE) : replyBytes.call(sink, bytes, stateId)),
      }),
      fail: (refusal, stateId) => sink.fail(!isUnreachable(refusal) && isLost() ? NOT_HERE : refusal, stateId),
    };
    return { context: plan.kind === 'GATHER' ? { ...context, onRead } : context, sink: checked };
  }
}

function admits(federation: Federation, plan: Plan, { partEpoch, isPart }: CallContext): boolean {
  if (plan.kind === 'ANY') return true;
  if (partEpoch !== undefined && partEpoch !== federation.epoch) {
    const path = isPart && 'path' in plan ? plan.path : undefined;
    if (path === undefined || partEpoch > federation.epoch || federation.changedEpochOf(path) > partEpoch) return false;
  }
  switch (plan.kind) {
    case 'COORDINATOR':
      return federation.self === ROOT_GROUP;
    case 'LOCATE':
      // No group has it, and the handler says so in the words of HDFS.
      return partEpoch !== undefined;
    case 'GATHER':
      return partEpoch !== undefined && !federation.isFrozen(plan.path, plan.reach);
    case 'OWNER':
      return plan.owner === federation.self && (plan.path === undefined || !federation.isFrozen(plan.path, plan.reach));
  }
}

/** True for a repeated change from a namenode that has no mount table yet. It has not asked the former owners for their answer. */
function isUnsearched(plan: Plan, method: ClientMethod, context: CallContext): boolean {
  if (context.retryCount <= 0 || context.partEpoch !== undefined || plan.kind === 'ANY') return false;
  return isChange(callOf(method).route) && hasCallId(context);
}

/** True for a change that the other groups copy from the root group. */
function changesShared(federation: Federation, plan: Plan, method: ClientMethod): boolean {
  if (plan.kind !== 'OWNER') return false;
  if (plan.path === undefined) return callOf(method).target === 'SHARED';
  return plan.reach === 'ATTRIBUTES' && federation.sharedAt(plan.path) !== undefined;
}
