import type { RangeRequest, RangeResult, Row } from '@rfs/namenode/store';

/** This bounds one answer of a server, whatever the caller allows. */
const MAX_PAGE_ROWS = 4096;

/** How many rows of a range to ask a server for. The last one only shows that there are more. */
export function rowsToFetch(range: RangeRequest): number {
  return Math.min(range.maxRows, MAX_PAGE_ROWS) + 1;
}

/** @param fetched the first {@link rowsToFetch} rows of the range, or all that it has, or one more than reach `maxBytes` */
export function pageOf(range: RangeRequest, fetched: readonly Row[]): RangeResult {
  let count = 0;
  let bytes = 0;
  for (const { key, value } of fetched.slice(0, rowsToFetch(range) - 1)) {
    count++;
    bytes += key.length + value.length;
    if (bytes >= range.maxBytes) break;
  }
  return { rows: fetched.slice(0, count), hasMore: count < fetched.length };
}
