import type { Clock, Timer } from '@rfs/base/env';
import type { BlockManager } from '../../blocks/index.js';

/** How often waiting calls are tried again. */
const PERIOD_MS = 50;

/**
 * Holds calls that found too few datanodes on a namenode that expects more of them soon, because it has just started,
 * was paused, or was cut off from its group. A client that is refused gives up its file, but a client whose call is
 * held can continue.
 */
export class DatanodeAvailabilityWaitQueue {
  private readonly blocks: Pick<BlockManager, 'expectsDatanodes'>;
  private readonly clock: Clock;
  private readonly maxWaitMs: number;
  private waiting: (() => void)[] = [];
  private timer: Timer | null = null;
  private closed = false;

  /** @param maxWaitMs the longest time that a call is held */
  constructor(blocks: Pick<BlockManager, 'expectsDatanodes'>, clock: Clock, maxWaitMs: number) {
    this.blocks = blocks;
    this.clock = clock;
    this.maxWaitMs = maxWaitMs;
  }

  /** The number of waiting calls. */
  get count(): number {
    return this.waiting.length;
  }

  /**
   * Returns true if `attempt` will be called again soon. Returns false if no more datanodes are expected, or if the
   * call has used up its time.
   */
  retryLater(arrivedMs: number, attempt: () => void): boolean {
    const nowMs = this.clock.monotonicMs();
    return nowMs - arrivedMs < this.maxWaitMs && this.blocks.expectsDatanodes(nowMs) && this.hold(attempt);
  }

  /** Like `retryLater`, for a caller that limits its own wait. Returns false only after `close`. */
  hold(attempt: () => void): boolean {
    if (this.closed) return false;
    this.waiting.push(attempt);
    this.timer ??= this.clock.setTimer(PERIOD_MS, () => this.tryAll());
    return true;
  }

  /** Tries all waiting calls a last time, with the datanodes that are known now. */
  close(): void {
    this.closed = true;
    this.tryAll();
  }

  private tryAll(): void {
    this.timer?.cancel();
    this.timer = null;
    const attempts = this.waiting;
    this.waiting = [];
    for (const attempt of attempts) attempt();
  }
}
