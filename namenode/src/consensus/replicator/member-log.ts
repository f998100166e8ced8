import type { LogIndex, Term } from '@rfs/base/ids';
import type { CommittedEntries, CommittedRange, Journal } from '../journal/index.js';
import type { JournalLoss, Membership, PeerId, PeerProgress, RaftCore } from '../raft/index.js';
import { EMPTY_MEMBER_ROSTER, type MemberRoster } from './members/roster.js';
import { hasOtherNamenodeIn, isSoleVoterIn, readJournalRoster } from './start.js';

/** What a member's journal and Raft core say about its log and its group. `RaftReplicator` changes both. */
export abstract class RaftMemberLog {
  protected abstract readonly journal: Journal;
  /** Undefined until this member has a group. */
  protected core: RaftCore | undefined;

  /** The Raft id of this member; 0 while it has none. */
  get self(): PeerId {
    return this.journal.owner;
  }

  get term(): Term {
    return this.core?.term ?? (0 as Term);
  }

  /** The leader, as far as this member knows; 0 when there is none. */
  get leader(): PeerId {
    return this.core?.leader ?? 0;
  }

  get committedIndex(): LogIndex {
    return this.core?.committed ?? (0 as LogIndex);
  }

  get firstIndex(): LogIndex {
    return this.journal.firstIndex;
  }

  get lastIndex(): LogIndex {
    return this.core?.lastIndex ?? this.journal.lastIndex;
  }

  get journalBytes(): number {
    return this.journal.sizeBytes;
  }

  /** See `Journal.readCommitted`. */
  readCommitted(range: CommittedRange): CommittedEntries {
    return this.journal.readCommitted(range);
  }

  /** The newest membership in the log, committed or not; undefined while this member has no group. */
  get membership(): Membership | undefined {
    return this.core?.membership;
  }

  /** The membership in effect at `index`. The journal must still contain that index. */
  membershipAt(index: LogIndex): Membership | undefined {
    return this.core?.membershipAt(index);
  }

  /** The roster stored in the journal, also available before startup. */
  get storedRoster(): MemberRoster {
    return readJournalRoster(this.journal) ?? EMPTY_MEMBER_ROSTER;
  }

  /** True when the journal is empty, so that this member has to join a group first. */
  get mustJoin(): boolean {
    return this.journal.memberships.length === 0;
  }

  /** True when the newest membership in the journal needs no vote of another member. */
  get isSoleVoter(): boolean {
    return isSoleVoterIn(this.journal);
  }

  /** See `hasOtherNamenodeIn`. */
  get hasOtherNamenode(): boolean {
    return hasOtherNamenodeIn(this.journal);
  }

  /** On the leader: a member's replication progress. Undefined on other members, and if `peer` is not a member. */
  progressOf(peer: PeerId): PeerProgress | undefined {
    return this.core?.role === 'leader' ? this.core.progressOf(peer) : undefined;
  }

  /** See `Journal.loss`. */
  get loss(): JournalLoss | undefined {
    return this.journal.loss;
  }

  /** Defined while the journal may lack something that this member has acknowledged. */
  get recovery(): Pick<RaftCore, 'missingVoters' | 'acceptLoss'> | undefined {
    return this.core?.isRecovering ? this.core : undefined;
  }

  /** The journal, for finding its damage. */
  get journalChecks(): Pick<Journal, 'id' | 'scrub' | 'damage' | 'sealDamage'> {
    return this.journal;
  }
}
