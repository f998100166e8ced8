import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { BlockManagerHarness, testDatanodeIndexOf, testDatanodeUuid } from '../cluster.fixture.js';
import type { Datanode } from '../datanodes/datanode.js';
import { StorageType } from '../types.js';
import { ConsistentHashRing, hashRingPositionOf } from './hash-ring.js';
import { DEFAULT_PLACEMENT_REQUEST, type PlacementRequest } from './policy.js';
import { simulatePlacement } from './simulation.js';

const IDS = Array.from({ length: 40 }, (_, i) => i + 1);
const ring = (): BlockManagerHarness => new BlockManagerHarness({ placementPolicy: 'ring' });
const node = (cluster: BlockManagerHarness, i: number) => cluster.blocks.datanodes.get(testDatanodeUuid(i)) as Datanode;

function targets(cluster: BlockManagerHarness, id: number, change: Partial<PlacementRequest> = {}): number[] {
  const request = {
    ...DEFAULT_PLACEMENT_REQUEST,
    blockId: id as BlockId,
    replicas: 3,
    blockSizeBytes: 100,
    policy: HOT_STORAGE_POLICY,
    ...change,
  };
  const chosen = cluster.blocks.chooseTargets(request, cluster.nowMs);
  return chosen.map(({ datanode }) => testDatanodeIndexOf(datanode)).sort((a, b) => a - b);
}

function callSlow(cluster: BlockManagerHarness, i: number): void {
  node(cluster, i).slowPeers.record('peer', { averageMs: 9, medianMs: 1, madMs: 1, limitMs: 5 }, cluster.nowMs + 10);
}

/** [block, source, target] of all misplaced replicas. */
function misplaced(cluster: BlockManagerHarness): number[][] {
  return cluster.blocks.datanodeReport('LIVE').flatMap((datanode) => {
    const all = { sizeBytes: 1e9, minBlockBytes: 0, type: undefined, isHot: () => false };
    const listing = cluster.blocks.list({ datanode, ...all, misplaced: true });
    while (!listing.step(1000));
    return listing.blocks.map(({ id, target }) => [
      id,
      testDatanodeIndexOf(datanode),
      testDatanodeIndexOf(target as Datanode),
    ]);
  });
}

test('ring placement depends on the block id and not on the writer, and uses the racks evenly', () => {
  const cluster = ring().start(12, 3);
  for (const id of IDS) {
    const position = targets(cluster, id);
    assert.deepEqual(position.map((i) => i % 3).sort(), [0, 1, 2]);
    assert.deepEqual(targets(cluster, id, { writer: cluster.blocks.clients.locate('10.0.0.5', 'read') }), position);
    const internalBlocks = targets(cluster, id, { replicas: 9, striped: true });
    assert.deepEqual(internalBlocks.map((i) => i % 3).sort(), [0, 0, 0, 1, 1, 1, 2, 2, 2]);
  }
});

test('excluded, full, silent and decommissioning datanodes and other storage types are passed over', () => {
  const cluster = new BlockManagerHarness({ placementPolicy: 'ring' });
  cluster.types.set(0, StorageType.ARCHIVE);
  cluster.start(8).silence(6000, 2);
  cluster.heartbeat(1, 0);
  cluster.blocks.setDecommissioning(node(cluster, 3), true, cluster.nowMs);
  for (const id of IDS) assert.deepEqual(targets(cluster, id, { excluded: [node(cluster, 4)] }), [5, 6, 7]);
});

test('a slow datanode gets a block only if there are no others, until the report expires', () => {
  const cluster = ring().start(4);
  callSlow(cluster, 0);
  const writer = cluster.blocks.clients.locate('10.0.0.0', 'read');
  for (const id of IDS) assert.deepEqual(targets(cluster, id, { writer }), [1, 2, 3]);
  assert.deepEqual(targets(cluster, 1, { replicas: 4 }), [0, 1, 2, 3]);
  cluster.nowMs += 10;
  assert.ok(IDS.some((id) => targets(cluster, id, { writer }).includes(0)));
});

test('re-replication and the deletion of excess replicas converge on the ring position of the block', () => {
  for (const id of IDS.slice(0, 10)) {
    const [few, many] = [ring().start(6, 2).lead(), ring().start(6, 2).lead()];
    const position = targets(few, id);
    few.write(id, 3, position[0] as number);
    few.advance(3000);
    const copies = [...node(few, position[0] as number).repairTasks.values()].flatMap(({ targets }) => targets);
    assert.deepEqual(copies.map(({ datanode }) => testDatanodeIndexOf(datanode)).sort(), position.slice(1));
    many.write(id, 3, 0, 1, 2, 3, 4, 5);
    const kept = [0, 1, 2, 3, 4, 5].filter((i) => !many.heartbeat(i).length);
    assert.deepEqual(kept, position);
  }
});

test('only the replicas that belong on a new datanode are misplaced, and a slow or full datanode keeps its own', () => {
  const cluster = ring().start(5).lead();
  for (const id of IDS) cluster.write(id, 3, ...targets(cluster, id));
  callSlow(cluster, 0);
  cluster.heartbeat(1, 0);
  assert.deepEqual(misplaced(cluster), []);
  cluster.blocks.topology.setTable(new Map([['10.0.0.5', '/r0']]));
  cluster.register(5);
  cluster.heartbeat(5);
  const grown = ring().start(6);
  const expected = IDS.filter((id) => targets(grown, id).includes(5)).map((id) => {
    return [id, cluster.where(id).find((i) => !targets(grown, id).includes(i)), 5];
  });
  assert.ok(expected.length > 10);
  assert.deepEqual(misplaced(cluster).sort(), expected.sort());
});

test('the ring fills datanodes by their capacity, and a join moves about the share of the new one', () => {
  const scenario = { datanodes: 24, racks: 3, capacities: [1, 2], blocks: 5000 };
  const { fill, join } = simulatePlacement('ring', scenario, seededRandom(1));
  assert.ok(fill.min > 0.8 && fill.max < 1.2, JSON.stringify(fill));
  assert.ok(Math.abs(join.movedShare / join.capacityShare - 1) < 0.25, JSON.stringify(join));
  assert.equal(join.movedElsewhereShare, 0);
  assert.ok(simulatePlacement('default', scenario, seededRandom(1)).fill.max < 1.3);
});

test('no other datanode takes the ring position of an unavailable one', () => {
  const cluster = ring().start(6);
  const [own] = targets(cluster, 1, { replicas: 1 });
  assert.deepEqual(
    targets(cluster, 1, { replicas: 1, isAvailable: (datanode) => testDatanodeIndexOf(datanode) !== own }),
    [],
  );
});

test('the ring index yields datanodes in the same order as a full sort while they grow, die and are replaced', () => {
  const cluster = ring().start(60);
  const { topology } = cluster.blocks;
  const index = new ConsistentHashRing(topology);
  for (const id of IDS.slice(0, 20)) {
    node(cluster, id).capacityBytes *= id;
    topology.storagesChanged(node(cluster, id));
    if (id % 2 === 0) cluster.blocks.expel(node(cluster, id + 20));
    else cluster.register(id + 20, { uuid: testDatanodeUuid(id + 100) });
    for (const position of [hashRingPositionOf(id as BlockId), 0, 2 ** 32 - 1])
      assert.deepEqual(
        [...index.walk(position)].map(testDatanodeIndexOf),
        index.order(position, topology.datanodes).map(testDatanodeIndexOf),
      );
  }
});
