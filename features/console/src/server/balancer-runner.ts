import type { Clock } from '@rfs/base/env';

/** Runs a balancer as a separate process. The returned function stops it. */
export type BalancerLauncher = (
  threshold: number,
  listener: { moved(movedBytes: number, leftBytes: number): void; ended(text: string): void },
) => () => void;

export interface BalancerRunState {
  readonly running: boolean;
  readonly startedMs: number | null;
  readonly endedMs: number | null;
  readonly threshold: number;
  readonly movedBytes: number;
  readonly leftBytes: number | null;
  /** How the last run ended. */
  readonly result: string | null;
}

/** HDFS's default: how many percentage points a datanode's usage may differ from the average. */
const THRESHOLD = 10;

/** The balancer that was started from this namenode. Only one runs at a time. */
export class BalancerRunner {
  state: BalancerRunState = {
    running: false,
    startedMs: null,
    endedMs: null,
    threshold: THRESHOLD,
    movedBytes: 0,
    leftBytes: null,
    result: null,
  };
  private readonly run: BalancerLauncher;
  private readonly clock: Clock;
  private halt: () => void = () => undefined;

  constructor(run: BalancerLauncher, clock: Clock) {
    this.run = run;
    this.clock = clock;
  }

  start(threshold = THRESHOLD): void {
    if (this.state.running) return;
    const startedMs = this.clock.nowMs();
    this.state = { running: true, startedMs, endedMs: null, threshold, movedBytes: 0, leftBytes: null, result: null };
    this.halt = this.run(threshold, {
      moved: (movedBytes, leftBytes) => {
        this.state = { ...this.state, movedBytes, leftBytes };
      },
      ended: (result) => {
        this.state = { ...this.state, running: false, endedMs: this.clock.nowMs(), result };
      },
    });
  }

  stop(): void {
    if (this.state.running) this.halt();
  }
}
