import type { Clock, Timer } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Store } from '@rfs/base/store';
import type { StateMachine } from '../../namespace/index.js';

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
  private readonly log: Logger;
  private readonly intervalMs: number;
  private timer: Timer | null = null;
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
    this.log = log;
    this.intervalMs = intervalMs;
    this.last = { storedIndex: 0, storedMs: clock.nowMs() };
  }

  get stored(): DurableStorePosition {
    return this.last;
  }

  start(): void {
    this.timer = this.clock.setTimer(this.intervalMs, () => this.flush());
  }

  close(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  /** Makes the store durable now, and then truncates the journal. */
  save(done: (error: Error | null) => void): void {
    const index = this.machine.appliedIndex;
    this.store.whenDurable((error) => {
      if (error === null && this.timer !== null && index >= this.last.storedIndex) {
        this.last = { storedIndex: index, storedMs: this.clock.nowMs() };
        this.compactBelow(index + 1);
      }
      done(error);
    });
  }

  private flush(): void {
    if (this.machine.appliedIndex === this.last.storedIndex) {
      this.last = { ...this.last, storedMs: this.clock.nowMs() };
      // A new checkpoint may have released entries.
      this.compactBelow(this.last.storedIndex + 1);
      this.start();
      return;
    }
    this.save((error) => {
      if (this.timer === null) return;
      if (error !== null) this.log.error('the store could not be flushed; the journal is kept', { error });
      this.start();
    });
  }
}

/** Turns a call that reports its end to a callback into a promise. */
export function callbackToPromise(begin: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === null ? resolve() : reject(error))));
}
