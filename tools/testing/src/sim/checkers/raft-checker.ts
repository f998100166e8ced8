import type { LogIndex, Term } from '@rfs/base/ids';
import { type Journal, JournalCorruption, orJournalCorruption } from '@rfs/namenode/consensus/journal';
import type { PeerId, RaftCore, RaftMessage } from '@rfs/namenode/consensus/raft';
import { raftMemberInternalsOf } from '../members/internals.js';
import { assertInvariant } from '../world/invariant.js';
import { isMajority } from './quorums.js';

/** What a member has told others and must still know after a restart. */
interface Promises {
  term: number;
  /** The member for which it voted in `term`. */
  vote: PeerId;
  /**
   * The newest acknowledgement. Everything up to `ackIndex` in the log of the leader of `ackTerm` is durable on this
   * member.
   */
  ackTerm: number;
  ackIndex: number;
}

const NO_PROMISES: Readonly<Promises> = { term: 0, vote: 0, ackTerm: 0, ackIndex: 0 };

/** The last known values of a running member. */
interface Seen {
  membershipIndex: number;
  committed: number;
  last: number;
  term: number;
  leads: boolean;
}

const NOT_SEEN: Readonly<Seen> = { membershipIndex: 0, committed: 0, last: 0, term: 0, leads: false };

/** The invariants of Raft. They are checked after every event of a member. */
export class RaftChecker {
  private readonly leaders = new Map<number, PeerId>();
  private readonly promises = new Map<PeerId, Promises>();
  /** The votes of each term, until the term has a leader. */
  private readonly votes = new Map<number, Map<PeerId, PeerId>>();
  private readonly seen = new Map<PeerId, Seen>();
  /** For every committed index: the term of its entry, and the term of the leader that committed it. */
  private readonly committedTerms = new Map<number, number>();
  private readonly committedBy = new Map<number, number>();
  leadersSeen = 0;
  /** The newest index that any member knows to be committed. */
  committed = 0;

  /** The newest index up to which the member has acknowledged everything as durable. */
  acknowledgedBy(id: PeerId): number {
    return this.promises.get(id)?.ackIndex ?? 0;
  }

  /** The member starts again. */
  forget(id: PeerId): void {
    this.seen.delete(id);
  }

  /** Checks a member after an event. */
  inspect(core: RaftCore): void {
    let seen = this.seen.get(core.self);
    if (seen === undefined) {
      seen = { ...NOT_SEEN };
      this.seen.set(core.self, seen);
    }
    const { role, term, committed } = core;
    const leads = role === 'leader';
    if (leads && (!seen.leads || seen.term !== term)) this.newLeader(core);
    if (core.lastIndex !== seen.last) this.rising(core);
    seen.last = core.lastIndex;
    if (committed !== seen.committed) this.commitRose(core, seen, committed);
    seen.leads = leads;
    seen.term = term;
    seen.committed = committed;
    seen.membershipIndex = core.membershipIndex;
  }

  /** A member sends a message. The promises in it must hold forever. */
  sent(message: RaftMessage): void {
    if (message.type === 'requestVoteReply') {
      if (message.granted && !message.pre && message.from !== message.to)
        this.voted(message.from, message.term, message.to);
    } else if (message.type === 'appendEntriesReply' && !message.refused) {
      const promises = this.promisesOf(message.from, message.term);
      if (message.term > promises.ackTerm) {
        promises.ackTerm = message.term;
        promises.ackIndex = 0;
      }
      promises.ackIndex = Math.max(promises.ackIndex, message.index);
    }
  }

  /** A member has read its journal after a restart. */
  restarted(id: PeerId, journal: Journal, appliedIndex: number): void {
    const promises = this.promises.get(id);
    if (promises === undefined) return;
    const { term, vote } = journal.hardState;
    assertInvariant(
      term >= promises.term,
      'promise kept',
      () => `${id} restarts in term ${term}, it had promised ${promises.term}`,
    );
    if (term === promises.term && promises.vote !== 0) {
      assertInvariant(
        vote === promises.vote,
        'promise kept',
        () => `${id} has forgotten its vote for ${promises.vote} in ${term}`,
      );
    }
    let index = Math.min(promises.ackIndex, this.committed);
    while ((this.committedBy.get(index) ?? 0) > promises.ackTerm) index--;
    if (index < journal.firstIndex) return;
    // Damage may hide an entry that the member no longer needs.
    if (
      index <= Math.min(appliedIndex, journal.lastIndex) &&
      orJournalCorruption(() => journal.term(index as LogIndex)) instanceof JournalCorruption
    )
      return;
    const has = index <= journal.lastIndex && journal.term(index as LogIndex) === this.committedTerms.get(index);
    assertInvariant(
      has,
      'promise kept',
      () => `${id} had acknowledged committed entry ${index}, its journal has it no more`,
    );
  }

  /** Log matching (thesis 3.5): if two logs have the same entry at an index, they are equal up to that index. */
  compare(a: RaftCore, b: RaftCore): void {
    const one = raftMemberInternalsOf(a).log;
    const two = raftMemberInternalsOf(b).log;
    const least = Math.max(one.firstIndex, two.firstIndex, Math.min(one.committed, two.committed));
    let index = Math.min(one.lastIndex, two.lastIndex);
    while (index >= least && one.term(index as LogIndex) !== two.term(index as LogIndex)) index--;
    for (; index >= least; index--) {
      const terms = [one.term(index as LogIndex), two.term(index as LogIndex)];
      // Damage may hide the entries that a member no longer needs.
      if ([a, b].some(({ appliedIndex }, at) => terms[at] === undefined && index <= appliedIndex)) break;
      assertInvariant(
        terms[0] === terms[1],
        'log matching',
        () => `${a.self} and ${b.self} at ${index}: terms ${terms}`,
      );
    }
    this.rising(a);
  }

  /** Terms never decrease along a log. */
  private rising(core: RaftCore): void {
    const { log } = raftMemberInternalsOf(core);
    for (let index: number = log.lastIndex; index > Math.max(log.committed, log.firstIndex); index--) {
      const [before, here] = [log.term((index - 1) as LogIndex) ?? 0, log.term(index as LogIndex) ?? 0];
      assertInvariant(
        before <= here,
        'log order',
        () => `${core.self} has term ${here} at ${index} after term ${before}`,
      );
    }
  }

  private newLeader(core: RaftCore): void {
    const { self, term } = core;
    const known = this.leaders.get(term);
    assertInvariant((known ?? self) === self, 'election safety', () => `${known} and ${self} both lead term ${term}`);
    this.leaders.set(term, self);
    this.leadersSeen++;
    const votes = this.votes.get(term);
    this.votes.delete(term);
    const elected = isMajority(core.membershipAt(core.lastIndex), (id) => id === self || votes?.get(id) === self);
    assertInvariant(
      elected,
      'elected by most',
      () => `${self} leads term ${term} of ${JSON.stringify([...(votes ?? [])])}`,
    );
    const { log } = raftMemberInternalsOf(core);
    let last = this.committed as LogIndex;
    // A candidate from an old term may win late. It does not need entries that were committed in later terms.
    while ((this.committedBy.get(last) ?? 0) > term) last = (last - 1) as LogIndex;
    if (last < log.firstIndex) return;
    const complete = log.term(last) === this.committedTerms.get(last);
    assertInvariant(
      complete,
      'leader completeness',
      () => `${self} leads term ${term} without committed entry ${last}`,
    );
  }

  private commitRose(core: RaftCore, seen: Seen, committed: LogIndex): void {
    const { log } = raftMemberInternalsOf(core);
    if (core.role === 'leader' && seen.leads && seen.term === core.term && seen.committed > 0) {
      const own = log.term(committed) === core.term;
      assertInvariant(
        own,
        'commit in own term',
        () => `${core.self} commits ${committed} of an older term than ${core.term}`,
      );
      this.committedByMost(core, seen, committed);
    }
    for (let index = Math.max(seen.committed + 1, log.firstIndex); index <= committed; index++) {
      const term = log.term(index as LogIndex) as Term;
      const known = this.committedTerms.get(index);
      // Damage may hide an entry that the member no longer needs, and that was checked in an earlier run.
      if (term === undefined && known !== undefined && index < core.appliedIndex) continue;
      if (known === undefined) {
        this.committed = Math.max(this.committed, index);
        this.committedTerms.set(index, term);
        this.committedBy.set(index, core.term);
      } else {
        assertInvariant(
          known === term,
          'committed entry',
          () => `${core.self} has another entry ${index}: ${term}, not ${known}`,
        );
      }
    }
  }

  /**
   * A majority of the voters must have acknowledged everything up to `committed` as durable. During a joint change, a
   * majority of the old and of the new voters must.
   */
  private committedByMost(core: RaftCore, seen: Seen, committed: LogIndex): void {
    const { self, term } = core;
    const has = (id: PeerId): boolean => {
      if (id === self) return raftMemberInternalsOf(core).log.saved >= committed;
      const { ackTerm, ackIndex } = this.promises.get(id) ?? NO_PROMISES;
      return ackTerm > term || (ackTerm === term && ackIndex >= committed);
    };
    const at = core.membershipAt(committed);
    // A commit may end a joint change or begin the next membership, which is already in force here. So check the
    // membership from before, too.
    const before = core.membershipAt(seen.membershipIndex as LogIndex);
    // When a joint membership is committed, the leader adds the final one, which then also counts for older entries.
    const isJoint = at.outgoing.length > 0 && core.membershipAt(seen.committed as LogIndex) !== at;
    const agreed =
      isMajority(at, has) ||
      (!isJoint && (isMajority(core.membershipAt(core.lastIndex), has) || isMajority(before, has)));
    assertInvariant(agreed, 'committed by most', () => {
      const { voters, outgoing } = core.membership;
      return `${self} commits ${committed}, which too few of ${voters} (before: ${outgoing}) have acknowledged`;
    });
  }

  private voted(voter: PeerId, term: number, candidate: PeerId): void {
    if (!this.leaders.has(term)) {
      const votes = this.votes.get(term) ?? new Map<PeerId, PeerId>();
      this.votes.set(term, votes.set(voter, candidate));
    }
    const promises = this.promisesOf(voter, term);
    const earlier = promises.term === term ? promises.vote : 0;
    const once = earlier === 0 || earlier === candidate;
    assertInvariant(
      once,
      'one vote a term',
      () => `${voter} votes for ${candidate} in term ${term}, before for ${earlier}`,
    );
    if (promises.term === term) promises.vote = candidate;
  }

  private promisesOf(id: PeerId, term: number): Promises {
    let promises = this.promises.get(id);
    if (promises === undefined) {
      promises = { ...NO_PROMISES };
      this.promises.set(id, promises);
    }
    if (term > promises.term) {
      promises.term = term;
      promises.vote = 0;
    }
    return promises;
  }
}
