import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestDatanode } from '../datanodes/datanode.fixture.js';
import { TestNamenodeGroup } from '../node/group.fixture.js';

/** A file with a block on the only datanode. */
function started() {
  const group = new TestNamenodeGroup();
  const leader = group.node(1);
  const datanode = new TestDatanode(leader.blocks, group.clock);
  const sizes = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  const masked = { perm: 0o644 };
  leader.call('create', { src: '/f', masked, clientName: 'w', createFlag: 1, createParent: true, ...sizes });
  const hints = { excludeNodes: [], favoredNodes: [], flags: [] };
  assert.ok(leader.call('addBlock', { src: '/f', clientName: 'w', ...hints }).response);
  const locate = () => leader.call('getBlockLocations', { src: '/f', offset: 0, length: 1 << 20 });
  return { group, datanode, locate };
}

test('a reader waits for a datanode that is being restarted', () => {
  const { group, datanode, locate } = started();
  datanode.beat({ shuttingDown: true });
  const response = locate();
  group.clock.advance(1000);
  assert.deepEqual(response, {});
  datanode.beat();
  group.clock.advance(100);
  assert.equal(response.response?.locations?.lastBlock?.locs.length, 1);
});

test('a reader does not wait for a datanode that does not come back', () => {
  const { group, datanode, locate } = started();
  datanode.beat({ shuttingDown: true });
  const response = locate();
  group.clock.advance(20_000);
  assert.equal(response.response?.locations?.lastBlock?.locs.length, 1);
  assert.equal(locate().response?.locations?.lastBlock?.locs.length, 1);
});

for (const [role, id] of Object.entries({ leader: 1, follower: 3 })) {
  test(`a writer that waits for a datanode at a ${role} gets it from the next leader`, () => {
    const { group, datanode, locate } = started();
    const file = { src: '/f', clientName: 'w', blk: locate().response!.locations!.lastBlock!.b };
    const pipeline = { existings: [], existingStorageUuids: [], excludes: [], numAdditionalNodes: 1 };
    datanode.beat({ shuttingDown: true });
    const response = group.node(id).call('getAdditionalDatanode', { ...file, ...pipeline });
    group.clock.advance(10_000);
    assert.deepEqual(Object.keys(response), []);
    new TestDatanode(group.node(2).blocks, group.clock).beat();
    group.elect(group.node(2));
    group.clock.advance(100);
    assert.equal(response.response?.block.locs.length, 1);
  });
}

test('a replacement is added to the whole pipeline, also if the namenode does not know one of its datanodes', () => {
  const { group, locate } = started();
  const { b: blk, locs, storageIDs } = locate().response!.locations!.lastBlock!;
  const forgotten = { id: { ...locs[0]!.id, datanodeUuid: 'forgotten', ipAddr: '192.0.2.99' } };
  const pipeline = {
    existings: [forgotten],
    existingStorageUuids: ['DS-forgotten'],
    excludes: [],
    numAdditionalNodes: 1,
  };
  const { block } = group.node(1).call('getAdditionalDatanode', { src: '/f', clientName: 'w', blk, ...pipeline })
    .response!;
  assert.deepEqual(
    block.locs.map(({ id }) => id.datanodeUuid),
    ['forgotten', locs[0]!.id.datanodeUuid],
  );
  assert.deepEqual([block.storageIDs, block.storageTypes.length], [['DS-forgotten', storageIDs[0]], 2]);
});
