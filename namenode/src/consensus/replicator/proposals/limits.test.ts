import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import {
  proposeTestCommands,
  RecordingApplier,
  ResponseRecorder,
  runReplicatorUntilIdle,
  startReplicatorHarness,
} from '../replicator-harness.fixture.js';

test('a batch that the state machine ends early is continued by the next one', () => {
  const disk = new SimulatedDisk();
  const applier = new RecordingApplier();
  const applyAll = applier.applyBatch.bind(applier);
  applier.applyBatch = (entries, results) => {
    results.length = 1;
    return applyAll(entries.slice(0, 1), results);
  };
  const harness = startReplicatorHarness(disk, applier);
  proposeTestCommands(harness, new ResponseRecorder(), 'a', 'b', 'c');
  runReplicatorUntilIdle(disk, harness);
  assert.deepEqual(applier.commands, ['a', 'b', 'c']);
  assert.equal(harness.replicator.waiting.count, 0);
});

test('changes are refused while the disk of the store is full', () => {
  const disk = new SimulatedDisk();
  const applier = Object.assign(new RecordingApplier(), { isDiskFull: false });
  const harness = startReplicatorHarness(disk, applier);
  for (const [command, isDiskFull] of [
    ['a', true],
    ['b', false],
  ] as const) {
    applier.isDiskFull = isDiskFull;
    proposeTestCommands(harness, new ResponseRecorder(), command);
    runReplicatorUntilIdle(disk, harness);
  }
  assert.deepEqual(applier.commands, ['b']);
});
