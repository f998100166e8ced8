import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GenerationStamp } from '@rfs/base/ids';
import * as fc from 'fast-check';
import {
  BlockManagerHarness,
  encodeTestBlockReport,
  type TestReplica,
  testDatanodeUuid,
  testStorageId,
} from '../cluster.fixture.js';
import { type FullBlockReport, ReplicaState } from '../types.js';
import { BlockReportCursor, BlockReportEntries } from './report-cursor.js';

const good = (id: number): TestReplica => ({ id, stamp: 1001, lengthBytes: 100 });

/** All entries of a report, read a few at a time. */
function entriesOf(report: FullBlockReport): object[] {
  const cursor = new BlockReportCursor(report);
  const batch = new BlockReportEntries(3);
  const { ids, stamps, lengths, states } = batch;
  const found: object[] = [];
  for (let count = cursor.read(batch, 5); count > 0; count = cursor.read(batch, 5)) {
    for (let at = 0; at < count; at++) {
      found.push({ id: ids[at], stamp: stamps[at], lengthBytes: lengths[at], state: states[at] });
    }
  }
  return found;
}

test('newer incremental reports override the entries of a full report, however its processing is sliced', async () => {
  const ids = fc.uniqueArray(fc.integer({ min: 1, max: 30 }));
  const events = fc.array(fc.record({ at: fc.nat(60), id: fc.integer({ min: 1, max: 30 }), received: fc.boolean() }));
  await fc.assert(
    fc.property(ids, ids, events, fc.integer({ min: 1, max: 9 }), (before, reported, changes, slice) => {
      const cluster = new BlockManagerHarness().start(1).lead();
      for (let id = 1; id <= 30; id++) cluster.restore(id, 1);
      for (const id of before) cluster.received(id, 1001, 100, 0);
      const model = new Set(reported);
      cluster.fullReport(0, reported.map(good), 7);
      const left = [...changes].sort((a, b) => a.at - b.at);
      for (let round = 0; round <= 61; round++) {
        while (left.length > 0 && (left[0]?.at as number) <= round) {
          const change = left.shift()!;
          cluster.incremental(0, change.received ? 'RECEIVED' : 'DELETED', good(change.id));
          if (change.received) model.add(change.id);
          else model.delete(change.id);
        }
        cluster.blocks.tick(cluster.nowMs, slice);
      }
      cluster.settle();
      const found: number[] = [];
      for (let id = 1; id <= 30; id++) if (cluster.where(id).length > 0) found.push(id);
      assert.deepEqual(
        found,
        [...model].sort((a, b) => a - b),
      );
    }),
    { numRuns: 150 },
  );
});

test('after a restart, the first full reports produce correct counters, however their processing is sliced', async () => {
  const blocks = 12;
  const sources = fc.array(fc.subarray([0, 1, 2, 3]), { minLength: blocks, maxLength: blocks });
  await fc.assert(
    fc.property(sources, fc.integer({ min: 1, max: 9 }), fc.constantFrom(0, 0.5, 1), (places, slice, threshold) => {
      const cluster = new BlockManagerHarness({ safeModeThreshold: threshold, replicationWorkMultiplier: 0 }).start(4);
      for (let id = 1; id <= blocks; id++) cluster.restore(id);
      cluster.blocks.endRebuild(1001 as GenerationStamp);
      cluster.blocks.setLeader(true, cluster.nowMs);
      for (let dn = 0; dn < 4; dn++) {
        const held = places.flatMap((on, i) => (on.includes(dn) ? [good(i + 1)] : []));
        cluster.fullReport(dn, held, 7);
        for (let i = 0; i < slice; i++) cluster.blocks.tick(cluster.nowMs, slice);
      }
      cluster.settle();
      const stats = cluster.blocks.stats(cluster.nowMs);
      const found = [stats.missingBlocks, stats.lowRedundancyBlocks, stats.excessReplicas + stats.postponedBlocks];
      const wanted = [0, 0, 0, 0, 0];
      for (const on of places) wanted[on.length]!++;
      const [none = 0, one = 0, two = 0, , four = 0] = wanted;
      assert.equal(stats.safeBlocks, places.length - none);
      if (!cluster.blocks.safeMode.on) assert.deepEqual(found, [none, one + two, four]);
    }),
    { numRuns: 200 },
  );
});

test('a second report of a storage waits for the first and corrects it', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  for (let id = 1; id <= 7; id++) cluster.restore(id, 1);
  cluster.received(7, 1001, 100, 0);
  cluster.fullReport(0, [1, 2, 3, 4].map(good));
  cluster.blocks.tick(cluster.nowMs, 2);
  cluster.fullReport(0, [2, 3].map(good));
  cluster.received(6, 1001, 100, 0);
  cluster.fullReport(0, [3, 5].map(good));
  cluster.settle();
  assert.deepEqual(
    [1, 2, 3, 4, 5, 6, 7].filter((id) => cluster.where(id).length > 0),
    [3, 5, 6],
  );
});

test('reads entries across buffers cut at any byte, and negative ids', async () => {
  const entry = fc.record({
    id: fc.oneof(fc.maxSafeNat(), fc.integer({ min: -1_000_000, max: -1 })),
    stamp: fc.integer({ min: 1000, max: 2 ** 40 }),
    lengthBytes: fc.integer({ min: 0, max: 2 ** 40 }),
    state: fc.constantFrom(ReplicaState.FINALIZED, ReplicaState.RBW, ReplicaState.RWR),
  });
  await fc.assert(
    fc.property(fc.array(entry), fc.integer({ min: 1, max: 64 }), (entries, chunkBytes) => {
      assert.deepEqual(
        entriesOf(encode(entries, chunkBytes)),
        entries.map((one) => ({ ...one })),
      );
    }),
  );
});

test('reads the old format, a list of longs', () => {
  const longs = [1, 1, 7, 100, 1001, -1, -1, -1, 8, 50, 1002, ReplicaState.RBW];
  const storage = { id: 'DS-0', type: 1, health: 'NORMAL' } as const;
  assert.deepEqual(entriesOf({ storage, entryCount: 0, buffers: [], longs }), [
    { id: 7, lengthBytes: 100, stamp: 1001, state: ReplicaState.FINALIZED },
    { id: 8, lengthBytes: 50, stamp: 1002, state: ReplicaState.RBW },
  ]);
  assert.throws(
    () => entriesOf({ storage, entryCount: 0, buffers: [], longs: [-3, 1] }),
    /a block report of -2 entries/,
  );
});

test('a malformed report fails alone, and the next one is processed', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  cluster.restore(1, 1);
  const report = { ...encode([good(1)], 100), entryCount: 5 };
  const failures: (string | undefined)[] = [];
  const context = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };
  cluster.blocks.datanodeHandler.fullReport('dn0', [report], context, cluster.nowMs, (failure) =>
    failures.push(failure?.code),
  );
  cluster.settle();
  cluster.fullReport(0, [good(1)]);
  cluster.settle();
  assert.deepEqual(failures, ['IO']);
  assert.deepEqual(cluster.where(1), [0]);
});

test('block report leases are limited in number, expire, and a report without one is refused unless its id is 0', () => {
  const cluster = new BlockManagerHarness({ maxReportLeases: 1 }).start(2).lead();
  const first = cluster.lease(0);
  assert.notEqual(first, 0);
  assert.equal(cluster.lease(1), 0);
  const send = (leaseId: number): string | undefined =>
    cluster.blocks.datanodeHandler.fullReport(
      'dn0',
      [encode([], 9)],
      { leaseId, totalRpcs: 1, currentRpc: 0 },
      cluster.nowMs,
      () => {},
    )?.code;
  assert.equal(send(first === 1 ? 2 : first - 1), 'INVALID_REPORT_LEASE');
  assert.equal(send(0), undefined);
  const again = cluster.lease(0);
  assert.equal(send(again), undefined);
  assert.equal(send(again), 'INVALID_REPORT_LEASE');
  assert.notEqual(cluster.lease(1), 0);
  cluster.nowMs += 300_000;
  assert.notEqual(cluster.lease(0), 0);
});

test('rfs datanodes have their own limit of block report leases, and retry one after another', () => {
  const cluster = new BlockManagerHarness({ maxReportLeases: 1, maxRfsReportLeases: 2 }).start(5);
  for (const i of [2, 3, 4]) cluster.register(i, { pulls: true });
  const outcomes = [0, 1, 2, 3, 4].map((i) => {
    const { fullReportLeaseId, nextHeartbeatMs } = cluster.beat(i, undefined, 0, true);
    return fullReportLeaseId === 0 ? nextHeartbeatMs : 'granted';
  });
  assert.deepEqual(outcomes, ['granted', undefined, 'granted', 100, 102]);
});

function encode(entries: readonly TestReplica[], chunkBytes: number): FullBlockReport {
  return encodeTestBlockReport('DS-0', entries, chunkBytes);
}

test('the reports of many datanodes that have lost replicas share one pass over the map', () => {
  const [datanodes, blocks] = [50, 20_000];
  const cluster = new BlockManagerHarness().start(datanodes).lead();
  for (let id = 1; id <= blocks; id++) cluster.restore(id, 1);
  for (let i = 0; i < datanodes; i++) for (const id of [1 + i, blocks - i]) cluster.received(id, 1001, 100, i);
  cluster.settle();
  for (let i = 0; i < datanodes; i++) cluster.fullReport(i, [good(1 + i)]);
  // The second report of a storage waits for the end of its first one.
  cluster.blocks.tick(cluster.nowMs, 2 * datanodes);
  cluster.fullReport(0, [good(1), good(blocks)]);
  cluster.blocks.tick(cluster.nowMs, blocks / 2);
  for (let i = 0; i < datanodes; i++) {
    assert.equal(cluster.where(1 + i).length, 1);
    assert.equal(cluster.where(blocks - i).length, i === 0 ? 1 : 0);
  }
});

test('no block report lease is granted while large reports wait in memory', () => {
  const cluster = new BlockManagerHarness().start(2);
  const large = {
    ...encodeTestBlockReport(testStorageId(0), [], 1),
    buffers: new Array<Uint8Array>(128).fill(new Uint8Array(1 << 20)),
  };
  const context = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };
  cluster.blocks.datanodeHandler.fullReport(testDatanodeUuid(0), [large], context, cluster.nowMs, assert.ifError);
  cluster.settle();
  assert.equal(cluster.lease(1), 0, 'the map is still being rebuilt');
  cluster.blocks.endRebuild(1001 as GenerationStamp);
  cluster.settle();
  assert.notEqual(cluster.lease(1), 0);
});
