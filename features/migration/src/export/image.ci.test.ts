import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import { TokenSigner } from '@rfs/namenode/clients';
import {
  type AllocatedBlock,
  CommandKind,
  type FileBlocks,
  type FileStatus,
  getFileBlocks,
  getFileInfo,
  getXAttrs,
  InodeFlag,
  InodeKind,
  type InodeTree,
  type IssuedToken,
  liveOrSnapshotTreeAt,
  openReadOnlyNamespace,
  pathOf,
  type ReadOnlyNamespace,
  type XAttr,
} from '@rfs/namenode/namespace';
import { randomOldCounters } from '@rfs/namenode/namespace/counters.fixture';
import { NamespaceHarness, testCallerOf } from '@rfs/namenode/namespace/harness.fixture';
import {
  createEcHarness,
  TEST_FILE_CREATE_OPTIONS,
  writeTestFile,
} from '@rfs/namenode/namespace/ops/erasure-coding/striped.fixture';
import { listEntryNames } from '@rfs/namenode/namespace/reads/listing.fixture';
import {
  harnessWithTwoSnapshots,
  randomSnapshotTestStep,
  runSnapshotTestStep,
} from '@rfs/namenode/namespace/snapshots/copies.fixture';
import {
  CacheDirectiveInfoProto,
  CachePoolInfoProto,
  RfsPublishModeProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { ClusterSecret } from '@rfs/protocol/rpc';
import { encodeDelegationTokenIdentifier, tokenPassword } from '@rfs/protocol/tokens';
import * as fc from 'fast-check';
import { CachesHeader, ImageChildren, ImageKey, ImageToken, SecretsHeader } from '../apache/image/index.js';
import { writeImage } from './image.js';
import { decodeNextMessage, decodeRemainingMessages, LoadedImage } from './loaded-image.fixture.js';
import { findRollbackObstacles } from './obstacles.js';

const root = testCallerOf('root');
const stored = ({ store }: NamespaceHarness) => openReadOnlyNamespace(store) as ReadOnlyNamespace;

const obstaclesOf = (harness: NamespaceHarness, layout = -67) =>
  findRollbackObstacles(stored(harness).tree, { layout, scratchDirectory: tmpdir() });

function imageOf(harness: NamespaceHarness, signer?: TokenSigner, layout = -67): LoadedImage {
  const pieces: Buffer[] = [];
  writeImage(stored(harness), { txid: 1, layout, scratchDirectory: tmpdir(), ...(signer && { signer }) }, (bytes) =>
    pieces.push(Buffer.from(bytes)),
  );
  return new LoadedImage(Buffer.concat(pieces));
}

/** Compares what a client of rfs sees at and below a path with the image. Adds the blocks with data to `blocks`. */
function compare(
  live: InodeTree,
  path: string,
  image: LoadedImage,
  id: number,
  blocks: Set<number>,
  snapshot?: number,
): void {
  const tree = liveOrSnapshotTreeAt(live, path);
  const status = getFileInfo(tree, root, path) as FileStatus;
  const directory = image.directory(id, snapshot);
  const { permission = assert.fail(path), modificationTime, acl, xAttrs } = directory ?? image.file(id, snapshot);
  assert.deepEqual(
    [path, id, image.unpacker.permission(permission).mode, modificationTime, acl !== undefined],
    [path, status.id, status.mode, status.mtimeMs, (status.flags & InodeFlag.HAS_ACL) !== 0],
  );
  const xattrs = getXAttrs(tree, root, path, []) as XAttr[];
  assert.deepEqual(xAttrs?.xAttrs.map((xattr) => image.unpacker.xattr(xattr)) ?? [], xattrs, path);
  if (directory !== undefined) {
    assert.deepEqual(directory.entries.map(({ name }) => name).sort(), listEntryNames(tree, root, path), path);
    const prefix = path === '/' ? '' : path;
    for (const entry of directory.entries) compare(live, `${prefix}/${entry.name}`, image, entry.id, blocks, snapshot);
    return;
  }
  assert.equal(status.kind, InodeKind.FILE);
  const file = image.file(id, snapshot);
  const isKept = live.byId(id) !== undefined || (file.lastDiff ?? -1) >= (snapshot ?? 0);
  assert.ok(isKept, `Apache would destroy ${path} with an older snapshot`);
  const ids = (getFileBlocks(tree, root, path, 0, status.lengthBytes) as FileBlocks).blocks.map((block) => block.id);
  assert.deepEqual(
    [path, file.sizeBytes, file.replication, file.blocks.slice(0, ids.length).map(({ blockId }) => blockId)],
    [path, status.lengthBytes, status.replication, ids],
  );
  for (const block of ids) blocks.add(block);
}

test('Apache finds in the image what rfs shows, in the present and in every snapshot', async () => {
  const steps = fc.array(randomSnapshotTestStep, { minLength: 20, maxLength: 120, size: 'max' });
  let references = 0;
  await fc.assert(
    fc.property(steps, fc.boolean(), fc.boolean(), randomOldCounters, (some, capture, retains, counters) => {
      const harness = harnessWithTwoSnapshots(counters);
      if (retains) harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 1e9 });
      for (const one of some) runSnapshotTestStep(harness, one, capture);
      const { tree } = harness.machine;
      // A truncate that has not ended is an obstacle to the export.
      if (obstaclesOf(harness).some(({ text }) => text.startsWith('A truncate'))) {
        fc.pre(false);
      }
      const image = imageOf(harness);
      const blocks = new Set<number>();
      compare(tree, '/', image, ROOT_INODE_ID, blocks);
      for (const id of tree.snapshots.roots()) {
        for (const { name, number } of tree.snapshots.of(id)) {
          compare(tree, `${pathOf(tree.byId(id) ?? assert.fail())}/.snapshot/${name}`, image, id, blocks, number - 1);
        }
      }
      const kept = image.blockIds();
      assert.ok([...blocks].every((id) => kept.has(id)));
      references += image.references.length;
    }),
    { numRuns: 150 },
  );
  assert.ok(references > 0);
});

test('entries are sorted by signed bytes, also across the pages of a large directory', () => {
  const harness = NamespaceHarness.made();
  const names = ['ä', '日', 'Z', ...Array.from({ length: 2100 }, (_, at) => `a${10_000 + at}`)];
  for (const name of names) runSnapshotTestStep(harness, { op: 'mkdirs', path: `/${name}` });
  const image = imageOf(harness);
  const { children } = decodeNextMessage(image.section('INODE_DIR'), ImageChildren);
  assert.deepEqual(
    children.map((id) => Buffer.from(image.inodes.get(id)?.name ?? []).toString()),
    names,
  );
});

test('a link that was moved out of a snapshot leaves a copy there, and no reference', () => {
  const harness = harnessWithTwoSnapshots();
  harness.run('root', CommandKind.CREATE_SYMLINK, { path: '/a/link', target: '/t' });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 't' });
  runSnapshotTestStep(harness, { op: 'rename', path: '/a/link', to: '/link', overwrite: false });
  const image = imageOf(harness);
  const { lastInodeId } = harness.machine.state;
  const links = [...image.inodes.values()].filter(({ symlink }) => symlink !== undefined).map(({ id }) => id);
  assert.deepEqual([links, image.references], [[lastInodeId, lastInodeId + 1], []]);
});

test('Apache computes the password of a token from the key in the image, and a fetched image has neither', () => {
  const harness = NamespaceHarness.made();
  const signer = new TokenSigner(new ClusterSecret(ClusterSecret.make()), { keyIntervalMs: 1000 }, harness);
  const names = { owner: 'alice', renewer: 'yarn' };
  const command = { ...names, lifetimeMs: 9000, intervalMs: 5000, limit: 9, issuers: [] };
  const issued = harness.run('alice', CommandKind.ISSUE_TOKEN, command) as IssuedToken;
  const { identifier, password } = signer.sign({ ...names, realUser: '', ...issued }, '', '');

  const section = imageOf(harness, signer).section('SECRET_MANAGER');
  assert.equal(decodeNextMessage(section, SecretsHeader).tokenSequenceNumber, 1);
  const { id: masterKeyId = 0, key = assert.fail() } = decodeNextMessage(section, ImageKey);
  const [token] = decodeRemainingMessages(section, ImageToken) as Required<ImageToken>[];
  const dates = { issueDateMs: token?.issueDate ?? 0, maxDateMs: token?.maxDate ?? 0 };
  assert.deepEqual(
    encodeDelegationTokenIdentifier({ ...names, realUser: '', ...dates, sequenceNumber: 1, masterKeyId }),
    identifier,
  );
  assert.deepEqual(tokenPassword(key, identifier), password);
  const { numKeys, numTokens } = decodeNextMessage(imageOf(harness).section('SECRET_MANAGER'), SecretsHeader);
  assert.deepEqual([numKeys, numTokens], [0, 0]);
});

test('cache pools and directives are in the image', () => {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.ADD_CACHE_POOL, { name: 'hot' });
  harness.run('root', CommandKind.ADD_CACHE_DIRECTIVE, { pool: 'hot', path: '/a' });
  const section = imageOf(harness).section('CACHE_MANAGER');
  assert.deepEqual(decodeNextMessage(section, CachesHeader), { nextDirectiveId: 2, numPools: 1, numDirectives: 1 });
  assert.equal(decodeNextMessage(section, CachePoolInfoProto).maxRelativeExpiry, (2n ** 63n - 1n) / 4n);
  assert.equal(decodeNextMessage(section, CacheDirectiveInfoProto).path, '/a');
});

test('compression, retained entries and a running truncate are named with all affected paths', () => {
  const harness = harnessWithTwoSnapshots();
  assert.deepEqual(obstaclesOf(harness), []);
  const value = Buffer.from('{"compression":"lz4","dedup":true}');
  harness.run('root', CommandKind.SET_XATTR, {
    path: '/a',
    namespace: 0,
    name: 'rfs.storage',
    value,
    flags: 3,
    limit: 9,
  });
  harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 1e9 });
  runSnapshotTestStep(harness, { op: 'delete', path: '/a/a' });
  runSnapshotTestStep(harness, { op: 'truncate', path: '/b/b', to: 50 });
  runSnapshotTestStep(harness, { op: 'append', path: '/a/b', close: false });
  const found = obstaclesOf(harness).map(({ text, severity, losses }) => [
    text.split('. ')[0],
    severity,
    ...losses.map(({ kind, path }) => `${kind} ${path}`),
  ]);
  assert.deepEqual(found, [
    ['Replicas are compressed at /a', 'problem', 'lost /a/b'],
    ['Deleted entries are retained: 1', 'problem', 'lost /a/a', 'lost /a/a/b'],
    ['A truncate of /b/b has not finished', 'problem', 'replaced /b/b'],
    ['Open files stay open', 'note', 'open /a/b'],
    ['Replicas are deduplicated at /a', 'note'],
  ]);
});

test('a compressed file that only a snapshot has is named', () => {
  const harness = harnessWithTwoSnapshots();
  const value = Buffer.from('{"compression":"lz4"}');
  harness.run('root', CommandKind.SET_XATTR, {
    path: '/a',
    namespace: 0,
    name: 'rfs.storage',
    value,
    flags: 3,
    limit: 9,
  });
  for (const path of ['/a/b', '/b/b']) runSnapshotTestStep(harness, { op: 'delete', path });
  assert.deepEqual(
    obstaclesOf(harness).flatMap(({ losses }) => losses.map(({ path }) => path)),
    ['/a/.snapshot/s/b'],
  );
});

/** Gives /ec/f one new block group, or none, as the mount does when a program rewrites a file. Returns the ids. */
function replaceContent(harness: NamespaceHarness, isEmpty = false): number[] {
  const path = '/ec/staged';
  const { id: fileId } = harness.run('alice', CommandKind.CREATE, { ...TEST_FILE_CREATE_OPTIONS, path }) as FileStatus;
  const staged = { path, fileId, clientName: 'c' };
  const added = isEmpty
    ? []
    : [harness.run('alice', CommandKind.ADD_BLOCK, { ...staged, minimal: [], targets: [] }) as AllocatedBlock];
  const minimal = added.map(({ id, stamp }) => ({ blockId: id, stamp, lengthBytes: 10 }));
  const publish = { target: '/ec/f', mode: RfsPublishModeProto.REPLACE_CONTENT, xattrs: [], maxXAttrs: 9 };
  const answer = harness.run('alice', CommandKind.PUBLISH, { ...staged, ...publish, last: minimal[0], minimal });
  assert.ok(!isFailure(answer), JSON.stringify(answer));
  return added.map(({ id }) => id);
}

test('each former content of an erasure-coded file is an inode of its own, because Apache has no block groups in diffs', () => {
  const harness = createEcHarness();
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/ec' });
  const contents = [writeTestFile(harness, '/ec/f', [6144, 100])];
  for (const isEmpty of [false, true, false]) {
    for (const name of ['a', 'b'])
      harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/ec', name: name + contents.length });
    contents.push(replaceContent(harness, isEmpty));
  }
  const image = imageOf(harness);
  const { id: directory } = getFileInfo(harness.machine.tree, root, '/ec') as FileStatus;
  const ids = [0, 1, 2, 3, 4, 5, undefined].map((snapshot) => {
    const [{ id } = assert.fail()] = image.directory(directory, snapshot)?.entries ?? [];
    const { blocks, sizeBytes } = image.file(id, snapshot);
    assert.deepEqual(blocks, image.inodes.get(id)?.file?.blocks, 'a diff has blocks');
    assert.deepEqual(sizeBytes === 0 ? [] : blocks.map(({ blockId }) => blockId), contents[(snapshot ?? 6) >> 1]);
    return id;
  });
  assert.equal(new Set(ids).size, 3);
  assert.equal(ids.at(-1), (getFileInfo(harness.machine.tree, root, '/ec/f') as FileStatus).id);
});

test('what an older layout cannot hold is named with all paths, and is not in its image', () => {
  const harness = createEcHarness();
  for (const path of ['/ec/f', '/ec/d/gone']) writeTestFile(harness, path, [100]);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/ec' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/ec', name: 's' });
  runSnapshotTestStep(harness, { op: 'delete', path: '/ec/d' });
  harness.run('root', CommandKind.SET_STORAGE_POLICY, { path: '/ec/f', policyId: 14 });
  harness.run('root', CommandKind.SET_QUOTA, { path: '/', spaceQuotaBytes: 9, storageType: StorageTypeProto.NVDIMM });
  const named = (layout: number) =>
    obstaclesOf(harness, layout).map(({ severity, losses }) => [severity, ...losses.map(({ path }) => path).sort()]);
  assert.deepEqual(named(-67), []);
  assert.deepEqual(named(-66), [['problem', '/', '/ec/f']]);
  assert.deepEqual(named(-63), [
    ['blocker', '/ec/.snapshot/s/d/gone', '/ec/.snapshot/s/f', '/ec/f'],
    ['problem', '/', '/ec', '/ec/f'],
  ]);
  const inodes = [...imageOf(harness, undefined, -66).inodes.values()];
  assert.ok(inodes.every(({ file, directory }) => !file?.storagePolicyID && !directory?.typeQuotas));
  assert.throws(() => imageOf(NamespaceHarness.made(), undefined, -63).section('ERASURE_CODING'), /ERASURE_CODING/);
});
