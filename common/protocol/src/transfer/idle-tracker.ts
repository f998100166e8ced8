/** Tracks the time of the last activity with a precision of about a second. PERF: no packet needs to read the clock. */
export class IdleTracker {
  /** Set this on each activity. */
  happened = false;
  private lastMs: number;

  constructor(nowMs: number) {
    this.lastMs = nowMs;
  }

  /** The time since the last activity. Must be called about once a second. */
  quietMs(nowMs: number): number {
    if (this.happened) this.lastMs = nowMs;
    this.happened = false;
    return nowMs - this.lastMs;
  }
}
