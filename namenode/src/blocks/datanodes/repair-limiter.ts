/** Two blocks of the default size, so that a disk copies one while the end of the other is reported. */
const BYTES_PER_DISK = 256 * 1024 * 1024;
/** A datanode's only storage is often an array or an SSD, so it counts as this many disks. */
const MIN_DISKS = 2;
const MAX_TASKS = 512;

/**
 * Limits the repair work that one datanode has to send, or to receive. The window is a fixed allowance for each disk,
 * with room for at least one task of any size. It only keeps the disks supplied: their I/O schedulers set the pace.
 */
export class DatanodeRepairLimiter {
  private readonly diskCount: () => number;
  private taskCount = 0;
  private outstandingBytes = 0;

  constructor(diskCount: () => number) {
    this.diskCount = diskCount;
  }

  /** The outstanding work as a fraction of the window. At 1, the window is full. */
  get utilization(): number {
    const { taskCount } = this;
    const occupiedDisks = Math.min(taskCount, this.outstandingBytes / BYTES_PER_DISK);
    return Math.max(taskCount / MAX_TASKS, occupiedDisks / Math.max(MIN_DISKS, this.diskCount()));
  }

  acquire(costBytes: number): void {
    this.taskCount++;
    this.outstandingBytes += costBytes;
  }

  release(costBytes: number): void {
    this.taskCount--;
    this.outstandingBytes -= costBytes;
  }
}
