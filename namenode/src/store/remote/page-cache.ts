import { lowerBound, SortedMap } from '../sorted-map.js';
import { estimateRowMemoryBytes, type KeyRange } from './overlay.js';
import { NAMESPACE_KEY_UPPER_BOUND } from './undo-log.js';

/**
 * A cached key range with all its rows, from `from` (inclusive) to `to` (exclusive). A page thus also proves that a key
 * has no row.
 */
export interface CachedRowPage {
  readonly from: string;
  to: string;
  readonly keys: string[];
  readonly values: string[];
  /** The number of rows requested by the fetch that loaded this page. */
  readonly fetchedRows: number;
  /** True if the page has rows of a resident range, so that it is never evicted. */
  readonly isPinned: boolean;
  isReferenced: boolean;
  bytes: number;
}

const FIRST_KEY = '\0';
const PAGE_ROWS = 64;
const PAGE_OVERHEAD_BYTES = 256;

/** The ranges of a remote store that are in memory: pages that do not overlap, evicted by the CLOCK algorithm. */
export class RemoteStorePageCache {
  /** The memory of the pages that may be evicted. */
  bytes = 0;
  private readonly pages = new SortedMap<CachedRowPage>();
  private readonly maxBytes: number;
  private readonly resident: readonly KeyRange[];
  private hand = '';

  constructor(maxBytes: number, resident: readonly KeyRange[]) {
    this.maxBytes = maxBytes;
    this.resident = resident;
  }

  /** The page of `key`, or with `reverse` that of the keys just below it. */
  find(key: string, reverse: boolean): CachedRowPage | undefined {
    const page = this.pageBefore(key, !reverse);
    return page !== undefined && (reverse ? key <= page.to : key < page.to) ? page : undefined;
  }

  /** The uncached key range around a key for which `find` has no page. */
  gapAt(key: string, reverse: boolean): { readonly from: string; readonly to: string } {
    return {
      from: this.pageBefore(key, !reverse)?.to ?? FIRST_KEY,
      to: this.pages.after(key, true) ?? NAMESPACE_KEY_UPPER_BOUND,
    };
  }

  /**
   * Caches all rows of a range, except where pages already exist. The new pages stay at least until the next `evict`.
   */
  fill({
    from,
    to,
    keys,
    values,
    fetchedRows,
  }: Pick<CachedRowPage, 'from' | 'to' | 'keys' | 'values' | 'fetchedRows'>): void {
    for (let at = from; at < to; at = (this.find(at, false) as CachedRowPage).to) {
      if (this.find(at, false) !== undefined) continue;
      const first = lowerBound(keys, at);
      const end = [to, this.gapAt(at, false).to, keys[first + PAGE_ROWS] ?? to].sort()[0] as string;
      const last = lowerBound(keys, end);
      this.add(at, end, keys.slice(first, last), values.slice(first, last), fetchedRows);
    }
  }

  /** Records a key's new value in the store; null if the key was deleted. */
  update(key: string, value: string | null): void {
    const page = this.find(key, false);
    if (page === undefined) return;
    const { keys, values } = page;
    const at = lowerBound(keys, key);
    const exists = keys[at] === key;
    const change =
      (value === null ? 0 : estimateRowMemoryBytes(key, value)) -
      (exists ? estimateRowMemoryBytes(key, values[at] as string) : 0);
    page.bytes += change;
    if (!page.isPinned) this.bytes += change;
    if (value === null) {
      if (!exists) return;
      keys.splice(at, 1);
      values.splice(at, 1);
      if (keys.length === 0) this.mergeEmpty(page);
    } else if (exists) values[at] = value;
    else {
      keys.splice(at, 0, key);
      values.splice(at, 0, value);
      if (keys.length >= 2 * PAGE_ROWS) this.split(page);
    }
  }

  /** Evicts pages until the cache is within its limit. A page that was used since the last round stays for one more. */
  evict(): void {
    while (this.bytes > this.maxBytes) {
      this.hand = this.pages.after(this.hand, false) ?? '';
      const page = this.pages.get(this.hand);
      if (page === undefined || page.isPinned) continue;
      if (page.isReferenced) page.isReferenced = false;
      else this.remove(page);
    }
  }

  private pageBefore(key: string, inclusive: boolean): CachedRowPage | undefined {
    return this.pages.get(this.pages.before(key, inclusive) ?? '');
  }

  private split(page: CachedRowPage): void {
    this.remove(page);
    this.fill(page);
  }

  /**
   * Merges an empty page with its neighbour. Otherwise a resident table with increasing keys would accumulate empty
   * pages.
   */
  private mergeEmpty(page: CachedRowPage): void {
    const previous = this.find(page.from, true);
    if (previous?.isPinned !== page.isPinned) return;
    this.remove(page);
    previous.to = page.to;
  }

  private add(from: string, to: string, keys: string[], values: string[], fetchedRows: number): void {
    const bytes = keys.reduce(
      (sum, key, at) => sum + estimateRowMemoryBytes(key, values[at] as string),
      PAGE_OVERHEAD_BYTES,
    );
    const isPinned = this.resident.some((range) => range.from < to && from < range.to);
    this.pages.set(from, { from, to, keys, values, fetchedRows, isPinned, isReferenced: true, bytes });
    if (!isPinned) this.bytes += bytes;
  }

  private remove(page: CachedRowPage): void {
    this.pages.delete(page.from);
    if (!page.isPinned) this.bytes -= page.bytes;
  }
}
