import { pluralizeCount } from '@rfs/base/text';
import type { DatanodeStatusSnapshot } from '../../http/index.js';

/** Like `pluralizeCount`, for the start of a sentence: "One block". */
export function formatCapitalizedCount(count: number, one: string, many?: string): string {
  return count === 1 ? `One ${one}` : pluralizeCount(count, one, many);
}

/** Formats a shortened list of names: "nn1, nn2 and 3 more". */
export function formatShortNameList(names: readonly string[], shown = 3): string {
  if (names.length <= shown) return names.join(', ');
  return `${names.slice(0, shown).join(', ')} and ${names.length - shown} more`;
}

/** How a status message names a datanode: "host7:9866". */
export function datanodeLabel({ hostName, xferPort }: DatanodeStatusSnapshot): string {
  return `${hostName}:${xferPort}`;
}
