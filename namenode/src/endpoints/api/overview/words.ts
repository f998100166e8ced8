import { grouped } from '@rfs/base/text';
import type { DatanodeFacts } from '../../http/index.js';

const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** Formats a count with its noun: "1 block", "1,204 blocks". */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${grouped(count)} ${count === 1 ? one : many}`;
}

/** Like `counted`, for the start of a sentence: "One block". */
export function countedFirst(count: number, one: string, many?: string): string {
  return count === 1 ? `One ${one}` : counted(count, one, many);
}

/** Formats an approximate duration: "about 4 minutes". */
export function about(ms: number): string {
  if (ms < MINUTE_MS) return 'less than a minute';
  if (ms < HOUR_MS) return `about ${counted(Math.round(ms / MINUTE_MS), 'minute')}`;
  if (ms < DAY_MS) return `about ${counted(Math.round(ms / HOUR_MS), 'hour')}`;
  return `about ${counted(Math.round(ms / DAY_MS), 'day')}`;
}

/** Formats a shortened list of names: "nn1, nn2 and 3 more". */
export function named(names: readonly string[], shown = 3): string {
  if (names.length <= shown) return names.join(', ');
  return `${names.slice(0, shown).join(', ')} and ${names.length - shown} more`;
}

/** How a status message names a datanode: "host7:9866". */
export function datanodeLabel({ hostName, xferPort }: DatanodeFacts): string {
  return `${hostName}:${xferPort}`;
}
