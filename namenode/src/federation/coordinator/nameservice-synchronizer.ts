import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { refusalError } from '@rfs/protocol/exceptions';
import type { SetPoliciesCommand } from '../../generated/command.js';
import type { GroupStatusProto } from '../../generated/federation.js';
import type { Nameservice } from '../../generated/mounts.js';
import {
  checkMountTableCurrent,
  type FederationState,
  federationWideAttributes,
  rangerPoliciesOf,
  removedNameserviceRefusal,
  type StateMachine,
} from '../../namespace/index.js';
import {
  readRowsOrRefusal,
  runTaskLoop,
  SleepingTasks,
  settleTask,
  type Task,
  waitForCallback,
} from '../../runtime/index.js';
import {
  type FederationRpcMethod,
  type FederationRpcRequest,
  type FederationRpcResponse,
  isLeaderUnreachable,
  type NameserviceLeaderCache,
  unreachableNameserviceRefusal,
} from '../links/index.js';
import type { FederationParticipant } from '../participant.js';

/** The interval between status requests to each nameservice, and the shorter interval after a failure. */
const POLL_MS = 1000;
const RETRY_MS = 100;

export interface NameserviceSynchronizerDeps {
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaders: NameserviceLeaderCache;
  /** The root group's own participant. */
  readonly participant: Pick<FederationParticipant, 'call' | 'members' | 'onGroupStatus'>;
  /**
   * True until the root group has loaded its first access policies. The other nameservices keep theirs in the meantime.
   */
  readonly awaitsPolicies: () => boolean;
}

/** The coordinator's view of one nameservice. */
export interface PolledNameserviceState {
  /** The last status that the nameservice returned. */
  status: GroupStatusProto | undefined;
  /** The error of the last request; undefined if the request succeeded. */
  problem: Failure | undefined;
}

/**
 * Distributes the mount table, the shared attributes and the access policies to every nameservice, and polls their
 * status.
 */
export class NameserviceSynchronizer {
  /** Indexed by nameservice number. */
  readonly states: PolledNameserviceState[] = [];
  private readonly deps: NameserviceSynchronizerDeps;
  private readonly reported: (nameservice: number, status: GroupStatusProto) => void;
  private readonly pollers: SleepingTasks;
  /** The tasks that wait for the next status of any nameservice. */
  private readonly listeners: SleepingTasks;
  private closed = false;

  /** `reported` is called with every status of a nameservice that has the newest mount table. */
  constructor(deps: NameserviceSynchronizerDeps, reported: NameserviceSynchronizer['reported']) {
    this.deps = deps;
    this.reported = reported;
    this.pollers = new SleepingTasks(deps.clock);
    this.listeners = new SleepingTasks(deps.clock);
  }

  get federation(): FederationState {
    return this.deps.machine.federation as FederationState;
  }

  get numbers(): number[] {
    return this.federation.numbers;
  }

  /** Polls all nameservices now, for example because the mount table or the shared attributes have changed. */
  refresh(): void {
    while (this.states.length < this.federation.table.nameservices.length) {
      const nameservice = this.states.push({ status: undefined, problem: undefined }) - 1;
      runTaskLoop('nameservice poll', this.poll(nameservice), this.deps.logger);
    }
    this.pollers.wakeAll();
  }

  /**
   * Sends one request to a nameservice's leader. Throws the leader's error, or RetriableException if there is no
   * leader.
   */
  *request<M extends FederationRpcMethod>(
    group: number | Nameservice,
    method: M,
    request: FederationRpcRequest<M>,
  ): Task<FederationRpcResponse<M>> {
    const { participant, leaders } = this.deps;
    if (this.closed) throw refusalError('StandbyException', 'This namenode no longer leads the root group');
    const nameservice = typeof group === 'number' ? this.deps.machine.federation?.table.nameservices[group] : group;
    const response =
      group === ROOT_GROUP
        ? yield* waitForCallback<FederationRpcResponse<M> | Failure>((done) =>
            participant.call(method, request, { reply: done, fail: done }),
          )
        : yield* leaders.call(nameservice as Nameservice, method, request);
    if (!isFailure(response)) return response;
    throw new FailureError(
      nameservice && isLeaderUnreachable(response)
        ? unreachableNameserviceRefusal(nameservice.name, response)
        : response,
    );
  }

  /**
   * Waits until a nameservice has the current mount table, attributes and policies. Throws immediately if the
   * nameservice is known to be unresponsive.
   */
  *current(nameservice: number): Task<void> {
    const { epoch, participation } = this.federation;
    while (nameservice !== ROOT_GROUP) {
      const { status, problem } = this.states[nameservice] ?? {};
      if (problem !== undefined) throw new FailureError(problem);
      const hasTable =
        status !== undefined && status.epoch >= epoch && status.attributesVersion >= participation.attributesVersion;
      if (hasTable && this.hasPolicies(status)) return;
      yield* this.listeners.sleep(POLL_MS);
    }
  }

  close(): void {
    this.closed = true;
    this.pollers.close();
    this.listeners.close();
  }

  private *poll(nameservice: number): Task<void> {
    const state = this.states[nameservice] as PolledNameserviceState;
    while (this.numbers.includes(nameservice)) {
      const response = yield* settleTask(this.update(nameservice, state));
      state.problem = isFailure(response) ? response : undefined;
      state.status = isFailure(response) ? state.status : response;
      const isCurrent = !isFailure(response) && !this.isBehind(response);
      if (isCurrent) this.reported(nameservice, response);
      this.listeners.wakeAll();
      if (isFailure(response)) yield* this.pollers.sleep(RETRY_MS);
      else if (!this.isBehind(response) || nameservice === ROOT_GROUP) yield* this.pollers.sleep(POLL_MS);
    }
    state.status = undefined;
    state.problem = removedNameserviceRefusal(this.federation.nameOf(nameservice));
  }

  private *update(nameservice: number, state: PolledNameserviceState): Task<GroupStatusProto> {
    const status = yield* this.updateTable(nameservice, state);
    const command = nameservice === ROOT_GROUP ? undefined : this.policiesFor(status);
    return command ? this.verified(nameservice, yield* this.request(nameservice, 'installPolicies', command)) : status;
  }

  private hasPolicies({ policiesDigest }: GroupStatusProto): boolean {
    return policiesDigest === this.deps.machine.tree.authorizer?.digest || this.deps.awaitsPolicies();
  }

  /**
   * The command that sends the root group's policies and their confirmation time to a nameservice; undefined if both
   * are current.
   */
  private policiesFor(status: GroupStatusProto): SetPoliciesCommand | undefined {
    const own = rangerPoliciesOf(this.deps.machine.tree);
    if (own === undefined) return this.hasPolicies(status) ? undefined : { digest: '' };
    const { digest, confirmedMs } = own.header;
    if (!this.hasPolicies(status))
      return { digest, confirmedMs, policies: Buffer.from(JSON.stringify(own.engine.set)) };
    return status.policiesConfirmedMs === confirmedMs ? undefined : { digest, confirmedMs };
  }

  private *updateTable(nameservice: number, { status: last, problem }: PolledNameserviceState): Task<GroupStatusProto> {
    const mayInstall = nameservice !== ROOT_GROUP && last !== undefined && problem === undefined && this.isBehind(last);
    const known = mayInstall ? last : this.verified(nameservice, yield* this.request(nameservice, 'status', {}));
    if (nameservice === ROOT_GROUP || !this.isBehind(known)) return known;
    const { federation } = this;
    const lacksAttributes = known.attributesVersion < federation.participation.attributesVersion;
    const attributes = lacksAttributes
      ? readRowsOrRefusal(this.deps.machine.misses, () => federationWideAttributes(this.deps.machine.tree, federation))
      : undefined;
    return this.verified(
      nameservice,
      yield* this.request(nameservice, 'installTable', { table: federation.table, attributes }),
    );
  }

  private verified(nameservice: number, status: GroupStatusProto): GroupStatusProto {
    const { machine } = this.deps;
    const name = this.federation.nameOf(nameservice);
    if (status.name !== name || status.clusterId !== machine.identity?.clusterId) {
      throw refusalError('IOException', `A different Raft group responds at the addresses of the nameservice ${name}`);
    }
    this.deps.participant.onGroupStatus(status);
    orThrow(checkMountTableCurrent(this.federation, status));
    return status;
  }

  private isBehind({ epoch, attributesVersion }: GroupStatusProto): boolean {
    return epoch < this.federation.epoch || attributesVersion < this.federation.participation.attributesVersion;
  }
}
