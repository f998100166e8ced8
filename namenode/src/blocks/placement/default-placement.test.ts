import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import * as fc from 'fast-check';
import { HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { BlockManagerHarness, testDatanodeIndexOf, testDatanodeUuid } from '../cluster.fixture.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { replicasPerRackLimit } from './default-placement.js';
import { chooseReplicasToDelete } from './excess-replica-choice.js';
import type { PlacementRequest } from './index.js';

const MB = 1 << 20;

function request(
  cluster: BlockManagerHarness,
  writer: number,
  change: Partial<PlacementRequest> = {},
): PlacementRequest {
  return {
    replicas: 3,
    writer: writer < 0 ? undefined : cluster.blocks.clients.locate(`10.0.0.${writer}`, 'read'),
    chosen: [],
    excluded: [],
    favored: [],
    blockSizeBytes: 128 * MB,
    policy: HOT_STORAGE_POLICY,
    blockId: 1 as BlockId,
    newBlock: true,
    avoidLocalNode: false,
    avoidLocalRack: false,
    ...change,
  };
}

function rack(storage: DatanodeStorageInfo | undefined): string | undefined {
  return storage?.datanode.rack.path;
}

test('places on distinct datanodes, the writer first, over two racks, the third on the same rack as the second', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 6, max: 40 }), fc.integer({ min: 2, max: 5 }), fc.integer(), (nodes, racks, seed) => {
      fc.pre(nodes >= 3 * racks);
      const cluster = new BlockManagerHarness({}, seed).start(nodes, racks);
      const targets = cluster.blocks.chooseTargets(request(cluster, 0), cluster.nowMs);
      assert.equal(targets.length, 3);
      assert.equal(new Set(targets.map((storage) => storage.datanode)).size, 3);
      assert.equal(testDatanodeIndexOf((targets[0] as DatanodeStorageInfo).datanode), 0);
      assert.notEqual(rack(targets[0]), rack(targets[1]));
      assert.equal(rack(targets[1]), rack(targets[2]));
    }),
    { numRuns: 60 },
  );
});

test('keeps the rack limit and never repeats a datanode for any number of replicas', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 20 }),
      fc.integer({ min: 1, max: 4 }),
      fc.integer({ min: 1, max: 12 }),
      fc.integer({ min: -1, max: 30 }),
      fc.integer(),
      (nodes, racks, replicas, writer, seed) => {
        const cluster = new BlockManagerHarness({}, seed).start(nodes, racks);
        const targets = cluster.blocks.chooseTargets(request(cluster, writer, { replicas }), cluster.nowMs);
        const distinct = new Set(targets.map((storage) => storage.datanode)).size;
        assert.equal(distinct, targets.length);
        assert.ok(targets.length <= Math.min(replicas, nodes));
        assert.ok(targets.length >= Math.min(replicas, nodes, 2));
        if (Math.min(racks, nodes) < 2 || targets.length < 2) return;
        assert.ok(new Set(targets.map(rack)).size >= 2);
      },
    ),
    { numRuns: 150 },
  );
});

test('uses all storages of a datanode that have space, and not always the same one', () => {
  const cluster = new BlockManagerHarness();
  cluster.moreStorages.set(0, ['DS-b', 'DS-c']);
  cluster.start(1);
  const named = new Map<string, number>();
  for (let i = 0; i < 300; i++) {
    const [storage] = cluster.blocks.chooseTargets(request(cluster, 0, { replicas: 1 }), cluster.nowMs);
    named.set(storage!.id, (named.get(storage!.id) ?? 0) + 1);
  }
  assert.equal(named.size, 3);
  for (const [id, times] of named) assert.ok(times > 60, `${id} was used ${times} times of 300`);
});

test('skips datanodes that are full or excluded, and those that will be full soon while there are others', () => {
  const cluster = new BlockManagerHarness().start(6);
  cluster.heartbeat(1, 64 * MB);
  cluster.heartbeat(2, 64 * MB);
  for (const i of [0, 3, 4, 5]) cluster.heartbeat(i, 200 * MB, 10);
  const excluded = [cluster.blocks.datanodes.get('dn3')!];
  const targets = cluster.blocks.chooseTargets(request(cluster, 0, { excluded }), cluster.nowMs);
  assert.deepEqual(targets.map((storage) => testDatanodeIndexOf(storage.datanode)).sort(), [0, 4, 5]);
  for (const target of targets) target.datanode.addScheduled(target.type);
  cluster.heartbeat(2, 1e12, 1000);
  const left = (): DatanodeStorageInfo[] =>
    cluster.blocks.chooseTargets(request(cluster, 0, { excluded, replicas: 1 }), cluster.nowMs);
  assert.deepEqual(
    left().map((storage) => testDatanodeIndexOf(storage.datanode)),
    [2],
  );
  cluster.heartbeat(2, 64 * MB, 1000);
  assert.equal(left().length, 1, 'blocks that nobody writes must not stop all writers');
});

test('favored datanodes come first, the local one is avoided if requested and possible', () => {
  const cluster = new BlockManagerHarness().start(5, 2);
  const favored = [cluster.blocks.datanodes.get('dn3')!, cluster.blocks.datanodes.get('dn4')!];
  const favoredTargets = cluster.blocks.chooseTargets(request(cluster, 0, { favored }), cluster.nowMs);
  assert.ok(favored.every((datanode) => favoredTargets.some((storage) => storage.datanode === datanode)));
  const avoidLocalNode = true;
  const away = cluster.blocks.chooseTargets(request(cluster, 0, { avoidLocalNode }), cluster.nowMs);
  assert.ok(away.every((storage) => testDatanodeIndexOf(storage.datanode) !== 0));
  const all = cluster.blocks.chooseTargets(request(cluster, 0, { avoidLocalNode, replicas: 5 }), cluster.nowMs);
  assert.equal(all.length, 5);
});

test('placement adds a datanode to a pipeline without choosing one that is already in it', () => {
  const cluster = new BlockManagerHarness().start(4, 2);
  const chosen = cluster.blocks.chooseTargets(request(cluster, 0), cluster.nowMs).slice(0, 2);
  const more = cluster.blocks.chooseTargets(
    request(cluster, 0, { chosen, replicas: 1, newBlock: false }),
    cluster.nowMs,
  );
  assert.equal(more.length, 1);
  assert.ok(!chosen.some((storage) => storage.datanode === more[0]?.datanode));
});

test('avoids silent datanodes while they are few', () => {
  const cluster = new BlockManagerHarness().start(8);
  const targets = (): Set<number> => {
    const seen = new Set<number>();
    for (let i = 0; i < 40; i++) {
      for (const storage of cluster.blocks.chooseTargets(request(cluster, -1), cluster.nowMs)) {
        seen.add(testDatanodeIndexOf(storage.datanode));
      }
    }
    return seen;
  };
  cluster.silence(6000, 4, 5, 6, 7);
  assert.deepEqual([...targets()].sort(), [0, 1, 2, 3]);
  cluster.silence(6000, 3, 4, 5, 6, 7);
  assert.deepEqual([...targets()].sort(), [0, 1, 2, 3, 4, 5, 6, 7]);
});

test('a stopping datanode gets no new replicas, makes no other look busy, and is back with its next heartbeat', () => {
  const cluster = new BlockManagerHarness({}, 1).start(2, 1);
  const chosen = (): number[] =>
    cluster.blocks
      .chooseTargets(request(cluster, -1), cluster.nowMs)
      .map(({ datanode }) => testDatanodeIndexOf(datanode))
      .sort();
  cluster.heartbeat(1, 1 << 30, 10);
  cluster.leave(0);
  assert.deepEqual(chosen(), [1]);
  const { capacityBytes, restartingCapacityBytes } = cluster.blocks.stats(cluster.nowMs);
  assert.equal(restartingCapacityBytes, capacityBytes / 2);
  cluster.heartbeat(0);
  cluster.heartbeat(1);
  assert.deepEqual(chosen(), [0, 1]);
});

test('uses silent datanodes when the others are too few', () => {
  const cluster = new BlockManagerHarness().start(3);
  cluster.silence(6000, 2);
  assert.equal(cluster.blocks.chooseTargets(request(cluster, -1), cluster.nowMs).length, 3);
});

test('the average load is that of the datanodes that accept transfers, whatever has happened to them', async () => {
  const kinds = fc.constantFrom('beat', 'stop', 'register', 'die', 'NORMAL', 'DECOMMISSIONED', 'IN_MAINTENANCE');
  await fc.assert(
    fc.property(fc.array(fc.tuple(kinds, fc.nat(3), fc.nat(100)), { size: 'medium' }), (steps) => {
      const cluster = new BlockManagerHarness().start(4, 2);
      const { datanodes, topology } = cluster.blocks;
      for (const [kind, i, load] of steps) {
        const datanode = datanodes.get(testDatanodeUuid(i))!;
        if (kind === 'beat') cluster.heartbeat(i, 1 << 30, load);
        else if (kind === 'stop') cluster.leave(i);
        else if (kind === 'register') cluster.register(i);
        else if (kind === 'die') datanodes.expel(datanode);
        else datanodes.setAdminState(datanode, kind);
        const accepting = [...datanodes.all()].filter(({ inService, isShuttingDown: stops }) => inService && !stops);
        const transfers = accepting.reduce((sum, { xceiverCount }) => sum + xceiverCount, 0);
        assert.equal(topology.averageLoad, transfers / Math.max(1, accepting.length));
      }
    }),
  );
});

test('a writer on a host with several datanodes gets any live one of them', () => {
  const cluster = new BlockManagerHarness().start(1);
  const { datanodes } = cluster.blocks;
  const { registration } = datanodes.get(testDatanodeUuid(0))!;
  for (const i of [1, 2])
    datanodes.register({ ...registration, uuid: testDatanodeUuid(i), xferPort: i }, cluster.nowMs);
  const seen = () =>
    new Set(
      Array.from({ length: 40 }, () => cluster.blocks.clients.locate(registration.ipAddr, 'read').datanode?.uuid),
    );
  datanodes.expel(datanodes.get(testDatanodeUuid(1))!);
  assert.deepEqual(seen(), new Set([testDatanodeUuid(0), testDatanodeUuid(2)]));
  for (const datanode of datanodes.all()) datanodes.expel(datanode);
  assert.deepEqual(seen(), new Set([undefined]));
});

test('neither load nor favored datanodes put more than an even share of a block group on a rack', () => {
  const cluster = new BlockManagerHarness().start(18, 3);
  const datanode = (i: number) => cluster.blocks.datanodes.get(testDatanodeUuid(i))!;
  const perRack = (change: Partial<PlacementRequest>) => {
    const targets = cluster.blocks.chooseTargets(
      request(cluster, -1, { replicas: 9, striped: true, ...change }),
      cluster.nowMs,
    );
    return ['/r0', '/r1', '/r2'].map((path) => targets.filter((storage) => rack(storage) === path).length);
  };
  assert.deepEqual(perRack({ favored: [0, 3, 6, 9, 12].map(datanode) }), [3, 3, 3]);
  for (let i = 0; i < 18; i += 3) cluster.blocks.topology.setLoad(datanode(i), { xceiverCount: 100 });
  assert.deepEqual(perRack({}), [3, 3, 3]);
});

test('with several racks, one rack never gets all replicas of a block that has more than one', () => {
  const perRack = (racks: number, replicas: number) => {
    const { topology } = new BlockManagerHarness().start(6, racks).blocks;
    return replicasPerRackLimit(topology, 0, replicas).perRack;
  };
  assert.deepEqual([perRack(1, 3), perRack(2, 1), perRack(2, 2), perRack(2, 3), perRack(2, 4)], [3, 1, 1, 2, 3]);
});

test('exclusions hold in a cluster of more than 64 datanodes', () => {
  const cluster = new BlockManagerHarness().start(200);
  const { datanodes } = cluster.blocks.topology;
  const targets = cluster.blocks.chooseTargets(
    request(cluster, -1, { excluded: datanodes.slice(0, -2) }),
    cluster.nowMs,
  );
  assert.deepEqual(new Set(targets.map(({ datanode }) => datanode)), new Set(datanodes.slice(-2)));
  assert.equal(targets.length, 2);
});

test('the excess replica named by the delete hint is deleted first, and the hint is used only once', () => {
  const cluster = new BlockManagerHarness().start(4);
  const candidates = cluster.blocks.chooseTargets(request(cluster, 0, { replicas: 4 }), cluster.nowMs);
  const [first, , , hinted] = candidates as [
    DatanodeStorageInfo,
    DatanodeStorageInfo,
    DatanodeStorageInfo,
    DatanodeStorageInfo,
  ];
  const surplus = { blockId: 1 as BlockId, candidates, keep: 2, excessTypes: [first.type, first.type] };
  const deleted = chooseReplicasToDelete({ ...surplus, added: first.datanode, hint: hinted.datanode }, ([one]) => one);
  assert.deepEqual(
    deleted.map(({ datanode }) => testDatanodeIndexOf(datanode)),
    [hinted, first].map(({ datanode }) => testDatanodeIndexOf(datanode)),
  );
});

test('re-replication waits for an unavailable datanode instead of using a worse rack, at a bounded cost', () => {
  const cluster = new BlockManagerHarness().start(200, 2);
  const chosen = cluster.blocks.datanodes.get(testDatanodeUuid(0))!.storages;
  for (const striped of [false, true]) {
    let calls = 0;
    const isAvailable = (datanode: Datanode) => ++calls > 0 && datanode.rack.path === '/r0';
    const copy = request(cluster, 0, { chosen, replicas: 2, newBlock: false, striped, isAvailable });
    assert.deepEqual(cluster.blocks.chooseTargets(copy, cluster.nowMs), []);
    assert.ok(calls <= 32);
  }
});

test('re-replication of a block on two racks stays in the rack of its source, and waits for a datanode there', () => {
  const cluster = new BlockManagerHarness().start(20, 5);
  for (const holders of [
    [0, 1],
    [0, 5, 1],
  ]) {
    const chosen = holders.flatMap((i) => cluster.blocks.datanodes.get(testDatanodeUuid(i))!.storages);
    const copy = request(cluster, 1, { chosen, replicas: 1, newBlock: false });
    assert.deepEqual(cluster.blocks.chooseTargets(copy, cluster.nowMs).map(rack), ['/r1']);
    const isAvailable = (datanode: Datanode) => datanode.rack.path === '/r4';
    assert.deepEqual(cluster.blocks.chooseTargets({ ...copy, isAvailable }, cluster.nowMs), []);
  }
});

test('a copy of an internal block stays in the rack of its source only if no rack has fewer', () => {
  const cluster = new BlockManagerHarness().start(40, 20);
  const chosen = cluster.blocks.datanodes.get(testDatanodeUuid(0))!.storages;
  const copy = { chosen, replicas: 1, newBlock: false, striped: true };
  const target = (source: number) => rack(cluster.blocks.chooseTargets(request(cluster, source, copy), 0)[0]);
  assert.equal(target(7), '/r7');
  assert.notEqual(target(0), '/r0');
});
