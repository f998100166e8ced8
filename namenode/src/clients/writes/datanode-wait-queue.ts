import { RoundRobinQueue } from '@rfs/base/collections';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import { Step } from '@rfs/base/slow-operations';
import type { CallContext } from '@rfs/protocol/service';
import type { BlockManager } from '../../blocks/index.js';

/** How often waiting calls are tried again. */
const PERIOD_MS = 50;
/** The time for attempts in each period. They bypass the fair call queue, so users take turns here. */
const SLICE_MS = 10;
/** The limit for the waiting calls of one user, and what a call counts besides its request. */
const MAX_USER_BYTES = 16 << 20;
const CALL_BYTES = 1024;

type WaitingCall = Pick<CallContext, 'user' | 'requestBytes' | 'timer'>;

/**
 * Holds calls that found too few datanodes on a namenode that expects more of them soon, because it has just started,
 * was paused, or was cut off from its group. A client that is refused gives up its file, but a client whose call is
 * held can continue.
 */
export class DatanodeAvailabilityWaitQueue {
  private readonly blocks: Pick<BlockManager, 'expectsDatanodes'>;
  private readonly clock: Clock;
  private readonly maxWaitMs: number;
  private readonly waiting = new RoundRobinQueue<() => void>();
  private readonly retries: PeriodicTask;
  private closed = false;

  /** @param maxWaitMs the longest time that a call is held */
  constructor(blocks: Pick<BlockManager, 'expectsDatanodes'>, clock: Clock, maxWaitMs: number) {
    this.blocks = blocks;
    this.clock = clock;
    this.maxWaitMs = maxWaitMs;
    this.retries = new PeriodicTask(clock, PERIOD_MS, () => this.tryFor(SLICE_MS));
  }

  /** The number of waiting calls. */
  get count(): number {
    return this.waiting.length;
  }

  /** Like `hold`, but also returns false if no more datanodes are expected, or if the call has used up its time. */
  retryLater(call: WaitingCall, arrivedMs: number, attempt: () => void): boolean {
    const nowMs = this.clock.monotonicMs();
    return nowMs - arrivedMs < this.maxWaitMs && this.blocks.expectsDatanodes(nowMs) && this.hold(call, attempt);
  }

  /**
   * Returns true if `attempt` will be called again soon. Returns false after `close`, or if the user's waiting calls
   * would reach their limit if all were as large as this one. The caller limits the total wait.
   */
  hold({ user, requestBytes = 0, timer }: WaitingCall, attempt: () => void): boolean {
    if (this.closed || this.waiting.lengthOf(user) * (CALL_BYTES + requestBytes) >= MAX_USER_BYTES) return false;
    timer?.enter(Step.datanodes);
    this.waiting.push(user, () => {
      timer?.enter(Step.handler);
      attempt();
    });
    this.retries.start();
    return true;
  }

  /** Tries all waiting calls a last time, with the datanodes that are known now. */
  close(): void {
    this.closed = true;
    this.tryFor(Number.POSITIVE_INFINITY);
  }

  private tryFor(durationMs: number): void {
    const { clock, waiting } = this;
    const endMs = clock.monotonicMs() + durationMs;
    for (let left = waiting.length; left > 0 && clock.monotonicMs() < endMs; left--) waiting.shift()?.();
    if (waiting.length === 0) this.retries.stop();
  }
}
