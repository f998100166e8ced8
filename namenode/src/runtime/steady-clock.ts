import type { Clock } from '@rfs/base/env';

/** The largest change of the wall clock that is accepted at once, and the additional tolerance per elapsed ms. */
const STEP_MS = 1000;
const DRIFT = 0.001;
/** A jump of the wall clock is accepted once it has persisted for this long. */
const ACCEPT_JUMP_AFTER_MS = 60_000;

/**
 * The wall-clock time for changes. It is compared with the monotonic clock, and a jump is accepted only after a minute.
 * So a clock that was wrong for a moment does not affect the times of files. Until the jump is accepted, the time
 * continues as before.
 */
export class SteadyWallClock {
  private readonly clock: Clock;
  /** The accepted difference between wall-clock time and monotonic time, and when it was last confirmed. */
  private offsetMs: number;
  private confirmedMs: number;
  /** When the current, not yet accepted jump of the wall clock was first seen. */
  private jumpedMs: number | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
    this.confirmedMs = clock.monotonicMs();
    this.offsetMs = clock.nowMs() - this.confirmedMs;
  }

  nowMs(): number {
    const wallMs = this.clock.nowMs();
    const monotonicMs = this.clock.monotonicMs();
    const offsetMs = wallMs - monotonicMs;
    const jumpMs = Math.abs(offsetMs - this.offsetMs);
    if (jumpMs > STEP_MS + DRIFT * (monotonicMs - this.confirmedMs)) {
      this.jumpedMs ??= monotonicMs;
      if (monotonicMs - this.jumpedMs < ACCEPT_JUMP_AFTER_MS) return Math.round(monotonicMs + this.offsetMs);
    }
    this.jumpedMs = undefined;
    this.offsetMs = offsetMs;
    this.confirmedMs = monotonicMs;
    return wallMs;
  }
}
