import type { KeyRangeRequest, KeyRangeResult, Row } from '@rfs/namenode/store';

/** This bounds one response of a server, whatever the caller allows. */
const MAX_PAGE_ROWS = 4096;

/** The number of rows to fetch for a range, including one extra row that shows whether more exist. */
export function pageFetchLimit(range: KeyRangeRequest): number {
  return Math.min(range.maxRows, MAX_PAGE_ROWS) + 1;
}

/**
 * Builds one page of a range from the fetched rows.
 * @param fetched the first {@link pageFetchLimit} rows of the range, or all its rows, or one row beyond `maxBytes`
 */
export function toRangePage(range: KeyRangeRequest, fetched: readonly Row[]): KeyRangeResult {
  let count = 0;
  let bytes = 0;
  for (const { key, value } of fetched.slice(0, pageFetchLimit(range) - 1)) {
    count++;
    bytes += key.length + value.length;
    if (bytes >= range.maxBytes) break;
  }
  return { rows: fetched.slice(0, count), hasMore: count < fetched.length };
}
