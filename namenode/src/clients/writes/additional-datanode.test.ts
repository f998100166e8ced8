import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { BlockManagerHarness } from '../../blocks/cluster.fixture.js';
import { type FileForWriting, HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';
import { chooseAdditionalPipelineTargets, type PlacementDeps } from './placement.js';

test('a client that no longer writes a file gets the reason when it requests another datanode', () => {
  const node = new TestNamenodeGroup().node(1);
  const blk = { poolId: 'BP-1', blockId: 1_073_741_825, generationStamp: 1001 };
  const created = node.call('create', {
    src: '/f',
    masked: { perm: 0o644 },
    clientName: 'ann',
    createFlag: 1,
    createParent: true,
    replication: 1,
    blockSize: 1 << 20,
    cryptoProtocolVersion: [],
  });
  const fileId = created.response?.fs?.fileId ?? 0;
  const requestAs = (clientName: string) => {
    const datanodes = { existings: [], excludes: [], existingStorageUuids: [], numAdditionalNodes: 1 };
    const { response, refusal } = node.call('getAdditionalDatanode', {
      src: '/f',
      blk,
      clientName,
      fileId,
      ...datanodes,
    });
    return response === undefined ? `${refusal?.code}: ${refusal?.message}` : 'answered';
  };
  assert.equal(requestAs('ann'), 'answered');
  const bob = `/f (inode ${fileId}) Holder bob does not have any open files.`;
  assert.equal(requestAs('bob'), `LeaseExpiredException: Client (=bob) is not the lease owner (=ann: ${bob}`);
  node.call('complete', { src: '/f', clientName: 'ann', fileId });
  assert.equal(requestAs('bob'), `LeaseExpiredException: File is not open for writing: ${bob}`);
  node.call('delete', { src: '/f', recursive: false });
  assert.equal(requestAs('bob'), `FileNotFoundException: File does not exist: ${bob}`);
});

test('a pipeline gets a second datanode in its own rack only if no other rack has one', () => {
  const cluster = new BlockManagerHarness().start(4, 2).lead();
  const datanodes = cluster.blocks.datanodeReport('LIVE');
  const first = datanodes[0]!;
  const otherRack = datanodes.filter(({ rack }) => rack !== first.rack);
  const clock = { monotonicMs: () => cluster.nowMs };
  const deps = { blocks: cluster.blocks, clock, config: { defaultStoragePolicy: HOT_STORAGE_POLICY } } as PlacementDeps;
  const racksOfAdded = (redundancy: number, excluded: typeof otherRack) => {
    const file = { redundancy, blockSizeBytes: 1 << 20, storagePolicy: 0, clientMachine: '' } as FileForWriting;
    const [, ...added] = chooseAdditionalPipelineTargets(
      deps,
      file,
      1 as BlockId,
      [...first.storages.values()],
      excluded,
      1,
    );
    return added.map(({ datanode }) => (datanode.rack === first.rack ? 'same' : 'other'));
  };
  assert.deepEqual(racksOfAdded(3, []), ['other']);
  assert.deepEqual(racksOfAdded(3, otherRack), ['same']);
  assert.deepEqual(racksOfAdded(2, otherRack), ['same']);
});
