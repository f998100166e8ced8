import type { Clock, Timer } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import type { LogEntry } from '../raft/index.js';
import type { ReplicatorLimits } from './options.js';
import type { Applier, NextTurn, ReplicationObserver } from './types.js';

/** The size of the first batch, and of the smallest. After a start, code runs fifty times slower than later. */
const MIN_BATCH = 32;

/** Provides the entries for the apply loop, and receives its results. */
export interface ApplySource {
  entries(from: LogIndex, to: LogIndex, maxBytes: number, maxCount: number): LogEntry[];
  /** A batch was applied. `results[i]` belongs to `entries[i]`. */
  appliedBatch(entries: readonly LogEntry[], results: readonly unknown[]): void;
  /** Applying or reading has failed. No more entries will be applied. */
  applyFailed(error: Error): void;
}

/**
 * Applies committed entries to the state machine, batch by batch, in slices that leave time for other work. It pauses
 * while the state machine is congested (backpressure). Then the entries wait in the journal,
 * and proposals have their own limit.
 */
export class ApplyLoop {
  private readonly applier: Applier;
  private readonly source: ApplySource;
  private readonly clock: Clock;
  private readonly defer: NextTurn;
  private readonly observer: ReplicationObserver;
  private readonly limits: ReplicatorLimits;
  private readonly results: unknown[] = [];
  /** The maximum number of entries in the next batch. It follows the time that batches take. */
  private batchCount: number;
  private target: LogIndex;
  private done: LogIndex;
  private scheduled = false;
  private pause: Timer | null = null;
  private running = false;
  private stopped = false;
  private held = false;
  private pausedMs: number | undefined;
  /** When the newest batch began, in monotonic ms. */
  batchSinceMs = 0;

  constructor(
    applier: Applier,
    source: ApplySource,
    clock: Clock,
    defer: NextTurn,
    observer: ReplicationObserver,
    limits: ReplicatorLimits,
  ) {
    this.applier = applier;
    this.source = source;
    this.clock = clock;
    this.defer = defer;
    this.observer = observer;
    this.limits = limits;
    this.batchCount = Math.min(MIN_BATCH, limits.applyCount);
    this.done = applier.appliedIndex;
    this.target = applier.appliedIndex;
  }

  get appliedIndex(): LogIndex {
    return this.done;
  }

  /** The time since when entries wait because the state machine is congested; undefined when it is not congested. */
  get pausedSinceMs(): number | undefined {
    return this.pausedMs;
  }

  /** Entries up to `target` are committed. The first slice is applied at once, the rest in later iterations of the event loop. */
  raise(target: LogIndex): void {
    if (target <= this.target) return;
    this.target = target;
    this.resume();
  }

  /** Applies nothing until `release` or `restart` is called, because the applier's state will be replaced. */
  hold(): void {
    this.held = true;
  }

  /** Continues with the present state, because it is not replaced after all. */
  release(): void {
    this.held = false;
    this.resume();
  }

  /** The applier now has the state of `index`. Entries that waited before are dropped. */
  restart(index: LogIndex): void {
    this.held = false;
    this.pausedMs = undefined;
    this.done = index;
    this.target = index;
  }

  /** Stops the loop. No more entries are applied. */
  stop(): void {
    this.stopped = true;
    this.pause?.cancel();
    this.pause = null;
  }

  private resume(): void {
    if (!this.scheduled && !this.running && this.hasWork()) this.slice();
  }

  private readonly continue = (): void => {
    this.scheduled = false;
    this.pause = null;
    this.slice();
  };

  private slice(): void {
    this.running = true;
    try {
      const start = this.clock.monotonicMs();
      let now = start;
      while (this.hasWork() && !this.applier.congested && now - start < this.limits.applySliceMs) {
        this.batchSinceMs = now;
        const count = this.batch();
        const after = this.clock.monotonicMs();
        this.observer.appliedBatch(count, after - now);
        this.adaptBatchSize(after - now);
        now = after;
      }
    } catch (error) {
      this.stopped = true;
      this.source.applyFailed(error as Error);
    } finally {
      this.running = false;
    }
    if (!this.hasWork()) return;
    this.scheduled = true;
    if (this.applier.congested) {
      this.pausedMs ??= this.clock.monotonicMs();
      this.pause = this.clock.setTimer(this.limits.applyPauseMs, this.continue);
    } else this.defer(this.continue);
  }

  /** Makes batches larger while they take much less than a slice, and smaller when one took more. */
  private adaptBatchSize(tookMs: number): void {
    const { applyCount, applySliceMs } = this.limits;
    let count = this.batchCount;
    if (tookMs > applySliceMs) count = Math.max(MIN_BATCH, count >> 1);
    else if (tookMs < applySliceMs / 2 && this.results.length === count) count *= 2;
    this.batchCount = Math.min(count, applyCount);
  }

  private hasWork(): boolean {
    return !this.stopped && !this.held && this.done < this.target;
  }

  /** Applies one batch. Returns the number of its entries. */
  private batch(): number {
    const { applier, source, results } = this;
    const from = (this.done + 1) as LogIndex;
    let entries = source.entries(from, this.target, this.limits.applyBytes, this.batchCount);
    results.length = 0;
    for (let i = 0; i < entries.length; i++) results.push(undefined);
    applier.applyBatch(entries, results);
    if (results.length === 0) return 0;
    this.pausedMs = undefined;
    if (results.length < entries.length) entries = entries.slice(0, results.length);
    this.done = entries[entries.length - 1]!.index;
    source.appliedBatch(entries, results);
    return entries.length;
  }
}
