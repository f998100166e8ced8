import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { failure } from '@rfs/protocol/exceptions';
import type { SetPoliciesCommand } from '../../generated/command.js';
import type { GroupStatusProto } from '../../generated/federation.js';
import type { Nameservice } from '../../generated/mounts.js';
import {
  checkNotBehind,
  type Federation,
  policiesOf,
  removedNameservice,
  type StateMachine,
  sharedAttributes,
} from '../../namespace/index.js';
import { rowsOrRefusal, runLoop, Sleepers, settle, type Task, wait } from '../../runtime/index.js';
import {
  type GroupMethod,
  type GroupRequest,
  type GroupResponse,
  isUnreachable,
  type Leaders,
  unreachableNameservice,
} from '../links/index.js';
import type { Participant } from '../participant.js';

/** How often each group is asked for its status; sooner after it has not answered. */
const POLL_MS = 1000;
const RETRY_MS = 100;

export interface GroupsDeps {
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaders: Leaders;
  /** The root group's own. */
  readonly participant: Pick<Participant, 'call' | 'members' | 'heardOf'>;
  /** True while the root group's first access policies are still to come. The other groups keep theirs meanwhile. */
  readonly awaitsPolicies: () => boolean;
}

/** What the coordinator knows of one group. */
export interface GroupState {
  /** Its last answer. */
  status: GroupStatusProto | undefined;
  /** Why the last call has failed; undefined if it was answered. */
  problem: Failure | undefined;
}

/** Keeps the mount table, the shared attributes and the access policies of every group up to date, and follows their status. */
export class Groups {
  /** By nameservice. */
  readonly states: GroupState[] = [];
  private readonly deps: GroupsDeps;
  private readonly reported: (nameservice: number, status: GroupStatusProto) => void;
  private readonly pollers: Sleepers;
  /** Those who wait for the next answer of any group. */
  private readonly listeners: Sleepers;
  private closed = false;

  /** `reported` gets every status of a group that has the newest table. */
  constructor(deps: GroupsDeps, reported: Groups['reported']) {
    this.deps = deps;
    this.reported = reported;
    this.pollers = new Sleepers(deps.clock);
    this.listeners = new Sleepers(deps.clock);
  }

  get federation(): Federation {
    return this.deps.machine.federation as Federation;
  }

  get numbers(): number[] {
    return this.federation.numbers;
  }

  /** The table or the attributes have changed, or a group should be looked at now. */
  refresh(): void {
    while (this.states.length < this.federation.table.nameservices.length) {
      const nameservice = this.states.push({ status: undefined, problem: undefined }) - 1;
      runLoop('nameservice poll', this.poll(nameservice), this.deps.logger);
    }
    this.pollers.wakeAll();
  }

  /** One call to the leader of a group. Throws its refusal, and RetriableException if it has no leader. */
  *ask<M extends GroupMethod>(
    group: number | Nameservice,
    method: M,
    request: GroupRequest<M>,
  ): Task<GroupResponse<M>> {
    const { participant, leaders } = this.deps;
    if (this.closed)
      throw new FailureError(failure('StandbyException', 'This namenode no longer leads the root group'));
    const nameservice = typeof group === 'number' ? this.deps.machine.federation?.table.nameservices[group] : group;
    const answer =
      group === ROOT_GROUP
        ? yield* wait<GroupResponse<M> | Failure>((done) =>
            participant.call(method, request, { reply: done, fail: done }),
          )
        : yield* leaders.call(nameservice as Nameservice, method, request);
    if (!isFailure(answer)) return answer;
    throw new FailureError(
      nameservice && isUnreachable(answer) ? unreachableNameservice(nameservice.name, answer) : answer,
    );
  }

  /** Waits until a group has the present table, attributes and policies. Throws at once while it is known not to answer. */
  *current(nameservice: number): Task<void> {
    const { epoch, part } = this.federation;
    while (nameservice !== ROOT_GROUP) {
      const { status, problem } = this.states[nameservice] ?? {};
      if (problem !== undefined) throw new FailureError(problem);
      const hasTable =
        status !== undefined && status.epoch >= epoch && status.attributesVersion >= part.attributesVersion;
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
    const state = this.states[nameservice] as GroupState;
    while (this.numbers.includes(nameservice)) {
      const answer = yield* settle(this.update(nameservice, state));
      state.problem = isFailure(answer) ? answer : undefined;
      state.status = isFailure(answer) ? state.status : answer;
      const isCurrent = !isFailure(answer) && !this.isBehind(answer);
      if (isCurrent) this.reported(nameservice, answer);
      this.listeners.wakeAll();
      if (isFailure(answer)) yield* this.pollers.sleep(RETRY_MS);
      else if (!this.isBehind(answer) || nameservice === ROOT_GROUP) yield* this.pollers.sleep(POLL_MS);
    }
    state.status = undefined;
    state.problem = removedNameservice(this.federation.nameOf(nameservice));
  }

  private *update(nameservice: number, state: GroupState): Task<GroupStatusProto> {
    const status = yield* this.updateTable(nameservice, state);
    const command = nameservice === ROOT_GROUP ? undefined : this.policiesFor(status);
    return command ? this.verified(nameservice, yield* this.ask(nameservice, 'installPolicies', command)) : status;
  }

  private hasPolicies({ policiesDigest }: GroupStatusProto): boolean {
    return policiesDigest === this.deps.machine.tree.authorizer?.digest || this.deps.awaitsPolicies();
  }

  /** The command that gives a group the root group's policies and their age. Undefined if it has both. */
  private policiesFor(status: GroupStatusProto): SetPoliciesCommand | undefined {
    const own = policiesOf(this.deps.machine.tree);
    if (own === undefined) return this.hasPolicies(status) ? undefined : { digest: '' };
    const { digest, confirmedMs } = own.header;
    if (!this.hasPolicies(status))
      return { digest, confirmedMs, policies: Buffer.from(JSON.stringify(own.engine.set)) };
    return status.policiesConfirmedMs === confirmedMs ? undefined : { digest, confirmedMs };
  }

  private *updateTable(nameservice: number, { status: last, problem }: GroupState): Task<GroupStatusProto> {
    const mayInstall = nameservice !== ROOT_GROUP && last !== undefined && problem === undefined && this.isBehind(last);
    const known = mayInstall ? last : this.verified(nameservice, yield* this.ask(nameservice, 'status', {}));
    if (nameservice === ROOT_GROUP || !this.isBehind(known)) return known;
    const { federation } = this;
    const lacksAttributes = known.attributesVersion < federation.part.attributesVersion;
    const attributes = lacksAttributes
      ? rowsOrRefusal(this.deps.machine.misses, () => sharedAttributes(this.deps.machine.tree, federation))
      : undefined;
    return this.verified(
      nameservice,
      yield* this.ask(nameservice, 'installTable', { table: federation.table, attributes }),
    );
  }

  private verified(nameservice: number, status: GroupStatusProto): GroupStatusProto {
    const { machine } = this.deps;
    const name = this.federation.nameOf(nameservice);
    if (status.name !== name || status.clusterId !== machine.identity?.clusterId) {
      throw new FailureError(
        failure('IOException', `Another group answers at the addresses of the nameservice ${name}`),
      );
    }
    this.deps.participant.heardOf(status);
    orThrow(checkNotBehind(this.federation, status));
    return status;
  }

  private isBehind({ epoch, attributesVersion }: GroupStatusProto): boolean {
    return epoch < this.federation.epoch || attributesVersion < this.federation.part.attributesVersion;
  }
}
