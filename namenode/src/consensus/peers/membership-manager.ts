import { maxOf } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import { PeriodicTask } from '@rfs/base/env';
import { backoffDelayMs, type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { failure } from '@rfs/protocol/exceptions';
import { type Membership, NO_PEER, type PeerId } from '../raft/index.js';
import {
  checkLogVersionSupported,
  encodeRoster,
  isSameRaftMember,
  type MemberLogVersions,
  type MemberRoster,
  type RaftGroupView,
  type RaftMemberInfo,
  type RaftReplicator,
} from '../replicator/index.js';
import { checkLeadershipTransfer, checkNewVoterQuorum } from './quorum-guard.js';

/**
 * Interval between the leader's checks for learners to promote and for the need to transfer leadership. After each
 * change in the group the first check comes early, because a new member of a new group catches up immediately. The
 * interval then doubles up to the maximum.
 */
const FIRST_CHECK_MS = 10;
const CHECK_MS = 100;
/** The maximum check interval while there are no learners and no new entries. */
const IDLE_CHECK_MS = 400;
/** A learner that is missing at most this many entries becomes a voter. */
const CAUGHT_UP_ENTRIES = 1000;
/** The time for the target of a transfer to become active. Raft itself aborts a transfer after an election timeout. */
export const LEADERSHIP_TRANSFER_MS = 8000;
/** The time for the target of a transfer to catch up. A new leader knows nothing about it until its first acknowledgement. */
const TARGET_CATCH_UP_MS = 1000;
const TRANSFER_CHECKS = { firstMs: 5, maxMs: 100 };

/** Asks another member whether it leads and serves requests. The result is false if it does not respond. */
export type ActiveLeaderProbe = (member: RaftMemberInfo, done: (isActive: boolean) => void) => void;

type Done = (refusal: Failure | undefined) => void;

/** The id and the initial membership of a newly admitted node. */
export interface AdmittedMember {
  readonly id: PeerId;
  readonly membership: Membership;
}

interface MembershipManagerDeps {
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  readonly clusterId: () => string;
  readonly versions: MemberLogVersions;
  readonly clock: Clock;
  readonly log: Logger;
  readonly isJournalNode: boolean;
  readonly probeActive: ActiveLeaderProbe;
  /** Whether another member is in its startup safe mode, in which it would accept no changes as the leader. */
  readonly isStarting: (peer: PeerId) => boolean;
}

/**
 * Manages the group's membership on the leader: admits nodes as learners, promotes learners that have caught up,
 * removes members, and transfers leadership. Only one change runs at a time; concurrent callers get a
 * RetriableException.
 */
export class MembershipManager {
  private readonly deps: MembershipManagerDeps;
  private readonly replicator: RaftReplicator;
  private readonly group: RaftGroupView;
  private readonly checks: PeriodicTask;
  private pauseMs = FIRST_CHECK_MS;
  /** The checks since the last change in the group. */
  private checkCount = 0;
  /** The last log index at the previous check. */
  private checkedAtIndex = 0;
  private unwatch = (): void => undefined;
  private changing = false;
  /** The target of the transfer that this leader started because it should step down. */
  private transferTarget = NO_PEER;

  constructor(deps: MembershipManagerDeps) {
    this.deps = deps;
    this.replicator = deps.replicator;
    this.group = deps.group;
    this.checks = new PeriodicTask(
      deps.clock,
      () => this.pauseMs,
      () => this.check(),
    );
  }

  start(): void {
    this.unwatch = this.group.watch(() => this.restartChecks());
    this.restartChecks();
  }

  close(): void {
    this.unwatch();
    this.checks.stop();
  }

  /**
   * Admits a node under a new Raft id. An existing member with the same name or address is assumed to have lost its
   * disk, and is removed in the same change. If the node already has an id, only its new addresses are recorded.
   * @param knownVersion the newest log version that the node's release supports
   */
  join(node: RaftMemberInfo, knownVersion: number, done: (result: AdmittedMember | Failure) => void): void {
    const { roster } = this.group;
    const known = node.id === 0 ? undefined : roster.members.find(({ id }) => id === node.id);
    if (known !== undefined || this.isUnlistedVoter(node)) {
      this.update(node, done);
      return;
    }
    const { membership } = this.replicator;
    if (membership === undefined) {
      done(notNow());
      return;
    }
    if (node.id !== 0) {
      // A spare deletes its state after this response, so the removal must be committed and this leader must hold its
      // lease.
      const isCertain = !this.changing && this.group.leased();
      done(isCertain ? failure('AccessControlException', `Member ${node.id} was removed from the group`) : notNow());
      return;
    }
    const tooOld = checkLogVersionSupported(node.name, knownVersion, this.deps.versions);
    if (tooOld !== undefined) {
      done(tooOld);
      return;
    }
    const id = this.nextId(membership, roster);
    const replaced = roster.members.filter(({ name, rpc }) => name === node.name || rpc === node.rpc);
    if (replaced.some((member) => member.id === this.group.self)) {
      done(failure('AccessControlException', `${node.name} at ${node.rpc} is the leader's own name or address`));
      return;
    }
    // Two nodes that have the same name by mistake must not remove each other.
    const alive = replaced.find((member) => this.replicator.progressOf(member.id)?.reachable === true);
    if (alive !== undefined) {
      const text =
        `Cannot add ${node.name} at ${node.rpc}: member ${alive.id} (${alive.name} at ${alive.rpc}) has the same name or ` +
        'address and is still running. Stop that member to replace it, or use another name and address';
      done(failure('RetriableException', text));
      return;
    }
    const stays = (peer: PeerId): boolean => replaced.every((member) => member.id !== peer);
    // A spare that has lost its journal may already have taken the place for which it was assigned.
    const { replaces } = replaced.find(({ name }) => name === node.name) ?? node;
    const members = [...roster.members.filter((member) => stays(member.id)), { ...node, id, replaces }];
    const voters = membership.voters.filter(stays);
    const learners = [...membership.learners.filter(stays), id];
    this.deps.log.info('a node joins the group', {
      id,
      name: node.name,
      rpc: node.rpc,
      replaces: replaced.map((m) => m.id),
    });
    this.change(voters, learners, { ...roster, clusterId: this.deps.clusterId(), lastId: id, members }, (refusal) => {
      done(refusal ?? this.admitted(id));
    });
  }

  /** Removes a member from the group. Its journal no longer counts for the majority. */
  remove(nameOrId: string, done: Done): void {
    const { roster, self } = this.group;
    const { membership } = this.replicator;
    const member = this.find(nameOrId);
    if (member === undefined || membership === undefined) {
      done(unknown(nameOrId));
      return;
    }
    if (member.id === self) {
      done(failure('IOException', `${member.name} is the leader: transfer leadership first (rfs haadmin -transfer)`));
      return;
    }
    const stays = (peer: PeerId): boolean => peer !== member.id;
    const members = roster.members.filter(({ id }) => stays(id));
    this.deps.log.info('a member leaves the group', { id: member.id, name: member.name });
    this.change(membership.voters.filter(stays), membership.learners.filter(stays), { ...roster, members }, done);
  }

  /** Removes a non-voting member. */
  release(name: string, done: Done): void {
    const votes = this.replicator.membership?.voters.includes(this.find(name)?.id ?? NO_PEER);
    if (votes) done(failure('IOException', `${name} has a vote`));
    else this.remove(name, done);
  }

  /** Transfers leadership to a member, by default to the best successor. Calls `done` once the target is active. */
  transfer(nameOrId: string, done: Done): void {
    const target = nameOrId === '' ? this.successor() : this.find(nameOrId);
    if (target === undefined) done(nameOrId === '' ? noOtherCandidate() : unknown(nameOrId));
    else if (target.id === this.group.self) done(undefined);
    else this.transferWhenCaughtUp(target, this.deps.clock.monotonicMs() + TARGET_CATCH_UP_MS, done);
  }

  private transferWhenCaughtUp(target: RaftMemberInfo, deadlineMs: number, done: Done): void {
    const progress = this.replicator.progressOf(target.id);
    if (progress?.reachable === true && !progress.isCaughtUp && this.deps.clock.monotonicMs() < deadlineMs) {
      this.deps.clock.setTimer(FIRST_CHECK_MS, () => this.transferWhenCaughtUp(target, deadlineMs, done));
      return;
    }
    const refusal = this.changing || !this.leadsOthers() ? notNow() : checkLeadershipTransfer(this.replicator, target);
    if (refusal !== undefined) done(refusal);
    else if (this.replicator.transferTo(target.id)) this.awaitActive(target, done);
    else done(failure('ServiceFailedException', `${target.name} has no vote yet`));
  }

  /** An elected member is active once it has applied the first entry of its term, which Raft's messages do not show. */
  private awaitActive(target: RaftMemberInfo, done: Done): void {
    const deadlineMs = this.deps.clock.monotonicMs() + LEADERSHIP_TRANSFER_MS;
    let checkCount = 0;
    const checked = (isActive: boolean): void => {
      if (isActive) done(undefined);
      else if (this.deps.clock.monotonicMs() >= deadlineMs)
        done(failure('ServiceFailedException', `${target.name} did not take over in time`));
      else this.deps.clock.setTimer(backoffDelayMs(TRANSFER_CHECKS, ++checkCount), check);
    };
    const check = (): void =>
      this.group.leader?.id === target.id ? this.deps.probeActive(target, checked) : checked(false);
    check();
  }

  /** Of the other namenodes that can lead now, one that is not starting, and then the one with the most log entries. */
  private successor(): RaftMemberInfo | undefined {
    const { replicator, group } = this;
    const matchOf = ({ id }: RaftMemberInfo): number => replicator.progressOf(id)?.match ?? 0;
    const isStarting = ({ id }: RaftMemberInfo): number => Number(this.deps.isStarting(id));
    return group.members
      .filter(({ id }) => id !== group.self && replicator.membership?.voters.includes(id))
      .filter((member) => matchOf(member) > 0 && checkLeadershipTransfer(replicator, member) === undefined)
      .sort((a, b) => isStarting(a) - isStarting(b) || matchOf(b) - matchOf(a))[0];
  }

  /**
   * Schedules the periodic check while this member leads a group with other members. A change in the group restarts it.
   */
  private restartChecks(): void {
    this.checks.stop();
    this.checkCount = 0;
    this.pauseMs = FIRST_CHECK_MS;
    if (this.leadsOthers()) this.checks.start();
    else if (this.transferTarget !== NO_PEER) {
      this.replicator.spaceGuard.wantsHandover = false;
      this.transferTarget = NO_PEER;
    }
  }

  private isIdle(): boolean {
    const { appliedIndex, lastIndex } = this.replicator;
    const isStill = lastIndex === this.checkedAtIndex && appliedIndex === lastIndex;
    return isStill && this.futureVoters().length === 0 && !this.shouldStepDown();
  }

  private futureVoters(): PeerId[] {
    const isReader = (id: PeerId): boolean => this.group.members.some((member) => member.id === id && member.isReader);
    return this.replicator.membership?.learners.filter((id) => !isReader(id)) ?? [];
  }

  /**
   * True if this leader is a journal node or withdrawn, or cannot accept changes because its disk is full or hung while
   * the disks of other members work.
   */
  private shouldStepDown(): boolean {
    const { spaceGuard, disks, isWithdrawn } = this.replicator;
    return (
      this.deps.isJournalNode || isWithdrawn || spaceGuard.isFull || spaceGuard.wantsHandover || disks.shouldStepDown
    );
  }

  private leadsOthers(): boolean {
    const { membership, self } = this.replicator;
    if (membership === undefined || this.replicator.progressOf(self) === undefined) return false;
    return membership.voters.length + membership.outgoing.length + membership.learners.length > 1;
  }

  private check(): void {
    const maxMs = this.isIdle() ? IDLE_CHECK_MS : CHECK_MS;
    this.pauseMs = backoffDelayMs({ firstMs: 2 * FIRST_CHECK_MS, maxMs }, ++this.checkCount);
    this.checkedAtIndex = this.replicator.lastIndex;
    if (!this.leadsOthers()) {
      this.restartChecks();
      return;
    }
    if (this.shouldStepDown()) {
      this.transferLeadership();
      return;
    }
    this.transferTarget = NO_PEER;
    if (!this.changing) this.promote();
  }

  /** Starts a leadership transfer to the successor. Each check repeats the request until the successor leads. */
  private transferLeadership(): void {
    const transferTarget = this.successor();
    if (
      transferTarget === undefined ||
      !this.replicator.transferTo(transferTarget.id) ||
      this.transferTarget === transferTarget.id
    )
      return;
    this.transferTarget = transferTarget.id;
    const { stalledMs } = this.replicator.disks;
    this.deps.log.info('this node should not be the leader; transferring leadership', {
      to: transferTarget.name,
      diskStalledMs: stalledMs,
    });
  }

  private promote(): void {
    const { replicator } = this;
    const { membership } = replicator;
    if (membership === undefined || membership.outgoing.length > 0) return;
    const ready = this.futureVoters().filter((id) => {
      const progress = replicator.progressOf(id);
      if (progress === undefined || !progress.reachable || progress.match === 0) return false;
      // Journals retain only the entries that some voter's durable state lacks. A learner is promoted only after it
      // reaches the leader's durable index, so that a journal node alone can send it all missing entries.
      if (progress.match < replicator.retention.durableIndexReport.durable) return false;
      return replicator.lastIndex - progress.match <= CAUGHT_UP_ENTRIES;
    });
    if (ready.length === 0) return;
    const substitute = this.group.members.find(({ id, replaces }) => replaces !== undefined && ready.includes(id));
    if (substitute !== undefined) {
      this.exchange(substitute, membership);
      return;
    }
    const learners = membership.learners.filter((id) => !ready.includes(id));
    this.change([...membership.voters, ...ready], learners, this.group.roster, (refusal) => {
      if (refusal === undefined) this.deps.log.info('members have caught up and can vote now', { ids: ready });
    });
  }

  /**
   * Replaces a dead voter with its substitute in one membership change. If the dead member has returned or was removed,
   * the substitute is removed instead.
   */
  private exchange(substitute: RaftMemberInfo, { voters, learners }: Membership): void {
    const { roster } = this.group;
    const { replaces, ...voter } = substitute;
    const dead = roster.members.find(({ name }) => name === replaces);
    if (dead === undefined || this.replicator.progressOf(dead.id)?.reachable === true) {
      this.remove(substitute.name, () => undefined);
      return;
    }
    const stays = (id: PeerId): boolean => id !== dead.id && id !== voter.id;
    const members = [...roster.members.filter(({ id }) => stays(id)), voter];
    this.change([...voters.filter(stays), voter.id], learners.filter(stays), { ...roster, members }, (refusal) => {
      if (refusal === undefined) this.deps.log.info('a spare has replaced a member', { spare: voter.name, replaces });
    });
  }

  private update(node: RaftMemberInfo, done: (result: AdmittedMember | Failure) => void): void {
    const { membership } = this.replicator;
    if (membership === undefined) {
      done(notNow());
      return;
    }
    const { roster } = this.group;
    const known = roster.members.find(({ id }) => id === node.id);
    if (known !== undefined && isSameRaftMember(known, node)) {
      done(this.admitted(node.id));
      return;
    }
    const moved = { ...node, isReader: known?.isReader, replaces: known?.replaces };
    const members = [...roster.members.filter(({ id }) => id !== node.id), moved];
    const lastId = Math.max(roster.lastId, node.id);
    this.change(
      membership.voters,
      membership.learners,
      { ...roster, clusterId: this.deps.clusterId(), lastId, members },
      (refusal) => done(refusal ?? this.admitted(node.id)),
    );
  }

  private change(voters: readonly PeerId[], learners: readonly PeerId[], roster: MemberRoster, done: Done): void {
    const refusal = this.changing ? notNow() : this.refusalFor(voters, roster);
    if (refusal !== undefined) {
      done(refusal);
      return;
    }
    this.changing = true;
    this.replicator.changeMembership(
      { voters, learners, context: encodeRoster(roster) },
      {
        applied: () => {
          this.changing = false;
          done(undefined);
        },
        refused: (refusal) => {
          this.changing = false;
          done(isFailure(refusal) ? refusal : notNow());
        },
      },
    );
  }

  /** If the set of voters changes, the new voters must be able to elect a leader. */
  private refusalFor(voters: readonly PeerId[], roster: MemberRoster): Failure | undefined {
    const before = this.replicator.membership?.voters ?? [];
    const areSame = voters.length === before.length && voters.every((id) => before.includes(id));
    return areSame ? undefined : checkNewVoterQuorum(this.replicator, roster, voters);
  }

  /**
   * True for a voter that is missing in the roster.
   */
  private isUnlistedVoter(node: RaftMemberInfo): boolean {
    const { membership } = this.replicator;
    return node.id !== 0 && membership?.voters.includes(node.id) === true;
  }

  private nextId(membership: Membership, roster: MemberRoster): PeerId {
    return 1 + maxOf([roster.lastId, ...membership.voters, ...membership.outgoing, ...membership.learners]);
  }

  private admitted(id: PeerId): AdmittedMember | Failure {
    const { membership } = this.replicator;
    return membership === undefined ? notNow() : { id, membership };
  }

  private find(nameOrId: string): RaftMemberInfo | undefined {
    const { members } = this.group;
    return members.find(({ name }) => name === nameOrId) ?? members.find(({ id }) => String(id) === nameOrId);
  }
}

function notNow(): Failure {
  return failure('RetriableException', 'The membership is being changed; try again');
}

function noOtherCandidate(): Failure {
  return failure('ServiceFailedException', 'No other namenode can become the leader now');
}

function unknown(nameOrId: string): Failure {
  return failure('IOException', `The group has no member ${nameOrId}`);
}
