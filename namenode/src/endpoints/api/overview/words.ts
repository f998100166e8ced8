import { counted } from '@rfs/base/text';
import type { DatanodeFacts } from '../../http/index.js';

/** Like `counted`, for the start of a sentence: "One block". */
export function countedFirst(count: number, one: string, many?: string): string {
  return count === 1 ? `One ${one}` : counted(count, one, many);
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
