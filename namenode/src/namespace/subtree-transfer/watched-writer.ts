import type { StoreWriter } from '@rfs/base/store';

/** A transaction that notifies the watchers of the key of each row that it writes or deletes. */
export function withRowWatchers(writer: StoreWriter, watchers: Iterable<(key: Uint8Array) => void>): StoreWriter {
  const notify = (key: Uint8Array): Uint8Array => {
    for (const watcher of watchers) watcher(key);
    return key;
  };
  return {
    get: (key) => writer.get(key),
    range: (from, to, visit, reverse) => writer.range(from, to, visit, reverse),
    put: (key, value) => writer.put(notify(key), value),
    delete: (key) => writer.delete(notify(key)),
  };
}
