import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { BlockManagerHarness, testDatanodeIndexOf, testDatanodeUuid } from '../cluster.fixture.js';
import type { Datanode } from '../datanodes/datanode.js';
import { StorageType } from '../types.js';
import { DEFAULT_PLACEMENT_REQUEST, type PlacementRequest } from './policy.js';

const TRIALS = 2000;
const B = 1 as BlockId;
const node = (cluster: BlockManagerHarness, i: number) => cluster.blocks.datanodes.get(testDatanodeUuid(i)) as Datanode;

function place(cluster: BlockManagerHarness, change: Partial<PlacementRequest> = {}): number[] {
  const request = {
    ...DEFAULT_PLACEMENT_REQUEST,
    blockId: B,
    replicas: 3,
    blockSizeBytes: 128,
    policy: HOT_STORAGE_POLICY,
    newBlock: true,
  };
  return cluster.blocks
    .chooseTargets({ ...request, ...change }, cluster.nowMs)
    .map(({ datanode }) => testDatanodeIndexOf(datanode));
}

function frequency(happens: () => boolean): number {
  return Array.from({ length: TRIALS }, happens).filter(Boolean).length / TRIALS;
}

/** The new replicas of datanode 0, relative to the average. */
function share(cluster: BlockManagerHarness): number {
  return (frequency(() => place(cluster).includes(0)) * cluster.blocks.datanodes.size) / 3;
}

/** How often datanode 0 is the first location of the block. */
function readFirst(cluster: BlockManagerHarness, host = 'client'): number {
  const { blocks } = cluster;
  return frequency(
    () => blocks.locations(B, blocks.clients.locate(host, 'read'))?.storages[0]?.datanode.uuid === testDatanodeUuid(0),
  );
}

function within(value: number, low: number, high: number): void {
  assert.ok(value >= low && value <= high, `${value} is not between ${low} and ${high}`);
}

function stall(cluster: BlockManagerHarness, i: number, delayMs = 400): void {
  cluster.delaysMs.set(i, delayMs);
  cluster.heartbeat(i);
}

test('placement is weighted by free space, up to twice the average, and the read order is not', () => {
  const cluster = new BlockManagerHarness().start(20, 2).lead();
  cluster.write(B, 3, 0, 1, 2);
  const usualBytes = node(cluster, 0).remainingBytes;
  for (const [factor, low, high] of [
    [0.03, 0, 0.02],
    [0.7, 0.55, 0.85],
    [1000, 1.6, 2.1],
  ] as const) {
    cluster.heartbeat(0, usualBytes * factor);
    within(share(cluster), low, high);
    within(readFirst(cluster), 0.3, 0.37);
  }
});

for (const [cause, burden] of Object.entries({
  busy: (cluster: BlockManagerHarness) => cluster.heartbeat(0, undefined, 100),
  stalled: (cluster: BlockManagerHarness) => stall(cluster, 0),
  slow: (cluster: BlockManagerHarness) =>
    node(cluster, 0).slowPeers.record('peer', { averageMs: 50, medianMs: 1, madMs: 1, limitMs: 5 }, cluster.nowMs + 1),
})) {
  test(`a ${cause} datanode gets little work until it recovers, but locality and rack safety come first`, () => {
    const cluster = new BlockManagerHarness().start(20, 2).lead();
    cluster.write(B, 3, 0, 1, 3);
    burden(cluster);
    within(share(cluster), 0, 0.03);
    within(readFirst(cluster), 0, 0.01);
    assert.equal(readFirst(cluster, '10.0.0.2'), 1);
    assert.equal(place(cluster, { writer: cluster.blocks.clients.locate('10.0.0.0', 'write') })[0], 0);
    assert.ok(place(cluster, { favored: [node(cluster, 0)] }).includes(0));
    const excluded = node(cluster, 0).rack.datanodes.filter((datanode) => testDatanodeIndexOf(datanode) !== 0);
    assert.equal(
      frequency(() => place(cluster, { excluded }).includes(0)),
      1,
    );
    cluster.nowMs += 30_000;
    stall(cluster, 0, 0);
    within(share(cluster), 0.85, 1.15);
  });
}

test('with considerLoad=false, the load counts neither for writes nor for reads', () => {
  const cluster = new BlockManagerHarness({ considerLoadFactor: 0 }).start(20).lead();
  cluster.write(B, 3, 0, 1, 2);
  cluster.heartbeat(0, undefined, 1000);
  within(share(cluster), 0.85, 1.15);
  within(readFirst(cluster), 0.3, 0.37);
});

test('a scheduling delay that all datanodes have makes none of them slow', () => {
  const cluster = new BlockManagerHarness().start(3);
  for (const delayMs of [20, 50, 100]) for (const i of [0, 1, 2]) stall(cluster, i, delayMs);
  assert.ok([0, 1, 2].every((i) => !node(cluster, i).slowPeers.isSlow(cluster.nowMs)));
});

test("a client's rack counts for reads, writes and WebHDFS", () => {
  const cluster = new BlockManagerHarness().start(6, 3).lead();
  const { clients, topology } = cluster.blocks;
  cluster.write(B, 3, 0, 1, 2);
  topology.clientRacks = () => 'r0/';
  assert.equal(readFirst(cluster), 1);
  assert.equal(
    frequency(() => place(cluster, { writer: clients.locate('client', 'write') })[0]! % 3 === 0),
    1,
  );
  const order: number[] = [];
  cluster.leave(0);
  const isUntried = (datanode: Datanode) => !order.includes(testDatanodeIndexOf(datanode));
  while (order.length < 6)
    order.push(testDatanodeIndexOf(clients.proxyFor('10.0.0.5', [0, 2, 1].map(testDatanodeUuid), isUntried)!));
  assert.deepEqual(order, [5, 2, 1, 3, 4, 0]);
});

test('rack-fault-tolerant placement uses a rack for each replica, in writes, repairs and deletions', () => {
  const cluster = new BlockManagerHarness({ rackFaultTolerant: true }).start(9, 3).lead();
  assert.equal(
    frequency(() => new Set(place(cluster).map((i) => i % 3)).size === 3),
    1,
  );
  cluster.write(B, 3, 0, 3, 1);
  assert.equal(cluster.blocks.stats(cluster.nowMs).lowRedundancyBlocks, 1);
  const chosen = [0, 3, 1].flatMap((i) => node(cluster, i).storages);
  assert.equal(place(cluster, { chosen, replicas: 1, newBlock: false })[0]! % 3, 2);
  cluster.heartbeat(2, 1000);
  cluster.write(2, 3, 0, 3, 1, 2);
  const deleting = [0, 3, 1, 2].filter((i) => node(cluster, i).invalidates.size > 0);
  assert.deepEqual(
    deleting.map((i) => i % 3),
    [0],
  );
});

for (const placementPolicy of ['default', 'ring'] as const) {
  test(`${placementPolicy}: a placement visits few datanodes, also if a storage type is missing, rare or full`, () => {
    const cluster = new BlockManagerHarness({ placementPolicy });
    const { ARCHIVE, DISK, SSD } = StorageType;
    cluster.types.set(7, ARCHIVE);
    cluster.start(600, 3);
    const visited = new Set<Datanode>();
    for (const datanode of cluster.blocks.datanodes.all()) {
      for (const field of ['rack', 'storages', 'capacityBytes'] as const) {
        const value = datanode[field];
        Object.defineProperty(datanode, field, { get: () => visited.add(datanode) && value });
      }
    }
    const one = (type: StorageType) => ({
      policy: { ...HOT_STORAGE_POLICY, types: [type, DISK], creationFallbacks: [DISK] },
    });
    for (const [change, count] of [
      [one(SSD), 3],
      [one(ARCHIVE), 3],
      [{ replicas: 9, striped: true }, 9],
      [{ blockSizeBytes: 2 ** 50 }, 0],
    ] as const) {
      place(cluster, change);
      visited.clear();
      assert.equal(place(cluster, change).length, count);
      within(visited.size, 0, 60);
    }
    assert.ok(place(cluster, one(ARCHIVE)).includes(7));
  });
}
