import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import type { DatanodeCommand } from '../datanodes/commands.js';
import { ReplicaState } from '../types.js';

const B = 7 as BlockId;
const STAMP = 1001 as GenerationStamp;
const NEWER = 1002 as GenerationStamp;

const refs = [0, 1].map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));

/** The recoveries that a datanode must lead. */
function recoveries(commands: readonly DatanodeCommand[]) {
  return commands.flatMap((command) => (command.kind === 'recover' ? command.items : []));
}

test('live datanodes take turns as the primary of a block recovery, and a new leader reschedules the recovery', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.blocks.events.blockAllocated(B, STAMP, 1 as InodeId, 2, refs);
  cluster.nowMs += 1000;
  cluster.heartbeat(1);
  cluster.blocks.events.blockRecoveryStarted(B, STAMP, 0, NEWER, -1, refs, 0 as BlockId);
  const [item] = recoveries(cluster.heartbeat(1));
  assert.equal(item?.newStamp, NEWER);
  assert.equal(item?.locations.length, 2);
  assert.ok(cluster.blocks.isRecovering(B, cluster.nowMs + 89_999));
  assert.ok(!cluster.blocks.isRecovering(B, cluster.nowMs + 90_000));
  cluster.blocks.events.blockRecoveryStarted(B, STAMP, 0, (NEWER + 1) as GenerationStamp, -1, refs, 0 as BlockId);
  cluster.blocks.events.blockRecoveryStarted(B, STAMP, 0, (NEWER + 2) as GenerationStamp, -1, refs, 0 as BlockId);
  const led = [...cluster.heartbeats().values()].flatMap(recoveries);
  assert.equal(led.length, 1, 'two would disturb each other');
  assert.deepEqual(cluster.blocks.recoveriesToRepeat(cluster.nowMs), []);
  cluster.blocks.setLeader(false, cluster.nowMs);
  cluster.blocks.setLeader(true, cluster.nowMs);
  assert.deepEqual(cluster.blocks.recoveriesToRepeat(cluster.nowMs), [1]);
  assert.ok(!cluster.blocks.isRecovering(B, cluster.nowMs));
});

test('a recovery is repeated as soon as a datanode returns that it may have needed', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  const { blocks } = cluster;
  blocks.events.blockAllocated(B, STAMP, 1 as InodeId, 2, refs);
  for (let beats = 0; beats < 12; beats++) {
    cluster.advance(3000);
    cluster.heartbeat(0);
  }
  blocks.events.blockRecoveryStarted(B, STAMP, 0, NEWER, -1, refs, 0 as BlockId);
  assert.equal(recoveries(cluster.heartbeat(0)).length, 1);
  assert.deepEqual(blocks.recoveriesToRepeat(cluster.nowMs), []);
  cluster.heartbeat(1);
  cluster.advance(1000);
  assert.deepEqual(blocks.recoveriesToRepeat(cluster.nowMs), [1]);
});

/** The datanodes that a recovery of `B` queries. Datanodes 0 and 1 are its pipeline. */
function queried(cluster: BlockManagerHarness, stamp: GenerationStamp): string[] {
  cluster.blocks.events.blockRecoveryStarted(B, stamp, 100, (stamp + 1) as GenerationStamp, -1, refs, 0 as BlockId);
  const [item] = [...cluster.heartbeats().values()].flatMap(recoveries);
  return item!.locations.map(({ datanode }) => datanode.uuid).sort();
}

test('the recovery of an append without a pipeline does not query a replica that a former writer has begun', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const replica = { id: B, stamp: STAMP, lengthBytes: 100 };
  cluster.write(B, 2, 0, 1);
  cluster.blocks.events.blockReopened(B, STAMP, 100, refs);
  cluster.incremental(2, 'RECEIVING', replica);
  cluster.incremental(3, 'RECEIVING', { ...replica, state: ReplicaState.RWR });
  cluster.incremental(4, 'RECEIVED', replica);
  assert.deepEqual(queried(cluster, STAMP), [0, 1, 3, 4].map(testDatanodeUuid));
});

test('a recovery queries the copy that a writer has made for a pipeline that it has not reported yet', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  cluster.write(B, 2, 0, 1);
  cluster.blocks.events.blockReopened(B, STAMP, 100, refs);
  cluster.blocks.events.blockReopened(B, NEWER, 100, refs);
  cluster.incremental(2, 'RECEIVING', { id: B, stamp: NEWER, lengthBytes: 100 });
  assert.deepEqual(queried(cluster, NEWER), [0, 1, 2].map(testDatanodeUuid));
});
