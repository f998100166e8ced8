import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scanBlockRedundancies } from '../../block-scan/scan.fixture.js';
import type { NamespaceHarness } from '../../harness.fixture.js';
import { blockSizeBeforeEcConversion, CommandKind, type FileBlocks } from '../../index.js';
import { type File, InodeFlag } from '../../inodes/inode.js';
import { contentVersion } from '../../tree/content-version.js';
import {
  createEcConversionScenario,
  getTestFileBlocks,
  rootSpaceConsumed,
  TEST_EC_POLICY_NAME,
} from './striped.fixture.js';

const idsOf = ({ blocks }: FileBlocks) => blocks.map(({ id }) => id);

test('the block swap of an erasure coding conversion changes only the blocks and the redundancy of the file', () => {
  const { harness, replicas, groups, file, copy, swap } = createEcConversionScenario();
  assert.equal(harness.run('root', CommandKind.SWAP_BLOCKS, swap), true);
  harness.restart();
  const after = getTestFileBlocks(harness, '/f');
  assert.deepEqual([idsOf(after), idsOf(getTestFileBlocks(harness, copy))], [groups, replicas]);
  assert.deepEqual(
    { ...after.file, ecPolicy: after.file.ecPolicy?.name },
    { ...file, flags: InodeFlag.HAS_XATTRS, replication: 1, ecPolicy: TEST_EC_POLICY_NAME },
  );
  harness.run('root', CommandKind.DELETE, { path: copy, recursive: false });
  assert.deepEqual([...scanBlockRedundancies(harness, 3).keys()], groups);
  assert.equal(rootSpaceConsumed(harness), 5 * 2048 + 3 * 100);
});

test('after a swap every range has the present blocks, and the file remembers its former block size', () => {
  const { harness, groups, file, swap } = createEcConversionScenario();
  const formerBlockSize = () =>
    blockSizeBeforeEcConversion(harness.machine.tree, harness.machine.tree.byId(file.id) as File);
  assert.equal(formerBlockSize(), undefined);
  harness.run('root', CommandKind.SWAP_BLOCKS, swap);
  harness.restart();
  const at = (offset: number) => idsOf(getTestFileBlocks(harness, '/f', offset, 1));
  assert.deepEqual([at(0), at(4096), at(6144)], [[groups[0]], [groups[0]], [groups[1]]]);
  assert.equal(formerBlockSize(), file.blockSizeBytes);
});

test('a block swap keeps the content version, and the next change of the content invalidates that version', () => {
  const { harness, file, swap } = createEcConversionScenario();
  const version = () => contentVersion(harness.machine.tree, harness.machine.tree.byId(file.id) as File);
  const before = version();
  harness.run('root', CommandKind.SWAP_BLOCKS, swap);
  harness.restart();
  assert.equal(version(), before);
  const { id: blockId, stamp } = getTestFileBlocks(harness, '/f').last!;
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
  const changes: readonly (readonly [string, (harness: NamespaceHarness) => unknown])[] = [
    ['IOException', (harness) => harness.run('alice', CommandKind.TRUNCATE, { ...file, newLengthBytes: 2048 })],
    ['FileNotFoundException', (harness) => harness.run('alice', CommandKind.DELETE, { path: '/f', recursive: false })],
    [
      'IOException',
      (harness) => {
        const { id: blockId, stamp } = getTestFileBlocks(harness, '/f').last!;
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
        harness.run('root', CommandKind.SET_QUOTA, { path: '/', spaceQuotaBytes: rootSpaceConsumed(harness) });
      },
    ],
  ];
  for (const [code, change] of changes) {
    const { harness, swap } = createEcConversionScenario();
    change(harness);
    assert.equal(harness.outcome('root', CommandKind.SWAP_BLOCKS, swap), code);
  }
  const { harness, swap } = createEcConversionScenario([6144, 99]);
  assert.equal(harness.outcome('root', CommandKind.SWAP_BLOCKS, swap), 'IOException');
});
