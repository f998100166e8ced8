import { type Clock, decodeRoundStart, encodeRoundStart, roundOverdueMs, type Timer } from '@rfs/base/env';
import { RowMiss, RowMissScope } from '@rfs/base/store';
import type { VerifiedStore } from '../../store/index.js';
import type { Journal, JournalCorruption } from '../journal/index.js';
import type { IntegrityHistoryStore, ScrubProgress } from './history.js';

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
  /** True for a remote store. Only log entries may write to it, so only they record the position. */
  readonly isShared: boolean;
  /** It records its own damage too. */
  readonly journal: Pick<Journal, 'scrub' | 'damage'>;
  /** See `IntegrityMonitoredState.scrubCheckpoint`. */
  readonly scrubCheckpoint?: (() => Iterable<void>) | undefined;
  readonly history: IntegrityHistoryStore;
  readonly intervalMs: number;
  readonly clock: Clock;
  /** Called at the end of a scrub that has found no damage in the store. */
  readonly onFinished: () => void;
}

/** Reads a member's whole journal, checkpoint and store in the background, to find damage before anything depends on it. */
export class MetadataScrubber {
  private readonly deps: MetadataScrubberDeps;
  private readonly misses: RowMissScope;
  private share = PERIODIC_SHARE;
  /** The unfinished round. Its `startMs` is monotonic. */
  private round: ScrubProgress | undefined;
  /** The end of the last scrub of the present store, in ms since the epoch. */
  private finishedMs: number | undefined;
  /** True if the previous run has found damage in the store, until a scrub has passed. */
  isStoreSuspect: boolean;
  /** The journal's damage at the end of the last scrub that the store has passed. */
  passedWith: JournalCorruption | undefined;
  private timer: Timer | undefined;

  constructor(deps: MetadataScrubberDeps) {
    this.deps = deps;
    this.misses = deps.store?.misses ?? new RowMissScope();
    const { scrub, verifiedMs, isDamaged: isStoreDamaged, isJournalDamaged } = deps.history.current;
    const isDamaged = isStoreDamaged || isJournalDamaged;
    this.isStoreSuspect = isStoreDamaged;
    this.finishedMs = isDamaged ? undefined : verifiedMs;
    // Known damage may lie before the saved position.
    if (scrub !== undefined && !isDamaged)
      this.round = { ...scrub, startMs: decodeRoundStart(deps.clock, scrub.startMs) };
    else deps.store?.restartScrub();
  }

  get isRunning(): boolean {
    return this.timer !== undefined;
  }

  /** The unfinished round, as the history keeps it. */
  get progress(): ScrubProgress | undefined {
    return this.round && { ...this.round, startMs: encodeRoundStart(this.deps.clock, this.round.startMs) };
  }

  /** See `roundOverdueMs`. */
  get overdueMs(): number {
    const { round } = this;
    const { clock, intervalMs: periodMs } = this.deps;
    return roundOverdueMs(round && { ageMs: clock.monotonicMs() - round.startMs, periodMs, workMs: round.workMs });
  }

  /** Continues an unfinished scrub or begins one that is due, unless a scrub is running. */
  startIfDue(): void {
    const { clock, intervalMs, history } = this.deps;
    const isDue =
      this.finishedMs === undefined ||
      history.current.unexplainedCrashes > 0 ||
      Math.abs(clock.nowMs() - this.finishedMs) >= intervalMs;
    if (!this.isRunning && (isDue || this.round !== undefined)) this.run(this.round ?? this.newRound(), PERIODIC_SHARE);
  }

  /** Makes a scrub due. */
  onStoreReplaced(): void {
    this.finishedMs = undefined;
  }

  /** Speeds up the running scrub, or begins a fast one. */
  hurry(): void {
    if (this.isRunning) this.share = FORCED_SHARE;
    else this.force();
  }

  /** Begins a fast scrub. It replaces a running one, which may have passed the damage already. */
  force(): void {
    this.run(this.newRound(), FORCED_SHARE);
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private newRound(): ScrubProgress {
    const { store, clock, history } = this.deps;
    store?.restartScrub();
    return { startMs: clock.monotonicMs(), workMs: 0, crashes: history.current.unexplainedCrashes };
  }

  private run(round: ScrubProgress, share: number): void {
    this.stop();
    this.round = round;
    this.share = share;
    this.schedule(round, this.readFiles(round), 0);
  }

  private schedule(round: ScrubProgress, files: Generator<void, void>, pauseMs: number): void {
    this.timer = this.deps.clock.setTimer(pauseMs, () => {
      this.timer = undefined;
      this.step(round, files);
    });
  }

  private *readFiles(round: ScrubProgress): Generator<void, void> {
    for (const segment of this.deps.journal.scrub(round.segment)) {
      round.segment = segment;
      yield;
    }
    if (round.segment !== 0) yield* this.deps.scrubCheckpoint?.() ?? [];
    round.segment = 0;
  }

  /** Returns true after the last row. */
  private readRows(round: ScrubProgress): boolean {
    const { store, isShared } = this.deps;
    if (store === undefined) return true;
    const from = store.scrubPosition;
    // Work that has to be repeated does not postpone the time at which the round is overdue.
    if (from === null) round.workMs = store.rowsAddedAhead = 0;
    const isFinished = store.scrub(STEP_ROWS);
    if (!isShared && store.scrubPosition !== from) store.saveScrubPosition();
    return isFinished;
  }

  private step(round: ScrubProgress, files: Generator<void, void>): void {
    const { store, clock } = this.deps;
    const startMs = clock.monotonicMs();
    const result = files.next().done && this.misses.orMiss(() => this.readRows(round));
    if (store?.damage !== undefined) this.round = undefined;
    else if (result instanceof RowMiss) this.schedule(round, files, MAX_PAUSE_MS);
    else if (!result) this.schedule(round, files, this.chargeStep(round, clock.monotonicMs() - startMs));
    else this.finish(round);
  }

  private finish({ crashes }: ScrubProgress): void {
    const { history, journal, clock, onFinished } = this.deps;
    this.round = undefined;
    this.finishedMs = Math.floor(clock.nowMs());
    this.isStoreSuspect = false;
    this.passedWith = journal.damage?.cause;
    const unexplainedCrashes = Math.max(0, history.current.unexplainedCrashes - crashes);
    history.update({ verifiedMs: this.finishedMs, unexplainedCrashes, scrub: undefined });
    onFinished();
  }

  /** Returns the pause after a step. New rows are read in addition to the share, or clients could outrun the scrub. */
  private chargeStep(round: ScrubProgress, tookMs: number): number {
    const { store } = this.deps;
    if (store !== undefined && store.rowsAddedAhead >= STEP_ROWS) {
      store.rowsAddedAhead -= STEP_ROWS;
      return 0;
    }
    round.workMs += tookMs / PERIODIC_SHARE;
    return Math.min(MAX_PAUSE_MS, tookMs * (1 / this.share - 1));
  }
}
