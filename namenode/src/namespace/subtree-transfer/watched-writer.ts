import type { StoreWriter } from '@rfs/base/store';

/** Gets a row before it is written, or its key before it is deleted. Both are valid only during the call. */
export type RowWatcher = (key: Uint8Array, value: Uint8Array | undefined) => void;

/** A transaction that notifies the watchers of each row that it writes or deletes. */
export function withRowWatchers(writer: StoreWriter, watchers: Iterable<RowWatcher>): StoreWriter {
  const notify = (key: Uint8Array, value?: Uint8Array): Uint8Array => {
    for (const watcher of watchers) watcher(key, value);
    return key;
  };
  return {
    get: (key) => writer.get(key),
    range: (from, to, visit, reverse) => writer.range(from, to, visit, reverse),
    put: (key, value) => writer.put(notify(key, value), value),
    delete: (key) => writer.delete(notify(key)),
  };
}
