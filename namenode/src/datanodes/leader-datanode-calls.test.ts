import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../blocks/cluster.fixture.js';
import type { Proposer } from '../runtime/index.js';
import { LeaderOnlyDatanodeCalls } from './leader-datanode-calls.js';

test('a block is deleted without the response of a datanode only with proof, and never if it is known to have bytes', () => {
  const { blocks } = new BlockManagerHarness().start(1).lead();
  const [id, stamp] = [1 as BlockId, 1001 as GenerationStamp];
  const pipeline = [{ datanodeUuid: testDatanodeUuid(0), storageId: testStorageId(0) }];
  const isDeleted = (rfsIsConclusive: boolean): boolean => {
    let isProposed = false;
    const proposeInternal = () => {
      isProposed = true;
    };
    const proposer = { leading: true, proposeInternal } as unknown as Proposer;
    const block = { poolId: 'BP', blockId: id, generationStamp: stamp };
    const result = { newGenStamp: 1002, newLength: 0, closeFile: true, newTaragets: [], newTargetStorages: [] };
    const calls = new LeaderOnlyDatanodeCalls({ blocks, proposer, logger: silentLogger, wakeBlocks: () => {} });
    const sink = { reply: () => {}, fail: () => {} };
    calls.commitBlockSynchronization({ ...result, block, deleteBlock: true, rfsIsConclusive }, sink);
    return isProposed;
  };
  blocks.events.blockAllocated(id, stamp, 1 as InodeId, 1, pipeline);
  assert.deepEqual([isDeleted(false), isDeleted(true)], [false, true]);
  blocks.events.blockReopened(id, stamp, 100, pipeline);
  assert.equal(isDeleted(true), false);
});
