import type { Clock } from '@rfs/base/env';
import { type IntegrityReportProto, MemberCondition } from '../../generated/raft.js';
import { NO_PEER, type PeerId } from '../raft/index.js';
import { ENTRIES_PER_DIGEST_COMPARISON, type RaftGroupView, type RaftReplicator } from '../replicator/index.js';
import { hasMemberAbandonedState, isStateSafeToCopy } from './diagnosis.js';
import type { IntegrityFacts } from './reaction.js';

/** A member whose last report is older than this counts as absent. */
const ABSENT_MS = 5000;
/** A member is stalled if it has applied nothing during this many checks while it was behind, or without a leader. */
const STALLED_CHECKS = 30;

interface PeerReportsDeps {
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  readonly clock: Clock;
}

/** The newest integrity report of each other member, and what follows from them for this member. */
export class PeerReports {
  readonly newest = new Map<PeerId, IntegrityReportProto & { readonly receivedMs: number }>();
  private readonly deps: PeerReportsDeps;
  private progress = { position: 0, checks: 0 };

  constructor(deps: PeerReportsDeps) {
    this.deps = deps;
  }

  add(report: IntegrityReportProto): void {
    this.newest.set(report.from, { ...report, receivedMs: this.deps.clock.monotonicMs() });
  }

  get present(): IntegrityReportProto[] {
    const sinceMs = this.deps.clock.monotonicMs() - ABSENT_MS;
    return [...this.newest.values()].filter(({ receivedMs }) => receivedMs > sinceMs);
  }

  get votingNamenodes(): PeerId[] {
    const { group, replicator } = this.deps;
    return group.members
      .filter(({ id, role }) => role === 'namenode' && replicator.membership?.voters.includes(id))
      .map(({ id }) => id);
  }

  /** The other voting namenodes that are present, and have a state from which this member's journal continues. */
  get presentNamenodes(): IntegrityReportProto[] {
    const voters = this.votingNamenodes;
    const minIndex = Math.max(1, this.deps.replicator.firstIndex - 1);
    return this.present.filter(({ from, appliedIndex }) => voters.includes(from) && appliedIndex >= minIndex);
  }

  /** The most up-to-date namenode with an undisputed state, preferably one that has room for a snapshot. */
  get source(): IntegrityReportProto | undefined {
    const lacksRoom = ({ integrity }: IntegrityReportProto) => Number(integrity.copyProblem !== undefined);
    return this.presentNamenodes
      .filter(({ integrity }) => isStateSafeToCopy(integrity))
      .sort((a, b) => lacksRoom(a) - lacksRoom(b) || b.appliedIndex - a.appliedIndex)[0];
  }

  get bestState(): IntegrityFacts['peerState'] {
    const { source } = this;
    if (source === undefined)
      return this.presentNamenodes.every(({ integrity }) => hasMemberAbandonedState(integrity)) ? 'none' : 'disputed';
    return source.appliedIndex > this.deps.replicator.committedIndex + ENTRIES_PER_DIGEST_COMPARISON
      ? 'ahead'
      : 'usable';
  }

  /** Unlike `bestState`, this counts a namenode that is absent, because a client may still reach it. */
  get mayOtherServe(): boolean {
    return this.votingNamenodes.some((id) => {
      const report = this.newest.get(id);
      return id !== this.deps.group.self && (report === undefined || !hasMemberAbandonedState(report.integrity));
    });
  }

  get hasDamagedStore(): boolean {
    return [...this.newest.values()].some(({ integrity }) => integrity.condition === MemberCondition.DAMAGED);
  }

  /** Members are repaired one at a time, in the order of their ids. */
  get isOwnTurn(): boolean {
    return !this.present.some(
      ({ from, integrity, awaitsRepair }) =>
        integrity.condition === MemberCondition.REPAIRING || (awaitsRepair && from < this.deps.group.self),
    );
  }

  /** See `STALLED_CHECKS`. */
  get isStalled(): boolean {
    return this.progress.checks >= STALLED_CHECKS;
  }

  /** Compares this member's progress with that of the others. `fetched` is the share of a snapshot that has arrived. */
  checkProgress(fetched = 0): void {
    const { leader, appliedIndex } = this.deps.replicator;
    const isBehind = leader === NO_PEER || this.present.some((report) => report.appliedIndex > appliedIndex);
    const position = appliedIndex + fetched;
    this.progress = {
      position,
      checks: isBehind && position === this.progress.position ? this.progress.checks + 1 : 0,
    };
  }
}
