import { bytesOf, textOf } from '../sorted-map.js';
import type { Commit, Query, QueryResult } from './connection.js';
import type { RemoteEngine } from './engine.js';

/**
 * The batch size of a read. It is small because a row of extended attributes can have 512 KB by default, and a row's
 * size is unknown until it is read.
 */
const KEYS_PER_READ = 256;
const MAX_VALUE_BYTES = 16 << 20;

/** `RemoteEngine.read` with Latin-1 strings. Many keys are read in batches, until their values reach a limit. */
export async function readText(engine: RemoteEngine, { keys, ranges }: Query): Promise<QueryResult> {
  const values: (string | undefined)[] = [];
  for (let bytes = 0; ; ) {
    const end = values.length + KEYS_PER_READ;
    const chunk = await readOnce(engine, { keys: keys.slice(values.length, end), ranges });
    for (const value of chunk.values) {
      bytes += value?.length ?? 0;
      if (bytes > MAX_VALUE_BYTES) return { ...chunk, values };
      values.push(value);
    }
    if (end >= keys.length) return { ...chunk, values };
  }
}

/** The head row as Latin-1 text; undefined for an empty store. */
export async function readHead(engine: RemoteEngine): Promise<string | undefined> {
  return (await readOnce(engine, { keys: [], ranges: [] })).head;
}

async function readOnce(engine: RemoteEngine, { keys, ranges }: Query): Promise<QueryResult> {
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

/** `RemoteEngine.commit` with Latin-1 strings. */
export function commitText(engine: RemoteEngine, { expectedHead, head, writes }: Commit): Promise<boolean> {
  return engine.commit(
    expectedHead === undefined ? undefined : bytesOf(expectedHead),
    bytesOf(head),
    Array.from(writes, ([key, value]) => ({ key: bytesOf(key), value: value === null ? null : bytesOf(value) })),
  );
}
