import type { GenerationStampRange } from '../../namespace/index.js';
import type { NamenodeStatus } from '../namenode-status.js';

/** The generation stamps that the applied log has issued. */
export class IssuedStamps {
  highest = 0;
  private skipped: readonly GenerationStampRange[] = [];
  private readonly status: NamenodeStatus;

  constructor(status: NamenodeStatus) {
    this.status = status;
  }

  observe(stamp: number): void {
    if (stamp > this.highest) this.highest = stamp;
  }

  /** Sets the stamps up to `highest` that restores have skipped. Only the lost log can have issued them. */
  setSkipped(ranges: readonly GenerationStampRange[]): void {
    this.skipped = ranges;
  }

  /** False for a stamp of another nameservice. Such a stamp implies nothing about this nameservice's log. */
  isOwn(stamp: number): boolean {
    return this.status.federation?.issues(stamp) ?? true;
  }

  /** True if the applied log has not reached this stamp yet, or a restore has skipped it. */
  isUnissued(stamp: number): boolean {
    // PERF: this runs for every reported replica, and even an empty loop needs an iterator.
    return stamp > this.highest || (this.skipped.length > 0 && this.isSkipped(stamp));
  }

  private isSkipped(stamp: number): boolean {
    return this.skipped.some(({ after, last }) => stamp > after && stamp <= last) && this.isOwn(stamp);
  }
}
