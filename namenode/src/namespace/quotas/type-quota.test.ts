import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { StorageTypeProto as StorageType, storageTypeName } from '@rfs/protocol/messages';
import * as fc from 'fast-check';
import { randomOldCounters } from '../counters.fixture.js';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { type AllocatedBlock, CommandKind, getContentSummary, storagePolicyByName } from '../index.js';
import { type Directory, type File, InodeKind } from '../inodes/inode.js';
import { spaceConsumedOf } from '../inodes/usage.js';
import { StorageTypeSpaces } from './storage-type-spaces.js';

const BLOCK_BYTES = 100;

function mkdir(harness: NamespaceHarness, path: string): void {
  harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
}

function setPolicy(harness: NamespaceHarness, path: string, name: string): void {
  const policyId = storagePolicyByName(name)?.id ?? 0;
  harness.run('root', CommandKind.SET_STORAGE_POLICY, { path, policyId });
}

function setTypeQuota(
  harness: NamespaceHarness,
  path: string,
  storageType: StorageType,
  spaceQuotaBytes: number,
): unknown {
  return harness.run('root', CommandKind.SET_QUOTA, { path, spaceQuotaBytes, storageType });
}

/** Starts a file with one block. Returns the refusal when a quota is exceeded. */
function begin(harness: NamespaceHarness, path: string, replication = 3): AllocatedBlock | string {
  const file = { path, clientName: 'c', fileId: 0 };
  const options = { mode: 0o644, flags: 3, createParent: true, replication, blockSizeBytes: BLOCK_BYTES };
  harness.run('root', CommandKind.CREATE, { ...file, ...options });
  const block = harness.run('root', CommandKind.ADD_BLOCK, { ...file, targets: [], minimal: [] });
  return isFailure(block) ? `${block.code}: ${block.message}` : (block as AllocatedBlock);
}

function end(harness: NamespaceHarness, path: string, { id, stamp }: AllocatedBlock, lengthBytes: number): void {
  const last = { blockId: id, stamp, lengthBytes };
  harness.run('root', CommandKind.COMPLETE, { path, clientName: 'c', fileId: 0, last, minimal: [last] });
}

function write(harness: NamespaceHarness, path: string, lengthBytes: number, replication = 3): void {
  const block = begin(harness, path, replication);
  assert.ok(typeof block !== 'string', String(block));
  end(harness, path, block, lengthBytes);
}

/** The text "type:used/quota" for every type in a content summary. */
function typesOf(harness: NamespaceHarness, path: string): string {
  const found = getContentSummary(harness.machine.tree, harness.store, testCallerOf('root'), path);
  assert.ok('types' in found);
  return found.types.map((one) => `${storageTypeName(one.type)}:${one.usedBytes}/${one.quotaBytes}`).join(' ');
}

describe('quotas by storage type', () => {
  test('storage type quotas count the storage types of the policy, and nothing where no policy is set', () => {
    const harness = NamespaceHarness.made();
    write(harness, '/d/plain', 10);
    assert.equal(typesOf(harness, '/d'), '');
    setPolicy(harness, '/d', 'ONE_SSD');
    assert.equal(typesOf(harness, '/d'), 'SSD:10/-1 DISK:20/-1 ARCHIVE:0/-1 PROVIDED:0/-1 NVDIMM:0/-1');
    mkdir(harness, '/d/cold');
    setPolicy(harness, '/d/cold', 'COLD');
    write(harness, '/d/cold/f', 5, 2);
    assert.equal(typesOf(harness, '/d'), 'SSD:10/-1 DISK:20/-1 ARCHIVE:10/-1 PROVIDED:0/-1 NVDIMM:0/-1');
    harness.restart();
    setPolicy(harness, '/d/cold', '');
    assert.equal(typesOf(harness, '/d'), 'SSD:15/-1 DISK:25/-1 ARCHIVE:0/-1 PROVIDED:0/-1 NVDIMM:0/-1');
    assert.equal(typesOf(harness, '/'), typesOf(harness, '/d'));
  });

  test('a block counts with its full size until its file is closed, so that parallel writers respect the quota', () => {
    const harness = NamespaceHarness.made();
    mkdir(harness, '/d');
    setPolicy(harness, '/d', 'ALL_SSD');
    assert.equal(setTypeQuota(harness, '/d', StorageType.SSD, 6 * BLOCK_BYTES), true);
    const first = begin(harness, '/d/a') as AllocatedBlock;
    const second = begin(harness, '/d/b') as AllocatedBlock;
    const refusal =
      'QuotaByStorageTypeExceededException: Quota by storage type : SSD on path : /d is exceeded. ' +
      'quota = 600 B but space consumed = 900 B\nHint: ' +
      'Until it is closed, a file reserves a whole block with its replicas or parity: 300 B for this one';
    assert.equal(begin(harness, '/d/c'), refusal);
    end(harness, '/d/a', first, 10);
    assert.equal(begin(harness, '/d/c'), refusal.replace('900', '630'));
    end(harness, '/d/b', second, 1);
    assert.notEqual(typeof begin(harness, '/d/c'), 'string');
    harness.restart();
    assert.match(typesOf(harness, '/d'), /^SSD:333\/600 /);
  });

  test('storage type quotas apply to renames between directories and to an increase of the replication factor', () => {
    const harness = NamespaceHarness.made();
    for (const path of ['/ssd', '/plain']) mkdir(harness, path);
    setPolicy(harness, '/ssd', 'ONE_SSD');
    setTypeQuota(harness, '/ssd', StorageType.DISK, 100);
    write(harness, '/plain/f', 60);
    const move = { source: '/plain/f', destination: '/ssd/f' };
    const refused = harness.outcome('root', CommandKind.RENAME, move);
    assert.equal(refused, 'QuotaByStorageTypeExceededException');
    harness.run('root', CommandKind.SET_REPLICATION, { path: '/plain/f', replication: 2 });
    assert.equal(harness.outcome('root', CommandKind.RENAME, move), true);
    const more = { path: '/ssd/f', replication: 3 };
    assert.equal(harness.outcome('root', CommandKind.SET_REPLICATION, more), 'QuotaByStorageTypeExceededException');
    setTypeQuota(harness, '/ssd', StorageType.DISK, -1);
    assert.equal(harness.outcome('root', CommandKind.SET_REPLICATION, more), true);
  });
});

const name = fc.constantFrom('/a', '/b', '/a/c', '/b/c', '/a/c/d', '/b/c/e');
const step = fc.oneof(
  fc.record({ op: fc.constant('write' as const), path: name, bytes: fc.integer({ min: 0, max: BLOCK_BYTES }) }),
  fc.record({ op: fc.constant('begin' as const), path: name }),
  fc.record({ op: fc.constant('mkdir' as const), path: name }),
  fc.record({ op: fc.constant('move' as const), path: name, to: name }),
  fc.record({ op: fc.constant('delete' as const), path: name }),
  fc.record({ op: fc.constant('replicas' as const), path: name, count: fc.integer({ min: 1, max: 4 }) }),
  fc.record({ op: fc.constant('join' as const), path: name, other: name }),
  fc.record({
    op: fc.constant('policy' as const),
    path: name,
    policy: fc.constantFrom('', 'WARM', 'ONE_SSD', 'COLD', 'HOT'),
  }),
  fc.record({ op: fc.constant('restart' as const) }),
);
type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

function run(harness: NamespaceHarness, one: Step): void {
  switch (one.op) {
    case 'write': {
      const block = begin(harness, one.path);
      if (typeof block !== 'string') end(harness, one.path, block, one.bytes);
      return;
    }
    case 'begin':
      begin(harness, one.path);
      return;
    case 'mkdir':
      mkdir(harness, one.path);
      return;
    case 'move':
      harness.run('root', CommandKind.RENAME2, { source: one.path, destination: one.to, overwrite: true });
      return;
    case 'delete':
      harness.run('root', CommandKind.DELETE, { path: one.path, recursive: true });
      return;
    case 'replicas':
      harness.run('root', CommandKind.SET_REPLICATION, { path: one.path, replication: one.count });
      return;
    case 'join':
      harness.run('root', CommandKind.CONCAT, { target: one.path, sources: [one.other] });
      return;
    case 'policy':
      setPolicy(harness, one.path, one.policy);
      return;
    case 'restart':
      harness.restart();
  }
}

/** The files below a directory with their valid policies. All directories on the way must have exactly their totals. */
function recount(harness: NamespaceHarness, directory: Directory, policy: number): [File, number][] {
  const files: [File, number][] = [];
  for (const entry of ['a', 'b', 'c', 'd', 'e']) {
    const inode = harness.machine.tree.child(directory, entry);
    if (inode?.kind === InodeKind.FILE) files.push([inode, inode.storagePolicy || policy]);
    if (inode?.kind === InodeKind.DIRECTORY) files.push(...recount(harness, inode, inode.storagePolicy || policy));
  }
  const found = new StorageTypeSpaces();
  for (const [file, below] of files) found.add(below, file.reservedBytes, spaceConsumedOf(file));
  assert.deepEqual(new StorageTypeSpaces().addTree(directory, policy), found, `what is below ${directory.name || '/'}`);
  return files;
}

test('sums by type match the files after any moves, deletes and changes of policies', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 40 }), randomOldCounters, (steps, counters) => {
      const harness = NamespaceHarness.made({ maxCachedDirectories: 2 }).aged(counters);
      for (const one of steps) run(harness, one);
      const root = harness.machine.tree.root() as Directory;
      recount(harness, root, root.storagePolicy);
    }),
    { numRuns: 300 },
  );
});
