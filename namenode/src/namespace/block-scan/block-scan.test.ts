import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness } from '../harness.fixture.js';
import { CommandKind } from '../index.js';
import type { AllocatedBlock } from '../ops/files/add-block.js';
import { scanBlockRedundancies } from './scan.fixture.js';

const SIZES = { blockSizeBytes: 100, createParent: true };
const TARGETS = [{ datanodeUuid: 'dn', storageId: 'DS' }];

/** Creates a closed file with this many blocks. Returns their ids. */
function write(harness: NamespaceHarness, path: string, blocks: number, replication: number): number[] {
  const base = { path, fileId: 0, clientName: 'client' };
  harness.run('alice', CommandKind.CREATE, { ...base, ...SIZES, replication, mode: 0o644, flags: 1 });
  const ids: number[] = [];
  let previous: { blockId: number; stamp: number; lengthBytes: number } | undefined;
  for (let i = 0; i < blocks; i++) {
    const minimal = previous === undefined ? [] : [previous];
    const facts = { ...base, targets: TARGETS, minimal, ...(previous === undefined ? {} : { previous }) };
    const block = harness.run('alice', CommandKind.ADD_BLOCK, facts) as AllocatedBlock;
    ids.push(block.id);
    previous = { blockId: block.id, stamp: block.stamp, lengthBytes: 100 };
  }
  const last = previous === undefined ? {} : { last: previous };
  const minimal = previous === undefined ? [] : [previous];
  assert.equal(harness.run('alice', CommandKind.COMPLETE, { ...base, ...last, minimal }), true);
  return ids;
}

test('the scan returns all blocks of the files in the tree with their replication, wherever the files are', () => {
  const harness = NamespaceHarness.made();
  const wanted = new Map<number, number>();
  harness.run('alice', CommandKind.MKDIRS, { path: '/gone/deep', mode: 0o755, createParent: true });
  harness.run('alice', CommandKind.MKDIRS, { path: '/kept', mode: 0o755, createParent: true });
  for (let i = 0; i < 24; i++) {
    const lost = i % 3 === 0;
    const blocks = write(harness, lost ? `/gone/deep/f${i}` : `/kept/f${i}`, i % 4, (i % 5) + 1);
    if (!lost) for (const id of blocks) wanted.set(id, (i % 5) + 1);
    // Some entries are too far from each other for reading on.
    for (let k = 0; i % 6 === 1 && k < 50; k++) write(harness, `/kept/empty${i}-${k}`, 0, 1);
  }
  harness.run('alice', CommandKind.MKDIRS, { path: '/kept/later', mode: 0o755, createParent: true });
  for (const i of [1, 10]) {
    harness.run('alice', CommandKind.RENAME, { source: `/kept/f${i}`, destination: '/kept/later' });
  }
  harness.run('alice', CommandKind.DELETE, { path: '/gone', recursive: true });
  for (const limit of [1, 2, 5, 1000])
    assert.deepEqual(scanBlockRedundancies(harness, limit), wanted, `${limit} at a time`);
});

test('the scan gives no replication for a block that is being written, or whose file has moved behind it', () => {
  const harness = NamespaceHarness.made();
  harness.run('alice', CommandKind.MKDIRS, { path: '/a', mode: 0o755, createParent: true });
  harness.run('alice', CommandKind.MKDIRS, { path: '/b', mode: 0o755, createParent: true });
  write(harness, '/b/moved', 1, 4);
  for (let i = 0; i < 5; i++) write(harness, `/a/f${i}`, 1, 2);
  const open = { path: '/b/open', fileId: 0, clientName: 'client' };
  harness.run('alice', CommandKind.CREATE, { ...open, ...SIZES, replication: 3, mode: 0o644, flags: 1 });
  harness.run('alice', CommandKind.ADD_BLOCK, { ...open, targets: TARGETS, minimal: [] });
  const scan = harness.machine.blockScan();
  for (let step = 0; step < 2; step++) assert.equal(scan.next(3).length, 0);
  harness.run('alice', CommandKind.RENAME, { source: '/b/moved', destination: '/a/a' });
  const found: unknown[] = [];
  while (!scan.isDone) for (const { redundancy } of scan.next(3)) found.push(redundancy);
  assert.deepEqual(found, [0, 2, 2, 2, 2, 2, 0]);
});
