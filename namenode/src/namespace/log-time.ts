import type { NamespaceStateRow } from './rows/records.js';

/** The tolerated clock skew between two leaders. The filesystem's time does not go back for a difference this small. */
const SKEW_MS = 60_000;
/**
 * The maximum amount by which one time step advances the log's age, which determines the age of retry cache entries.
 */
const LONGEST_STEP_MS = 60_000;
/** The maximum number of clock jumps between leaders that are stored individually. */
const MAX_STEPS = 8;
/** The last ms of the year 9999. Later times are invalid. */
const LAST_TIME_MS = 253_402_300_799_999;

/**
 * Updates the filesystem's time for a command that its leader proposed at `timeMs`. The filesystem's time follows the
 * leader's clock, and even goes back if this clock or the previous one was far off. A wrong clock therefore has an
 * effect only while it is wrong. Ages advance in steps of at most one minute, so that a clock jump does not expire
 * everything at once; if changes are rare, things are retained longer instead. The jump from one leader's clock to the
 * next does not count at all.
 */
export function advanceLogTime(state: NamespaceStateRow, timeMs: number): void {
  const step = timeMs - state.timeMs;
  if ((step <= 0 && step >= -SKEW_MS) || timeMs > LAST_TIME_MS) return;
  state.timeMs = timeMs;
  if (state.timeTerm === state.appliedTerm) {
    if (step > 0) state.agedMs += Math.min(step, LONGEST_STEP_MS);
    return;
  }
  if (step > SKEW_MS && state.timeTerm > 0) state.timeSteps = withStep(state.timeSteps, timeMs, step);
  state.timeTerm = state.appliedTerm;
}

/**
 * True while a new leader's clock, which shows `nowMs`, is far ahead of the log's time and has not been recorded in the
 * log.
 */
export function isLogTimeBehindLeader(state: Readonly<NamespaceStateRow>, nowMs: number): boolean {
  return state.timeTerm !== state.appliedTerm && nowMs - state.timeMs > SKEW_MS;
}

/**
 * The age of the filesystem time `thenMs` on the leader, whose clock shows `nowMs`. A gap of more than a minute between
 * one leader's last change and the next leader's first is excluded, because it may be only clock skew.
 */
export function elapsedMsByLeaderClock(state: Readonly<NamespaceStateRow>, thenMs: number, nowMs: number): number {
  const untilMs = isLogTimeBehindLeader(state, nowMs) ? state.timeMs : nowMs;
  return state.timeSteps.reduce(
    (ageMs, { toMs, byMs }) => ageMs - Math.max(0, Math.min(byMs, toMs - thenMs)),
    untilMs - thenMs,
  );
}

/**
 * The time since a deletion, in ms. The age of the log counts too, in case the clock of the leader that made the
 * deletion was far ahead.
 */
export function ageOfDeletion(
  state: Readonly<NamespaceStateRow>,
  { timeMs, agedMs }: Pick<NamespaceStateRow, 'timeMs' | 'agedMs'>,
  nowMs: number,
): number {
  return Math.floor(Math.max(elapsedMsByLeaderClock(state, timeMs, nowMs), state.agedMs - agedMs));
}

/** Appends a clock jump, merging the two oldest jumps if the list is full. Merging can only make ages smaller. */
function withStep(steps: NamespaceStateRow['timeSteps'], toMs: number, byMs: number): NamespaceStateRow['timeSteps'] {
  const [first, second, ...rest] = steps;
  if (first === undefined || second === undefined || steps.length < MAX_STEPS) return [...steps, { toMs, byMs }];
  const joined = { toMs: Math.max(first.toMs, second.toMs), byMs: Math.min(first.byMs + second.byMs, LAST_TIME_MS) };
  return [joined, ...rest, { toMs, byMs }];
}
