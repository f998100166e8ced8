import { createServer, type Socket } from 'node:net';
import type { ResourceLimits } from 'node:worker_threads';
import { assert } from '../assert/index.js';
import type { Config } from '../config/index.js';
import { type Clock, PeriodicTask, type Timer } from '../env/index.js';
import { StartRefused } from '../failure/index.js';
import type { Logger } from '../log/index.js';
import { type Metrics, sumMetricsWithoutGauges } from '../metrics/index.js';
import {
  descriptorCalls,
  type ListeningPort,
  type ListenOptions,
  listenOn,
  socketDescriptorOf,
} from '../network/index.js';
import { type AcceptTurnMemory, newAcceptTurnMemory } from './accept-turn.js';
import type { ErrorClassesByName } from './errors.js';
import { type PoolWorker, WorkerThread } from './pool-worker.js';
import { SharedPort } from './shared-port.js';

export interface WorkerPoolOptions<MainCalls, WorkerCalls> {
  /** The program that calls `runWorker`. The bundler finds it only in the form `new URL('./NAME.js', import.meta.url)`. */
  readonly entry: URL;
  readonly count: number;
  readonly config: Config;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  /** Returns the `data` of a worker's context. Called each time a worker starts. */
  readonly data?: (index: number) => unknown;
  /** What this worker may call. */
  readonly calls: (worker: PoolWorker<WorkerCalls>) => MainCalls;
  /**
   * Called when a worker has died or hangs. Its calls are no longer received, and the pool replaces it. Not called by
   * `close`.
   */
  readonly onLost?: (worker: PoolWorker<WorkerCalls>) => void;
  /** Classes of errors that cross the channel, besides those of this package. */
  readonly errors?: ErrorClassesByName;
  readonly resourceLimits?: ResourceLimits;
  /** A worker counts as hung when its event loop has been blocked for this long. */
  readonly hangTimeoutMs?: number;
  /** How long a worker may take to close its lifecycle. */
  readonly closeTimeoutMs?: number;
  /** How long a worker may take to reach `WorkerContext.parkIfStopping` before it is terminated. By default no time. */
  readonly parkingMs?: number;
}

const HANG_TIMEOUT_MS = 30_000;
const HEARTBEATS_PER_TIMEOUT = 6;
/** A worker has no heartbeat while it loads its program. That takes long when many start at once on a busy machine. */
const TIMEOUTS_PER_START = 10;
const CLOSE_TIMEOUT_MS = 5000;
/** The pause before another try, when a replacement could not start. */
const RESTART_DELAY_MS = 1000;
/** After this long, a worker's previous metrics are shown, and a thread that does not exit is abandoned. */
const RESPONSE_TIMEOUT_MS = 1000;

/** Threads that all run one program, and serve the connections of the pool's ports. */
export class WorkerPool<MainCalls extends object, WorkerCalls> {
  private readonly options: WorkerPoolOptions<MainCalls, WorkerCalls>;
  private readonly heartbeatMs: number;
  private readonly closeTimeoutMs: number;
  /** The workers, least recently chosen first. */
  private readonly threads = new Set<WorkerThread<WorkerCalls>>();
  private readonly timers = new Set<Timer>();
  private readonly turn: AcceptTurnMemory;
  private sharedPort: SharedPort | undefined;
  private watchdog: PeriodicTask | undefined;
  /** The counters and histograms of lost workers. */
  private lostTotals = '';
  private lostCount = 0;
  private runningThreads = 0;
  private state: 'starting' | 'serving' | 'closed' = 'starting';

  private constructor(options: WorkerPoolOptions<MainCalls, WorkerCalls>) {
    const { metrics, config } = options;
    this.options = options;
    this.turn = newAcceptTurnMemory(options.count);
    this.heartbeatMs = (options.hangTimeoutMs ?? HANG_TIMEOUT_MS) / HEARTBEATS_PER_TIMEOUT;
    this.closeTimeoutMs = options.closeTimeoutMs ?? CLOSE_TIMEOUT_MS;
    metrics.measure('rfs_workers', 'Running worker threads', () => this.ready().length);
    metrics.measureTotal('rfs_workers_lost_total', 'Worker threads that died or hung', () => this.lostCount);
    metrics.include(() => this.metricsTexts());
    if (options.parkingMs !== undefined) process.once('exit', this.parkAll);
    config.onAdopt((key) => {
      for (const { control } of this.threads) control.notify('pool.adopt', key, config.snapshot());
    });
  }

  /** Resolves when all workers serve. Throws what the start of one of them throws, or StartRefused if the system refuses a thread. */
  static async start<MainCalls extends object, WorkerCalls>(
    options: WorkerPoolOptions<MainCalls, WorkerCalls>,
  ): Promise<WorkerPool<MainCalls, WorkerCalls>> {
    const pool = new WorkerPool(options);
    try {
      pool.watch();
      await Promise.all(Array.from({ length: options.count }, (_, index) => pool.spawn(index).started));
      if (pool.threads.size < options.count) throw new Error('a worker exited during startup; see the log');
    } catch (error) {
      await pool.close();
      if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_INIT_FAILED') throw error;
      throw new StartRefused(
        `${options.count} worker threads cannot start (${(error as Error).message}). Raise the limits on open files and ` +
          'on threads (ulimit -n and -u, or LimitNOFILE and TasksMax of systemd), or set fewer workers',
      );
    }
    pool.state = 'serving';
    return pool;
  }

  /** The workers that are not lost. One that still starts gets its calls when it is ready. */
  get workers(): readonly PoolWorker<WorkerCalls>[] {
    return [...this.threads];
  }

  /** True while a stopped thread has not exited. The process cannot exit normally then. */
  get hangs(): boolean {
    return this.runningThreads > this.threads.size;
  }

  /**
   * The responsive worker with the least load; ties are broken round-robin. Undefined when the pool is closed, or no worker can
   * start.
   * @param loadOf by default the number of connections
   */
  choose(loadOf = (worker: PoolWorker<WorkerCalls>) => worker.connectionCount): PoolWorker<WorkerCalls> | undefined {
    if (this.state === 'closed') return undefined;
    const ready = this.ready().filter(({ isResponsive }) => isResponsive);
    let best: WorkerThread<WorkerCalls> | undefined;
    for (const thread of ready.length > 0 ? ready : this.threads) {
      if (best === undefined || loadOf(thread) < loadOf(best)) best = thread;
    }
    if (best !== undefined && this.threads.delete(best)) this.threads.add(best);
    return best;
  }

  /**
   * Moves a connection to a worker, or closes it if none can take it. The socket must come from a server with
   * `pauseOnConnect`, and is destroyed.
   */
  handOver(socket: Socket, kind: string, worker = this.choose()): void {
    this.handOverDescriptor(socketDescriptorOf(socket), kind, worker);
    socket.destroy();
  }

  /**
   * Opens a TCP port, and hands its connections over as `kind`. Throws the errors of `listen`, such as EADDRINUSE.
   * @param acceptor with `workers`, the connections go to `WorkerService.acceptDescriptor` without the main thread, if the
   * native addon is loaded. A pool may have one such port
   */
  async listen(
    { host, port, backlog }: Pick<ListenOptions, 'host' | 'port' | 'backlog'>,
    kind: string,
    acceptor: 'main thread' | 'workers' = 'main thread',
  ): Promise<ListeningPort> {
    if (acceptor === 'workers' && descriptorCalls !== undefined) {
      assert(this.sharedPort === undefined, 'the workers already accept the connections of another port');
      const opened = await SharedPort.open({ host, port, backlog }, descriptorCalls);
      this.sharedPort = opened;
      for (const { control } of this.threads) control.notify('pool.listen', opened.descriptors);
      return opened;
    }
    const server = createServer();
    const onDescriptor = (descriptor: number) => this.handOverDescriptor(descriptor, kind, this.choose());
    const opened = await listenOn(server, { host, port, backlog, onDescriptor });
    server.on('error', (error) => this.options.log.warn('a connection could not be accepted', { kind, error }));
    return opened;
  }

  /** Lets each worker close its lifecycle, and terminates the threads. */
  async close(): Promise<void> {
    this.state = 'closed';
    process.off('exit', this.parkAll);
    this.watchdog?.stop();
    for (const timer of this.timers) timer.cancel();
    const closing = [...this.threads].map(async (thread) => {
      if (thread.isReady) await this.within(this.closeTimeoutMs, thread.control.call('pool.close'));
      this.threads.delete(thread);
      thread.stop(new Error('the workers are closed'));
      await this.within(RESPONSE_TIMEOUT_MS, thread.exited);
    });
    await Promise.all(closing);
    // A thread that hangs could still use the descriptors.
    if (this.runningThreads === 0) this.sharedPort?.release();
  }

  /** An exit of the process terminates its threads too. */
  private readonly parkAll = (): void => {
    for (const thread of this.threads) thread.park();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, this.options.parkingMs);
  };

  private handOverDescriptor(descriptor: number, kind: string, worker: PoolWorker<WorkerCalls> | undefined): void {
    const thread = worker as WorkerThread<WorkerCalls>;
    if (this.threads.has(thread)) thread.handOver(descriptor, kind);
  }

  private ready(): WorkerThread<WorkerCalls>[] {
    return [...this.threads].filter(({ isReady }) => isReady);
  }

  private spawn(index: number): WorkerThread<WorkerCalls> {
    const { options, heartbeatMs, closeTimeoutMs, turn } = this;
    const { count, config, log } = options;
    const logs = { debug: log.writes('debug'), info: log.writes('info') };
    const data = options.data?.(index);
    const start = { index, count, data, config: config.snapshot(), logs, heartbeatMs, closeTimeoutMs, turn };
    const thread: WorkerThread<WorkerCalls> = new WorkerThread(options, start, (cause) => this.replace(thread, cause));
    this.threads.add(thread);
    this.runningThreads++;
    void thread.exited.then(() => this.runningThreads--);
    thread.serve(options.calls(thread));
    if (this.sharedPort !== undefined) thread.control.notify('pool.listen', this.sharedPort.descriptors);
    return thread;
  }

  private replace(thread: WorkerThread<WorkerCalls>, error: unknown): void {
    const { index, isReady, connectionCount } = thread;
    this.threads.delete(thread);
    // `start` throws this error.
    if (this.state === 'starting' && !isReady) return;
    this.options.log.error('a worker thread is lost', { worker: index, connections: connectionCount, error });
    if (this.state !== 'serving') return;
    this.lostCount++;
    this.lostTotals = sumMetricsWithoutGauges([this.lostTotals, thread.metricsText]);
    this.options.onLost?.(thread);
    if (isReady) this.respawn(index);
    else this.after(RESTART_DELAY_MS, () => this.respawn(index));
  }

  /** The constructor of a thread throws when the process may have no more of them. The other workers serve meanwhile. */
  private respawn(index: number): void {
    try {
      this.spawn(index);
    } catch (error) {
      this.options.log.error('a worker thread cannot be replaced yet', { worker: index, error });
      this.after(RESTART_DELAY_MS, () => this.respawn(index));
    }
  }

  /**
   * The watchdog counts its own checks, and not time. So a process that was stopped loses no worker. A check that comes
   * late shows an overloaded machine, and does not count.
   */
  private watch(): void {
    const { clock } = this.options;
    const timeoutMs = this.heartbeatMs * HEARTBEATS_PER_TIMEOUT;
    let checkedMs = clock.monotonicMs();
    this.watchdog = new PeriodicTask(clock, this.heartbeatMs, () => {
      const isLate = clock.monotonicMs() > checkedMs + this.heartbeatMs * 1.2;
      for (const thread of isLate ? [] : [...this.threads]) {
        const allowedMs = timeoutMs * (thread.isReady ? 1 : TIMEOUTS_PER_START);
        if (thread.checkHeartbeat(this.heartbeatMs) < allowedMs) continue;
        thread.lose(new Error(`its event loop has been blocked for ${allowedMs} ms`));
      }
      checkedMs = clock.monotonicMs();
    }).start();
  }

  private async metricsTexts(): Promise<string[]> {
    const refresh = async (thread: WorkerThread<WorkerCalls>): Promise<void> => {
      thread.metricsText = await thread.control.call('pool.metrics');
    };
    await this.within(RESPONSE_TIMEOUT_MS, Promise.allSettled(this.ready().map(refresh)));
    return [...[...this.threads].map(({ metricsText }) => metricsText), this.lostTotals];
  }

  private after(delayMs: number, action: () => void): void {
    const timer = this.options.clock.setTimer(delayMs, () => {
      this.timers.delete(timer);
      action();
    });
    this.timers.add(timer);
  }

  /** Resolves when `work` has ended in any way, or after the timeout. */
  private within(timeoutMs: number, work: Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.options.clock.setTimer(timeoutMs, resolve);
      const done = (): void => {
        timer.cancel();
        resolve();
      };
      work.then(done, done);
    });
  }
}
