import { bytesToLatin1, latin1ToBytes } from '../sorted-map.js';
import type { RemoteStoreCommit, RemoteStoreQuery, RemoteStoreQueryResult } from './connection.js';
import type { RemoteStoreEngine } from './engine.js';

/**
 * The batch size of a read. It is small because a row of extended attributes can have 512 KB by default, and a row's
 * size is unknown until it is read.
 */
const KEYS_PER_READ = 256;
const MAX_VALUE_BYTES = 16 << 20;

/** `RemoteStoreEngine.read` with Latin-1 strings. Many keys are read in batches, until their values reach a limit. */
export async function readRowsAsLatin1(
  engine: RemoteStoreEngine,
  { keys, ranges }: RemoteStoreQuery,
): Promise<RemoteStoreQueryResult> {
  const values: (string | undefined)[] = [];
  for (let bytes = 0; ;) {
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
export async function readCheckpointHead(engine: RemoteStoreEngine): Promise<string | undefined> {
  return (await readOnce(engine, { keys: [], ranges: [] })).head;
}

async function readOnce(
  engine: RemoteStoreEngine,
  { keys, ranges }: RemoteStoreQuery,
): Promise<RemoteStoreQueryResult> {
  const result = await engine.read({
    keys: keys.map(latin1ToBytes),
    ranges: ranges.map((range) => ({ ...range, from: latin1ToBytes(range.from), to: latin1ToBytes(range.to) })),
  });
  return {
    head: result.head && bytesToLatin1(result.head),
    values: result.values.map((value) => value && bytesToLatin1(value)),
    ranges: result.ranges.map(({ rows, hasMore }) => ({
      keys: rows.map(({ key }) => bytesToLatin1(key)),
      values: rows.map(({ value }) => bytesToLatin1(value)),
      hasMore,
    })),
  };
}

/** `RemoteStoreEngine.commit` with Latin-1 strings. */
export function commitLatin1Rows(
  engine: RemoteStoreEngine,
  { expectedHead, head, writes }: RemoteStoreCommit,
): Promise<boolean> {
  return engine.commit(
    expectedHead === undefined ? undefined : latin1ToBytes(expectedHead),
    latin1ToBytes(head),
    Array.from(writes, ([key, value]) => ({
      key: latin1ToBytes(key),
      value: value === null ? null : latin1ToBytes(value),
    })),
  );
}
