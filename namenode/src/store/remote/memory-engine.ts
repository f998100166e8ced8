import type { StoreReader } from '@rfs/base/store';
import { MemoryStore } from '../memory-store.js';
import type {
  KeyRangeRequest,
  KeyRangeResult,
  RemoteStoreEngine,
  RemoteStoreReadRequest,
  RemoteStoreReadResult,
  Row,
  RowWrite,
} from './engine.js';

/** The remote engine for tests and the simulator. Each call takes effect before it returns its promise. */
export class InMemoryRemoteStoreEngine implements RemoteStoreEngine {
  readonly rows = new MemoryStore();
  head: Uint8Array | undefined;

  read(request: RemoteStoreReadRequest): Promise<RemoteStoreReadResult> {
    return Promise.resolve({
      head: this.head,
      values: request.keys.map((key) => this.rows.get(key)),
      ranges: request.ranges.map((range) => readRange(this.rows, range)),
    });
  }

  commit(expectedHead: Uint8Array | undefined, newHead: Uint8Array, writes: readonly RowWrite[]): Promise<boolean> {
    const { head } = this;
    const isExpected = head && expectedHead ? Buffer.compare(head, expectedHead) === 0 : head === expectedHead;
    if (!isExpected) return Promise.resolve(false);
    this.rows.write((writer) => {
      for (const { key, value } of writes) {
        if (value === null) writer.delete(key);
        else writer.put(key, value);
      }
    });
    this.head = newHead;
    return Promise.resolve(true);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

function readRange(store: StoreReader, range: KeyRangeRequest): KeyRangeResult {
  const rows: Row[] = [];
  let bytes = 0;
  let hasMore = false;
  const visit = (key: Uint8Array, value: Uint8Array): boolean => {
    hasMore = rows.length >= range.maxRows || bytes >= range.maxBytes;
    if (!hasMore) rows.push({ key, value });
    bytes += key.length + value.length;
    return !hasMore;
  };
  store.range(range.from, range.to, visit, range.reverse);
  return { rows, hasMore };
}
