import { assert } from '@rfs/base/assert';
import { RoundRobinQueue } from '@rfs/base/collections';
import { type Clock, PeriodicTask, type Timer } from '@rfs/base/env';
import { type DiskSharedMemory, SharedDiskState } from './disk-state.js';
import {
  backgroundIoPauseMs,
  estimateDiskServiceMs,
  IO_CLASSES,
  type IoClass,
  ioCostInSeeks,
  isBulkIo,
  maxBackgroundIoWaitMs,
  maxConcurrentDiskRequests,
  nextBackgroundIoStartMs,
} from './policy.js';

/** `error` is null when the request succeeded. */
export type IoCallback<T> = (error: Error | null, value: T) => void;

/** Work that occupies one thread of the thread pool. */
export interface IoRequest<T> {
  readonly ioClass: IoClass;
  /** Within a class, clients are served round-robin. */
  readonly client: string;
  /** The number of bytes that it transfers. */
  readonly bytes: number;
  /** True if the caller gets an error when the disk stalls, so that its client uses another datanode. */
  readonly failsOnStall: boolean;
  /** Starts the system calls. `respond` must be called once, and not before this function has returned. */
  start(respond: IoCallback<T>): void;
  /** Receives the result. After a timeout, the system calls may still be running. */
  readonly done: IoCallback<T>;
  /** Called once, when the request can have no further effect or its disk has failed. Without a timeout, it precedes `done`. */
  readonly onComplete?: (() => void) | undefined;
}

/** How long to wait for a disk. */
export interface DiskTimeouts {
  /** If the disk does not respond for this long (ms), it has stalled. See {@link IoRequest.failsOnStall}. */
  readonly stallMs: number;
  /** If a request takes this long (ms), the disk has failed (dfs.datanode.disk.check.timeout). */
  readonly failureMs: number;
}

export interface IoSchedulerOptions {
  /** 0 for the main thread, 1 and above for workers. */
  readonly thread: number;
  readonly clock: Clock;
  readonly timeouts: DiskTimeouts;
  /** Called when this thread is the first to find that the disk has stalled. */
  readonly onStall?: (directory: string) => void;
  /** Receives the latency of each request in ms, including its time in the queue. */
  readonly onLatency?: (ioClass: IoClass, latencyMs: number, directory: string) => void;
}

/** Sums over the completed requests of one thread to one disk, without background work. They keep growing. */
export interface DiskLatencyTotals {
  readonly directory: string;
  /** The latencies in ms, and the part of them that was spent in the queue. */
  latencyMs: number;
  queuedMs: number;
}

/** A submitted request. Its states are queued → running → timed out → complete, of which any but the last may be left out. */
interface Entry {
  readonly request: IoRequest<unknown>;
  state: 'queued' | 'running' | 'timed out' | 'complete';
  readonly submitMs: number;
  startMs: number;
  startTick: number;
  /** The cost of all requests that were running when it started, including its own. */
  startCost: number;
}

/** Bulk requests of the background class have their own queue, so that they do not hide the earlier deadline of others. */
const QUEUES = [...IO_CLASSES, 'bulk'] as const;
const FOREGROUND_QUEUES = IO_CLASSES.filter((each) => each !== 'background');
/** The limit of the queued requests of a class, which exceeds what all transfers need. A client's first is always accepted. */
const MAX_QUEUED = 16_384;
/** Timeouts are counted in ticks of a timer, so that a pause of the whole process does not count. */
const TICK_MS = 500;
/** A disk counts as used by clients for this long after their last request. */
const FOREGROUND_LINGER_MS = 50;
/** The classes whose requests show that clients use the disk. */
const FOREGROUND: readonly IoClass[] = ['read', 'sync', 'writeback'];

/** A disk is unresponsive, either temporarily (EBUSY) or for so long that it is considered failed (ETIME). */
class DiskUnresponsive extends Error {
  readonly code: string;

  constructor(message: string, code: 'EBUSY' | 'ETIME') {
    super(message);
    this.code = code;
  }
}

/**
 * Decides when the requests for one disk start, by the rules of policy.ts, and detects a disk that hangs. A request to a
 * hung disk blocks a thread of the process's thread pool, so each disk may occupy only its share of them.
 *
 * The main thread and each worker have their own scheduler for the disk. They share the slots and the disk's health.
 * A scheduler may exceed the slots of a class with its first request, so that no thread needs to wake another.
 */
export class IoScheduler {
  readonly disk: DiskSharedMemory;
  readonly state: SharedDiskState;
  readonly clock: Clock;
  readonly totals: DiskLatencyTotals;
  private readonly options: IoSchedulerOptions;
  private readonly queues = Object.fromEntries(QUEUES.map((each) => [each, new RoundRobinQueue()])) as Readonly<
    Record<(typeof QUEUES)[number], RoundRobinQueue<Entry>>
  >;
  /** Oldest first. */
  private readonly running = new Set<Entry>();
  private tick = 0;
  /** The tick in which the disk last completed a stuck request. */
  private lastResponseTick = 0;
  /** The disk's number of responses at the last tick. */
  private lastResponses = 0;
  private readonly ticker: PeriodicTask;
  private pauseTimer: Timer | null = null;

  constructor(disk: DiskSharedMemory, options: IoSchedulerOptions) {
    this.disk = disk;
    this.totals = { directory: disk.directory, latencyMs: 0, queuedMs: 0 };
    this.ticker = new PeriodicTask(options.clock, TICK_MS, this.onTick);
    this.state = new SharedDiskState(disk, options.thread);
    this.clock = options.clock;
    this.options = options;
  }

  /** Set once, when a request has taken too long. The disk is not used again. */
  get failure(): Error | null {
    if (this.state.get('hasFailed') === 0) return null;
    return this.timeoutError(`to a call for ${Math.round(this.options.timeouts.failureMs / 1000)} s`, 'ETIME');
  }

  /** The error for transfers while the disk is stalled or failed; null while it responds. */
  get stall(): Error | null {
    const { failure } = this;
    if (failure !== null || this.state.get('isStalled') === 0) return failure;
    return this.timeoutError(`for ${Math.round(this.options.timeouts.stallMs / 1000)} s`, 'EBUSY');
  }

  /** True when a request of any thread has been running for so long that it may never complete. */
  get isStuck(): boolean {
    return this.state.total('stuck') > 0;
  }

  /** Starts or queues a request. Its callbacks get an error with the code EBUSY or ETIME if the disk is unresponsive. */
  submit<T>(request: IoRequest<T>): void {
    const nowMs = this.clock.monotonicMs();
    const entry: Entry = {
      request: request as IoRequest<unknown>,
      state: 'queued',
      submitMs: nowMs,
      startMs: 0,
      startTick: 0,
      startCost: 0,
    };
    const queue = this.queues[request.ioClass === 'background' && isBulkIo(request.bytes) ? 'bulk' : request.ioClass];
    const error = request.failsOnStall ? this.stall : this.failure;
    if (error !== null) this.cancel(entry, error);
    else if (queue.length === 0 && this.mayStart(entry, nowMs)) this.start(entry, nowMs);
    else if (queue.length < MAX_QUEUED / this.state.threadCount || queue.lengthOf(request.client) === 0)
      queue.push(request.client, entry);
    else {
      const message = `too many calls are waiting for the disk with ${this.disk.directory}`;
      this.cancel(entry, new DiskUnresponsive(message, 'EBUSY'));
    }
  }

  /** Stops the detection of timeouts, so that the process can exit. */
  stop(): void {
    this.ticker.stop();
  }

  /** If the result is false, a completion in this thread or a timer will lead to another attempt. */
  private mayStart({ request: { ioClass, bytes }, submitMs }: Entry, nowMs: number): boolean {
    const { state } = this;
    const threads = state.get('threads');
    let slots = maxConcurrentDiskRequests(ioClass, threads);
    const untilDeadlineMs = submitMs + maxBackgroundIoWaitMs(bytes, this.options.timeouts.stallMs) - nowMs;
    if (ioClass === 'background' && untilDeadlineMs > 0 && this.isUsedByClients(nowMs)) {
      const pauseMs = backgroundIoPauseMs(state.get('nextBackgroundStartMs'), nowMs);
      if (pauseMs > 0) {
        // The pause ends early if the clients leave.
        this.pauseTimer ??= this.clock.setTimer(Math.min(pauseMs, FOREGROUND_LINGER_MS), this.endPause);
        return false;
      }
      slots = 1;
    }
    if (state.own(ioClass) > 0) return state.total(ioClass) < slots;
    return this.running.size === 0 || state.total('running') < threads + IO_CLASSES.length + state.threadCount;
  }

  private isUsedByClients(nowMs: number): boolean {
    const { state } = this;
    return (
      nowMs - state.get('lastForegroundMs') < FOREGROUND_LINGER_MS || FOREGROUND.some((each) => state.total(each) > 0)
    );
  }

  private readonly endPause = (): void => {
    this.pauseTimer = null;
    this.startQueued(this.clock.monotonicMs());
  };

  private startQueued(nowMs: number): void {
    const { queues } = this;
    for (const ioClass of FOREGROUND_QUEUES) this.startFrom(queues[ioClass], nowMs);
    const { background, bulk } = queues;
    const isBulkOlder = (bulk.peek()?.submitMs ?? nowMs) < (background.peek()?.submitMs ?? nowMs);
    this.startFrom(isBulkOlder ? bulk : background, nowMs);
    this.startFrom(isBulkOlder ? background : bulk, nowMs);
  }

  private startFrom(queue: RoundRobinQueue<Entry>, nowMs: number): void {
    while (queue.length > 0 && this.mayStart(queue.peek()!, nowMs)) this.start(queue.shift()!, nowMs);
  }

  private start(entry: Entry, nowMs: number): void {
    assert(entry.state === 'queued', 'a disk request is started twice');
    this.running.add(entry);
    this.count(entry.request, 1, nowMs);
    entry.state = 'running';
    entry.startMs = nowMs;
    entry.startTick = this.tick;
    entry.startCost = this.state.total('cost');
    this.ticker.start();
    entry.request.start((error, value) => this.complete(entry, error, value));
  }

  private complete(entry: Entry, error: Error | null, value: unknown): void {
    const { request, state: before } = entry;
    const nowMs = this.clock.monotonicMs();
    assert(this.running.delete(entry), 'a disk request completes twice');
    this.measure(entry, nowMs);
    this.count(request, -1, nowMs);
    this.recordResponse(entry);
    entry.state = 'complete';
    this.startQueued(nowMs);
    if (before !== 'complete') request.onComplete?.();
    if (before === 'running') request.done(error, value);
  }

  /** Adds a request to the running ones, or removes it. */
  private count({ ioClass, bytes }: IoRequest<unknown>, sign: 1 | -1, nowMs: number): void {
    const { state } = this;
    state.addOwn(ioClass, sign);
    state.addOwn('running', sign);
    state.addOwn('cost', sign * ioCostInSeeks(bytes));
    if (FOREGROUND.includes(ioClass)) state.set('lastForegroundMs', nowMs);
  }

  private measure({ request: { ioClass, bytes }, submitMs, startMs, startCost }: Entry, nowMs: number): void {
    const { state } = this;
    const cost = ioCostInSeeks(bytes);
    const serviceMs = estimateDiskServiceMs(nowMs - startMs, cost, (startCost + state.total('cost')) / 2);
    state.addSample(ioClass, serviceMs, cost, nowMs);
    this.options.onLatency?.(ioClass, nowMs - submitMs, this.disk.directory);
    if (ioClass !== 'background') {
      this.totals.latencyMs += nowMs - submitMs;
      this.totals.queuedMs += startMs - submitMs;
    }
    if (ioClass !== 'background' || !this.isUsedByClients(nowMs)) return;
    state.set(
      'nextBackgroundStartMs',
      nextBackgroundIoStartMs(state.get('nextBackgroundStartMs'), startMs, serviceMs, nowMs),
    );
  }

  /**
   * Only a request that was stuck itself shows that the stuck ones make progress. A quick one may have needed no disk:
   * statfs, a cached read and a buffered write all succeed on a hung disk.
   */
  private recordResponse(entry: Entry): void {
    const { state } = this;
    this.countStuck();
    if (this.isOverdue(entry)) state.set('responses', state.get('responses') + 1);
    else if (this.isStuck) return;
    state.set('isStalled', 0);
  }

  private isOverdue({ startTick }: Entry): boolean {
    return this.tick - startTick > 1;
  }

  private countStuck(): void {
    let stuck = 0;
    for (const entry of this.running) {
      if (!this.isOverdue(entry)) break;
      stuck++;
    }
    this.state.addOwn('stuck', stuck - this.state.own('stuck'));
  }

  private readonly onTick = (): void => {
    const { state } = this;
    const { timeouts, onStall } = this.options;
    const [oldest] = this.running;
    if (oldest === undefined) {
      this.ticker.stop();
      return;
    }
    if (state.get('responses') !== this.lastResponses) this.lastResponseTick = this.tick;
    this.lastResponses = state.get('responses');
    this.tick++;
    this.countStuck();
    if ((this.tick - oldest.startTick) * TICK_MS >= timeouts.failureMs) state.set('hasFailed', 1);
    const silentTicks = this.tick - Math.max(this.lastResponseTick, oldest.startTick);
    if (silentTicks * TICK_MS >= timeouts.stallMs && state.get('isStalled') === 0) {
      state.set('isStalled', 1);
      onStall?.(this.disk.directory);
    }
    const { stall, failure } = this;
    // After a failure no request waits, and no new one starts.
    if (failure !== null) this.ticker.stop();
    if (stall !== null) this.reject(stall, failure !== null);
  };

  /** Fails the requests that do not wait for a stalled disk, or all requests if the disk has failed. */
  private reject(error: Error, hasFailed: boolean): void {
    for (const entry of this.running) {
      if (hasFailed) this.cancel(entry, error);
      else if (entry.state === 'running' && entry.request.failsOnStall) {
        entry.state = 'timed out';
        entry.request.done(error, undefined);
      }
    }
    for (const queue of Object.values(this.queues)) {
      for (const entry of Array.from({ length: queue.length }, () => queue.shift()!)) {
        if (hasFailed || entry.request.failsOnStall) this.cancel(entry, error);
        else queue.push(entry.request.client, entry);
      }
    }
  }

  /** Ends a request that will never start, or whose disk has failed. The error is delivered asynchronously. */
  private cancel(entry: Entry, error: Error): void {
    const { request, state: before } = entry;
    if (before === 'complete') return;
    entry.state = 'complete';
    request.onComplete?.();
    if (before !== 'timed out') queueMicrotask(() => request.done(error, undefined));
  }

  private timeoutError(what: string, code: 'EBUSY' | 'ETIME'): Error {
    return new DiskUnresponsive(`the disk with ${this.disk.directory} has not responded ${what}`, code);
  }
}
