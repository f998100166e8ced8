const UNITS = { day: 86_400_000, hour: 3_600_000, minute: 60_000, second: 1000, millisecond: 1 };

/** A time in the largest unit that divides it: `30 days`. */
export function formatAge(ageMs: number): string {
  const [unit, ms] = Object.entries(UNITS).find(([, size]) => ageMs % size === 0) as [string, number];
  return `${ageMs / ms} ${unit}${ageMs === ms ? '' : 's'}`;
}
