import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import { type Inode, pathOf } from '@rfs/namenode/namespace';
import type { EditOp } from '../apache/edits/index.js';
import * as Image from '../apache/image/index.js';
import { importIntoMemoryStore, TEST_IMPORT_SETTINGS } from './apache-cluster.fixture.js';
import { replayEdits } from './edits/edits.js';
import { FINDING_KINDS, FindingCollector, type FindingKind } from './findings.js';
import { scanImageForFindings } from './survey.js';
import type { ImportTransactionBatcher } from './transaction-batcher.js';

const LEGACY_STAMP_LIMIT = 2 ** 40;
const LONG_NAME = 'n'.repeat(500);

interface Content {
  readonly directories?: readonly string[];
  /** The id and the generation stamp of each file's block. */
  readonly files?: Readonly<Record<string, readonly [number, number]>>;
  readonly snapshottable?: readonly string[];
  /** A name with `#` is marked as deleted. */
  readonly snapshots?: readonly (readonly [root: string, name: string])[];
}

/** Writes an image of a cluster that was upgraded from Hadoop 1, and returns its path. */
function imageWith(
  t: TestContext,
  { directories = [], files = {}, snapshottable = [], snapshots = [] }: Content,
): string {
  const path = join(mkdtempSync(join(tmpdir(), 'rfs-findings-')), 'fsimage');
  t.after(() => rmSync(dirname(path), { recursive: true }));
  const image = new Image.ImageWriter(-67, (bytes) => appendFileSync(path, bytes));
  const paths = ['/', ...directories, ...Object.keys(files)];
  const idOf = (entry: string): number => ROOT_INODE_ID + paths.indexOf(entry);
  const permission = image.packer.permission({ owner: 'u', group: 'g', mode: 0o755 });
  const inodeOf = (entry: string, name = basename(entry)): Image.ImageInode => {
    const common = { id: idOf(entry), name: Buffer.from(name) };
    const [blockId, genStamp] = files[entry] ?? [];
    if (blockId !== undefined) {
      const file = { permission, replication: 1, blocks: [{ blockId, genStamp: genStamp as number, numBytes: 1 }] };
      return { ...common, type: Image.ImageInodeType.FILE, file };
    }
    const mark = { ...Image.DELETED_SNAPSHOT_XATTR, value: new Uint8Array(0) };
    const xAttrs = name.includes('#') ? { xAttrs: [image.packer.xattr(mark)] } : undefined;
    return { ...common, type: Image.ImageInodeType.DIRECTORY, directory: { permission, xAttrs } };
  };
  const stamps = { genstampV1Limit: LEGACY_STAMP_LIMIT, genstampV2: LEGACY_STAMP_LIMIT };
  image.section('NS_INFO', () => image.add(Image.NamespaceHeader, { ...stamps, transactionId: 1 }));
  image.section('INODE', () => {
    image.add(Image.InodesHeader, { lastInodeId: ROOT_INODE_ID + paths.length, numInodes: paths.length });
    for (const entry of paths) image.add(Image.ImageInode, inodeOf(entry));
  });
  image.section('INODE_DIR', () => {
    for (const parent of ['/', ...directories]) {
      const children = paths.filter((entry) => entry !== '/' && dirname(entry) === parent).map(idOf);
      image.add(Image.ImageChildren, { parent: idOf(parent), children, refChildren: [] });
    }
  });
  image.section('SNAPSHOT', () => {
    const counts = { snapshotCounter: snapshots.length, numSnapshots: snapshots.length };
    image.add(Image.SnapshotsHeader, { ...counts, snapshottableDir: snapshottable.map(idOf) });
    for (const [snapshotId, [root, name]] of snapshots.entries())
      image.add(Image.ImageSnapshot, { snapshotId, root: inodeOf(root, name) });
  });
  image.section('SECRET_MANAGER', () => image.add(Image.SecretsHeader, {}));
  image.section('CACHE_MANAGER', () =>
    image.add(Image.CachesHeader, { nextDirectiveId: 1, numPools: 0, numDirectives: 0 }),
  );
  image.finish();
  return path;
}

type Op = { readonly kind: EditOp['kind'] } & Record<string, unknown>;

async function* numbered(ops: readonly Op[]): AsyncGenerator<EditOp> {
  for (const [at, op] of ops.entries()) yield { txid: 2 + at, timeMs: 5, ...op } as unknown as EditOp;
}

/** Imports an image and edits. Returns each snapshottable directory with its snapshots. */
async function importAll(path: string, ops: readonly Op[] = [], settings = TEST_IMPORT_SETTINGS): Promise<string[]> {
  const slices: ImportTransactionBatcher = await importIntoMemoryStore(path, undefined, settings);
  await replayEdits(numbered(ops), slices, settings);
  const { tree } = slices.loader.machine;
  const describe = (id: number) => [pathOf(tree.byId(id) as Inode), ...tree.snapshots.of(id).map(({ name }) => name)];
  return Array.from(tree.snapshots.roots(), (id) => describe(id).join(' ')).sort();
}

/** What a dry run finds. */
async function dryRun(path: string, ops: readonly Op[] = []): Promise<[string, readonly string[]][]> {
  const findings = new FindingCollector();
  const reader = await Image.ImageReader.open(path, tmpdir());
  scanImageForFindings(reader, findings);
  reader.close();
  await importAll(path, ops, { ...TEST_IMPORT_SETTINGS, dryRun: findings });
  return findings.list().map(({ what, paths }) => [what, paths]);
}

const found = ({ what }: FindingKind, ...paths: string[]) => [what, paths];
const mkdir = (path: string, inodeId: number): Op => {
  return {
    kind: 'MKDIR',
    path,
    inodeId,
    owner: 'u',
    group: 'g',
    mode: 0o755,
    modificationTimeMs: 1,
    acl: [],
    xattrs: [],
  };
};
const snapshot = (path: string, name: string): Op => ({ kind: 'CREATE_SNAPSHOT', path, name });
const deleteSnapshot = (path: string, name: string): Op => ({ kind: 'DELETE_SNAPSHOT', path, name });

test('every file with a legacy block is named, also if its random id looks like a sequential one', async (t) => {
  const legacy = { '/a': [2 ** 52 + 1, 4000], '/b': [2 ** 30 + 9, 4000], '/c': [7, 4000], '/d': [-17, 4000] } as const;
  const path = imageWith(t, { files: { ...legacy, '/new': [2 ** 30 + 1, LEGACY_STAMP_LIMIT] } });
  assert.deepEqual(await dryRun(path), [found(FINDING_KINDS.RANDOM_BLOCK_ID, ...Object.keys(legacy))]);
  await assert.rejects(importAll(path), /random block ids/);
});

test('a dry run continues after what is refused, and names the paths in the image and in the edits', async (t) => {
  const path = imageWith(t, { directories: [`/${LONG_NAME}`] });
  const ops = [
    mkdir(`/${LONG_NAME}/d`, 20_000),
    mkdir(`/${LONG_NAME}2`, 20_001),
    { kind: 'SET_STORAGE_POLICY', path: `/${LONG_NAME}/d`, storagePolicyId: 1 } as const,
  ];
  assert.deepEqual(await dryRun(path, ops), [
    found(FINDING_KINDS.LONG_NAME, `/${LONG_NAME}`, `/${LONG_NAME}2`),
    found(FINDING_KINDS.PROVIDED, `/${LONG_NAME}/d`),
  ]);
});

test('of nested snapshottable directories in an image, the one with snapshots stays, and two with snapshots are refused', async (t) => {
  const nested = { directories: ['/a', '/a/b'], snapshottable: ['/a/b', '/a'] };
  const [outer, inner] = [['/a', 's'] as const, ['/a/b', 't'] as const];
  assert.deepEqual(await importAll(imageWith(t, nested)), ['/a']);
  assert.deepEqual(await dryRun(imageWith(t, nested)), [found(FINDING_KINDS.NESTED_SNAPSHOTTABLE, '/a/b')]);
  assert.deepEqual(await importAll(imageWith(t, { ...nested, snapshots: [outer] })), ['/a s']);
  assert.deepEqual(await importAll(imageWith(t, { ...nested, snapshots: [inner] })), ['/a/b t']);
  const both = imageWith(t, { ...nested, snapshots: [inner, outer] });
  assert.deepEqual(await dryRun(both), [found(FINDING_KINDS.NESTED_SNAPSHOTS, '/a/b')]);
  await assert.rejects(importAll(both), /\/a\/b: rfs cannot import directories with snapshots/);
});

test('snapshottable directories that a rename in the edits nests are resolved or refused like those in an image', async (t) => {
  const path = imageWith(t, { directories: ['/a', '/b'], snapshottable: ['/a', '/b'] });
  const move = { kind: 'RENAME_OLD', path: '/b', destination: '/a' } as const;
  assert.deepEqual(await dryRun(path, [move]), [found(FINDING_KINDS.NESTED_SNAPSHOTTABLE, '/a/b')]);
  assert.deepEqual(await importAll(path, [move, snapshot('/a', 's')]), ['/a s']);
  assert.deepEqual(await importAll(path, [move, snapshot('/a/b', 't')]), ['/a/b t']);
  const both = [move, snapshot('/a', 's'), snapshot('/a/b', 't')];
  assert.deepEqual((await dryRun(path, both))[1], found(FINDING_KINDS.NESTED_SNAPSHOTS, '/a/b'));
  await assert.rejects(importAll(path, both), /CREATE_SNAPSHOT \/a\/b.*cannot import/);
});

test('a snapshot that waits for its ordered deletion is deleted once, whether the image or the edits mark it', async (t) => {
  const path = imageWith(t, {
    directories: ['/d'],
    snapshottable: ['/d'],
    snapshots: [
      ['/d', 's0'],
      ['/d', 's1#1'],
    ],
  });
  assert.deepEqual(await dryRun(path), [found(FINDING_KINDS.DELETED_SNAPSHOT, '/d/.snapshot/s1#1')]);
  const marking = [snapshot('/d', 's2'), snapshot('/d', 's3'), deleteSnapshot('/d', 's2')];
  assert.deepEqual(await importAll(path, marking), ['/d s0 s3']);
  const collecting = ['s0', 's1#1', 's2#2'].map((name) => deleteSnapshot('/d', name));
  assert.deepEqual(await importAll(path, [...marking, ...collecting]), ['/d s3']);
  const rename = (name: string, newName: string) =>
    ({ ...deleteSnapshot('/d', name), kind: 'RENAME_SNAPSHOT', newName }) as const;
  const renaming = [rename('s1#1', 'once'), rename('once', 'twice')];
  assert.deepEqual(await importAll(path, renaming), ['/d s0']);
  assert.match(JSON.stringify(await dryRun(path, renaming)), /\/d\/\.snapshot\/twice/);
});
