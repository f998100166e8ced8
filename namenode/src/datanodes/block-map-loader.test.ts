import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../blocks/cluster.fixture.js';
import { NamespaceHarness } from '../namespace/harness.fixture.js';
import { CommandKind } from '../namespace/index.js';
import type { AllocatedBlock } from '../namespace/ops/files/add-block.js';
import { TablePrefix } from '../namespace/rows/keys.js';
import { manualBlockMapLoader } from './block-map-loader.fixture.js';
import { BlockMapLoader } from './block-map-loader.js';

/** Creates a closed file with one complete block. Returns the block. */
function write(harness: NamespaceHarness, path: string): BlockId {
  const base = { path, fileId: 0, clientName: 'client' };
  const sizes = { replication: 2, blockSizeBytes: 100, createParent: true };
  harness.run('alice', CommandKind.CREATE, { ...base, ...sizes, mode: 0o644, flags: 1 });
  const targets = [{ datanodeUuid: testDatanodeUuid(0), storageId: testStorageId(0) }];
  const { id, stamp } = harness.run('alice', CommandKind.ADD_BLOCK, {
    ...base,
    targets,
    minimal: [],
  }) as AllocatedBlock;
  const last = { blockId: id, stamp, lengthBytes: 100 };
  assert.equal(harness.run('alice', CommandKind.COMPLETE, { ...base, last, minimal: [last] }), true);
  return id;
}

test('a block that moves behind the scan while the map is rebuilt is not missed', () => {
  const harness = NamespaceHarness.made();
  const { blocks } = new BlockManagerHarness();
  harness.run('alice', CommandKind.MKDIRS, { path: '/d', mode: 0o755, createParent: true });
  const files = Array.from({ length: 900 }, (_, i) => write(harness, `/d/f${i}`));
  let done = false;
  const rebuild = manualBlockMapLoader(harness.machine, blocks, 500, () => {
    done = true;
  });
  while (blocks.ownerOf(files[0] as BlockId) === undefined) assert.equal(rebuild.step(), false);
  const owner = blocks.ownerOf(files[0] as BlockId) as InodeId;
  const moved = files[899] as BlockId;
  assert.equal(blocks.ownerOf(moved), undefined);
  harness.run('alice', CommandKind.CONCAT, { target: '/d/f0', sources: ['/d/f899'] });
  blocks.events.blockMoved(moved, owner, 2);
  while (!rebuild.step());
  assert.ok(done);
  for (const block of files) assert.notEqual(blocks.ownerOf(block), undefined);
  assert.equal(blocks.ownerOf(moved), owner);
  assert.equal(blocks.inspect(moved)?.lengthBytes, 100);
});

test('a block that moves behind the scan is not missed when only a snapshot has its new file', () => {
  const harness = NamespaceHarness.made();
  const { blocks } = new BlockManagerHarness();
  harness.run('root', CommandKind.MKDIRS, { path: '/d/e', mode: 0o777, createParent: true });
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  // The purge after the deletion does not get to the last names at once.
  const files = Array.from({ length: 900 }, (_, i) => write(harness, `/d/e/${9999 - i}`));
  const rebuild = manualBlockMapLoader(harness.machine, blocks);
  while (blocks.ownerOf(files[0] as BlockId) === undefined) assert.equal(rebuild.step(), false);
  const owner = blocks.ownerOf(files[0] as BlockId) as InodeId;
  const moved = files[899] as BlockId;
  harness.run('alice', CommandKind.CONCAT, { target: '/d/e/9999', sources: ['/d/e/9100'] });
  blocks.events.blockMoved(moved, owner, 2);
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  harness.run('root', CommandKind.DELETE, { path: '/d/e', recursive: true });
  assert.ok(harness.machine.state.detachedCount > 0);
  while (!rebuild.step());
  for (const block of files) assert.notEqual(blocks.ownerOf(block), undefined, String(block));
});

test('a block gets the number of replicas that its file has got while the map was rebuilt', () => {
  const harness = NamespaceHarness.made();
  const { blocks } = new BlockManagerHarness();
  const files = Array.from({ length: 900 }, (_, i) => write(harness, `/f${i}`));
  const rebuild = manualBlockMapLoader(harness.machine, blocks);
  while (blocks.ownerOf(files[0] as BlockId) === undefined) assert.equal(rebuild.step(), false);
  for (const i of [0, 899]) {
    harness.run('alice', CommandKind.SET_REPLICATION, { path: `/f${i}`, replication: 5 });
    blocks.events.replicationChanged(files[i] as BlockId, 5);
  }
  assert.equal(blocks.ownerOf(files[899] as BlockId), undefined);
  while (!rebuild.step());
  for (const [i, replication] of [5, 2, 5].entries()) {
    assert.equal(blocks.inspect(files[[0, 1, 899][i] as number] as BlockId)?.redundancy, replication);
  }
});

test('a block that was deleted after the source had read it does not come back', () => {
  const harness = NamespaceHarness.made();
  const { blocks } = new BlockManagerHarness();
  const [gone, kept] = [write(harness, '/gone'), write(harness, '/kept')];
  const rebuild = manualBlockMapLoader(harness.machine, blocks);
  harness.run('alice', CommandKind.DELETE, { path: '/gone', recursive: false });
  blocks.events.blockRemoved(gone);
  while (!rebuild.step());
  assert.equal(blocks.ownerOf(gone), undefined);
  assert.notEqual(blocks.ownerOf(kept), undefined);
});

test('a fully loaded block map counts as complete only when the namenode has caught up', () => {
  const harness = NamespaceHarness.made();
  const { blocks } = new BlockManagerHarness();
  write(harness, '/f');
  let done = 0;
  const rebuild = new BlockMapLoader(
    harness.machine,
    blocks,
    { stepRows: 500, queue: { add: () => undefined } },
    () => done++,
  );
  while (!rebuild.step());
  assert.deepEqual([blocks.blockCount, blocks.awaitsReplicas, done], [1, true, 0]);
  rebuild.caughtUp();
  assert.deepEqual([blocks.awaitsReplicas, done], [false, 1]);
});

test('the block map of a store that has lost a row never counts as complete', () => {
  for (const table of [TablePrefix.ENTRIES, TablePrefix.BLOCKS]) {
    const harness = NamespaceHarness.made();
    for (const path of ['/a', '/b']) write(harness, path);
    let last = new Uint8Array(0);
    harness.store.range(Uint8Array.of(table), Uint8Array.of(table + 1), (key) => {
      last = Uint8Array.from(key);
      return true;
    });
    harness.store.write((writer) => writer.delete(last));
    harness.restart();
    const rebuild = manualBlockMapLoader(harness.machine, new BlockManagerHarness().blocks, 500, () =>
      assert.fail('complete'),
    );
    assert.throws(() => {
      while (!rebuild.step());
    }, /has 2 blocks, but its store has the rows of only 1/);
  }
});

test('the blocks of a deleted file that wait for their purge are not taken for lost rows', () => {
  const harness = NamespaceHarness.made();
  const sources = Array.from({ length: 300 }, (_, i) => `/f${i}`);
  for (const path of ['/large', ...sources]) write(harness, path);
  harness.run('alice', CommandKind.CONCAT, { target: '/large', sources });
  harness.run('alice', CommandKind.DELETE, { path: '/large', recursive: false });
  const { blocks } = new BlockManagerHarness();
  const rebuild = manualBlockMapLoader(harness.machine, blocks);
  while (!rebuild.step());
  assert.ok(blocks.blockCount < harness.machine.state.blockCount);
});
