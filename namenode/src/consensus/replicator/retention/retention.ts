import type { Clock } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import type { Journal } from '../../journal/index.js';
import type { Membership, PeerId, RaftSnapshotMeta } from '../../raft/index.js';
import type { ReplicatorLimits } from '../options.js';
import type { Defer } from '../types.js';
import { type DurableIndexReport, MemberDurableIndexes } from './durable-indexes.js';
import { LogCompactor } from './log-compactor.js';

/** The member that owns the journal. */
export interface JournalOwner {
  readonly self: PeerId;
  readonly leading: boolean;
  readonly membership: Membership | undefined;
  readonly appliedIndex: LogIndex;
  /** Defined while the state lacks entries that precede the journal. */
  readonly gap: object | undefined;
  membershipAt(index: LogIndex): Membership | undefined;
  /** The journal cannot be compacted, so the node must stop. */
  failed(error: Error): void;
}

interface RetentionOptions {
  readonly clock: Clock;
  readonly defer: Defer;
  readonly isJournalNode?: boolean;
}

/** Decides which part of the journal must be kept, for this member and for the others. */
export class JournalRetention {
  private readonly owner: JournalOwner;
  private readonly journal: Journal;
  private readonly compactor: LogCompactor;
  private readonly durableIndexes = new MemberDurableIndexes();
  private readonly isJournalNode: boolean;

  constructor(owner: JournalOwner, journal: Journal, limits: ReplicatorLimits, options: RetentionOptions) {
    this.owner = owner;
    this.journal = journal;
    this.isJournalNode = options.isJournalNode === true;
    const compactableUpTo = (): number => this.durableIndexes.compactableUpTo(owner.membership, owner.leading);
    const failed = (error: Error): void => owner.failed(error);
    this.compactor = new LogCompactor(journal, limits, options.clock, options.defer, compactableUpTo, failed);
  }

  stop(): void {
    this.compactor.stop();
  }

  /**
   * The entry before the oldest one in the journal, to which a lagging member resets its own. Undefined while this member
   * has no group, and while damage may hide entries that a store lacks: the reset could destroy their last copy.
   */
  get journalStart(): RaftSnapshotMeta | undefined {
    const index = (this.journal.firstIndex - 1) as LogIndex;
    const mayHideEntries = this.journal.damage !== undefined || this.owner.gap !== undefined;
    if (mayHideEntries && this.durableIndex < index) return undefined;
    const membership = this.owner.membershipAt(index);
    return membership && { index, term: this.journal.term(index), membership };
  }

  /** The state of this node durably contains everything below `index`. */
  compactBelow(index: LogIndex): void {
    const limit = Math.min(index, this.owner.appliedIndex + 1) as LogIndex;
    if (!this.isJournalNode) this.durableIndexes.update(this.owner.self, (limit - 1) as LogIndex);
    this.compactor.compactBelow(limit);
  }

  /** The last entry that this namenode's state has durably. On a journal node: that those of all voting namenodes have. */
  get durableIndex(): number {
    const { appliedIndex, membership } = this.owner;
    if (!this.isJournalNode) return this.durableIndexReport.durable;
    return Math.min(appliedIndex, this.durableIndexes.compactableUpTo(membership, false));
  }

  /** Removes the journal's damaged segments and all before them, as far as `durableIndex` allows. */
  dropDamage(): void {
    this.compactor.dropBelow((Math.min(this.journal.damage?.lastIndex ?? 0, this.durableIndex) + 1) as LogIndex);
  }

  /** Makes the journal keep all entries above `index` until the returned function is called. */
  pinAbove(index: LogIndex): () => void {
    return this.compactor.pinAbove(index);
  }

  /** The report that this member attaches to its messages. */
  get durableIndexReport(): DurableIndexReport {
    const { self, membership, leading } = this.owner;
    return this.durableIndexes.durableIndexReport(self, membership, leading);
  }

  /**
   * Records the report of `from`. A journal node has no state, so it needs only the entries that the namenodes need.
   */
  onReport(from: PeerId, { durable, groupDurable }: DurableIndexReport): void {
    const updated = this.durableIndexes.update(from, durable);
    const groupAdvanced = groupDurable !== undefined && this.durableIndexes.updateGroup(groupDurable);
    if (groupAdvanced && this.isJournalNode) this.compactBelow((groupDurable + 1) as LogIndex);
    else if (groupAdvanced || updated) this.compactor.check();
  }
}
