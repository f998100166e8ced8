import { RoundRobinQueue } from '@rfs/base/collections';
import type { Clock, Timer } from '@rfs/base/env';
import type { DiskCall } from './disk-call.js';

/** How long to wait for a disk. */
export interface DiskTimeouts {
  /**
   * If the disk does not answer for this long (ms), readers and writers get an error, and other callers keep waiting.
   */
  readonly stallMs: number;
  /** If a call takes this long (ms), the disk has failed (dfs.datanode.disk.check.timeout). */
  readonly failureMs: number;
}

type AnyCall = DiskCall<unknown>;

/** The most waiting calls. This is more than all transfers together need at a time. A client's first one may always wait. */
const MAX_WAITING = 16_384;
/** The precision of all times here. One timer counts them, so that calls need not read the clock. */
const LOOK_MS = 500;

/** A disk does not answer: either at the moment (EBUSY), or for so long that it is not used any more (ETIME). */
class DiskSilent extends Error {
  readonly code: string;

  constructor(message: string, code: 'EBUSY' | 'ETIME') {
    super(message);
    this.code = code;
  }
}

/**
 * The queue of calls to one disk. All disk calls of a process share its threads, and a call to a hanging disk blocks
 * its thread. So each disk may use only a few threads. Other calls wait, but not forever. Their clients take turns.
 */
export class DiskQueue {
  readonly directory: string;
  private readonly clock: Clock;
  private readonly timeouts: DiskTimeouts;
  /** The most calls that may run at the same time. */
  threads = 1;
  private readonly running = new Set<AnyCall>();
  private readonly waiting = new RoundRobinQueue<AnyCall>();
  /** How often the timer has fired. The duration of calls is counted in this unit. */
  private checkCount = 0;
  /** The value of `checkCount` when the disk last answered, or when it got its first call after a rest. */
  private heard = 0;
  private timer: Timer | null = null;
  private failed: Error | null = null;

  constructor(directory: string, clock: Clock, timeouts: DiskTimeouts) {
    this.directory = directory;
    this.clock = clock;
    this.timeouts = timeouts;
  }

  /** Set once, when a call has taken too long. The disk is not used again. */
  get failure(): Error | null {
    return this.failed;
  }

  /** Why no new call should use the disk now; null when the disk answers. */
  get stall(): Error | null {
    const silentMs = (this.checkCount - this.heard) * LOOK_MS;
    if (this.failed !== null || silentMs < this.timeouts.stallMs) return this.failed;
    return new DiskSilent(
      `the disk with ${this.directory} has not answered for ${Math.round(silentMs / 1000)} s`,
      'EBUSY',
    );
  }

  /** True when a call has been running for so long that it may never return. */
  get isStuck(): boolean {
    for (const call of this.running) if (this.checkCount - call.begun > 1) return true;
    return false;
  }

  enter(call: AnyCall): void {
    const stall = call.timeouts === 'leaves' ? this.stall : this.failed;
    if (stall !== null) call.drop(stall);
    else if (this.running.size < this.threads) this.begin(call);
    else if (this.waiting.length < MAX_WAITING || this.waiting.lengthOf(call.client) === 0)
      this.waiting.push(call.client, call);
    else call.drop(new DiskSilent(`too many calls wait for the disk with ${this.directory}`, 'EBUSY'));
  }

  /** The disk is not used again, and all its calls end. */
  private fail(error: Error): void {
    if (this.failed !== null) return;
    this.failed = error;
    this.rejectWaiting(error);
  }

  /** Stops the timer, so that the process can end. */
  stop(): void {
    this.timer?.cancel();
  }

  private begin(call: AnyCall): void {
    if (this.running.size === 0) this.heard = this.checkCount;
    call.begun = this.checkCount;
    this.running.add(call);
    this.timer ??= this.clock.setTimer(LOOK_MS, this.check);
    call.begin(this.left);
  }

  private readonly left = (call: AnyCall): void => {
    this.running.delete(call);
    this.heard = this.checkCount;
    const next = this.waiting.shift();
    if (next !== undefined) this.begin(next);
  };

  private readonly check = (): void => {
    this.timer = null;
    if (this.running.size === 0) return;
    this.checkCount++;
    for (const call of this.running) {
      if ((this.checkCount - call.begun) * LOOK_MS >= this.timeouts.failureMs) {
        const seconds = Math.round(this.timeouts.failureMs / 1000);
        this.fail(new DiskSilent(`the disk with ${this.directory} has not answered a call for ${seconds} s`, 'ETIME'));
      }
    }
    // After a failure no call waits, and no new one begins.
    if (this.failed !== null) return;
    const { stall } = this;
    if (stall !== null) this.rejectWaiting(stall);
    this.timer = this.clock.setTimer(LOOK_MS, this.check);
  };

  /** Ends the calls whose callers leave, or all calls when the disk has failed. */
  private rejectWaiting(stall: Error): void {
    const leaves = (call: AnyCall): boolean => this.failed !== null || call.timeouts === 'leaves';
    for (const call of this.running) {
      if (this.failed !== null) call.drop(stall);
      else if (leaves(call)) call.refuse(stall);
    }
    for (const call of Array.from({ length: this.waiting.length }, () => this.waiting.shift()!)) {
      if (leaves(call)) call.drop(stall);
      else this.waiting.push(call.client, call);
    }
  }
}
