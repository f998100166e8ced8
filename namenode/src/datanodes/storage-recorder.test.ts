import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../blocks/cluster.fixture.js';
import type { UpdateKnownStoragesCommand as Update } from '../generated/command.js';
import { KnownStorages, MAX_STORAGES_PER_COMMAND } from '../namespace/index.js';
import { updateKnownStorages } from '../namespace/known-storages.js';
import type { Proposer } from '../runtime/index.js';
import { MemoryStore } from '../store/index.js';
import { KnownStorageRecorder } from './storage-recorder.js';

function setUp() {
  const cluster = new BlockManagerHarness().start(1).lead();
  const store = new MemoryStore();
  const knownStorages = new KnownStorages({ store });
  const proposals: [Update, { applied(): void; refused(): void }][] = [];
  const proposer = {
    leading: true,
    proposeInternal: (_: unknown, ...rest: (typeof proposals)[0]) => proposals.push(rest),
  };
  const recorder = new KnownStorageRecorder({
    blocks: cluster.blocks,
    knownStorages,
    proposer: proposer as unknown as Proposer,
  });
  const update = (change: Partial<Update>) =>
    store.write((writer) => updateKnownStorages(writer, { added: [], removedIds: [], ...change }));
  const commit = (): void => {
    for (const [change, sink] of proposals.splice(0)) {
      update(change);
      sink.applied();
    }
  };
  const datanode = cluster.blocks.datanodes.get(testDatanodeUuid(0))!;
  const settle = (): void => {
    recorder.record(datanode);
    commit();
    recorder.record(datanode);
  };
  return { cluster, knownStorages, proposals, recorder, datanode, update, commit, settle };
}

test('new storages are proposed to the log once, again after a rejection, and are not looked up on later heartbeats', (t) => {
  const { knownStorages, proposals, recorder, datanode, settle } = setUp();
  for (const _ of [1, 2]) recorder.record(datanode);
  assert.equal(proposals.length, 1);
  proposals.pop()?.[1].refused();
  settle();
  assert.equal(knownStorages.count, 1);
  assert.equal(knownStorages.find(''), undefined);
  const find = t.mock.method(knownStorages, 'find');
  settle();
  assert.equal(find.mock.callCount(), 0);
});

test('a storage is recorded after it was added, removed from the table, or given to another datanode', () => {
  const { cluster, knownStorages, update, settle } = setUp();
  settle();
  const row = knownStorages.find(testStorageId(0))!;
  for (const change of [{ removedIds: [row.storageId] }, { added: [{ ...row, datanodeUuid: 'other' }] }]) {
    update(change);
    settle();
    assert.deepEqual(knownStorages.after('', 2), [row]);
  }
  cluster.moreStorages.set(0, ['DS-new']);
  cluster.heartbeat(0);
  settle();
  assert.equal(knownStorages.count, 2);
});

test("a decommissioned datanode's storages are found in a table that takes several calls to search", () => {
  const { cluster, knownStorages, recorder, datanode, update, commit, settle } = setUp();
  settle();
  const row = knownStorages.find(testStorageId(0))!;
  const others = Array.from({ length: MAX_STORAGES_PER_COMMAND }, (_, i) => ({
    ...row,
    storageId: `E${i}`,
    datanodeUuid: 'other',
  }));
  update({ added: [...others, { ...row, storageId: 'F' }] });
  cluster.blocks.datanodes.setAdminState(datanode, 'DECOMMISSIONED');
  cluster.blocks.expel(datanode);
  cluster.settle();
  assert.deepEqual([recorder.removeDecommissioned(), recorder.removeDecommissioned()], [false, true]);
  commit();
  assert.equal(knownStorages.count, others.length);
});
