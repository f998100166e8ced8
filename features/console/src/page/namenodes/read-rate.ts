import type { NodeDetails } from '../api/index.js';

type Sample = Pick<NodeDetails, 'atMs' | 'startedMs' | 'readsServed'>;

/** The reads per second between two samples; null unless both come from the same run of the namenode. */
export function readRate(before: Sample | undefined, now: Sample): number | null {
  if (before === undefined || before.readsServed === null || now.readsServed === null) return null;
  if (before.startedMs !== now.startedMs || now.atMs <= before.atMs || now.readsServed < before.readsServed)
    return null;
  return (1000 * (now.readsServed - before.readsServed)) / (now.atMs - before.atMs);
}
