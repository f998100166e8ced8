import { posix } from 'node:path';
import type { SlowOperationsReport } from '@rfs/namenode/endpoints';
import { UsageError } from '../options/index.js';
import { formatTableLines } from '../text/index.js';

const SHOWN_OPERATIONS = 20;
const DEFAULT_RANGE_MS = 24 * 3_600_000;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Converts an age such as `90m`, or a date and time, to ms since 1970. Throws UsageError. */
function parseTimeOrAge(option: string, text: string, nowMs: number): number {
  const [, count, unit] = /^(\d+)([smhd])$/.exec(text) ?? [];
  if (unit !== undefined) return Math.max(0, Math.round(nowMs) - Number(count) * UNIT_MS[unit]!);
  // Date.parse reads a date without a time as UTC.
  const timeMs = /^\d{4}-/.test(text) ? Date.parse(text.replace(/^[\d-]+$/, '$&T00:00')) : Number.NaN;
  if (timeMs >= 0) return timeMs;
  throw new UsageError(`--${option} must be an age such as 90m or 12h, or a time such as 2026-05-17T02:30`);
}

/** Converts the options of `rfs top --slow` to the query of its request. Throws UsageError. */
export function slowOperationsQuery(
  { since, until, path = '', user = '' }: Partial<Record<'since' | 'until' | 'path' | 'user', string | undefined>>,
  nowMs: number,
): URLSearchParams {
  if (path !== '' && !path.startsWith('/')) throw new UsageError('--path must be an absolute path, such as /warehouse');
  const untilMs = until === undefined ? Number.MAX_SAFE_INTEGER : parseTimeOrAge('until', until, nowMs);
  const defaultSinceMs = Math.max(0, Math.min(untilMs, Math.round(nowMs)) - DEFAULT_RANGE_MS);
  const sinceMs = since === undefined ? defaultSinceMs : parseTimeOrAge('since', since, nowMs);
  if (untilMs < sinceMs) throw new UsageError('--until must not be before --since');
  return new URLSearchParams({
    sinceMs: `${sinceMs}`,
    untilMs: `${untilMs}`,
    path: path && posix.normalize(path),
    user,
  });
}

/** The output of `rfs top --slow`. `printable` sanitizes the texts that clients choose. */
export function formatSlowOperations(
  { causes, operations, droppedCount }: SlowOperationsReport,
  printable: (text: string) => string,
): string {
  const dropped =
    droppedCount > 0
      ? [`This report may be incomplete. Records that the daemons have dropped in this time range: ${droppedCount}.\n`]
      : [];
  if (causes.length === 0) return dropped.length === 0 ? 'No slow operations.\n' : `No record matches. ${dropped[0]}`;
  const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
  const tables = [
    [
      ['OPERATIONS', 'TOTAL DELAY', 'CAUSE'],
      ...causes.map(({ operations: count, slowMs, text }) => [count, seconds(slowMs), printable(text)]),
    ],
    [
      // The path is last, because a long one would widen every row.
      ['START', 'TOOK', 'OPERATION', 'USER', 'CAUSE', 'PATH OR BLOCK'],
      ...operations
        .slice(0, SHOWN_OPERATIONS)
        .map(({ startMs, tookMs, operation, user, path, block, cause }) => [
          new Date(startMs).toISOString().replace(/\.\d+/, ''),
          seconds(tookMs),
          ...[operation, user, cause, path ?? block].map((text) => text && printable(text)),
        ]),
    ],
  ];
  return [...tables.map((rows) => `${formatTableLines(rows).join('\n')}\n`), ...dropped].join('\n');
}

/** The warning for a federation, with the command for each namenode of the other nameservices. */
export function describeOtherNameservices(httpAddresses: readonly string[], scheme: 'http' | 'https'): string {
  const commands = httpAddresses.map(
    (address) =>
      `  rfs top -fs hdfs://${address.replace(/:\d+$/, '')} -D dfs.namenode.${scheme}-address=${address} --slow\n`,
  );
  return `rfs top: the calls and paths of other nameservices are not included. Query one namenode of each:\n${commands.join('')}`;
}
