import type { Clock, Random, Timer } from '@rfs/base/env';
import type { SimScheduler } from './scheduler.js';

/** How the clocks of a machine differ from the simulated time. */
export interface ClockFaults {
  /** How many seconds its clock counts in one simulated second. */
  readonly rate: number;
  /** Its wall clock at the start of the simulation, in ms since the epoch. */
  wallMs: number;
}

/** The place for events that come from the machine itself: timers and the disk. */
const OWN = -1;

/** A program in the simulation. It can end, or be paused and continue later as if nothing had happened. */
export class SimProcess implements Clock {
  private readonly scheduler: SimScheduler;
  private readonly clock: ClockFaults;
  private readonly guard: (work: () => void) => void;
  /** While it is paused: the events that are waiting, by the place from which they came. */
  private frozen: Map<number, (() => void)[]> | null = null;
  private ended = false;
  private readonly cleanups: (() => void)[] = [];

  /** `guard` runs each event of the process and handles exceptions. */
  constructor(scheduler: SimScheduler, clock: ClockFaults, guard: (work: () => void) => void) {
    this.scheduler = scheduler;
    this.clock = clock;
    this.guard = guard;
  }

  get isPaused(): boolean {
    return this.frozen !== null;
  }

  get hasEnded(): boolean {
    return this.ended;
  }

  nowMs(): number {
    return Math.floor(this.clock.wallMs + this.monotonicMs());
  }

  monotonicMs(): number {
    return this.scheduler.nowMs * this.clock.rate;
  }

  /** As in Node.js, a timer that became due during a pause can be cancelled until it has run. */
  setTimer(delayMs: number, action: () => void): Timer {
    let pending: (() => void) | undefined = action;
    const event = this.scheduler.after(Math.max(0, delayMs) / this.clock.rate, () => this.run(() => pending?.()));
    return {
      cancel: () => {
        pending = undefined;
        event.cancel();
      },
    };
  }

  /**
   * Runs an event of the machine itself: a timer or an answer of the disk. While the process is paused, the event
   * waits.
   */
  readonly run = (work: () => void): void => this.receive(OWN, work);

  /** Runs an event that comes over the connection with `endpoint`. While the process is paused, the event waits. */
  receive(endpoint: number, work: () => void): void {
    if (this.ended) return;
    if (this.frozen === null) this.guard(work);
    else this.wait(endpoint, work);
  }

  /** SIGSTOP */
  pause(): void {
    this.frozen ??= new Map();
  }

  /**
   * SIGCONT: everything that was waiting happens now. Events of one connection keep their order, and so do timers and
   * answers of the disk. The order between the connections is random, because the operating system decides it.
   */
  resume(random: Random): void {
    const waiting = [...(this.frozen ?? [])];
    this.frozen = null;
    while (waiting.length > 0) {
      const [[endpoint, works]] = waiting.splice(random.below(waiting.length), 1) as [[number, (() => void)[]]];
      for (const work of works) this.scheduler.after(0, () => this.receive(endpoint, work));
    }
  }

  /** The process has ended, so no more events reach it. */
  end(): void {
    this.ended = true;
    this.frozen = null;
    for (const cleanup of this.cleanups.splice(0)) cleanup();
  }

  /** Calls `cleanup` when the process ends. This is what the operating system does for it. */
  whenEnded(cleanup: () => void): void {
    this.cleanups.push(cleanup);
  }

  private wait(endpoint: number, work: () => void): void {
    const works = this.frozen!.get(endpoint);
    if (works === undefined) this.frozen!.set(endpoint, [work]);
    else works.push(work);
  }
}

/** The most by which a machine's wall clock is ahead of the right time, or behind it. */
const MAX_CLOCK_ERROR_MS = 6 * 3_600_000;

/** A wall clock at the start of the simulation. Half of all machines are off by seconds, and the others by hours. */
export function drawInitialWallClockMs(random: Random): number {
  const errorMs = random.below(2 * MAX_CLOCK_ERROR_MS);
  return 1_700_000_000_000 + (errorMs % 2 === 0 ? errorMs % 4000 : errorMs - MAX_CLOCK_ERROR_MS);
}
