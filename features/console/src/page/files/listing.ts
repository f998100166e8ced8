import { signal } from '@preact/signals';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { errorMessageOf, type FileStatus, listDirectory } from '../api/index.js';
import { filterAndSortEntries, type SortOrder } from './sort.js';

const changes = signal(0);

/** Makes the displayed directory listings reload after a change to the file system. */
export function reloadListings(): void {
  changes.value++;
}

/** The minimum interval between listing reloads during transfers, which may complete many files per second. */
const ARRIVALS_EVERY_MS = 1000;
let notificationPending = false;

/** Schedules a throttled reload of the displayed listings after a transfer has created a file. */
export function scheduleListingReload(): void {
  if (notificationPending) return;
  notificationPending = true;
  setTimeout(() => {
    notificationPending = false;
    reloadListings();
  }, ARRIVALS_EVERY_MS);
}

/** A counter of the changes made from this page, used to trigger reloads. */
export function listingReloadCounter(): number {
  return changes.value;
}

export interface DirectoryListing {
  readonly entries: readonly FileStatus[];
  readonly complete: boolean;
  readonly failure: string | undefined;
}

const NOTHING: DirectoryListing = { entries: [], complete: false, failure: undefined };
/** The interval between renders while a large listing loads. The first 1,000 entries already fill the screen. */
const SHOW_EVERY_MS = 400;

/** The entries of a directory: the first thousand at once, the others as they come. */
export function useListing(path: string): DirectoryListing {
  const [listing, setListing] = useState<DirectoryListing & { readonly path: string }>({ ...NOTHING, path });
  const change = changes.value;
  useEffect(() => {
    const stop = new AbortController();
    load(path, stop.signal, (update) => {
      if (stop.signal.aborted) return;
      // During a reload, keep the old listing until the new one is complete.
      setListing((before) => {
        const again = before.path === path && before.complete && !update.complete;
        return again ? before : { ...update, path };
      });
    });
    return () => stop.abort();
  }, [path, change]);
  return listing.path === path ? listing : NOTHING;
}

async function load(path: string, signal: AbortSignal, show: (listing: DirectoryListing) => void): Promise<void> {
  const entries: FileStatus[] = [];
  let shownMs = Number.NEGATIVE_INFINITY;
  try {
    for await (const page of listDirectory(path, signal)) {
      for (const entry of page) entries.push(entry);
      if (performance.now() - shownMs < SHOW_EVERY_MS) continue;
      shownMs = performance.now();
      show({ entries: entries.slice(), complete: false, failure: undefined });
    }
    show({ entries, complete: true, failure: undefined });
  } catch (error) {
    show({ entries, complete: true, failure: errorMessageOf(error) });
  }
}

/** The entries that match the filter, sorted, with directories before files. */
export function useSortedEntries(
  entries: readonly FileStatus[],
  filter: string,
  order: SortOrder,
): readonly FileStatus[] {
  return useMemo(() => filterAndSortEntries(entries, filter, order), [entries, filter, order]);
}
