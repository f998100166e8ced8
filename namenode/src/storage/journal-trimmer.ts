import { type Clock, type PeriodicRun, PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Store } from '@rfs/base/store';
import type { StateMachine } from '../namespace/index.js';

/** What the store holds durably. */
export interface DurableStorePosition {
  /** The index of the last journal entry that the store contains. */
  readonly storedIndex: number;
  /** When `storedIndex` was observed. Wall clock, ms since the epoch. */
  readonly storedMs: number;
}

/**
 * Log compaction: truncates the prefix of the journal once the store holds its entries durably. The store commits late:
 * after a crash it is a little behind, and the journal replays what follows the store's durable index.
 */
export class JournalTrimmer {
  private readonly store: Store;
  private readonly machine: StateMachine;
  private readonly compactBelow: (index: number) => void;
  private readonly clock: Clock;
  private readonly task: PeriodicTask;
  private last: DurableStorePosition;

  /** @param intervalMs how often the store is made durable, so that the journal can be truncated */
  constructor(
    store: Store,
    machine: StateMachine,
    compactBelow: (index: number) => void,
    clock: Clock,
    log: Logger,
    intervalMs: number,
  ) {
    this.store = store;
    this.machine = machine;
    this.compactBelow = compactBelow;
    this.clock = clock;
    this.task = new PeriodicTask(clock, intervalMs, (run) => this.flush(run), {
      onFailure: (error) => log.error('the store could not be flushed; the journal is kept', { error }),
    });
    this.last = { storedIndex: 0, storedMs: clock.nowMs() };
  }

  get stored(): DurableStorePosition {
    return this.last;
  }

  start(): void {
    this.task.start();
  }

  close(): void {
    this.task.stop();
  }

  /** Makes the store durable now, and then truncates the journal. */
  save(done: (error: Error | null) => void): void {
    const index = this.machine.appliedIndex;
    this.store.whenDurable((error) => {
      if (error === null && this.task.isStarted && index >= this.last.storedIndex) this.trim(index);
      done(error);
    });
  }

  /** Also trims an idle journal, because a new checkpoint may have released entries. */
  private flush(run: PeriodicRun): void {
    if (this.machine.appliedIndex === this.last.storedIndex) this.trim(this.last.storedIndex);
    else this.save(run.defer());
  }

  private trim(storedIndex: number): void {
    this.last = { storedIndex, storedMs: this.clock.nowMs() };
    this.compactBelow(storedIndex + 1);
  }
}
