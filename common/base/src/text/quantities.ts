import { formatThousands } from './thousands.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/** Formats a count with its noun: "1 block", "1,204 blocks". */
export function pluralizeCount(count: number, one: string, many = `${one}s`): string {
  return `${formatThousands(count)} ${count === 1 ? one : many}`;
}

/** Formats an approximate duration: "about 4 minutes". */
export function approximateDuration(ms: number): string {
  if (ms < MINUTE_MS) return 'less than a minute';
  if (ms < HOUR_MS) return `about ${pluralizeCount(Math.round(ms / MINUTE_MS), 'minute')}`;
  if (ms < DAY_MS) return `about ${pluralizeCount(Math.round(ms / HOUR_MS), 'hour')}`;
  return `about ${pluralizeCount(Math.round(ms / DAY_MS), 'day')}`;
}

/** Formats a size like "252.0 GiB". */
export function formatBytes(bytes: number): string {
  let value = bytes;
  let unit = 0;
  for (; value >= 1024 && unit < UNITS.length - 1; unit++) value /= 1024;
  return unit === 0 ? `${value} B` : `${value.toFixed(1)} ${UNITS[unit] as string}`;
}
