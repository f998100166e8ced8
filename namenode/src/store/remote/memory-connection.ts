import { MemoryStore } from '../memory.js';
import { bytesOf, textOf } from '../sorted-map.js';
import type { Commit, Connection, FoundRows, Query, QueryResult } from './connection.js';

/** A remote store in memory, for tests and the simulator. Each call takes effect at once. */
export class MemoryConnection implements Connection {
  readonly rows = new MemoryStore();
  head: string | undefined;
  /** An injected error. While it is set, every call fails with it. */
  error: Error | undefined;
  private readonly defer: (action: () => void) => void;

  /** @param defer delivers the results */
  constructor(defer: (action: () => void) => void) {
    this.defer = defer;
  }

  read(query: Query, done: (result: QueryResult | Error) => void): void {
    const result = this.readSync(query);
    this.defer(() => done(result));
  }

  readSync({ keys, ranges }: Query): QueryResult | Error {
    if (this.error !== undefined) return this.error;
    const values = keys.map((key) => this.rows.get(bytesOf(key))).map((value) => value && textOf(value));
    return { head: this.head, values, ranges: ranges.map((range) => this.readRange(range)) };
  }

  commit(commit: Commit, done: (isCommitted: boolean | Error) => void): void {
    const result = this.error ?? this.commitSync(commit);
    this.defer(() => done(result));
  }

  commitSync({ expectedHead, head, writes }: Commit): boolean {
    if (expectedHead !== this.head) return false;
    this.rows.write((writer) => {
      for (const [key, value] of writes) {
        if (value === null) writer.delete(bytesOf(key));
        else writer.put(bytesOf(key), bytesOf(value));
      }
    });
    this.head = head;
    return true;
  }

  private readRange({ from, to, reverse, maxRows }: Query['ranges'][number]): FoundRows {
    const found = { keys: [] as string[], values: [] as string[], hasMore: false };
    const visit = (key: Uint8Array, value: Uint8Array): boolean => {
      found.hasMore = found.keys.length === maxRows;
      return !found.hasMore && found.keys.push(textOf(key)) === found.values.push(textOf(value));
    };
    this.rows.range(bytesOf(from), bytesOf(to), visit, reverse);
    return found;
  }
}
