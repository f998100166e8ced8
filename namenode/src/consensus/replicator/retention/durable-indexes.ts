import type { LogIndex } from '@rfs/base/ids';
import type { Membership, PeerId } from '../../raft/index.js';
import { decodeRoster, type MemberRoster } from '../members/roster.js';

/** A member's report of its durable state to the other members. */
export interface DurableIndexReport {
  /** The state of this namenode is durable up to this entry. */
  readonly durable: LogIndex;
  /**
   * Sent by a leader: the states of all voting namenodes contain the entries up to here. Undefined from other members.
   */
  readonly groupDurable: LogIndex | undefined;
}

/**
 * Tracks the log index up to which each namenode's state is durable. A journal node cannot send a snapshot to a lagging
 * namenode. In a group with a journal node, every member therefore retains the entries above the lowest of these
 * indexes, so that the lagging namenode can catch up from any surviving member.
 */
export class MemberDurableIndexes {
  private readonly durables = new Map<PeerId, LogIndex>();
  private groupIndex = 0 as LogIndex;
  private context: Uint8Array | undefined;
  private roster: MemberRoster | undefined;

  /** Records that a namenode's state is durable up to `index`. Returns true if the index advanced. */
  update(member: PeerId, index: LogIndex): boolean {
    if (index <= (this.durables.get(member) ?? 0)) return false;
    this.durables.set(member, index);
    return true;
  }

  /** Records the group's durable index, as reported by the leader. Returns true if the index advanced. */
  updateGroup(index: LogIndex): boolean {
    if (index <= this.groupIndex) return false;
    this.groupIndex = index;
    return true;
  }

  /** Builds this member's report. With `isLeader`, the report includes the group's durable index. */
  durableIndexReport(self: PeerId, membership: Membership | undefined, isLeader: boolean): DurableIndexReport {
    const durable = this.durables.get(self) ?? (0 as LogIndex);
    if (!isLeader || membership === undefined) return { durable, groupDurable: undefined };
    return { durable, groupDurable: this.oldest(membership) };
  }

  /** The group no longer needs the entries up to this index. Infinity when there are no journal nodes. */
  compactableUpTo(membership: Membership | undefined, isLeader: boolean): number {
    if (membership === undefined || !this.hasJournalNode(membership)) return Number.POSITIVE_INFINITY;
    if (isLeader) this.updateGroup(this.oldest(membership));
    return this.groupIndex;
  }

  private oldest(membership: Membership): LogIndex {
    let oldest = Number.POSITIVE_INFINITY;
    for (const { id, role } of this.rosterOf(membership).members) {
      const votes = membership.voters.includes(id) || membership.outgoing.includes(id);
      if (role === 'namenode' && votes) oldest = Math.min(oldest, this.durables.get(id) ?? 0);
    }
    return (oldest === Number.POSITIVE_INFINITY ? 0 : oldest) as LogIndex;
  }

  private hasJournalNode(membership: Membership): boolean {
    return this.rosterOf(membership).members.some(({ role }) => role === 'journal');
  }

  private rosterOf({ context }: Membership): MemberRoster {
    if (this.roster === undefined || this.context !== context) {
      this.context = context;
      this.roster = decodeRoster(context);
      const { members, lastId } = this.roster;
      for (const id of this.durables.keys()) {
        if (id <= lastId && !members.some((member) => member.id === id)) this.durables.delete(id);
      }
    }
    return this.roster;
  }
}
