/** The rate that is assumed for a datanode that has done no repair recently. */
const INITIAL_BYTES_PER_MS = 64_000;
/** A window has room for this many tasks of any size, so that one runs while the end of the other is reported. */
const MIN_TASKS = 2;
const MAX_TASKS = 512;

/**
 * Limits the repair work that one datanode has to send, or to receive. The size of the window is the cost of the tasks
 * that were completed within the last horizon, with exponential decay. Like TCP's congestion window, it therefore grows
 * until tasks wait for the hardware, and shrinks when clients or a bandwidth limit slow the repair down. All times are
 * monotonic ms.
 */
export class DatanodeRepairLimiter {
  private taskCount = 0;
  private outstandingBytes = 0;
  private sizeBytes = 0;
  private updatedMs = Number.NEGATIVE_INFINITY;

  /** The outstanding work as a fraction of the window. At 1, the window is full. */
  get utilization(): number {
    const { taskCount } = this;
    if (taskCount === 0) return 0;
    return Math.max(taskCount / MAX_TASKS, Math.min(taskCount / MIN_TASKS, this.outstandingBytes / this.sizeBytes));
  }

  acquire(costBytes: number, nowMs: number, horizonMs: number): void {
    const wasIdle = this.taskCount === 0 && nowMs - this.updatedMs > horizonMs;
    this.decay(nowMs, horizonMs);
    if (wasIdle) this.sizeBytes = Math.max(this.sizeBytes, INITIAL_BYTES_PER_MS * horizonMs);
    this.taskCount++;
    this.outstandingBytes += costBytes;
  }

  release(costBytes: number, isCompleted: boolean, nowMs: number, horizonMs: number): void {
    this.decay(nowMs, horizonMs);
    if (isCompleted) this.sizeBytes += costBytes;
    this.taskCount--;
    this.outstandingBytes -= costBytes;
  }

  private decay(nowMs: number, horizonMs: number): void {
    this.sizeBytes *= Math.exp((this.updatedMs - nowMs) / horizonMs);
    this.updatedMs = nowMs;
  }
}
