import type { Clock, Timer } from '@rfs/base/env';
import { RowMiss, RowMissScope } from '@rfs/base/store';
import type { VerifiedStore } from '../../store/index.js';
import { JournalCorruption } from '../journal/index.js';

/** A step takes about 2 ms if the rows are cached. */
const STEP_ROWS = 500;
/** The shares of the event loop's time for a periodic scrub, and for a forced one. */
const PERIODIC_SHARE = 0.03;
const FORCED_SHARE = 0.5;
/** The longest pause between two steps, and the pause after a remote store has not responded. */
const MAX_PAUSE_MS = 1000;

export interface MetadataScrubberDeps {
  /** Undefined on a journal node. The store itself reports its damage. */
  readonly store: VerifiedStore | undefined;
  readonly scrubJournal: () => Generator<void, void>;
  readonly clock: Clock;
  /** Called when the journal has been read, with its damage. The store follows in any case. */
  readonly onJournalRead: (damage: JournalCorruption | undefined) => void;
  /** Called at the end of a scrub that has found no damage in the store. */
  readonly onFinished: () => void;
}

/** Reads a member's whole journal and store in the background, to find damage before anything depends on it. */
export class MetadataScrubber {
  private readonly deps: MetadataScrubberDeps;
  private readonly misses: RowMissScope;
  private share = PERIODIC_SHARE;
  private timer: Timer | undefined;

  constructor(deps: MetadataScrubberDeps) {
    this.deps = deps;
    this.misses = deps.store?.misses ?? new RowMissScope();
  }

  get isRunning(): boolean {
    return this.timer !== undefined;
  }

  /** Begins a periodic scrub, unless a scrub is running. */
  start(): void {
    if (!this.isRunning) this.begin(PERIODIC_SHARE);
  }

  /** Begins a fast scrub. It replaces a running one, which may have passed the damage already. */
  force(): void {
    this.begin(FORCED_SHARE);
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private begin(share: number): void {
    this.stop();
    this.share = share;
    this.deps.store?.restartScrub();
    this.schedule(this.readJournal(), 0);
  }

  private schedule(journal: Generator<void, void>, pauseMs: number): void {
    this.timer = this.deps.clock.setTimer(pauseMs, () => {
      this.timer = undefined;
      this.step(journal);
    });
  }

  private *readJournal(): Generator<void, void> {
    try {
      yield* this.deps.scrubJournal();
      this.deps.onJournalRead(undefined);
    } catch (error) {
      if (!(error instanceof JournalCorruption)) throw error;
      this.deps.onJournalRead(error);
    }
  }

  private step(journal: Generator<void, void>): void {
    const { store, clock, onFinished } = this.deps;
    const startMs = clock.monotonicMs();
    const result = journal.next().done && this.misses.orMiss(() => store?.scrub(STEP_ROWS) ?? true);
    const pauseMs = Math.min(MAX_PAUSE_MS, (clock.monotonicMs() - startMs) * (1 / this.share - 1));
    if (store?.damage !== undefined) return;
    if (result === true) onFinished();
    else this.schedule(journal, result instanceof RowMiss ? MAX_PAUSE_MS : pauseMs);
  }
}
