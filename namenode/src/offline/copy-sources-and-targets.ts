import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { Store } from '@rfs/base/store';
import { currentStateDirectory, removeInstalledSnapshotRecord } from '../consensus/state-transfer/index.js';
import { openReadOnlyNamespace, readLastAppliedPosition } from '../namespace/index.js';
import { removeRemoteStoreMarker } from '../storage/index.js';
import {
  addToStoreDigest,
  appendRowChecksum,
  bytesToLatin1,
  createCheckpointHead,
  createLmdbStore,
  DIGEST_RANGE_START_KEY,
  encodeDigestRow,
  latin1ToBytes,
  MIGRATING_HEAD_ROW_PREFIX,
  openLmdbStore,
  parseCheckpointHead,
  type RemoteCheckpointHead,
  type RemoteStoreEngine,
  type Row,
  type RowWrite,
  readCheckpointHead,
  readRecordedStoreDigest,
  readRowChecksum,
  removeLmdbStore,
  STORE_DIGEST_KEY,
  verifyAndStripRowChecksum,
} from '../store/index.js';

/** The state that a store holds. */
export type StoreLogPosition = Omit<RemoteCheckpointHead, 'text' | 'undoEnd'>;

/** Reads a page of namespace rows in key order, starting at `from`. The page is empty at the end. */
export type RowPageReader = (from: Uint8Array) => Promise<readonly Row[]>;

export interface StoreCopySource {
  readonly position: StoreLogPosition;
  /** The digest that the store has recorded for its rows. */
  readonly digest: number;
  readonly page: RowPageReader;
}

/** The store that a state is copied to. It starts empty, and no namenode uses it before `finish`. */
export interface StoreCopyTarget {
  readonly page: RowPageReader;
  /** Writes the rows that `fill` gives to `put`, which copies them. */
  write(fill: (put: (key: Uint8Array, value: Uint8Array) => void) => void): Promise<void>;
  finish(position: StoreLogPosition): Promise<void>;
}

const PAGE = { to: Uint8Array.of(0xff), reverse: false, maxRows: 4096, maxBytes: 2 << 20 };
/** A key above all rows, including the undo rows and the heartbeat, which sort after the namespace. */
const END_OF_ALL = Uint8Array.of(0xff, 0xff);
/** The maximum bytes of rows queued for LMDB, which is faster with large transactions. */
const MAX_BACKLOG_BYTES = 16 << 20;

export async function* iterateRowPages(page: RowPageReader): AsyncGenerator<readonly Row[]> {
  for (let rows = await page(Uint8Array.of(0)); rows.length > 0;) {
    yield rows;
    rows = await page(Uint8Array.from([...rows.at(-1)!.key, 0]));
  }
}

function localPages(store: Store): RowPageReader {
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

export function localStoreCopySource(store: Store): StoreCopySource {
  const position = {
    ...readLastAppliedPosition(store),
    clusterId: openReadOnlyNamespace(store)?.groupId ?? '',
    checksum: 0,
  };
  return { position, digest: readRecordedStoreDigest(store), page: localPages(store) };
}

/** A new LMDB store in the name directory, which in the end replaces the one that is there. */
export async function localStoreCopyTarget(
  disk: Disk,
  directory: string,
): Promise<StoreCopyTarget & { finish(): Promise<void> }> {
  const path = join(directory, 'store.migrating');
  removeLmdbStore(path);
  await createLmdbStore(disk, path);
  const store = openLmdbStore(path);
  return {
    page: localPages(store),
    write: (fill) => {
      store.write((writer) => fill((key, value) => writer.put(key, value)));
      return store.backlogBytes < MAX_BACKLOG_BYTES ? Promise.resolve() : promisify(store.whenDurable.bind(store))();
    },
    finish: async () => {
      await promisify(store.close.bind(store))();
      const final = join(directory, currentStateDirectory(undefined));
      removeLmdbStore(final);
      removeInstalledSnapshotRecord(disk, directory);
      disk.rename(path, final);
      disk.syncDirectorySync(directory);
      removeRemoteStoreMarker(disk, directory);
    },
  };
}

const changedConcurrently = () =>
  new StartRefused('another process is writing to the remote store. Stop all namenodes, and run this command again');

function remotePages(engine: RemoteStoreEngine, expectedHead: () => string | undefined, to = PAGE.to): RowPageReader {
  return async (from) => {
    const { head, ranges } = await engine.read({ keys: [], ranges: [{ ...PAGE, from, to }] });
    if ((head && bytesToLatin1(head)) !== expectedHead()) throw changedConcurrently();
    return ranges[0]!.rows;
  };
}

/** The rows of `page` without their checksums and the digest. Rejects with StoreCorruption. */
function verifiedPages(page: RowPageReader): RowPageReader {
  return async (from) => {
    const rows = await page(Buffer.compare(from, DIGEST_RANGE_START_KEY) < 0 ? DIGEST_RANGE_START_KEY : from);
    return rows.map(({ key, value }) => ({ key, value: verifyAndStripRowChecksum(key, value) }));
  };
}

export async function remoteStoreCopySource(engine: RemoteStoreEngine): Promise<StoreCopySource> {
  const head = parseCheckpointHead(await readCheckpointHead(engine));
  const [row] = await remotePages(engine, () => head.text, DIGEST_RANGE_START_KEY)(STORE_DIGEST_KEY);
  const digest = row === undefined ? 0 : readRowChecksum(verifyAndStripRowChecksum(row.key, row.value));
  return { position: head, digest, page: verifiedPages(remotePages(engine, () => head.text)) };
}

/** Throws StartRefused if `remoteStoreCopyTarget` must not overwrite the store. Changes nothing, and returns the head. */
export async function checkRemoteStoreOverwrite(
  engine: RemoteStoreEngine,
  replaces: boolean,
): Promise<string | undefined> {
  const head = await readCheckpointHead(engine);
  if (head !== undefined && !head.startsWith(MIGRATING_HEAD_ROW_PREFIX) && !replaces) {
    const { clusterId, index } = parseCheckpointHead(head);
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
export async function remoteStoreCopyTarget(engine: RemoteStoreEngine, replaces = false): Promise<StoreCopyTarget> {
  let head = await checkRemoteStoreOverwrite(engine, replaces);
  const isInterrupted = head?.startsWith(MIGRATING_HEAD_ROW_PREFIX) === true;
  // The count continues, so that a late commit of the interrupted migration finds a different head.
  let count = isInterrupted ? Number(head?.slice(MIGRATING_HEAD_ROW_PREFIX.length)) : 0;
  const commit = async (
    writes: readonly RowWrite[],
    next = `${MIGRATING_HEAD_ROW_PREFIX} ${++count}`,
  ): Promise<void> => {
    if (!(await engine.commit(head === undefined ? head : latin1ToBytes(head), latin1ToBytes(next), writes)))
      throw changedConcurrently();
    head = next;
  };
  const page = verifiedPages(remotePages(engine, () => head));
  let digest = 0;
  await commit([]);
  for await (const rows of iterateRowPages(remotePages(engine, () => head, END_OF_ALL)))
    await commit(rows.map(({ key }) => ({ key, value: null })));
  const write: StoreCopyTarget['write'] = (fill) => {
    const rows: Row[] = [];
    fill((key, value) => rows.push({ key: Buffer.from(key), value: appendRowChecksum(key, value) }));
    for (const { value } of rows) digest = addToStoreDigest(digest, readRowChecksum(value));
    return commit(rows);
  };
  const finish: StoreCopyTarget['finish'] = (position) =>
    commit(
      [{ key: STORE_DIGEST_KEY, value: encodeDigestRow(digest) }],
      createCheckpointHead({ ...position, undoEnd: 0 }).text,
    );
  return { page, write, finish };
}
