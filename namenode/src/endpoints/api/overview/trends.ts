import type { DescribeGroupResponseProto } from '../../../generated/raft.js';

/** The repair rate is measured over this many checks, which span one minute. */
const CHECKS = 30;
/**
 * The minimum period for a rate estimate. Reconstructions often finish in bursts, so a shorter period is unreliable.
 */
const MIN_MS = 6000;

/** Facts that need several checks: since when a member is unreachable, and how fast missing replicas are restored. */
export class Trends {
  private readonly unreachable = new Map<number, number>();
  /** The number of blocks with missing replicas at the last checks, oldest first. */
  private readonly lacking: { readonly atMs: number; readonly blocks: number }[] = [];

  /** @param lackingBlocks NaN on a follower, because only the leader knows it */
  record(atMs: number, group: DescribeGroupResponseProto, lackingBlocks: number): void {
    const { members, self } = group;
    for (const { member, reachable } of members) {
      if (reachable !== false || member.id === self) this.unreachable.delete(member.id);
      else if (!this.unreachable.has(member.id)) this.unreachable.set(member.id, atMs);
    }
    if (Number.isNaN(lackingBlocks)) this.lacking.length = 0;
    else this.lacking.push({ atMs, blocks: lackingBlocks });
    if (this.lacking.length > CHECKS) this.lacking.shift();
  }

  /** The wall-clock time in ms when a member was first found unreachable. */
  unreachableSince(member: number): number | undefined {
    return this.unreachable.get(member);
  }

  /**
   * The rate at which blocks become fully replicated, per second; 0 if the backlog has not shrunk or there are too few
   * samples.
   */
  get healedPerSecond(): number {
    const newest = this.lacking.at(-1);
    if (newest === undefined) return 0;
    // Starts from the highest value, because blocks that were added later are restored at the same rate.
    const most = this.lacking.reduce((found, sample) => (sample.blocks >= found.blocks ? sample : found), newest);
    const healed = most.blocks - newest.blocks;
    const tookMs = newest.atMs - most.atMs;
    return healed === 0 || tookMs < MIN_MS ? 0 : (healed * 1000) / tookMs;
  }
}
