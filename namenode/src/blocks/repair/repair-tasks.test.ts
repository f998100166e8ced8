import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeIndexOf, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import type { BlockManagerConfig } from '../config.js';
import { BlockState, ReplicaState } from '../types.js';

const MIB = 1024 * 1024;
const STAMP = 1001 as GenerationStamp;

interface Copy {
  readonly id: BlockId;
  readonly lengthBytes: number;
  readonly source: number;
  readonly targets: readonly number[];
}

/** A cluster of rfs datanodes, which list each transfer as in progress until the test ends it. */
class RepairCluster extends BlockManagerHarness {
  readonly unresponsive = new Set<number>();
  readonly cancelled: BlockId[] = [];
  private lastId = 0;

  constructor(datanodes: number, racks = 1, config: Partial<BlockManagerConfig> = {}, isRfs = true) {
    super({ minPulledCopyBytes: Number.POSITIVE_INFINITY, ...config });
    this.start(datanodes, racks);
    for (let i = 0; i < datanodes; i++) {
      this.register(i, { pulls: isRfs });
      this.repairsInProgress.set(i, new Set());
    }
    this.lead();
  }

  get stats() {
    return this.blocks.stats(this.nowMs);
  }

  add(count: number, lengthBytes: number, replication: number, ...datanodes: number[]): this {
    for (let i = 0; i < count; i++) {
      const id = ++this.lastId as BlockId;
      this.blocks.restore(id, 1 as InodeId, STAMP, lengthBytes, replication, BlockState.COMPLETE, []);
      this.received(id, STAMP, lengthBytes, ...datanodes);
    }
    return this;
  }

  /** Advances the time, and returns the transfers in the responses to the next heartbeats. */
  poll(afterMs = 3000): Copy[] {
    this.advance(afterMs);
    const copies: Copy[] = [];
    for (const [source, inProgress] of this.repairsInProgress) {
      for (const command of this.unresponsive.has(source) ? [] : this.heartbeat(source)) {
        for (const id of command.kind === 'cancelRepairs' ? command.blocks : []) {
          inProgress.delete(id);
          this.cancelled.push(id);
        }
        for (const { block, targets } of command.kind === 'transfer' ? command.items : []) {
          inProgress.add(block.id);
          copies.push({ ...block, source, targets: targets.map(({ datanode }) => testDatanodeIndexOf(datanode)) });
        }
      }
    }
    return copies;
  }

  /** Returns the transfers of the next redundancy intervals. */
  pollFor(intervals: number): Copy[] {
    return Array.from({ length: intervals }, () => this.poll()).flat();
  }

  /** Ends the transfers of each interval at once, and returns them with the number of their interval. */
  run(intervals: number, fails: (copy: Copy) => boolean): (Copy & { interval: number })[] {
    return Array.from({ length: intervals }, (_, interval) => {
      const copies = this.poll();
      for (const copy of copies) this.end([copy], fails(copy) ? 'failed' : 'completed');
      return copies.map((copy) => ({ ...copy, interval }));
    }).flat();
  }

  end(copies: readonly Copy[], outcome: 'completed' | 'failed' | 'lost' = 'completed'): void {
    for (const { id, lengthBytes, source, targets } of copies) {
      if (outcome === 'completed') this.received(id, STAMP, lengthBytes, ...targets);
      if (outcome === 'failed') this.failedRepairs.push(id);
      this.repairsInProgress.get(source)!.delete(id);
      this.heartbeat(source);
    }
  }
}

test('a datanode gets replication tasks for one full block per disk or many small ones, and no more until some are completed', () => {
  for (const [disks, lengthBytes, expected] of [
    [1, 128 * MIB, 4],
    [24, 128 * MIB, 24],
    [24, 1024 * MIB, 24],
    [24, 512, 512],
  ] as const) {
    const cluster = new RepairCluster(3);
    for (const i of [0, 1, 2]) {
      cluster.moreStorages.set(
        i,
        Array.from({ length: disks - 1 }, (_, disk) => `DS-${i}-${disk}`),
      );
      cluster.heartbeat(i);
    }
    assert.equal(cluster.add(600, lengthBytes, 3, 0, 1).poll().length, expected);
    assert.deepEqual(cluster.pollFor(10), []);
  }
});

test('completed replication tasks are replaced before the next interval, however long they have taken', () => {
  const cluster = new RepairCluster(3).add(500, 128 * MIB, 3, 0, 1);
  let copies = cluster.poll();
  assert.equal(cluster.beat(0).nextHeartbeatMs, 200);
  for (const intervals of [0, 0, 10, 10]) {
    cluster.pollFor(intervals);
    cluster.end(copies);
    copies = cluster.poll(200);
    assert.equal(copies.length, 4);
  }
});

test("a block with one replica is scheduled although other blocks have reached the datanodes' task limits", () => {
  const cluster = new RepairCluster(3).add(50, 128 * MIB, 3, 0, 1);
  cluster.poll();
  assert.deepEqual(
    cluster
      .add(1, 128 * MIB, 3, 0)
      .poll()
      .map(({ id }) => id),
    [51],
  );
});

test('a block with one replica gets a second on another rack, and only then a third', () => {
  const cluster = new RepairCluster(6, 2).add(1, MIB, 3, 0);
  const copies = cluster.pollFor(2);
  assert.deepEqual(
    copies.flatMap(({ targets }) => targets.map((target) => target % 2)),
    [1],
  );
  cluster.end(copies);
  assert.deepEqual([cluster.stats.repairRemainingBytes, cluster.poll(200).length], [MIB, 1]);
});

test('re-replication is spread over the source datanodes, and avoids unnecessary cross-rack transfers', () => {
  const copies = new RepairCluster(12, 3).add(100, MIB, 3, 0, 1).poll();
  for (const i of [0, 1]) assert.ok(copies.filter(({ source }) => source === i).length >= 40);
  assert.ok(copies.every(({ source, targets }) => targets.every((target) => target % 3 === source % 3)));
});

test('a failed re-replication is retried in the next interval, and one without an outcome after three heartbeats', () => {
  const cluster = new RepairCluster(2).add(1, MIB, 2, 0);
  cluster.end(cluster.poll(), 'failed');
  assert.deepEqual([cluster.stats.pendingReconstructionBlocks, cluster.poll(200)], [0, []]);
  const repeated = cluster.poll(2800);
  cluster.end(repeated, 'lost');
  assert.deepEqual(
    [repeated, cluster.pollFor(2), cluster.poll()].map(({ length }) => length),
    [1, 0, 1],
  );
});

test('a copy to an unresponsive target is cancelled and goes to another datanode', () => {
  const cluster = new RepairCluster(3).add(1, MIB, 2, 0);
  const target = cluster.poll()[0]!.targets[0]!;
  cluster.unresponsive.add(target);
  assert.deepEqual(
    cluster.pollFor(4).map(({ targets }) => targets),
    [[3 - target]],
  );
  assert.deepEqual(cluster.cancelled, [1]);
  assert.equal(cluster.blocks.evidence.stateOf(testStorageId(target)), 'unavailable');
});

test('re-replication waits for an unresponsive rack only until its datanodes are stale', () => {
  const cluster = new RepairCluster(3, 2);
  cluster.unresponsive.add(1);
  cluster.pollFor(3);
  assert.deepEqual(cluster.add(1, MIB, 3, 0).pollFor(6), []);
  assert.deepEqual(cluster.poll()[0]?.targets, [2]);
});

test('the replication tasks of an unresponsive source datanode are reassigned to another source', () => {
  const cluster = new RepairCluster(3).add(1, MIB, 3, 0, 1);
  const { source } = cluster.poll()[0]!;
  cluster.unresponsive.add(source);
  assert.deepEqual(
    cluster.pollFor(3).map((copy) => copy.source),
    [1 - source],
  );
});

test('a new leader cancels the tasks of the previous one before it sends its own', () => {
  const cluster = new RepairCluster(2).add(1, MIB, 2, 0);
  cluster.poll();
  for (const leads of [false, true]) cluster.blocks.setLeader(leads, cluster.nowMs);
  assert.deepEqual([cluster.poll(), cluster.cancelled], [[], [1]]);
  assert.equal(cluster.poll(200).length, 1);
});

test("HDFS's replication limits apply to Apache's datanodes, and to rfs datanodes if they are set", () => {
  const countWith = (config: Partial<BlockManagerConfig>, isRfs = true) =>
    new RepairCluster(3, 1, config, isRfs).add(100, 512, 3, 0, 1).poll().length;
  assert.equal(countWith({}), 100);
  assert.equal(countWith({}, false), 2 * 2);
  assert.equal(countWith({ maxReplicationStreams: 0 }), 0);
  assert.equal(countWith({ maxReplicationStreams: 7 }), 2 * 7);
  assert.equal(countWith({ maxReplicationStreams: 7 }, false), 3 * 2);
  assert.equal(countWith({ replicationStreamsHardLimit: 9 }), 2 * 9);
  assert.equal(countWith({ replicationWorkMultiplier: 5 }), 3 * 5);
});

test('decommissioning ends soon after the last copy, and heartbeats return to their interval', () => {
  const cluster = new RepairCluster(2).add(10, MIB, 1, 0);
  const datanode = cluster.blocks.datanodes.get(testDatanodeUuid(0))!;
  cluster.blocks.setDecommissioning(datanode, true, cluster.nowMs);
  cluster.end(cluster.poll());
  cluster.poll(1000);
  assert.equal(datanode.adminState, 'DECOMMISSIONED');
  cluster.poll();
  assert.equal(cluster.beat(0).nextHeartbeatMs, undefined);
});

test('the remaining bytes count each lacking replica until it is reported, and deletions are no progress', () => {
  const cluster = new RepairCluster(3).add(10, 2 * MIB, 2, 0);
  const progress = () => [
    cluster.stats.repairRemainingBytes / MIB,
    Math.round(cluster.stats.repairBytesPerSecond / MIB),
  ];
  const copies = cluster.poll();
  assert.deepEqual(progress(), [20, 0]);
  cluster.blocks.events.blockRemoved(copies[9]!.id);
  assert.deepEqual(progress(), [18, 0]);
  cluster.end(copies.slice(0, 6));
  assert.deepEqual(progress(), [6, 4]);
  cluster.end(copies.slice(6, 9));
  assert.deepEqual(progress(), [0, 0]);
});

test('after a failover, decommissioning ends soon after the last full report or copy of the previous leader', () => {
  for (const isReportLast of [true, false]) {
    const cluster = new RepairCluster(2).add(1, MIB, 1, 0);
    const datanode = cluster.blocks.datanodes.get(testDatanodeUuid(0))!;
    cluster.blocks.setDecommissioning(datanode, true, cluster.nowMs);
    const copies = cluster.poll();
    if (isReportLast) cluster.end(copies);
    for (const leads of [false, true]) cluster.blocks.setLeader(leads, cluster.nowMs);
    cluster.heartbeat(1);
    if (!isReportLast) cluster.fullReport(1, []);
    cluster.advance(1000);
    assert.equal(datanode.adminState, 'DECOMMISSION_INPROGRESS');
    if (isReportLast) cluster.fullReport(1, [{ ...copies[0]!, stamp: STAMP }]);
    else cluster.end(copies);
    cluster.advance(1000);
    assert.equal(datanode.adminState, 'DECOMMISSIONED');
  }
});

test('a replication target that has failed twice is avoided, unless the block needs it', () => {
  const targetsOf = (cluster: RepairCluster) => cluster.run(16, () => true).flatMap(({ targets }) => targets);
  assert.deepEqual(targetsOf(new RepairCluster(3, 2).add(1, MIB, 3, 0)), [1, 1, 2, 2, 1]);
  assert.deepEqual(targetsOf(new RepairCluster(2).add(1, MIB, 2, 0)), [1, 1, 1, 1, 1]);
});

test('a block whose copies fail backs off exponentially, up to 32 intervals', () => {
  const copies = new RepairCluster(2).add(1, MIB, 2, 0).run(100, () => true);
  assert.deepEqual(
    copies.map(({ interval }) => interval),
    [0, 1, 2, 6, 14, 30, 62, 94],
  );
});

test('an unreadable source is replaced by a farther one, also if its datanode reports no failure', () => {
  for (const isRfs of [true, false]) {
    const cluster = new RepairCluster(3, 2, { pendingTimeoutMs: 5000 }, isRfs).add(1, MIB, 3, 0, 1);
    const sources = cluster.run(10, ({ source }) => source === 0).map(({ source }) => source);
    assert.deepEqual(
      [sources, cluster.where(1)],
      [
        [0, 1],
        [0, 1, 2],
      ],
    );
  }
});

test("a block is repaired if one source is unreadable, and the target on the other's rack is unreachable", () => {
  const cluster = new RepairCluster(4, 2).add(1, MIB, 3, 0, 1);
  const copies = cluster.run(100, ({ source, targets }) => source === 0 || targets[0] === 3);
  assert.deepEqual(cluster.where(1), [0, 1, 2]);
  assert.ok(copies.length <= 4, `${copies.length} copies`);
});

test('a block gets its replica on the same rack if no copy reaches the other rack', () => {
  const cluster = new RepairCluster(80, 2).add(1, MIB, 2, 0);
  cluster.run(16, ({ targets }) => targets[0]! % 2 === 1);
  assert.equal(cluster.where(1).length, 2);
});

test('endangered blocks whose copies keep failing take no room from other blocks', () => {
  const cluster = new RepairCluster(3).add(40, 128 * MIB, 3, 0);
  cluster.run(40, () => true);
  // These retries never end, so they fill every window that they can use.
  assert.notDeepEqual(cluster.pollFor(32), []);
  assert.equal(cluster.add(30, 512, 3, 0, 1).poll().length, 30);
});

test('a block and a decommissioning datanode say what they wait for', () => {
  const cluster = new RepairCluster(2).add(1, MIB, 2, 0);
  const activity = () => cluster.blocks.inspect(1 as BlockId)?.repairActivity;
  assert.equal(activity(), 'waiting for the scheduler');
  const copies = cluster.poll();
  assert.equal(activity(), 'being copied');
  cluster.end(copies, 'failed');
  assert.equal(activity(), 'backing off after a failed copy');
  cluster.end(cluster.poll());
  assert.equal(activity(), undefined);
  const datanode = cluster.blocks.datanodes.get(testDatanodeUuid(0))!;
  cluster.blocks.setDecommissioning(datanode, true, cluster.nowMs);
  cluster.pollFor(11);
  assert.match(activity()!, /^waiting for another datanode/);
  assert.deepEqual([...datanode.leavingServiceStatus!.blocksByActivity], [[activity(), 1]]);
});

for (const [cause, firstStamp] of [
  ['its writer', STAMP],
  ['a recovery that has changed its stamp', STAMP - 1],
] as const) {
  test(`the only possible target gets a copy, although a replica was left unfinalized there by ${cause}`, () => {
    const cluster = new RepairCluster(3, 1, { pendingTimeoutMs: 10_000 });
    const id = 1 as BlockId;
    const pipeline = [0, 1, 2].map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
    cluster.blocks.events.blockAllocated(id, STAMP, 1 as InodeId, 3, pipeline);
    const reportUnfinalized = (stamp: number) =>
      cluster.fullReport(2, [{ id, stamp, lengthBytes: 50, state: ReplicaState.RBW }]);
    reportUnfinalized(firstStamp);
    cluster.settle();
    cluster.received(id, STAMP, 100, 0, 1);
    cluster.blocks.events.blockCompleted(id, STAMP, 100);
    reportUnfinalized(STAMP);
    const copies = Array.from({ length: 5 }, () => cluster.poll()).flat();
    assert.deepEqual(
      copies.map(({ targets }) => targets),
      [[2]],
    );
    cluster.received(id, STAMP, 100, 2);
    assert.deepEqual(cluster.where(id), [0, 1, 2]);
  });
}
