import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import type { FileForWriting } from '../../namespace/index.js';
import { TEST_SERVICE_CONFIG, TestNamenodeGroup } from '../../node/group.fixture.js';
import { chooseTargetsForNewBlock } from './placement.js';

const COLD = 2;
const HOT = 7;

test('a client that gets no datanode for a new block learns the reason', () => {
  const group = new TestNamenodeGroup();
  const node = group.node(1);
  const full = new TestDatanode(node.blocks, group.clock, 'full', 9001);
  const space = { capacityBytes: 1e12, usedBytes: 1e12, remainingBytes: 5, blockPoolUsedBytes: 0, nonDfsUsedBytes: 0 };
  full.beat({ reports: [{ storage: full.storage, failed: false, ...space }] });
  new TestDatanode(node.blocks, group.clock, 'broken', 9002);
  const file = { redundancy: 1, clientMachine: '', blockSizeBytes: 1 << 20 } as FileForWriting;
  const id = {
    ipAddr: '10.0.0.1',
    hostName: 'broken',
    datanodeUuid: 'broken',
    xferPort: 9002,
    infoPort: 1,
    ipcPort: 1,
  };
  const hints = { excludeNodes: [{ id, location: '/default-rack' }], favoredNodes: [], flags: [] };
  const deps = { machine: node.machine, blocks: node.blocks, clock: node.cluster.clock, config: TEST_SERVICE_CONFIG };
  const refusalWith = (storagePolicy: number): string => {
    const refusal = chooseTargetsForNewBlock(deps, '/f', { ...file, storagePolicy }, 1 as BlockId, hints);
    assert.ok(isFailure(refusal));
    return refusal.message;
  };
  const start =
    'File /f could only be written to 0 of the 1 minReplication nodes. There are 2 datanode(s) running and 1 node(s) ' +
    'are excluded in this operation. The client excludes those that it could not write to. 1 datanode(s) have no';
  assert.equal(refusalWith(HOT), `${start} space for one more block.`);
  assert.equal(
    refusalWith(COLD),
    `${start} working storage of type ARCHIVE, which the storage policy COLD needs. Add such a storage, or set another policy (rfs storagepolicies).`,
  );
});
