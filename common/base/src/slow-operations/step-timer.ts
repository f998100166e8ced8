import { maxOf } from '../collections/index.js';
import type { Clock } from '../env/index.js';

/** What an operation can wait for. */
export const Step = {
  /** The client, or the previous datanode of a pipeline. This is never slowness. */
  client: 0,
  diskQueue: 1,
  disk: 2,
  sync: 3,
  nextDatanode: 4,
  bandwidthLimit: 5,
  mainThread: 6,
  fairQueue: 7,
  /** A read index, or the client's state id, until this namenode has applied it. */
  readIndex: 8,
  /** The response of the active namenode, or the election of one. */
  leader: 9,
  /** From the proposal of a change until a majority has stored it and it is applied. */
  journalQuorum: 10,
  /** The registration of datanodes, or their reports of replicas. */
  datanodes: 11,
  handler: 12,
} as const;
export type StepName = keyof typeof Step;
export type Step = (typeof Step)[StepName];

/** Indexed by `Step`. */
export const STEP_NAMES = Object.keys(Step) as readonly StepName[];
/** PERF: -0 makes this an array of doubles, so that its copies need no conversion. */
const NO_TIMES: readonly number[] = STEP_NAMES.map(() => -0);

/** The step other than `client` with the most time. `times` is indexed by `Step`, in ms. */
export function longestStep(times: readonly number[]): { readonly step: StepName; readonly slowMs: number } {
  const longestMs = maxOf(times.slice(1));
  return { step: STEP_NAMES[times.indexOf(longestMs, 1)]!, slowMs: Math.round(longestMs) };
}

/** Divides the duration of an operation among its steps. The operation is in exactly one step at a time. */
export class StepTimer {
  /** In ms, indexed by `Step`. The current step is counted up to the last call of `update`. */
  readonly times = NO_TIMES.slice();
  protected readonly clock: Clock;
  private startMs: number;
  private step: Step;
  private sinceMs: number;

  /** @param startMs when `step` began, in monotonic ms */
  constructor(clock: Clock, step: Step, startMs = clock.monotonicMs()) {
    this.clock = clock;
    this.step = step;
    this.startMs = startMs;
    this.sinceMs = startMs;
  }

  /** Ends the current step. The clock is read only if the step changes. */
  enter(step: Step): void {
    if (step === this.step) return;
    this.update();
    this.step = step;
  }

  /** Counts the current step up to now. Returns the time in ms that the operation has spent in all steps but `client`. */
  update(): number {
    const nowMs = this.clock.monotonicMs();
    this.times[this.step]! += nowMs - this.sinceMs;
    this.sinceMs = nowMs;
    return nowMs - this.startMs - this.times[Step.client]!;
  }

  /** Corrects the times when another thread has reported that `ms` of the step `from` were spent in `to`. */
  move(from: Step, to: Step, ms: number): void {
    const movedMs = Math.min(ms, this.times[from]!);
    this.times[from]! -= movedMs;
    this.times[to]! += movedMs;
  }

  /** Discards the times up to the last `update`. */
  restart(): void {
    this.times.fill(0);
    this.startMs = this.sinceMs;
  }

  /** The times up to the last `update`, as a `SlowOperation` has them. */
  summary(times: readonly number[] = this.times): {
    startMs: number;
    tookMs: number;
    timesMs: Partial<Record<StepName, number>>;
  } {
    const tookMs = Math.round(this.sinceMs - this.startMs);
    const rounded = STEP_NAMES.map((name, step) => [name, Math.round(times[step]!)] as const);
    const timesMs = Object.fromEntries(rounded.filter(([, ms]) => ms > 0));
    return { startMs: Math.round(this.clock.nowMs()) - tookMs, tookMs, timesMs };
  }
}
