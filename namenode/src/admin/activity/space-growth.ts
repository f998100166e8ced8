import type { ClusterMetricsHistory } from './time-series.js';

/** How fast the used space grows. */
export interface UsedSpaceGrowth {
  /** Negative when it shrinks. */
  readonly bytesPerDay: number;
  /** The length of the period from which the growth was estimated. */
  readonly basisMs: number;
}

const DAY_MS = 86_400_000;
/** The period from which growth is estimated. A whole week includes both busy and quiet days. */
const BASIS_MS = 7 * DAY_MS;
/**
 * The minimum number of points for an estimate. With fewer hourly points, minutes are used; with fewer minutes, there
 * is no estimate.
 */
const MIN_POINTS = 24;
/** With a shorter history than this, a forecast reaches at most `MAX_EXTRAPOLATION` times the history's length. */
const LONG_HISTORY_MS = 6 * DAY_MS;
const MAX_EXTRAPOLATION = 4;

/**
 * The growth of the used space over the last week, or over the available history; undefined in the first 24 minutes.
 */
export function estimateSpaceGrowth(history: ClusterMetricsHistory, nowMs: number): UsedSpaceGrowth | undefined {
  const { month, day } = history.since(nowMs - BASIS_MS, nowMs);
  return slopeOf(month.series.usedBytes, month.stepMs) ?? slopeOf(day.series.usedBytes, day.stepMs);
}

/**
 * Extrapolates the growth to the time until the cluster is full, which is null without growth. Returns undefined if
 * the history is too short for that result: one busy hour says nothing about the next weeks.
 */
export function forecastCapacity(
  growth: UsedSpaceGrowth,
  remainingBytes: number,
): (UsedSpaceGrowth & { readonly fullInMs: number | null }) | undefined {
  const { bytesPerDay, basisMs } = growth;
  const fullInMs = bytesPerDay > 0 ? Math.round((DAY_MS * remainingBytes) / bytesPerDay) : null;
  const isNear = fullInMs !== null && fullInMs < MAX_EXTRAPOLATION * basisMs;
  return isNear || basisMs >= LONG_HISTORY_MS ? { ...growth, fullInMs } : undefined;
}

/** Linear regression by least squares. */
function slopeOf(values: readonly (number | null)[], stepMs: number): UsedSpaceGrowth | undefined {
  const points = values.flatMap((y, x) => (y === null ? [] : [{ x, y }]));
  const [first, last] = [points[0], points.at(-1)];
  if (first === undefined || last === undefined || points.length < MIN_POINTS) return undefined;
  const meanX = points.reduce((sum, { x }) => sum + x, 0) / points.length;
  const covariance = points.reduce((sum, { x, y }) => sum + (x - meanX) * (y - first.y), 0);
  const variance = points.reduce((sum, { x }) => sum + (x - meanX) ** 2, 0);
  return { bytesPerDay: Math.round((covariance / variance) * (DAY_MS / stepMs)), basisMs: (last.x - first.x) * stepMs };
}
