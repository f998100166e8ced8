import { formatWithBinaryPrefix } from '../../text/index.js';
import type { BalancerExitStatusName } from './exit-status.js';

/**
 * The result of an iteration. Numbers of bytes are -1 if the iteration ended before they were known (Balancer.Result).
 */
export interface BalancerIterationResult {
  readonly status: BalancerExitStatusName;
  readonly iteration: number;
  readonly bytesAlreadyMoved: number;
  readonly bytesLeftToMove: number;
  readonly bytesBeingMoved: number;
  readonly blocksMoved: number;
}

/** HDFS's heading. It has no column for the number of blocks. */
export const BALANCER_TABLE_HEADER =
  'Time Stamp               Iteration#  Bytes Already Moved  Bytes Left To Move  Bytes Being Moved  NameNode\n';

/** One iteration in HDFS's format (Balancer.Result.print). */
export function formatBalancerIterationRow(atMs: number, result: BalancerIterationResult, namenode: string): string {
  const cells = [
    javaDateTime(atMs).padEnd(24),
    String(result.iteration).padStart(10),
    byteText(result.bytesAlreadyMoved).padStart(20),
    byteText(result.bytesLeftToMove).padStart(19),
    byteText(result.bytesBeingMoved).padStart(18),
    String(result.blocksMoved).padStart(18),
    ` ${namenode}`,
  ];
  return `${cells.join(' ')}\n`;
}

/** The last line, with the total duration. */
export function formatBalancerDurationLine(atMs: number, tookMs: number): string {
  return `${javaDateTime(atMs).padEnd(24)} Balancing took ${durationText(tookMs)}\n`;
}

/** StringUtils.byteDesc */
function byteText(bytes: number): string {
  return formatWithBinaryPrefix(bytes, 'B', 2);
}

/** Balancer.time2Str: uses the largest unit with a value of at least 1. */
function durationText(ms: number): string {
  if (ms < 1000) return `${javaDecimal(ms)} milliseconds`;
  if (ms < 60_000) return `${javaDecimal(ms / 1000)} seconds`;
  if (ms < 3_600_000) return `${javaDecimal(ms / 60_000)} minutes`;
  return `${javaDecimal(ms / 3_600_000)} hours`;
}

function javaDecimal(value: number): string {
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

/** The English format of DateFormat.getDateTimeInstance: "Nov 21, 2026, 3:02:15 PM". */
function javaDateTime(ms: number): string {
  const format = new Intl.DateTimeFormat('en-US', { dateStyle: 'medium', timeStyle: 'medium' });
  return format.format(ms).replaceAll('\u202f', ' ');
}
