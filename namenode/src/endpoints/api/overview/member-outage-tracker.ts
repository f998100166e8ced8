import type { DescribeGroupResponseProto } from '../../../generated/raft.js';

/** Facts that need several checks: since when a member is unreachable. */
export class MemberOutageTracker {
  private readonly unreachable = new Map<number, number>();

  record(atMs: number, group: DescribeGroupResponseProto): void {
    const { members, self } = group;
    for (const { member, reachable } of members) {
      if (reachable !== false || member.id === self) this.unreachable.delete(member.id);
      else if (!this.unreachable.has(member.id)) this.unreachable.set(member.id, atMs);
    }
  }

  /** The wall-clock time in ms when a member was first found unreachable. */
  unreachableSince(member: number): number | undefined {
    return this.unreachable.get(member);
  }
}
