import { join } from 'node:path';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { Store } from '@rfs/base/store';
import { forgetInstalled, stateDirectory } from '../../consensus/state-transfer/index.js';
import { appliedIn, openStored } from '../../namespace/index.js';
import {
  addToDigest,
  bytesOf,
  DIGEST_KEY,
  digestRow,
  FIRST_KEY,
  type Head,
  headOf,
  MIGRATING_HEAD,
  makeLmdbStore,
  openLmdbStore,
  parseHead,
  type RemoteEngine,
  type Row,
  readChecksum,
  readHead,
  recordedDigest,
  removeLmdbStore,
  textOf,
  verifiedValue,
  type Write,
  withChecksum,
} from '../../store/index.js';
import { unmarkRemote } from '../storage/state-directory.js';
import { settled } from '../storage/storage.js';

/** The state that a store holds. */
export type Position = Omit<Head, 'text' | 'undoEnd'>;

/** Reads a page of namespace rows in key order, starting at `from`. The page is empty at the end. */
export type ReadPage = (from: Uint8Array) => Promise<readonly Row[]>;

export interface Source {
  readonly position: Position;
  /** The digest that the store has recorded for its rows. */
  readonly digest: number;
  readonly page: ReadPage;
}

/** The store that a state is copied to. It starts empty, and no namenode uses it before `finish`. */
export interface Target {
  readonly page: ReadPage;
  /** Writes the rows that `fill` gives to `put`, which copies them. */
  write(fill: (put: (key: Uint8Array, value: Uint8Array) => void) => void): Promise<void>;
  finish(position: Position): Promise<void>;
}

const PAGE = { to: Uint8Array.of(0xff), reverse: false, maxRows: 4096, maxBytes: 2 << 20 };
/** A key above all rows, including the undo rows and the heartbeat, which sort after the namespace. */
const END_OF_ALL = Uint8Array.of(0xff, 0xff);
/** The maximum bytes of rows queued for LMDB, which is faster with large transactions. */
const MAX_BACKLOG_BYTES = 16 << 20;

export async function* pagesOf(page: ReadPage): AsyncGenerator<readonly Row[]> {
  for (let rows = await page(Uint8Array.of(0)); rows.length > 0; ) {
    yield rows;
    rows = await page(Uint8Array.from([...rows.at(-1)!.key, 0]));
  }
}

function localPages(store: Store): ReadPage {
  return (from) => {
    const rows: Row[] = [];
    let bytes = 0;
    store.range(from, PAGE.to, (key, value) => {
      bytes += key.length + value.length;
      return rows.push({ key: Buffer.from(key), value: Buffer.from(value) }) < PAGE.maxRows && bytes < PAGE.maxBytes;
    });
    return Promise.resolve(rows);
  };
}

export function localSource(store: Store): Source {
  const position = { ...appliedIn(store), clusterId: openStored(store)?.groupId ?? '', checksum: 0 };
  return { position, digest: recordedDigest(store), page: localPages(store) };
}

/** A new LMDB store in the name directory, which in the end replaces the one that is there. */
export async function localTarget(disk: Disk, directory: string): Promise<Target & { finish(): Promise<void> }> {
  const path = join(directory, 'store.migrating');
  removeLmdbStore(path);
  await makeLmdbStore(disk, path);
  const store = openLmdbStore(path);
  return {
    page: localPages(store),
    write: (fill) => {
      store.write((writer) => fill((key, value) => writer.put(key, value)));
      return store.backlogBytes < MAX_BACKLOG_BYTES ? Promise.resolve() : settled((done) => store.whenDurable(done));
    },
    finish: async () => {
      await settled((done) => store.close(done));
      const final = join(directory, stateDirectory(undefined));
      removeLmdbStore(final);
      forgetInstalled(disk, directory);
      disk.rename(path, final);
      disk.syncDirectorySync(directory);
      unmarkRemote(disk, directory);
    },
  };
}

const changedConcurrently = () =>
  new StartRefused('another process is writing to the remote store. Stop all namenodes, and run this command again');

function remotePages(engine: RemoteEngine, expectedHead: () => string | undefined, to = PAGE.to): ReadPage {
  return async (from) => {
    const { head, ranges } = await engine.read({ keys: [], ranges: [{ ...PAGE, from, to }] });
    if ((head && textOf(head)) !== expectedHead()) throw changedConcurrently();
    return ranges[0]!.rows;
  };
}

/** The rows of `page` without their checksums and the digest. Rejects with StoreCorruption. */
function verifiedPages(page: ReadPage): ReadPage {
  return async (from) => {
    const rows = await page(Buffer.compare(from, FIRST_KEY) < 0 ? FIRST_KEY : from);
    return rows.map(({ key, value }) => ({ key, value: verifiedValue(key, value) }));
  };
}

export async function remoteSource(engine: RemoteEngine): Promise<Source> {
  const head = parseHead(await readHead(engine));
  const [row] = await remotePages(engine, () => head.text, FIRST_KEY)(DIGEST_KEY);
  const digest = row === undefined ? 0 : readChecksum(verifiedValue(row.key, row.value));
  return { position: head, digest, page: verifiedPages(remotePages(engine, () => head.text)) };
}

/** Throws StartRefused if `remoteTarget` must not overwrite the store. Changes nothing, and returns the head. */
export async function checkRemoteTarget(engine: RemoteEngine, replaces: boolean): Promise<string | undefined> {
  const head = await readHead(engine);
  if (head !== undefined && !head.startsWith(MIGRATING_HEAD) && !replaces) {
    const { clusterId, index } = parseHead(head);
    throw new StartRefused(
      `the new store already holds cluster ${clusterId} up to log entry ${index}. Use another name or table in its URL`,
    );
  }
  if (head === undefined && (await remotePages(engine, () => head)(Uint8Array.of(0))).length > 0) {
    throw new StartRefused('the new store is not empty. Use another name or table in its URL');
  }
  return head;
}

/**
 * Opens a remote store as the target of a copy. The store must be empty, or hold only the leftovers of an interrupted
 * migration or restore, which are deleted.
 * @param replaces also deletes an existing namespace
 */
export async function remoteTarget(engine: RemoteEngine, replaces = false): Promise<Target> {
  let head = await checkRemoteTarget(engine, replaces);
  const isInterrupted = head?.startsWith(MIGRATING_HEAD) === true;
  // The count continues, so that a late commit of the interrupted migration finds a different head.
  let count = isInterrupted ? Number(head?.slice(MIGRATING_HEAD.length)) : 0;
  const commit = async (writes: readonly Write[], next = `${MIGRATING_HEAD} ${++count}`): Promise<void> => {
    if (!(await engine.commit(head === undefined ? head : bytesOf(head), bytesOf(next), writes)))
      throw changedConcurrently();
    head = next;
  };
  const page = verifiedPages(remotePages(engine, () => head));
  let digest = 0;
  await commit([]);
  for await (const rows of pagesOf(remotePages(engine, () => head, END_OF_ALL)))
    await commit(rows.map(({ key }) => ({ key, value: null })));
  const write: Target['write'] = (fill) => {
    const rows: Row[] = [];
    fill((key, value) => rows.push({ key: Buffer.from(key), value: withChecksum(key, value) }));
    for (const { value } of rows) digest = addToDigest(digest, readChecksum(value));
    return commit(rows);
  };
  const finish: Target['finish'] = (position) =>
    commit([{ key: DIGEST_KEY, value: digestRow(digest) }], headOf({ ...position, undoEnd: 0 }).text);
  return { page, write, finish };
}
