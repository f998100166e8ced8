// The follower thread of follower-store.test.ts.
import { workerData } from 'node:worker_threads';
import { ByteReader } from '@rfs/base/bytes';
import type { StoreReader } from '@rfs/base/store';
import { serveParent } from '@rfs/base/threads';
import { FollowerStore } from './follower-store.js';
import { openLmdbViews } from './lmdb.js';

/** `trustsAnyView` plants a bug: a view that is newer than the rows is used too. */
const { directory, indexKey, trustsAnyView } = workerData as FollowerThreadData;

export interface FollowerThreadData {
  readonly directory: string;
  /** The row with the number of the last transaction. */
  readonly indexKey: Uint8Array;
  readonly trustsAnyView: boolean;
}

export interface FollowerThreadCalls {
  /** Adds the rows of a transaction. Returns all rows in hex by a scan, and those of `keys` by lookups; undefined without a view. */
  add(rows: Uint8Array, index: number, keys: readonly Uint8Array[]): [string[], string[]] | undefined;
  close(): void;
}

const hex = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('hex');
const indexOf = (view: StoreReader): number => {
  const row = view.get(indexKey);
  const index = row === undefined ? 0 : new ByteReader(row).uint32();
  return trustsAnyView ? Math.min(index, store.index) : index;
};
const store: FollowerStore = new FollowerStore(openLmdbViews(directory), 0, indexOf);

serveParent({
  add(rows, index, keys) {
    store.add(new ByteReader(rows), index, () => undefined);
    store.renewView();
    if (!store.isReadable) return undefined;
    const scanned: string[] = [];
    store.range(Uint8Array.of(1), Uint8Array.of(9), (key, value) => scanned.push(`${hex(key)}=${hex(value)}`) > 0);
    return [scanned, keys.map((key) => hex(store.get(key)))];
  },
  close: () => store.close(),
} satisfies FollowerThreadCalls);
