import { signal } from '@preact/signals';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { type FileStatus, listDirectory, textOf } from '../api/index.js';
import { type Order, ordered } from './order.js';

const changes = signal(0);

/** Tells open directories that something in the file system has changed. */
export function filesChanged(): void {
  changes.value++;
}

/** Many files may arrive in a second, and each change reads the open directory anew. */
const ARRIVALS_EVERY_MS = 1000;
let notificationPending = false;

/** Tells open directories, once for many files, that a transfer has brought one. */
export function fileArrived(): void {
  if (notificationPending) return;
  notificationPending = true;
  setTimeout(() => {
    notificationPending = false;
    filesChanged();
  }, ARRIVALS_EVERY_MS);
}

/** The number that grows with each change made by this page, for what has to be read again. */
export function changesSoFar(): number {
  return changes.value;
}

export interface Listing {
  readonly entries: readonly FileStatus[];
  readonly complete: boolean;
  readonly failure: string | undefined;
}

const NOTHING: Listing = { entries: [], complete: false, failure: undefined };
/** A long directory is shown anew this often while it comes: what can be seen is there with the first thousand. */
const SHOW_EVERY_MS = 400;

/** The entries of a directory: the first thousand at once, the others as they come. */
export function useListing(path: string): Listing {
  const [listing, setListing] = useState<Listing & { readonly path: string }>({ ...NOTHING, path });
  const change = changes.value;
  useEffect(() => {
    const stop = new AbortController();
    load(path, stop.signal, (update) => {
      if (stop.signal.aborted) return;
      // What is there stays until all of the new state has come.
      setListing((before) => {
        const again = before.path === path && before.complete && !update.complete;
        return again ? before : { ...update, path };
      });
    });
    return () => stop.abort();
  }, [path, change]);
  return listing.path === path ? listing : NOTHING;
}

async function load(path: string, signal: AbortSignal, show: (listing: Listing) => void): Promise<void> {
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
    show({ entries, complete: true, failure: textOf(error) });
  }
}

/** The entries that the filter lets through, in order; directories stand before files, as by name. */
export function useOrdered(entries: readonly FileStatus[], filter: string, order: Order): readonly FileStatus[] {
  return useMemo(() => ordered(entries, filter, order), [entries, filter, order]);
}
