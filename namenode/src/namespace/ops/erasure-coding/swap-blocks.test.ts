import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scanned } from '../../block-scan/scan.fixture.js';
import type { Harness } from '../../harness.fixture.js';
import { CommandKind, type FileBlocks, formerBlockSizeOf } from '../../index.js';
import { type File, InodeFlag } from '../../inodes/inode.js';
import { contentVersion } from '../../tree/content-version.js';
import { beforeSwap, blocksOf, POLICY, usedSpace } from './striped.fixture.js';

const idsOf = ({ blocks }: FileBlocks) => blocks.map(({ id }) => id);

test('the block swap of an erasure coding conversion changes only the blocks and the redundancy of the file', () => {
  const { harness, replicas, groups, file, copy, swap } = beforeSwap();
  assert.equal(harness.run('root', CommandKind.SWAP_BLOCKS, swap), true);
  harness.restart();
  const after = blocksOf(harness, '/f');
  assert.deepEqual([idsOf(after), idsOf(blocksOf(harness, copy))], [groups, replicas]);
  assert.deepEqual(
    { ...after.file, ecPolicy: after.file.ecPolicy?.name },
    { ...file, flags: InodeFlag.HAS_XATTRS, replication: 1, ecPolicy: POLICY },
  );
  harness.run('root', CommandKind.DELETE, { path: copy, recursive: false });
  assert.deepEqual([...scanned(harness, 3).keys()], groups);
  assert.equal(usedSpace(harness), 5 * 2048 + 3 * 100);
});

test('after a swap every range has the present blocks, and the file remembers its former block size', () => {
  const { harness, groups, file, swap } = beforeSwap();
  const formerBlockSize = () => formerBlockSizeOf(harness.machine.tree, harness.machine.tree.byId(file.id) as File);
  assert.equal(formerBlockSize(), undefined);
  harness.run('root', CommandKind.SWAP_BLOCKS, swap);
  harness.restart();
  const at = (offset: number) => idsOf(blocksOf(harness, '/f', offset, 1));
  assert.deepEqual([at(0), at(4096), at(6144)], [[groups[0]], [groups[0]], [groups[1]]]);
  assert.equal(formerBlockSize(), file.blockSizeBytes);
});

test('a block swap keeps the content version, and the next change of the content invalidates that version', () => {
  const { harness, file, swap } = beforeSwap();
  const version = () => contentVersion(harness.machine.tree, harness.machine.tree.byId(file.id) as File);
  const before = version();
  harness.run('root', CommandKind.SWAP_BLOCKS, swap);
  harness.restart();
  assert.equal(version(), before);
  const { id: blockId, stamp } = blocksOf(harness, '/f').last!;
  assert.equal(
    harness.run('root', CommandKind.SWAP_BLOCKS, { ...swap, last: { ...swap.last!, blockId, stamp } }),
    true,
  );
  assert.equal(version(), before);
  harness.run('alice', CommandKind.TRUNCATE, { path: '/f', clientName: 'c', storages: [], newLengthBytes: 0 });
  assert.notEqual(version(), before);
});

test('the block swap is refused if the file has changed, is open or in a snapshot, or the quota has no room', () => {
  const file = { path: '/f', clientName: 'c', storages: [] };
  const changes: readonly (readonly [string, (harness: Harness) => unknown])[] = [
    ['IOException', (harness) => harness.run('alice', CommandKind.TRUNCATE, { ...file, newLengthBytes: 2048 })],
    ['FileNotFoundException', (harness) => harness.run('alice', CommandKind.DELETE, { path: '/f', recursive: false })],
    [
      'IOException',
      (harness) => {
        const { id: blockId, stamp } = blocksOf(harness, '/f').last!;
        harness.run('alice', CommandKind.APPEND, {
          ...file,
          flags: 32,
          lastBlock: { blockId, stamp },
          sufficientlyReplicated: true,
        });
      },
    ],
    [
      'SnapshotException',
      (harness) => {
        harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/' });
        harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/', name: 's' });
      },
    ],
    [
      'DSQuotaExceededException',
      (harness) => {
        harness.run('root', CommandKind.SET_REPLICATION, { path: '/f', replication: 1 });
        harness.run('root', CommandKind.SET_QUOTA, { path: '/', spaceQuotaBytes: usedSpace(harness) });
      },
    ],
  ];
  for (const [code, change] of changes) {
    const { harness, swap } = beforeSwap();
    change(harness);
    assert.equal(harness.outcome('root', CommandKind.SWAP_BLOCKS, swap), code);
  }
  const { harness, swap } = beforeSwap([6144, 99]);
  assert.equal(harness.outcome('root', CommandKind.SWAP_BLOCKS, swap), 'IOException');
});
