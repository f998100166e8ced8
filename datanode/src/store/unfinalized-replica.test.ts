import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionFailure } from '@rfs/base/assert';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { UnfinalizedReplica } from './unfinalized-replica.js';
import type { Volume } from './volumes/volume.js';

const WRITER = { stop: () => Promise.resolve() };

/** With the generation stamp 1001 and 10 bytes. */
function replicaIn(state: UnfinalizedReplica['contentState']): UnfinalizedReplica {
  const volume = { storageId: 'DS-1', claimedBytes: 0, plainBytes: 0, written: new Set() } as Volume;
  const replica = new UnfinalizedReplica(7 as BlockId, 1001 as GenerationStamp, volume, state);
  replica.setLength(10);
  return replica;
}

test('a replica changes its state only as in HDFS', () => {
  assert.throws(() => replicaIn('RWR').convertToRbw(), AssertionFailure);
  assert.throws(() => replicaIn('TEMPORARY').beginRecovery(1002), AssertionFailure);
  for (const state of ['RWR', 'FINALIZED'] as const)
    assert.throws(() => replicaIn(state).take(WRITER, [], 0), AssertionFailure);
  assert.throws(() => replicaIn('FINALIZED').finalize(), AssertionFailure);
  assert.throws(() => replicaIn('RWR').reopen(false), AssertionFailure);
  const written = replicaIn('RBW');
  written.take(WRITER, [], 0);
  assert.throws(() => written.take(WRITER, [], 0), AssertionFailure);
  assert.throws(() => written.beginRecovery(1002), AssertionFailure);
});

test('stamps and recovery ids only grow, and a second recovery keeps the state before the first', () => {
  const replica = replicaIn('RWR');
  assert.throws(() => replica.restamp(1000 as GenerationStamp), AssertionFailure);
  assert.throws(() => replica.beginRecovery(1001), AssertionFailure);
  replica.beginRecovery(1003);
  assert.throws(() => replica.beginRecovery(1002), AssertionFailure);
  replica.beginRecovery(1004);
  assert.deepEqual([replica.state, replica.contentState], ['RUR', 'RWR']);
});

test('no byte is written before it was received, or acknowledged before it was written', () => {
  assert.throws(() => replicaIn('RBW').progress.advance(11), AssertionFailure);
  const { progress } = replicaIn('RBW');
  progress.receive(11);
  assert.throws(() => progress.acknowledge(11), AssertionFailure);
});
