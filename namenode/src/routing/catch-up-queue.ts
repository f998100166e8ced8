import { RingBuffer } from '@rfs/base/collections';
import type { Clock, Timer } from '@rfs/base/env';
import { CallRoutingStage, type RoutedCall } from './routed-call.js';

/**
 * The queue of calls that need a newer state than this member has: observer reads and ReadIndex reads. All calls have
 * the same timeout, so they expire in arrival order and one timer suffices. `onTimeout` is called for each call that
 * expires.
 */
export class ReadCatchUpQueue {
  private readonly clock: Clock;
  private readonly waitMs: number;
  private readonly onTimeout: (call: RoutedCall) => void;
  private readonly queue = new RingBuffer<RoutedCall>();
  /** The calls that wait for an index, and the lowest of these indexes. */
  private behind: RoutedCall[] = [];
  private lowest = Number.POSITIVE_INFINITY;
  private timer: Timer | null = null;

  constructor(clock: Clock, waitMs: number, onTimeout: (call: RoutedCall) => void) {
    this.clock = clock;
    this.waitMs = waitMs;
    this.onTimeout = onTimeout;
  }

  /** The number of waiting calls, including some that completed recently. */
  get count(): number {
    return this.queue.length;
  }

  /** Enqueues the call in its current stage, and starts its timeout. */
  add(call: RoutedCall): void {
    call.catchUpDeadlineMs = this.clock.monotonicMs() + this.waitMs;
    this.queue.push(call);
    this.timer ??= this.clock.setTimer(this.waitMs, this.expire);
    if (call.stage !== CallRoutingStage.BEHIND) return;
    this.behind.push(call);
    if (call.context.stateId < this.lowest) this.lowest = call.context.stateId;
  }

  /** Calls `ready` for the calls whose required index is at most `applied`. */
  applied(applied: number, ready: (call: RoutedCall) => void): void {
    if (applied < this.lowest) return;
    const waiting = this.behind;
    this.behind = [];
    this.lowest = Number.POSITIVE_INFINITY;
    for (const call of waiting) {
      if (call.stage !== CallRoutingStage.BEHIND) continue;
      const { stateId } = call.context;
      if (stateId <= applied) {
        ready(call);
        continue;
      }
      this.behind.push(call);
      if (stateId < this.lowest) this.lowest = stateId;
    }
  }

  /** Ends the waiting of all calls. */
  close(): void {
    this.timer?.cancel();
    this.timer = null;
    for (let call = this.queue.shift(); call !== undefined; call = this.queue.shift()) this.end(call);
  }

  private readonly expire = (): void => {
    this.timer = null;
    const nowMs = this.clock.monotonicMs();
    let oldest = this.queue.peek();
    while (oldest !== undefined && (isOver(oldest) || oldest.catchUpDeadlineMs <= nowMs)) {
      this.end(this.queue.shift()!);
      oldest = this.queue.peek();
    }
    if (oldest !== undefined) {
      this.timer ??= this.clock.setTimer(Math.max(1, oldest.catchUpDeadlineMs - nowMs), this.expire);
    }
    if (this.behind.length > this.queue.length) {
      this.behind = this.behind.filter((call) => call.stage === CallRoutingStage.BEHIND);
    }
  };

  private end(call: RoutedCall): void {
    if (!isOver(call)) this.onTimeout(call);
  }
}

/** True if the call no longer waits in this queue. */
function isOver(call: RoutedCall): boolean {
  return call.stage !== CallRoutingStage.BEHIND && call.stage !== CallRoutingStage.READ_INDEX;
}
