export interface FairWorkQueueLimits {
  /** The number of tasks that run at the same time. */
  readonly maxRunning: number;
  /** How many of them may belong to one caller, so that slow tasks of one caller leave room for others. By default all. */
  readonly maxRunningPerCaller?: number;
  /** The number of waiting tasks of all callers together. */
  readonly maxWaiting: number;
}

/** Work that a caller has asked for. Exactly one of `start` and `drop` is called, now or later. */
export interface QueuedWork {
  /** False when the caller has left. The task is then dropped instead of started. */
  isWanted(): boolean;
  /** Does the work, and calls `finished` once, now or later. */
  start(finished: () => void): void;
  /** The task will not run, because the queue is full or the caller has left. */
  drop(): void;
}

/**
 * A bounded queue for expensive work that callers start, such as logins and group lookups. Callers are served
 * round-robin. When the queue is full, the caller with the most waiting tasks loses its newest one. So one caller may use
 * the whole queue while there is no competition, but cannot lock another out.
 */
export class FairWorkQueue {
  private readonly limits: Required<FairWorkQueueLimits>;
  /** The tasks of each caller, oldest first. The first caller is served next. */
  private readonly waiting = new Map<string, QueuedWork[]>();
  private readonly running = new Map<string, number>();
  private waitingCount = 0;
  private runningCount = 0;
  private isStarting = false;

  constructor(limits: FairWorkQueueLimits) {
    this.limits = { maxRunningPerCaller: limits.maxRunning, ...limits };
  }

  /** @param caller a name that the caller cannot choose freely: an authenticated user, or else an address */
  submit(caller: string, work: QueuedWork): void {
    const own = this.waiting.get(caller) ?? [];
    this.waiting.set(caller, own);
    own.push(work);
    this.waitingCount++;
    this.startWaiting();
    if (this.waitingCount > this.limits.maxWaiting) this.evict(caller);
  }

  /** Like {@link submit}, for an async function. Rejects with the result of `refusal` if the task is dropped. */
  run<T>(caller: string, isWanted: () => boolean, work: () => Promise<T>, refusal: () => unknown): Promise<T> {
    return new Promise((resolve, reject) => {
      const start = (finished: () => void): void => resolve((async () => work())().finally(finished));
      this.submit(caller, { isWanted, start, drop: () => reject(refusal()) });
    });
  }

  private startWaiting(): void {
    // Tasks that finish at once must not nest, or a long queue would overflow the stack.
    if (this.isStarting) return;
    this.isStarting = true;
    try {
      for (let caller = this.nextCaller(); caller !== undefined; caller = this.nextCaller()) this.startOldest(caller);
    } finally {
      this.isStarting = false;
    }
  }

  private nextCaller(): string | undefined {
    const { maxRunning, maxRunningPerCaller } = this.limits;
    if (this.runningCount >= maxRunning) return undefined;
    for (const caller of this.waiting.keys()) if ((this.running.get(caller) ?? 0) < maxRunningPerCaller) return caller;
    return undefined;
  }

  private startOldest(caller: string): void {
    const own = this.waiting.get(caller) as QueuedWork[];
    const work = own.shift() as QueuedWork;
    this.waitingCount--;
    this.waiting.delete(caller);
    if (own.length > 0) this.waiting.set(caller, own);
    if (!work.isWanted()) {
      work.drop();
      return;
    }
    this.countRunning(caller, 1);
    work.start(() => {
      this.countRunning(caller, -1);
      this.startWaiting();
    });
  }

  private countRunning(caller: string, change: number): void {
    this.runningCount += change;
    const count = (this.running.get(caller) ?? 0) + change;
    if (count > 0) this.running.set(caller, count);
    else this.running.delete(caller);
  }

  /** On a tie, the caller who came last loses. */
  private evict(newcomer: string): void {
    let loser = newcomer;
    let most = this.waiting.get(newcomer) ?? [];
    for (const [caller, own] of this.waiting) if (own.length > most.length) [loser, most] = [caller, own];
    const work = most.pop() as QueuedWork;
    this.waitingCount--;
    if (most.length === 0) this.waiting.delete(loser);
    work.drop();
  }
}
