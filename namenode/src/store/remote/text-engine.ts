import { bytesOf, textOf } from '../sorted-map.js';
import type { Commit, Query, QueryResult } from './connection.js';
import type { RemoteEngine } from './engine.js';

/** `RemoteEngine.read` with Latin-1 texts. */
export async function readText(engine: RemoteEngine, { keys, ranges }: Query): Promise<QueryResult> {
  const result = await engine.read({
    keys: keys.map(bytesOf),
    ranges: ranges.map((range) => ({ ...range, from: bytesOf(range.from), to: bytesOf(range.to) })),
  });
  return {
    head: result.head && textOf(result.head),
    values: result.values.map((value) => value && textOf(value)),
    ranges: result.ranges.map(({ rows, hasMore }) => ({
      keys: rows.map(({ key }) => textOf(key)),
      values: rows.map(({ value }) => textOf(value)),
      hasMore,
    })),
  };
}

/** `RemoteEngine.commit` with Latin-1 texts. */
export function commitText(engine: RemoteEngine, { expectedHead, head, writes }: Commit): Promise<boolean> {
  return engine.commit(
    expectedHead === undefined ? undefined : bytesOf(expectedHead),
    bytesOf(head),
    Array.from(writes, ([key, value]) => ({ key: bytesOf(key), value: value === null ? null : bytesOf(value) })),
  );
}
