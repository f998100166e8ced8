/** One block of the default size. */
const BYTES_PER_DISK = 128 * 1024 * 1024;
/** A datanode's only storage is often an array or an SSD, so it counts as this many disks. */
const MIN_DISKS = 4;
const MAX_TASKS = 512;
/** This many urgent tasks close a window to other blocks, which would share the datanode's network link with them. */
const EXCLUSIVE_URGENT_TASKS = 3;

/**
 * Limits the repair work that one datanode has to send, or to receive. The window is a fixed allowance for each disk,
 * with room for at least one task of any size. It only keeps the disks supplied: their I/O schedulers set the pace.
 */
export class DatanodeRepairLimiter {
  private readonly diskCount: () => number;
  private taskCount = 0;
  private urgentCount = 0;
  private outstandingBytes = 0;

  constructor(diskCount: () => number) {
    this.diskCount = diskCount;
  }

  /** The outstanding work as a fraction of the window. At 1, the window is full. */
  get utilization(): number {
    const { taskCount } = this;
    const occupiedDisks = Math.min(taskCount, this.outstandingBytes / BYTES_PER_DISK);
    const reserved = Math.min(1, this.urgentCount / EXCLUSIVE_URGENT_TASKS);
    return reserved + Math.max(taskCount / MAX_TASKS, occupiedDisks / Math.max(MIN_DISKS, this.diskCount()));
  }

  acquire(costBytes: number, isUrgent: boolean): void {
    this.taskCount++;
    if (isUrgent) this.urgentCount++;
    this.outstandingBytes += costBytes;
  }

  release(costBytes: number, isUrgent: boolean): void {
    this.taskCount--;
    if (isUrgent) this.urgentCount--;
    this.outstandingBytes -= costBytes;
  }
}
