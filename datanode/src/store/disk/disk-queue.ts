import { RoundRobinQueue } from '@rfs/base/collections';
import type { Clock, Timer } from '@rfs/base/env';
import type { DiskCall } from './disk-call.js';

/** How long to wait for a disk. */
export interface DiskTimeouts {
  /**
   * If the disk does not respond for this long (ms), readers and writers get an error, and other callers keep waiting.
   */
  readonly stallMs: number;
  /** If a call takes this long (ms), the disk has failed (dfs.datanode.disk.check.timeout). */
  readonly failureMs: number;
}

type AnyCall = DiskCall<unknown>;

/**
 * The maximum number of queued calls, which exceeds what all transfers need. A client's first call is always accepted.
 */
const MAX_WAITING = 16_384;
/** The tick of the queue's timer. All durations are measured in ticks, so that calls need not read the clock. */
const CHECK_MS = 500;

/** The state of one disk that all threads of a datanode share. */
export interface SharedDisk {
  readonly directory: string;
  /** Shared memory: the cells for the disk, followed by two cells per thread. */
  readonly cells: Int32Array;
}

/** The disk's cells: the concurrency limit, the number of completed calls, and two flags. */
const [LIMIT, RESPONSES, IS_STALLED, HAS_FAILED, DISK_CELLS] = [0, 1, 2, 3, 4];
/** The cells of each thread: the number of running calls and the number of stuck calls. */
const [RUNNING, STUCK, THREAD_CELLS] = [0, 1, 2];

/** @param workers the number of threads besides the main one */
export function newSharedDisk(directory: string, workers: number): SharedDisk {
  return { directory, cells: new Int32Array(new SharedArrayBuffer(4 * (DISK_CELLS + THREAD_CELLS * (workers + 1)))) };
}

/** A disk is unresponsive, either temporarily (EBUSY) or for so long that it is considered failed (ETIME). */
class DiskUnresponsive extends Error {
  readonly code: string;

  constructor(message: string, code: 'EBUSY' | 'ETIME') {
    super(message);
    this.code = code;
  }
}

/**
 * The queue of calls to one disk. All disk calls of a process share its thread pool, and a call to a hung disk blocks
 * its thread, so each disk may use only a few threads. Other calls wait, with a timeout, and are scheduled round-robin
 * by client.
 *
 * The main thread and each worker have their own queue for the disk. The queues share the concurrency limit and the
 * disk's health state. Each queue may always run one call, so that no queue needs to wake another.
 */
export class DiskQueue {
  readonly disk: SharedDisk;
  /** The offset of this thread's cells. */
  private readonly own: number;
  private readonly clock: Clock;
  private readonly timeouts: DiskTimeouts;
  private readonly onStall: ((directory: string) => void) | undefined;

  private readonly running = new Set<AnyCall>();
  private readonly waiting = new RoundRobinQueue<AnyCall>();
  /** How often the timer has fired. The duration of calls is counted in this unit. */
  private checkCount = 0;
  /** The value of `checkCount` when the disk last responded, or when it received its first call after being idle. */
  private heard = 0;
  /** The number of calls that all threads had completed at the last check. */
  private responses = 0;
  private timer: Timer | null = null;

  /**
   * @param thread 0 for the main thread, 1 and above for workers. A replacement worker reuses its predecessor's number
   */
  constructor(
    disk: SharedDisk,
    thread: number,
    clock: Clock,
    timeouts: DiskTimeouts,
    onStall?: (directory: string) => void,
  ) {
    this.onStall = onStall;
    this.disk = disk;
    this.own = DISK_CELLS + THREAD_CELLS * thread;
    this.clock = clock;
    this.timeouts = timeouts;
    this.publish();
  }

  /** The maximum number of concurrent calls across all threads. */
  set limit(calls: number) {
    Atomics.store(this.disk.cells, LIMIT, calls);
  }

  /** Set once, when a call has taken too long. The disk is not used again. */
  get failure(): Error | null {
    if (Atomics.load(this.disk.cells, HAS_FAILED) === 0) return null;
    return this.timeoutError(`to a call for ${Math.round(this.timeouts.failureMs / 1000)} s`, 'ETIME');
  }

  /** The error for new calls while the disk is stalled or failed; null while it responds. */
  get stall(): Error | null {
    const { failure } = this;
    if (failure !== null || Atomics.load(this.disk.cells, IS_STALLED) === 0) return failure;
    return this.timeoutError(`for ${Math.round(this.timeouts.stallMs / 1000)} s`, 'EBUSY');
  }

  /** True when a call of any thread has been running for so long that it may never return. */
  get isStuck(): boolean {
    return this.total(STUCK) > 0;
  }

  /** True while a call of this thread is running. */
  get isBusy(): boolean {
    return this.running.size > 0;
  }

  enter(call: AnyCall): void {
    const stall = call.timeouts === 'leaves' ? this.stall : this.failure;
    if (stall !== null) call.drop(stall);
    else if (this.waiting.length === 0 && this.hasRoom) this.begin(call);
    else if (this.waiting.length < this.maxWaiting || this.waiting.lengthOf(call.client) === 0)
      this.waiting.push(call.client, call);
    else
      call.drop(new DiskUnresponsive(`too many calls are waiting for the disk with ${this.disk.directory}`, 'EBUSY'));
  }

  /** Stops the timer, so that the process can exit. */
  stop(): void {
    this.timer?.cancel();
  }

  private get hasRoom(): boolean {
    return this.running.size === 0 || this.total(RUNNING) < Atomics.load(this.disk.cells, LIMIT);
  }

  private get maxWaiting(): number {
    const workers = (this.disk.cells.length - DISK_CELLS) / THREAD_CELLS - 1;
    return MAX_WAITING / Math.max(1, workers);
  }

  /** The sum of one cell across all threads. */
  private total(cell: number): number {
    const { cells } = this.disk;
    let sum = 0;
    for (let at = DISK_CELLS + cell; at < cells.length; at += THREAD_CELLS) sum += Atomics.load(cells, at);
    return sum;
  }

  /** Publishes this thread's numbers of running and stuck calls. The set is ordered oldest first. */
  private publish(): void {
    let stuck = 0;
    for (const { begun } of this.running) {
      if (this.checkCount - begun <= 1) break;
      stuck++;
    }
    Atomics.store(this.disk.cells, this.own + RUNNING, this.running.size);
    Atomics.store(this.disk.cells, this.own + STUCK, stuck);
  }

  private timeoutError(what: string, code: 'EBUSY' | 'ETIME'): Error {
    return new DiskUnresponsive(`the disk with ${this.disk.directory} has not responded ${what}`, code);
  }

  private begin(call: AnyCall): void {
    if (this.running.size === 0) this.heard = this.checkCount;
    call.begun = this.checkCount;
    this.running.add(call);
    this.publish();
    this.timer ??= this.clock.setTimer(CHECK_MS, this.check);
    call.begin(this.left);
  }

  private readonly left = (call: AnyCall): void => {
    this.running.delete(call);
    this.publish();
    const { cells } = this.disk;
    // While stuck calls exhaust the limit, a completed call does not prove health: statfs succeeds without disk I/O.
    if (this.total(STUCK) < Atomics.load(cells, LIMIT)) {
      Atomics.add(cells, RESPONSES, 1);
      Atomics.store(cells, IS_STALLED, 0);
    }
    while (this.waiting.length > 0 && this.hasRoom) this.begin(this.waiting.shift()!);
  };

  private readonly check = (): void => {
    const { cells } = this.disk;
    const [oldest] = this.running;
    this.timer = null;
    if (oldest === undefined) return;
    const responses = Atomics.load(cells, RESPONSES);
    if (responses !== this.responses) this.heard = this.checkCount;
    this.responses = responses;
    this.checkCount++;
    this.publish();
    if ((this.checkCount - oldest.begun) * CHECK_MS >= this.timeouts.failureMs) Atomics.store(cells, HAS_FAILED, 1);
    const isStalled = (this.checkCount - this.heard) * CHECK_MS >= this.timeouts.stallMs;
    if (isStalled && Atomics.exchange(cells, IS_STALLED, 1) === 0) this.onStall?.(this.disk.directory);
    const { stall, failure } = this;
    // After a failure no call waits, and no new one begins.
    if (failure === null) this.timer = this.clock.setTimer(CHECK_MS, this.check);
    if (stall !== null) this.rejectWaiting(stall, failure !== null);
  };

  /** Rejects the calls whose callers do not wait for a stalled disk, or all calls if the disk has failed. */
  private rejectWaiting(stall: Error, hasFailed: boolean): void {
    const leaves = (call: AnyCall): boolean => hasFailed || call.timeouts === 'leaves';
    for (const call of this.running) {
      if (hasFailed) call.drop(stall);
      else if (leaves(call)) call.refuse(stall);
    }
    for (const call of Array.from({ length: this.waiting.length }, () => this.waiting.shift()!)) {
      if (leaves(call)) call.drop(stall);
      else this.waiting.push(call.client, call);
    }
  }
}
