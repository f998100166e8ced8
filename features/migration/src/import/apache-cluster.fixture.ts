import assert from 'node:assert/strict';
import { createReadStream, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { isFailure } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import {
  CommandKind,
  type ContentSummary,
  type FileStatus,
  getAclStatus,
  getFileBlocks,
  getFileInfo,
  getListing,
  getQuotaUsage,
  getXAttrs,
  INTERNAL_CALLER,
  InodeKind,
  listSnapshots,
  listSnapshottable,
  liveOrSnapshotTreeAt,
  pathOf,
  type StateMachine,
  TablePrefix,
  tableKeyBounds,
} from '@rfs/namenode/namespace';
import { MemoryStore } from '@rfs/namenode/store';
import { type EditOp, readEditSegment } from '../apache/edits/index.js';
import { ImageReader } from '../apache/image/index.js';
import { importImage } from './import-image.js';
import type { ImportSettings } from './settings.js';
import { ImportTransactionBatcher } from './transaction-batcher.js';

/** The name directory of a real cluster; see its README. */
const APACHE = join(import.meta.dirname, '../../testdata/apache');
/** The last transactions of its images. A segment of edits lies between each two. */
export const SAMPLE_IMAGE_TXIDS = [0, 490, 831] as const;
export const TEST_IMPORT_SETTINGS: ImportSettings = {
  capturesOpenFiles: false,
  shortName: (name) => name,
  report: () => undefined,
};

const padded = (txid: number): string => String(txid).padStart(19, '0');

export function sampleImagePath(txid: number): string {
  return join(APACHE, 'current', `fsimage_${padded(txid)}`);
}

/** The cluster's ops after a transaction. */
export async function* sampleEditOpsAfter(txid: number): AsyncGenerator<EditOp> {
  for (const [at, lastTxid] of SAMPLE_IMAGE_TXIDS.slice(1).entries()) {
    const firstTxid = (SAMPLE_IMAGE_TXIDS[at] as number) + 1;
    const name = join(APACHE, 'current', `edits_${padded(firstTxid)}-${padded(lastTxid)}`);
    for await (const op of readEditSegment({ name, firstTxid, lastTxid, open: () => createReadStream(name) }))
      if (op.txid > txid) yield op;
  }
}

/** Imports an image into a store in memory. */
export async function importIntoMemoryStore(
  path: string,
  store = new MemoryStore(),
  settings = TEST_IMPORT_SETTINGS,
): Promise<ImportTransactionBatcher> {
  const slices = new ImportTransactionBatcher(store);
  const image = await ImageReader.open(path, tmpdir());
  const version = {
    clusterId: 'CID',
    namespaceId: 1,
    blockPoolId: 'BP',
    cTime: 1,
    layoutVersion: -67,
    isFenced: false,
    hasRollbackImage: false,
  };
  await importImage(image, version, slices, settings).finally(() => image.close());
  return slices;
}

/** What Apache has shown at the end, sorted. */
export function sampleApacheNamespaceDump(): string[] {
  return gunzipSync(readFileSync(join(APACHE, 'dump.gz')))
    .toString()
    .trimEnd()
    .split('\n')
    .sort();
}

function found<T>(answer: T): Exclude<T, undefined | { code: string }> {
  if (answer === undefined || isFailure(answer)) throw new Error(`a read has failed: ${JSON.stringify(answer)}`);
  return answer as never;
}

/** The namespace in the lines of tools/testing/clients/adoption/Dump.java, sorted. */
export function dumpNamespace({ tree: present }: StateMachine): string[] {
  const lines: string[] = [];
  const print = (kind: string, path: string, facts: unknown[]): number =>
    lines.push(`${kind} ${path} [${facts.join(', ')}]`);
  const walk = (path: string, status: FileStatus): void => {
    const { id, mode, owner, group, lengthBytes, replication, blockSizeBytes, target, mtimeMs, atimeMs, kind } = status;
    const tree = liveOrSnapshotTreeAt(present, path);
    const isPresent = !path.includes('/.snapshot/');
    print('inode', path, [
      id,
      modeText(mode),
      owner,
      group,
      lengthBytes,
      replication,
      blockSizeBytes,
      target || '-',
      false,
    ]);
    print('times', path, [mtimeMs, kind === InodeKind.DIRECTORY ? 0 : atimeMs]);
    if (kind === InodeKind.SYMLINK) return;
    print(
      'acl',
      path,
      found(getAclStatus(tree, INTERNAL_CALLER, path)).entries.map(({ scope, type, name, access }) => {
        return `${scope ? 'default:' : ''}${['user', 'group', 'mask', 'other'][type]}:${name}:${accessText(access)}`;
      }),
    );
    const xattrs = found(getXAttrs(tree, INTERNAL_CALLER, `/.reserved/raw${path}`, [])).map(
      ({ namespace, name, value }) => {
        return `${['user', 'trusted', 'security', 'system', 'raw'][namespace]}.${name}=${Buffer.from(value).toString('hex')}`;
      },
    );
    lines.push(`xattrs ${path} {${xattrs.sort().join(', ')}}`);
    if (kind === InodeKind.FILE) {
      const all = found(getFileBlocks(tree, INTERNAL_CALLER, path, 0, 2 ** 50)).blocks;
      // An image does not say whether a snapshot has the empty last block of an open file.
      const blocks = all.filter((block) => isPresent || block.lengthBytes > 0);
      print(
        'blocks',
        path,
        blocks.map((block) => `blk_${idToText(block.id)}${isPresent ? `_${block.stamp}:${block.lengthBytes}` : ''}`),
      );
      return;
    }
    if (isPresent) {
      const { namespaceQuota, spaceQuota, types } = found(
        getQuotaUsage(tree, tree.store, INTERNAL_CALLER, path),
      ) as ContentSummary;
      const ofType = [1, 2].map((wanted) => types.find(({ type }) => type === wanted)?.quotaBytes ?? -1);
      print('quota', path, [namespaceQuota > 2 ** 62 ? -1 : namespaceQuota, spaceQuota, ...ofType]);
    }
    for (const entry of found(getListing(tree, INTERNAL_CALLER, path, '')).entries)
      walk(`${path === '/' ? '' : path}/${entry.name}`, entry);
  };
  walk('/', found(getFileInfo(present, INTERNAL_CALLER, '/')));
  for (const { parent, status } of listSnapshottable(present, INTERNAL_CALLER)) {
    const root = `${parent === '/' ? '' : parent}/${status.name}`;
    for (const snapshot of found(listSnapshots(present, INTERNAL_CALLER, root))) {
      const path = `${root}/.snapshot/${snapshot.status.name}`;
      lines.push(`snapshot ${path} ${snapshot.id}`);
      walk(path, found(getFileInfo(liveOrSnapshotTreeAt(present, path), INTERNAL_CALLER, path)));
    }
  }
  return lines.sort();
}

function accessText(bits: number): string {
  return [...'rwx'].map((letter, at) => (bits & (4 >> at) ? letter : '-')).join('');
}

function modeText(mode: number): string {
  const text = [6, 3, 0].map((shift) => accessText(mode >> shift)).join('');
  return mode & 0o1000 ? text.slice(0, -1) + (mode & 1 ? 't' : 'T') : text;
}

/** Deletes all snapshots. Asserts that the present state stays, and that no row, no block and no usage is left over. */
export async function deleteAllSnapshots(slices: ImportTransactionBatcher): Promise<void> {
  const { loader } = slices;
  const { machine } = loader;
  const present = dumpNamespace(machine).filter((line) => /^(inode|blocks) (?!.*\/\.snapshot\/)/.test(line));
  loader.transaction(() => {
    const { tree } = loader.view;
    for (const root of [...tree.snapshots.roots()]) {
      for (const { name } of [...tree.snapshots.of(root)])
        loader.run(CommandKind.DELETE_SNAPSHOT, { path: pathOf(tree.byId(root)!), name });
    }
  });
  await slices.run(loader.purge());
  assert.deepEqual(
    dumpNamespace(machine).filter((line) => /^(inode|blocks) /.test(line)),
    present,
  );
  assert.deepEqual(
    [TablePrefix.VERSIONS, TablePrefix.SNAPSHOT_BLOCKS].map((table) => rowCount(machine, table)),
    [0, 0],
  );
  assert.equal(machine.state.blockCount, rowCount(machine, TablePrefix.BLOCKS));
  const { fileCount, directoryCount } = getQuotaUsage(
    machine.tree,
    machine.tree.store,
    INTERNAL_CALLER,
    '/',
  ) as ContentSummary;
  assert.equal(fileCount + directoryCount, present.filter((line) => line.startsWith('inode')).length);
}

function rowCount({ tree }: StateMachine, table: number): number {
  let count = 0;
  tree.store.range(...tableKeyBounds(table), () => ++count > 0);
  return count;
}
