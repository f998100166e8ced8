import type { SlowOperationsReport } from '@rfs/namenode/endpoints';
import { UsageError } from '../options/index.js';
import { formatTableLines } from '../text/index.js';

const SHOWN_OPERATIONS = 20;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Converts an age such as `90m`, or a date and time, to ms since 1970. Throws UsageError. */
export function parseTimeOrAge(option: string, text: string, nowMs: number): number {
  const [, count, unit] = /^(\d+)([smhd])$/.exec(text) ?? [];
  if (unit !== undefined) return Math.max(0, Math.round(nowMs) - Number(count) * UNIT_MS[unit]!);
  const timeMs = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN;
  if (timeMs >= 0) return timeMs;
  throw new UsageError(`--${option} must be an age such as 90m or 12h, or a time such as 2026-05-17T02:30`);
}

/** The output of `rfs top --slow`. `printable` sanitizes the texts that clients choose. */
export function formatSlowOperations(
  { causes, operations }: SlowOperationsReport,
  printable: (text: string) => string,
): string {
  if (causes.length === 0) return 'No slow operations.\n';
  const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
  const tables = [
    [
      ['OPERATIONS', 'TOTAL DELAY', 'CAUSE'],
      ...causes.map(({ operations: count, slowMs, text }) => [count, seconds(slowMs), printable(text)]),
    ],
    [
      ['START', 'TOOK', 'OPERATION', 'USER', 'PATH OR BLOCK', 'CAUSE'],
      ...operations
        .slice(0, SHOWN_OPERATIONS)
        .map(({ startMs, tookMs, operation, user, path, block, cause }) => [
          new Date(startMs).toISOString().replace(/\.\d+/, ''),
          seconds(tookMs),
          ...[operation, user, path ?? block, cause].map((text) => text && printable(text)),
        ]),
    ],
  ];
  return tables.map((rows) => `${formatTableLines(rows).join('\n')}\n`).join('\n');
}
