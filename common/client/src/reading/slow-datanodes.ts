import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';

/** An observation counts for this long. Trying a frozen datanode again then costs one hedging delay. */
const EXPIRY_MS = 60_000;
const MAX_DATANODES = 1024;
/** The hedging delay grows to at most this multiple of its threshold. */
const MAX_DELAY_FACTOR = 8;

interface Wait {
  readonly ms: number;
  /** When it ended, in monotonic ms. */
  readonly endMs: number;
}

/** What the input streams of a client have observed: which datanodes to try last, and how long a normal read may take. */
export class SlowDatanodes {
  private readonly thresholdMs: number;
  private readonly clock: Clock;
  /** By UUID, the sum of the unsuccessful waits since the datanode last delivered data. */
  private readonly lost = new LruCache<string, Wait>(MAX_DATANODES);
  private slowestDelivery: Wait | undefined;

  /** @param thresholdMs the shortest hedging delay, and the time that a datanode may waste before it is avoided */
  constructor(thresholdMs: number, clock: Clock) {
    this.thresholdMs = Math.max(1, thresholdMs);
    this.clock = clock;
  }

  /** The wait (ms) after which another replica is requested too. It grows while all replicas are slow. */
  get hedgingDelayMs(): number {
    const { thresholdMs } = this;
    return Math.min(MAX_DELAY_FACTOR * thresholdMs, Math.max(thresholdMs, 2 * this.recentMs(this.slowestDelivery)));
  }

  /** True if the datanode should be the last resort. */
  isAvoided({ id }: DatanodeInfoProto): boolean {
    return this.recentMs(this.lost.get(id.datanodeUuid)) >= this.thresholdMs;
  }

  /** Records a wait of `ms` for a datanode that then failed, or was overtaken by another one. */
  recordLoss({ id }: DatanodeInfoProto, ms: number): void {
    const earlierMs = this.recentMs(this.lost.get(id.datanodeUuid));
    this.lost.set(id.datanodeUuid, { ms: earlierMs + ms, endMs: this.clock.monotonicMs() });
  }

  /** @param hedgedMs how long the datanode took, if it was the fastest of several */
  recordDelivery({ id }: DatanodeInfoProto, hedgedMs = 0): void {
    this.lost.delete(id.datanodeUuid);
    if (hedgedMs > this.recentMs(this.slowestDelivery))
      this.slowestDelivery = { ms: hedgedMs, endMs: this.clock.monotonicMs() };
  }

  private recentMs(wait: Wait | undefined): number {
    return wait !== undefined && this.clock.monotonicMs() - wait.endMs < EXPIRY_MS ? wait.ms : 0;
  }
}
