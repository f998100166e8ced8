/**
 * The timing of background scans whose rounds outlast a process (docs/contributing/integrity.md#background-scans). A process keeps
 * the start of a round in monotonic time. The wall clock only carries it across a restart.
 */
import type { Clock } from './clock.js';

/** A round is overdue when it has taken this many times as long as its settings imply. */
const OVERDUE_FACTOR = 2;
const SECOND_MS = 1000;

/** The latest round of a scan. */
export interface RoundTiming {
  /** The time since its start. */
  readonly ageMs: number;
  readonly periodMs: number;
  /** The time that it needs at the configured rate, if the scan has one. */
  readonly workMs?: number;
}

/** For how long (ms) a round has been overdue; 0 if it is on time, or if there is none. */
export function roundOverdueMs(round: RoundTiming | undefined): number {
  if (round === undefined) return 0;
  const { ageMs, periodMs, workMs = 0 } = round;
  return Math.max(0, ageMs - OVERDUE_FACTOR * Math.max(periodMs, workMs));
}

/** Converts a monotonic time to ms since the epoch. It is rounded to seconds, so that repeated calls agree. */
export function encodeRoundStart(clock: Clock, startMs: number): number {
  return Math.round((clock.nowMs() - (clock.monotonicMs() - startMs)) / SECOND_MS) * SECOND_MS;
}

/** The inverse of `encodeRoundStart`. A value that is not a time in the past counts as now. */
export function decodeRoundStart(clock: Clock, saved: unknown): number {
  return clock.monotonicMs() - (typeof saved === 'number' && saved > 0 ? Math.max(0, clock.nowMs() - saved) : 0);
}

/**
 * Decides when a scan saves its progress. The intervals double from one second up to a limit, so that even a process
 * that always crashes early keeps about half of its work.
 */
export class ProgressSaveSchedule {
  private readonly clock: Clock;
  private readonly maxIntervalMs: number;
  private readonly startMs: number;
  private savedMs: number;

  constructor(clock: Clock, maxIntervalMs: number) {
    this.clock = clock;
    this.maxIntervalMs = maxIntervalMs;
    this.startMs = clock.monotonicMs();
    this.savedMs = this.startMs;
  }

  /** Returns true if the caller must save now, and then begins the next interval. */
  takeTurn(): boolean {
    const nowMs = this.clock.monotonicMs();
    const intervalMs = Math.min(this.maxIntervalMs, Math.max(SECOND_MS, this.savedMs - this.startMs));
    if (nowMs - this.savedMs < intervalMs) return false;
    this.savedMs = nowMs;
    return true;
  }
}
