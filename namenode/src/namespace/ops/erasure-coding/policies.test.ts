import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import { scanBlockRedundancies } from '../../block-scan/scan.fixture.js';
import { type NamespaceHarness, testCallerOf } from '../../harness.fixture.js';
import {
  type AllocatedBlock,
  type BlockWithNewStamp,
  CommandKind,
  type FileStatus,
  getFileInfo,
  listEcPolicies,
  liveOrSnapshotTreeAt,
} from '../../index.js';
import {
  createEcHarness,
  RS_3_2,
  rootSpaceConsumed,
  TEST_EC_POLICY_NAME,
  TEST_FILE_CREATE_OPTIONS,
  writeTestFile,
} from './striped.fixture.js';

const statusOf = ({ machine }: NamespaceHarness, path: string) =>
  getFileInfo(liveOrSnapshotTreeAt(machine.tree, path), testCallerOf('root'), path) as FileStatus;
const policyOf = (harness: NamespaceHarness, path: string) => statusOf(harness, path).ecPolicy?.name;

test('a new file gets the policy of the nearest directory, and keeps it', () => {
  const harness = createEcHarness();
  harness.run('alice', CommandKind.MKDIRS, { path: '/ec/plain', mode: 0o755 });
  harness.run('alice', CommandKind.SET_EC_POLICY, { path: '/ec/plain', name: 'replication' });
  writeTestFile(harness, '/ec/d/f', [10]);
  writeTestFile(harness, '/ec/plain/f', [10]);
  writeTestFile(harness, '/named', [10], TEST_EC_POLICY_NAME);
  harness.restart();
  const paths = ['/ec/d', '/ec/d/f', '/ec/plain', '/ec/plain/f', '/named'];
  assert.deepEqual(
    paths.map((path) => policyOf(harness, path)),
    [TEST_EC_POLICY_NAME, TEST_EC_POLICY_NAME, undefined, undefined, TEST_EC_POLICY_NAME],
  );
  harness.run('alice', CommandKind.SET_EC_POLICY, { path: '/ec' });
  harness.run('root', CommandKind.SET_EC_POLICY_STATE, { name: TEST_EC_POLICY_NAME, state: 3 });
  assert.deepEqual([policyOf(harness, '/ec/d'), policyOf(harness, '/ec/d/f')], [undefined, TEST_EC_POLICY_NAME]);
  assert.equal(harness.outcome('alice', CommandKind.SET_EC_POLICY, { path: '/ec' }), 'NoECPolicySetException');
  const removed = { path: '/ec', name: TEST_EC_POLICY_NAME };
  assert.equal(harness.outcome('alice', CommandKind.SET_EC_POLICY, removed), 'HadoopIllegalArgumentException');
});

test('policies that no coder can use are not added, and a policy is added only once', () => {
  const harness = createEcHarness();
  const wrong = [
    { codec: 'hhxor' },
    { codec: 'xor' },
    { dataUnits: 0 },
    { dataUnits: 15 },
    { cellSizeBytes: 0 },
    { cellSizeBytes: 1000 },
    { cellSizeBytes: 8 << 20 },
  ];
  const policies = [...wrong.map((change) => ({ ...RS_3_2, ...change })), RS_3_2];
  const added = harness.run('root', CommandKind.ADD_EC_POLICIES, { policies }) as unknown[];
  assert.deepEqual(added.pop(), { ...RS_3_2, id: 64, name: TEST_EC_POLICY_NAME });
  assert.ok(added.every((response) => typeof response === 'string'));
  assert.equal(listEcPolicies(harness.machine).length, 6);
  const legacy = { name: 'RS-LEGACY-6-3-1024k', state: 2 };
  harness.run('root', CommandKind.SET_EC_POLICY_STATE, legacy);
  assert.equal(
    harness.outcome('root', CommandKind.SET_EC_POLICY, { path: '/ec', name: legacy.name }),
    'HadoopIllegalArgumentException',
  );
});

test('quotas count the parity of each group, and all internal blocks of a group that is being written', () => {
  const harness = createEcHarness();
  const ids = writeTestFile(harness, '/ec/f', [6144, 1030]);
  assert.deepEqual(ids.map(idToText), ['-9223372036854775792', '-9223372036854775776']);
  const closed = 5 * 2048 + 1030 + 2 * 1024;
  assert.equal(rootSpaceConsumed(harness), closed);

  harness.run('alice', CommandKind.CREATE, { ...TEST_FILE_CREATE_OPTIONS, path: '/ec/open' });
  const next = { path: '/ec/open', fileId: 0, clientName: 'c', targets: [], minimal: [] };
  harness.run('root', CommandKind.SET_QUOTA, { path: '/ec', spaceQuotaBytes: closed + 5 * 2048 - 1 });
  assert.equal(harness.outcome('alice', CommandKind.ADD_BLOCK, next), 'DSQuotaExceededException');
  harness.run('root', CommandKind.SET_QUOTA, { path: '/ec', spaceQuotaBytes: closed + 5 * 2048 });
  harness.run('alice', CommandKind.ADD_BLOCK, next);
  assert.equal(rootSpaceConsumed(harness), closed + 5 * 2048);
});

test('a snapshot keeps the groups of a deleted file, with their policy and their space', () => {
  const harness = createEcHarness();
  const [id] = writeTestFile(harness, '/ec/f', [1030]);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/ec' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/ec', name: 's' });
  const policy = { ...RS_3_2, id: 64, name: TEST_EC_POLICY_NAME };
  assert.deepEqual([...scanBlockRedundancies(harness, 10)], [[id, policy]]);
  harness.run('alice', CommandKind.DELETE, { path: '/ec/f', recursive: false });
  harness.restart();
  assert.deepEqual([...scanBlockRedundancies(harness, 10)], [[id, policy]]);
  assert.equal(rootSpaceConsumed(harness), 1030 + 2 * 1024);
  harness.run('root', CommandKind.DELETE_SNAPSHOT, { path: '/ec', name: 's' });
  harness.run('root', CommandKind.PURGE, { limit: 100 });
  assert.deepEqual([scanBlockRedundancies(harness, 10).size, rootSpaceConsumed(harness)], [0, 0]);
});

test('a file that was moved out of a snapshot counts with the parity of each short group', () => {
  const harness = createEcHarness();
  for (const path of ['/ec/a', '/ec/b']) writeTestFile(harness, path, [1024]);
  harness.run('alice', CommandKind.CONCAT, { target: '/ec/a', sources: ['/ec/b'] });
  const space = rootSpaceConsumed(harness);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/ec' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/ec', name: 's' });
  harness.run('root', CommandKind.RENAME, { source: '/ec/a', destination: '/a' });
  assert.equal(rootSpaceConsumed(harness), 2 * space);
  harness.run('root', CommandKind.DELETE_SNAPSHOT, { path: '/ec', name: 's' });
  harness.run('root', CommandKind.PURGE, { limit: 100 });
  assert.equal(rootSpaceConsumed(harness), space);
});

test('a snapshot has the policy that its directory had', () => {
  const harness = createEcHarness();
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/ec' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/ec', name: 'with' });
  harness.run('alice', CommandKind.SET_EC_POLICY, { path: '/ec' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/ec', name: 'without' });
  harness.run('alice', CommandKind.SET_EC_POLICY, { path: '/ec', name: 'RS-6-3-1024k' });
  assert.deepEqual(
    [policyOf(harness, '/ec/.snapshot/with'), policyOf(harness, '/ec/.snapshot/without')],
    [TEST_EC_POLICY_NAME, undefined],
  );
});

test('a striped file grows only by new block groups, and is concatenated only with files of its policy', () => {
  const harness = createEcHarness();
  for (const path of ['/ec/a', '/ec/b']) writeTestFile(harness, path, [10]);
  writeTestFile(harness, '/ec/plain', [10], 'replication');
  const file = { path: '/ec/a', clientName: 'c', storages: [] };
  assert.equal(harness.outcome('alice', CommandKind.APPEND, { ...file, flags: 4 }), 'UnsupportedOperationException');
  const cut = { ...file, newLengthBytes: 0 };
  assert.equal(harness.outcome('alice', CommandKind.TRUNCATE, cut), 'UnsupportedOperationException');
  assert.equal(harness.outcome('alice', CommandKind.SET_REPLICATION, { path: '/ec/a', replication: 2 }), false);
  const mixed = { target: '/ec/a', sources: ['/ec/plain'] };
  assert.equal(harness.outcome('alice', CommandKind.CONCAT, mixed), 'HadoopIllegalArgumentException');
  assert.equal(harness.outcome('alice', CommandKind.CONCAT, { target: '/ec/a', sources: ['/ec/b'] }), true);
  assert.equal(rootSpaceConsumed(harness), 3 * 30);
});

test('a group cannot get more datanodes than it has internal blocks', () => {
  const harness = createEcHarness();
  harness.run('alice', CommandKind.CREATE, { ...TEST_FILE_CREATE_OPTIONS, path: '/ec/f' });
  const add = { path: '/ec/f', fileId: 0, clientName: 'c', minimal: [], targets: [] };
  const { id: blockId, stamp, inode: inodeId } = harness.run('alice', CommandKind.ADD_BLOCK, add) as AllocatedBlock;
  const block = { blockId, stamp };
  const writer = { inodeId, clientName: 'c' };
  const bumped = harness.run('alice', CommandKind.UPDATE_BLOCK_FOR_PIPELINE, { ...writer, block }) as BlockWithNewStamp;
  const update = (count: number) =>
    harness.run('alice', CommandKind.UPDATE_PIPELINE, {
      ...writer,
      oldBlock: block,
      newBlock: { blockId, stamp: bumped.stamp },
      storages: Array.from({ length: count }, (_, at) => ({ datanodeUuid: `d${at}`, storageId: `s${at}` })),
    });
  assert.ok(isFailure(update(6)));
  assert.equal(update(5), true);
});
