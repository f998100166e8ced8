import type { Clock } from '@rfs/base/seams';

/** Long work that is divided into steps of well under a millisecond. */
export interface SlicedWork {
  /** Does one step. Returns true when the work is finished. */
  step(): boolean;
}

/** The longest time that background work may use the event loop before other work runs. */
const SLICE_MS = 5;

/**
 * Runs long work (full block reports, rebuilding the block map, fsck) one after another. It uses a few ms
 * in each turn of the event loop, so that calls are answered in between.
 */
export class Slices {
  private readonly queue: SlicedWork[] = [];
  private readonly clock: Clock;
  private readonly nextTurn: (action: () => void) => void;
  private readonly turn = (): void => this.run();
  private scheduled = false;
  private closed = false;

  constructor(clock: Clock, nextTurn: (action: () => void) => void) {
    this.clock = clock;
    this.nextTurn = nextTurn;
  }

  /** The number of pieces of work that are waiting or running. */
  get length(): number {
    return this.queue.length;
  }

  add(work: SlicedWork): void {
    this.queue.push(work);
    this.schedule();
  }

  /** Drops the remaining work. */
  close(): void {
    this.closed = true;
    this.queue.length = 0;
  }

  private schedule(): void {
    if (this.scheduled || this.closed) return;
    this.scheduled = true;
    this.nextTurn(this.turn);
  }

  private run(): void {
    this.scheduled = false;
    const endMs = this.clock.monotonicMs() + SLICE_MS;
    while (this.queue.length > 0 && this.clock.monotonicMs() < endMs) {
      const work = this.queue[0] as SlicedWork;
      if (work.step()) this.queue.shift();
    }
    if (this.queue.length > 0) this.schedule();
  }
}
