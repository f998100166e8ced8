import { MemoryStore } from '../memory-store.js';
import { bytesToLatin1, latin1ToBytes } from '../sorted-map.js';
import type {
  RemoteRangeRows,
  RemoteStoreCommit,
  RemoteStoreConnection,
  RemoteStoreQuery,
  RemoteStoreQueryResult,
} from './connection.js';

/** A remote store in memory, for tests and the simulator. Each call takes effect at once. */
export class MemoryStoreConnection implements RemoteStoreConnection {
  readonly rows = new MemoryStore();
  head: string | undefined;
  /** An injected error. While it is set, every call fails with it. */
  error: Error | undefined;
  private readonly defer: (action: () => void) => void;

  /** @param defer delivers the results */
  constructor(defer: (action: () => void) => void) {
    this.defer = defer;
  }

  read(query: RemoteStoreQuery, done: (result: RemoteStoreQueryResult | Error) => void): void {
    const result = this.readSync(query);
    this.defer(() => done(result));
  }

  readSync({ keys, ranges }: RemoteStoreQuery): RemoteStoreQueryResult | Error {
    if (this.error !== undefined) return this.error;
    const values = keys.map((key) => this.rows.get(latin1ToBytes(key))).map((value) => value && bytesToLatin1(value));
    return { head: this.head, values, ranges: ranges.map((range) => this.readRange(range)) };
  }

  commit(commit: RemoteStoreCommit, done: (isCommitted: boolean | Error) => void): void {
    const result = this.error ?? this.commitSync(commit);
    this.defer(() => done(result));
  }

  commitSync({ expectedHead, head, writes }: RemoteStoreCommit): boolean {
    if (expectedHead !== this.head) return false;
    this.rows.write((writer) => {
      for (const [key, value] of writes) {
        if (value === null) writer.delete(latin1ToBytes(key));
        else writer.put(latin1ToBytes(key), latin1ToBytes(value));
      }
    });
    this.head = head;
    return true;
  }

  private readRange({ from, to, reverse, maxRows }: RemoteStoreQuery['ranges'][number]): RemoteRangeRows {
    const found = { keys: [] as string[], values: [] as string[], hasMore: false };
    const visit = (key: Uint8Array, value: Uint8Array): boolean => {
      found.hasMore = found.keys.length === maxRows;
      return !found.hasMore && found.keys.push(bytesToLatin1(key)) === found.values.push(bytesToLatin1(value));
    };
    this.rows.range(latin1ToBytes(from), latin1ToBytes(to), visit, reverse);
    return found;
  }
}
