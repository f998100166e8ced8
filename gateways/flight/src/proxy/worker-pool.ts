import type { Clock, Timer } from '@rfs/base/env';

/** What the pool needs of a worker process. */
export interface PooledWorker {
  readonly ended: Promise<unknown>;
  readonly isConnected: boolean;
  stop(): void;
}

/** A request that waits for a worker. Exactly one of the callbacks is called, unless the request is withdrawn. */
export interface QueuedRequest<W> {
  readonly user: string;
  run(worker: W): void;
  refuse(reason: string): void;
}

/** An idle worker is stopped after this time. */
const IDLE_MS = 60_000;
const MAX_WAITING = 1000;
const MAX_WAITING_OF_ONE_USER = 250;

/** Gives each request a worker of its own. One user gets at most half of them, so that others need not wait. */
export class WorkerPool<W extends PooledWorker> {
  private readonly size: number;
  private readonly spawn: () => W;
  private readonly clock: Clock;
  /**
   * All live workers, each with the user that it serves. A worker counts against its user's limit until it has exited.
   */
  private readonly users = new Map<W, string | undefined>();
  private readonly idle = new Map<W, Timer>();
  private readonly waiting = new Set<QueuedRequest<W>>();

  constructor(size: number, spawn: () => W, clock: Clock) {
    this.size = size;
    this.spawn = spawn;
    this.clock = clock;
  }

  /** Runs the request now, or when a worker is free for its user. It must give the worker back with `release`. */
  enqueue(waiter: QueuedRequest<W>): void {
    const own = [...this.waiting].filter(({ user }) => user === waiter.user).length;
    if (own >= MAX_WAITING_OF_ONE_USER || this.waiting.size >= MAX_WAITING) {
      waiter.refuse(`${this.waiting.size} Flight requests are waiting here, ${own} of them for ${waiter.user}`);
      return;
    }
    this.waiting.add(waiter);
    this.dispatch();
  }

  /** Takes a request out of the queue, if it is still there. */
  withdraw(waiter: QueuedRequest<W>): void {
    this.waiting.delete(waiter);
  }

  /** @param isReusable whether the worker is known to be done with its request, and intact */
  release(worker: W, isReusable: boolean): void {
    if (!isReusable || !this.users.has(worker)) {
      worker.stop();
      return;
    }
    this.users.set(worker, undefined);
    this.idle.set(
      worker,
      this.clock.setTimer(IDLE_MS, () => this.wake(worker).stop()),
    );
    this.dispatch();
  }

  close(): void {
    this.waiting.clear();
    for (const worker of this.users.keys()) this.wake(worker).stop();
  }

  private dispatch(): void {
    for (const waiter of this.waiting) {
      // Prefers the most recently used worker, so that the others reach their idle timeout.
      const idle = [...this.idle.keys()].findLast((worker) => worker.isConnected);
      if (idle === undefined && this.users.size >= this.size) return;
      if ([...this.users.values()].filter((user) => user === waiter.user).length >= Math.ceil(this.size / 2)) continue;
      this.waiting.delete(waiter);
      let worker: W;
      try {
        worker = idle === undefined ? this.start() : this.wake(idle);
      } catch (error) {
        waiter.refuse(`A Flight worker cannot be started: ${(error as Error).message}`);
        continue;
      }
      this.users.set(worker, waiter.user);
      waiter.run(worker);
    }
  }

  private start(): W {
    const worker = this.spawn();
    void worker.ended.then(() => {
      this.users.delete(this.wake(worker));
      this.dispatch();
    });
    return worker;
  }

  private wake(worker: W): W {
    this.idle.get(worker)?.cancel();
    this.idle.delete(worker);
    return worker;
  }
}
