import type { Random } from '@rfs/base/env';
import type { SimProcess } from '../world/process.js';
import type { SimScheduler } from '../world/scheduler.js';

/** Time of a write to the page cache, or of a sync, in ms. */
const DISK_MS = 0.4;

/** How fast a machine’s disk answers, and whether it answers at all. */
export class SimDiskLatency {
  /** Every operation takes this much longer, in ms. */
  stallMs = 0;
  private readonly scheduler: SimScheduler;
  private readonly random: Random;
  /** While the disk hangs: the answers that it holds back. */
  private hung: (() => void)[] | undefined;

  constructor(scheduler: SimScheduler, random: Random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  get isNormal(): boolean {
    return this.stallMs === 0 && this.hung === undefined;
  }

  /** `process` has requested an operation. The disk reports later that it is done. */
  respondLater(process: SimProcess | undefined, complete: () => void): void {
    const respond = (): void => {
      if (this.hung === undefined) process?.run(complete);
      else this.hung.push(respond);
    };
    this.scheduler.after(0.05 + (DISK_MS * this.random.below(1024)) / 1024 + this.stallMs, respond);
  }

  /** From now on the disk answers nothing. */
  hang(): void {
    this.hung ??= [];
  }

  /** The disk works normally again, and sends the answers that it held back. */
  recover(): void {
    const waiting = this.hung ?? [];
    this.hung = undefined;
    this.stallMs = 0;
    for (const response of waiting) this.scheduler.after(0, response);
  }
}
