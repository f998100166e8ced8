import type { Clock, Timer } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { StoreCorruption } from '@rfs/base/store';
import type { LogEntry } from '../raft/index.js';
import type { ReplicatorLimits } from './options.js';
import type { Defer, LogApplier, ReplicationObserver } from './types.js';

/** The initial and minimum batch size. Right after startup, code runs fifty times slower than after JIT warm-up. */
const MIN_BATCH = 32;
/** A batch never spans a multiple of this index, so all namenodes have a state there that they can compare. */
export const ENTRIES_PER_DIGEST_COMPARISON = 1024;

/** Provides the entries for the apply loop, and receives its results. */
export interface ApplyLoopEntrySource {
  entries(from: LogIndex, to: LogIndex, maxBytes: number, maxCount: number): LogEntry[];
  /** A batch was applied. `results[i]` belongs to `entries[i]`. */
  appliedBatch(entries: readonly LogEntry[], results: readonly unknown[]): void;
  /** Applying or reading has failed. No more entries will be applied. */
  applyFailed(error: Error): void;
  /** The state is damaged. No more entries will be applied until it is replaced. */
  applyBlocked(damage: StoreCorruption): void;
}

/**
 * Applies committed entries to the state machine, batch by batch, in slices that leave time for other work. It pauses
 * while the state machine is congested (backpressure). Then the entries wait in the journal,
 * and proposals have their own limit.
 */
export class ApplyLoop {
  private readonly applier: LogApplier;
  private readonly source: ApplyLoopEntrySource;
  private readonly clock: Clock;
  private readonly defer: Defer;
  private readonly observer: ReplicationObserver;
  private readonly limits: ReplicatorLimits;
  private readonly results: unknown[] = [];
  /** The maximum number of entries in the next batch. Adapts to the duration of recent batches. */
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
  /** Why nothing can be applied until the state is replaced. */
  damage: StoreCorruption | undefined;
  /** Is notified of each change of the state. */
  listener: { onApplied(): void; onReplaced(): void } | undefined;

  constructor(
    applier: LogApplier,
    source: ApplyLoopEntrySource,
    clock: Clock,
    defer: Defer,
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
    this.damage = applier.unusable;
  }

  get appliedIndex(): LogIndex {
    return this.done;
  }

  /** The time at which congestion of the state machine paused the loop; undefined if the loop is not paused. */
  get pausedSinceMs(): number | undefined {
    return this.pausedMs;
  }

  /**
   * Sets the commit index to `target`. The first time slice runs immediately, the rest in later event-loop iterations.
   */
  raise(target: LogIndex): void {
    if (target <= this.target) return;
    this.target = target;
    this.resume();
  }

  /** Applies nothing until `release` or `restart` is called, because the applier's state will be replaced. */
  hold(): void {
    this.held = true;
  }

  /** Resumes with the current state, after its replacement was abandoned. */
  release(): void {
    this.held = false;
    this.resume();
  }

  /**
   * Restarts the loop after the applier's state was replaced by that of `index`. Previously pending entries are
   * dropped.
   */
  restart(index: LogIndex): void {
    this.held = false;
    this.pausedMs = undefined;
    this.done = index;
    this.target = index;
    this.damage = undefined;
    this.listener?.onReplaced();
  }

  /** Applies nothing until `restart` is called. */
  block(damage: StoreCorruption): void {
    this.damage = damage;
    this.pausedMs = undefined;
    this.source.applyBlocked(damage);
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
      if (error instanceof StoreCorruption) this.block(error);
      else {
        this.stopped = true;
        (error as Error).message += ` (while applying the log after entry ${this.done})`;
        this.source.applyFailed(error as Error);
      }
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
    return !this.stopped && !this.held && this.damage === undefined && this.done < this.target;
  }

  /** Applies one batch. Returns the number of its entries. */
  private batch(): number {
    const { applier, source, results } = this;
    const from = (this.done + 1) as LogIndex;
    const to = Math.min(
      this.target,
      Math.ceil(from / ENTRIES_PER_DIGEST_COMPARISON) * ENTRIES_PER_DIGEST_COMPARISON,
    ) as LogIndex;
    let entries = source.entries(from, to, this.limits.applyBytes, this.batchCount);
    results.length = 0;
    for (let i = 0; i < entries.length; i++) results.push(undefined);
    applier.applyBatch(entries, results);
    if (results.length === 0) return 0;
    this.pausedMs = undefined;
    if (results.length < entries.length) entries = entries.slice(0, results.length);
    this.done = entries[entries.length - 1]!.index;
    this.listener?.onApplied();
    source.appliedBatch(entries, results);
    return entries.length;
  }
}
