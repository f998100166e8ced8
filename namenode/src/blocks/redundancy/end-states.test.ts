import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import type { DatanodeCommand } from '../datanodes/commands.js';
import type { BlockRef } from '../types.js';

const B = 7 as BlockId;
const GS = 1001 as GenerationStamp;
const NEWER = 1002 as GenerationStamp;
const FILE = 1 as InodeId;
const PENDING_MS = 10_000;
const WHOLE = { id: B, stamp: GS, lengthBytes: 100 } as BlockRef;

const refs = (...datanodes: number[]) =>
  datanodes.map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));

function cluster(datanodes: number): BlockManagerHarness {
  return new BlockManagerHarness({ redundancyIntervalMs: 0, pendingTimeoutMs: PENDING_MS }).start(datanodes).lead();
}

/** The replicas that the datanode must delete, as "id_stamp". */
function deletions(commands: readonly DatanodeCommand[]): string[] {
  return commands.flatMap((command) =>
    command.kind === 'invalidate' ? command.blocks.map(({ id, stamp }) => `${id}_${stamp}`) : [],
  );
}

/** True when the datanode must lead a recovery. */
const hasRecoveryCommand = (commands: readonly DatanodeCommand[]): boolean =>
  commands.some(({ kind }) => kind === 'recover');

/** A client truncates the block. */
function truncate({ blocks }: BlockManagerHarness, recoveryStamp: number, ...datanodes: readonly number[]): void {
  const stamp = recoveryStamp as GenerationStamp;
  blocks.events.blockRecoveryStarted(B, GS, 100, stamp, 50, refs(...datanodes), 0 as BlockId);
}

test('a replica that was damaged before its block got a new stamp is deleted with the stamp that it has', () => {
  const bench = cluster(4);
  bench.write(B, 3, 0, 1, 2);
  bench.blocks.reportBadBlock(WHOLE, testDatanodeUuid(0), testStorageId(0));
  truncate(bench, NEWER, 1, 2);
  bench.received(B, NEWER, 50, 1, 2);
  bench.blocks.events.blockReopened(B, NEWER, 50, refs(1, 2));
  bench.blocks.events.blockCompleted(B, NEWER, 50);
  bench.received(B, NEWER, 50, 3);
  assert.deepEqual(deletions(bench.heartbeat(0)), [`${B}_${GS}`]);
  bench.incremental(0, 'DELETED', WHOLE);
  assert.equal(bench.blocks.stats(bench.nowMs).corruptReplicaBlocks, 0);
});

test('a deletion is scheduled again when its datanode does not report it, whether the replica is surplus or damaged', () => {
  const bench = cluster(5);
  bench.write(B, 3, 0, 1, 2, 3);
  bench.write(8, 3, 0, 1, 2, 4);
  bench.blocks.reportBadBlock({ ...WHOLE, id: 8 as BlockId }, testDatanodeUuid(4), testStorageId(4));
  const scheduled = () => [...bench.heartbeats().values()].flatMap(deletions).sort();
  const first = scheduled();
  assert.deepEqual(first, [`${B}_${GS}`, `8_${GS}`]);
  bench.advance(PENDING_MS / 2);
  assert.deepEqual(scheduled(), []);
  bench.advance(PENDING_MS);
  assert.deepEqual(scheduled(), first);
});

test('a leader that has lost its role for a moment requests new reports, because it deletes nothing before them', () => {
  const bench = cluster(4);
  bench.write(B, 3, 0, 1, 2);
  bench.blocks.setLeader(false, bench.nowMs);
  bench.blocks.setLeader(true, bench.nowMs);
  bench.received(B, GS, 100, 3);
  bench.settle();
  assert.equal(bench.blocks.stats(bench.nowMs).excessReplicas, 0);
  for (const i of [0, 1, 2, 3]) {
    assert.equal(bench.wantsReport(i), true);
    bench.fullReport(i, [WHOLE]);
  }
  bench.advance(1);
  assert.equal(bench.blocks.stats(bench.nowMs).excessReplicas, 1);
  assert.equal(bench.wantsReport(0), false);
});

test('a truncation continues with another datanode when the one that leads it was restarted, or is silent', () => {
  const bench = cluster(3);
  bench.write(B, 3, 0, 1, 2);
  truncate(bench, NEWER, 0, 1, 2);
  const first = [0, 1, 2].find((i) => hasRecoveryCommand(bench.heartbeat(i))) as number;
  assert.deepEqual(bench.blocks.recoveriesToRepeat(bench.nowMs), []);
  bench.register(first);
  assert.deepEqual(bench.blocks.recoveriesToRepeat(bench.nowMs), [FILE]);
  truncate(bench, NEWER + 1, 0, 1, 2);
  const second = [0, 1, 2].find((i) => hasRecoveryCommand(bench.heartbeat(i))) as number;
  assert.notEqual(second, first);
  assert.deepEqual(bench.blocks.recoveriesToRepeat(bench.nowMs), []);
  bench.silence(6000, second);
  assert.deepEqual(bench.blocks.recoveriesToRepeat(bench.nowMs), [FILE]);
});

test('a block recovery without an available primary datanode starts when one of its datanodes returns', () => {
  const bench = cluster(2);
  bench.write(B, 1, 0);
  bench.nowMs += 2 * 300_000 + 10 * 3000;
  bench.heartbeat(1);
  bench.settle();
  truncate(bench, NEWER, 0);
  assert.deepEqual(bench.blocks.recoveriesToRepeat(bench.nowMs), []);
  bench.register(0);
  bench.heartbeat(0);
  assert.deepEqual(bench.blocks.recoveriesToRepeat(bench.nowMs), []);
  assert.ok(hasRecoveryCommand(bench.heartbeat(0)));
});

test('on three datanodes, a replica that stays damaged is replaced where it is, and it is not read again and again', () => {
  const bench = cluster(3);
  bench.write(B, 3, 0, 1, 2);
  bench.blocks.reportBadBlock(WHOLE, testDatanodeUuid(0), testStorageId(0));
  let checks = 0;
  let deleted = false;
  for (let second = 0; second < 60; second++) {
    bench.advance(1000);
    const isVerifyRequested = bench.blocks.datanodes.get(testDatanodeUuid(0))!.verifies.length > 0;
    const commands = bench.heartbeats();
    if (isVerifyRequested) {
      checks++;
      bench.blocks.reportBadBlock(WHOLE, testDatanodeUuid(0), testStorageId(0));
    }
    if (deletions(commands.get(0) ?? []).length > 0) {
      assert.equal(checks, 2);
      deleted = true;
      bench.incremental(0, 'DELETED', WHOLE);
    }
    const copied = [...commands.values()].flat().some(({ kind }) => kind === 'transfer');
    if (copied) bench.received(B, GS, 100, 0);
  }
  assert.ok(deleted);
  assert.deepEqual(bench.where(B), [0, 1, 2]);
  assert.equal(bench.blocks.stats(bench.nowMs).corruptReplicaBlocks, 0);
});

test("a former leader discards clients' corruption reports, because only the leader learns that a replica is intact", () => {
  const bench = cluster(3);
  bench.write(B, 3, 0, 1, 2);
  bench.blocks.reportBadBlock(WHOLE, testDatanodeUuid(0), testStorageId(0));
  assert.deepEqual(bench.where(B), [1, 2]);
  bench.blocks.setLeader(false, bench.nowMs);
  bench.settle();
  assert.deepEqual(bench.where(B), [0, 1, 2]);
  assert.equal(bench.blocks.stats(bench.nowMs).corruptReplicaBlocks, 0);
});

test('the partial replica of a datanode that has left a pipeline counts as corrupt only if no good replica is left', () => {
  const bench = cluster(3);
  const { events } = bench.blocks;
  events.blockAllocated(B, GS, 1 as InodeId, 3, refs(0, 1, 2));
  bench.incremental(0, 'RECEIVING', { ...WHOLE, lengthBytes: 0 });
  events.blockReopened(B, NEWER, 50, refs(1, 2));
  bench.received(B, NEWER, 100, 1, 2);
  events.blockCompleted(B, NEWER, 100);
  assert.equal(bench.blocks.stats(bench.nowMs).corruptReplicaBlocks, 0);
  for (const i of [1, 2]) bench.incremental(i, 'DELETED', { ...WHOLE, stamp: NEWER });
  assert.equal(bench.blocks.stats(bench.nowMs).corruptReplicaBlocks, 1);
});
