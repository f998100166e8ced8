import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { nodeDisk, PowerLost, SimulatedDisk } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { seededRandom, systemClock, systemRandom } from '@rfs/base/system';
import { RaftReplicator } from './index.js';
import {
  HARNESS_JOURNAL_DIRECTORY,
  proposeTestCommands,
  RecordingApplier,
  ReplicatorHarness,
  ResponseRecorder,
  runReplicatorUntilIdle,
  startReplicatorHarness,
} from './replicator-harness.fixture.js';

describe('a single-member Raft group', () => {
  test('a single member creates its cluster in an empty directory, but only once', () => {
    const disk = new SimulatedDisk();
    const applier = new RecordingApplier();
    const first = startReplicatorHarness(disk, applier);
    assert.equal(first.serving, true);
    assert.equal(first.replicator.leading, true);
    assert.equal(applier.identity, 'CID-test');
    assert.equal(applier.appliedIndex, 3, 'identity, membership, and the first entry of the term');
    const identity = (): Uint8Array => assert.fail('a second identity');
    const again = startReplicatorHarness(disk, new RecordingApplier(), { identity });
    assert.equal(again.serving, true);
    assert.equal(again.replicator.appliedIndex, 4);
    assert.equal(again.replicator.term, 3);
  });

  test('responds only to durable proposals, in order, with the results and indexes of the state machine', () => {
    const disk = new SimulatedDisk();
    const applier = new RecordingApplier();
    const harness = startReplicatorHarness(disk, applier);
    const responses = new ResponseRecorder();
    proposeTestCommands(harness, responses, 'a', 'b');
    while (harness.turns.run());
    assert.deepEqual(applier.commands, []);
    assert.deepEqual(responses.events, [], 'not written yet');
    disk.step();
    assert.deepEqual(responses.events, ['did a', 'did b']);
    assert.deepEqual(responses.indexes, [4, 5]);
    assert.equal(harness.replicator.waiting.count, 0);
    assert.equal(harness.replicator.waiting.waitingBytes, 0);
  });

  test('proposals of consecutive event-loop iterations are batched into one write, and those during a sync into the next', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    harness.writes.length = 0;
    const responses = new ResponseRecorder();
    proposeTestCommands(harness, responses, ...Array.from({ length: 50 }, (_, i) => `first ${i}`));
    harness.turns.run();
    proposeTestCommands(harness, responses, ...Array.from({ length: 20 }, (_, i) => `second ${i}`));
    while (harness.turns.run());
    for (let turn = 0; turn < 5; turn++) {
      proposeTestCommands(harness, responses, `turn ${turn}`, `turn ${turn} too`);
      harness.turns.run();
    }
    runReplicatorUntilIdle(disk, harness);
    assert.deepEqual(harness.writes, [70, 10]);
    assert.equal(responses.events.length, 80);
  });

  test('a single proposal does not wait for others', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    const responses = new ResponseRecorder();
    proposeTestCommands(harness, responses, 'alone');
    harness.turns.run();
    disk.step();
    assert.deepEqual(responses.events, ['did alone']);
  });

  test('when proposals never stop arriving, they are still written', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    harness.writes.length = 0;
    const responses = new ResponseRecorder();
    for (let turn = 0; turn < 20; turn++) {
      proposeTestCommands(harness, responses, `turn ${turn}`, `turn ${turn} too`);
      harness.turns.run();
    }
    runReplicatorUntilIdle(disk, harness);
    assert.deepEqual(harness.writes, [16, 24]);
    assert.equal(responses.events.length, 40);
  });

  test('a restart replays the entries that the state machine has lost, in batches of limited size', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    proposeTestCommands(harness, new ResponseRecorder(), ...Array.from({ length: 100 }, (_, i) => `c${i}`));
    runReplicatorUntilIdle(disk, harness);
    const applier = new RecordingApplier(['c0', 'c1'], 5);
    const limits = { applyCount: 10 };
    const again = startReplicatorHarness(disk, applier, { limits });
    assert.equal(again.serving, true);
    assert.deepEqual(
      applier.commands,
      Array.from({ length: 100 }, (_, i) => `c${i}`),
    );
    assert.ok(applier.batches.every((count) => count <= 10));
  });

  test('the apply loop yields to let other work run', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    proposeTestCommands(harness, new ResponseRecorder(), ...Array.from({ length: 100 }, (_, i) => `c${i}`));
    runReplicatorUntilIdle(disk, harness);
    const applier = new RecordingApplier();
    let slow: ReplicatorHarness | undefined;
    const applyBatch: RecordingApplier['applyBatch'] = (entries, results) => {
      slow!.clock.advance(6);
      applier.applyBatch(entries, results);
    };
    const limits = { applyCount: 10, applySliceMs: 10 };
    slow = new ReplicatorHarness(disk, { appliedIndex: 0 as LogIndex, congested: false, applyBatch }, { limits });
    slow.start();
    assert.equal(applier.appliedIndex, 3, 'the entries that are committed according to the journal');
    disk.runAll();
    assert.equal(applier.appliedIndex, 23, 'two batches of 6 ms at once');
    slow.turns.run();
    assert.equal(applier.appliedIndex, 43);
    runReplicatorUntilIdle(disk, slow);
    assert.equal(slow.serving, true);
  });

  test('batches start small, grow while they are quick, and shrink when they are slow', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    proposeTestCommands(harness, new ResponseRecorder(), ...Array.from({ length: 1000 }, (_, i) => `c${i}`));
    runReplicatorUntilIdle(disk, harness);
    const applier = new RecordingApplier();
    const sizes: number[] = [];
    let slow: ReplicatorHarness | undefined;
    const applyBatch: RecordingApplier['applyBatch'] = (entries, results) => {
      if (entries.length >= 32) sizes.push(entries.length);
      slow!.clock.advance(entries.length < 256 ? 1 : 11);
      applier.applyBatch(entries, results);
    };
    slow = new ReplicatorHarness(disk, { appliedIndex: 0 as LogIndex, congested: false, applyBatch }, {});
    slow.start();
    runReplicatorUntilIdle(disk, slow);
    assert.deepEqual(sizes.slice(0, 5), [32, 64, 128, 256, 128]);
  });

  test('the apply loop pauses while the state machine is congested, and continues by itself', () => {
    const disk = new SimulatedDisk();
    const applier = new RecordingApplier();
    const harness = startReplicatorHarness(disk, applier);
    const responses = new ResponseRecorder();
    applier.congested = true;
    proposeTestCommands(harness, responses, 'a', 'b');
    runReplicatorUntilIdle(disk, harness);
    harness.clock.advance(1000);
    assert.deepEqual(applier.commands, []);
    applier.congested = false;
    harness.clock.advance(1000);
    assert.deepEqual(applier.commands, ['a', 'b']);
    assert.deepEqual(responses.events, ['did a', 'did b']);
  });

  test('reads wait for everything that was committed before them, and reads of one iteration wait together', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    const responses = new ResponseRecorder();
    const outcomes: string[] = [];
    const read = (name: string): void =>
      harness.replicator.readIndex({ readable: (index) => outcomes.push(`${name} at ${index}`), refused: () => {} });
    read('first');
    runReplicatorUntilIdle(disk, harness);
    proposeTestCommands(harness, responses, 'a');
    runReplicatorUntilIdle(disk, harness);
    read('second');
    read('third');
    runReplicatorUntilIdle(disk, harness);
    assert.deepEqual(outcomes, ['first at 3', 'second at 4', 'third at 4']);
  });
});

describe('limits and failures', () => {
  test('when too many proposals wait, new ones get a retriable error', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk, new RecordingApplier(), {
      limits: { waitingCount: 3, waitingBytes: 10 },
    });
    const responses = new ResponseRecorder();
    proposeTestCommands(harness, responses, 'a', 'b', 'c', 'd');
    assert.deepEqual(
      responses.failures.map(({ code }) => code),
      ['RetriableException'],
    );
    runReplicatorUntilIdle(disk, harness);
    proposeTestCommands(harness, responses, '12345678', '123');
    assert.equal(responses.failures.length, 2);
    assert.equal(harness.refusedProposals, 2);
    runReplicatorUntilIdle(disk, harness);
    proposeTestCommands(harness, responses, 'again');
    runReplicatorUntilIdle(disk, harness);
    assert.equal(responses.events.length, 5);
  });

  test('with a full disk changes are refused, reads work, and changes continue when there is space again', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    const responses = new ResponseRecorder();
    disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'ENOSPC' : undefined));
    proposeTestCommands(harness, responses, 'a');
    runReplicatorUntilIdle(disk, harness);
    proposeTestCommands(harness, responses, 'b');
    assert.equal(responses.failures.length, 2);
    assert.match(responses.failures[0]!.message, /SafeModeException: .*is full/);
    let readable = false;
    harness.replicator.readIndex({
      readable: () => {
        readable = true;
      },
      refused: () => {},
    });
    runReplicatorUntilIdle(disk, harness);
    assert.equal(readable, true);
    disk.setFaults(undefined);
    harness.clock.advance(1000);
    runReplicatorUntilIdle(disk, harness);
    proposeTestCommands(harness, responses, 'c');
    runReplicatorUntilIdle(disk, harness);
    assert.deepEqual(responses.events, ['did c'], 'the first one was applied too, but its caller was already refused');
    assert.deepEqual(harness.fatals, []);
  });

  test('a failed sync stops the node, and waiting calls are refused', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    const responses = new ResponseRecorder();
    disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'EIO' : undefined));
    proposeTestCommands(harness, responses, 'a');
    runReplicatorUntilIdle(disk, harness);
    assert.equal(harness.fatals.length, 1);
    assert.equal(responses.failures.length, 1);
    assert.deepEqual(responses.events, []);
    proposeTestCommands(harness, responses, 'b');
    assert.equal(responses.failures.length, 2);
  });

  test('a state machine that throws stops the node', () => {
    const disk = new SimulatedDisk();
    const harness = startReplicatorHarness(disk);
    const responses = new ResponseRecorder();
    proposeTestCommands(harness, responses, 'throw', 'after');
    runReplicatorUntilIdle(disk, harness);
    assert.match(harness.fatals[0]!.message, /state machine broke/);
    assert.deepEqual(responses.events, []);
    assert.equal(responses.failures.length, 2);
  });

  test('an empty journal directory is refused if other members are configured or a state exists', () => {
    const open = (applier: RecordingApplier, alone: boolean) => () =>
      new ReplicatorHarness(new SimulatedDisk(), applier, { alone });
    assert.throws(open(new RecordingApplier(), false), StartRefused);
    assert.throws(open(new RecordingApplier([], 9), true), StartRefused);
  });

  test('a state newer than the journal is refused', () => {
    const disk = new SimulatedDisk();
    startReplicatorHarness(disk);
    assert.throws(
      () => startReplicatorHarness(disk, new RecordingApplier([], 10)),
      /holds entry 10, but the journal .* ends with 3: entries that were on disk are lost/,
    );
  });

  test('journal entries are removed once they are durable elsewhere, except for those that must be kept', () => {
    const disk = new SimulatedDisk();
    const limits = { segmentBytes: 5000, retainedBytes: 30_000 };
    const applier = new RecordingApplier();
    const harness = startReplicatorHarness(disk, applier, { limits });
    for (let i = 0; i < 100; i++) {
      proposeTestCommands(harness, new ResponseRecorder(), 'x'.repeat(400));
      runReplicatorUntilIdle(disk, harness);
    }
    const files = disk.list(HARNESS_JOURNAL_DIRECTORY).length;
    harness.replicator.compactBelow(50 as LogIndex);
    runReplicatorUntilIdle(disk, harness);
    assert.ok(disk.list(HARNESS_JOURNAL_DIRECTORY).length < files);
    assert.ok(harness.replicator.firstIndex <= 50);
    harness.replicator.compactBelow(1000 as LogIndex);
    runReplicatorUntilIdle(disk, harness);
    assert.ok(harness.replicator.journalBytes > 25_000, 'the rest is kept');
    const again = new RecordingApplier(applier.commands.slice(), applier.appliedIndex);
    assert.equal(startReplicatorHarness(disk, again, { limits }).serving, true);
  });
});

describe('power loss', () => {
  test('power loss at any disk operation: no acknowledged entry is lost, and applied entries are in the log', () => {
    for (let stopAt = 1; ; stopAt++) {
      const random = seededRandom(stopAt);
      const disk = new SimulatedDisk({ faults: ({ number }) => (number === stopAt ? 'stop' : undefined) });
      const responses = new ResponseRecorder();
      const applier = new RecordingApplier();
      let number = 0;
      try {
        const limits = { segmentBytes: 4500 };
        const harness = startReplicatorHarness(disk, applier, { limits });
        for (let i = 0; i < 20; i++) {
          for (let count = 1 + random.below(4); count > 0; count--)
            proposeTestCommands(harness, responses, `command ${++number}`);
          harness.turns.run();
          for (let steps = random.below(3); steps > 0; steps--) disk.step();
        }
        runReplicatorUntilIdle(disk, harness);
      } catch (error) {
        assert.ok(error instanceof PowerLost, String(error));
      }
      if (!disk.stopped) break;
      const found = disk.crash(random);
      // The power loss left a store of any age: from empty to everything that was applied.
      const applied = random.below(applier.appliedIndex + 1);
      const kept = applier.commands.slice(0, Math.max(0, applied - 3));
      const restarted = new RecordingApplier(kept, applied);
      const harness = startReplicatorHarness(found, restarted);
      assert.equal(harness.serving, true, `stopped at ${stopAt}`);
      const commands = restarted.commands;
      assert.ok(commands.length >= responses.events.length, `stopped at ${stopAt}: ${commands.length} commands`);
      assert.deepEqual(
        commands,
        Array.from({ length: commands.length }, (_, i) => `command ${i + 1}`),
      );
    }
  });
});

test('the replicator works end to end on a real disk', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-replicator-'));
  try {
    const run = async (applier: RecordingApplier, commands: number): Promise<void> => {
      const replicator = RaftReplicator.open({
        disk: nodeDisk,
        directory: join(directory, 'journal'),
        clock: systemClock,
        random: systemRandom(),
        defer: setImmediate,
        applier,
        observer: { journalWrote: () => {}, appliedBatch: () => {}, proposalRefused: () => {} },
        alone: true,
        identity: () => Buffer.from('CID-real'),
        fatal: (error) => assert.fail(error),
      });
      await new Promise<void>((resolve) => replicator.start(resolve));
      const responses = new ResponseRecorder();
      await new Promise<void>((resolve, reject) => {
        let left = commands;
        for (let i = 0; i < commands; i++) {
          const { applied } = responses.sink();
          replicator.propose(Buffer.from(`real ${i}`), {
            applied: (result, index) => {
              applied(result, index);
              if (--left === 0) resolve();
            },
            refused: (failure) => reject(new Error(failure.message)),
          });
        }
      });
      assert.equal(responses.events.length, commands);
      await new Promise<void>((resolve) => replicator.close(resolve));
    };
    const first = new RecordingApplier();
    await run(first, 1000);
    const second = new RecordingApplier();
    await run(second, 10);
    assert.equal(second.commands.length, 1010);
    assert.equal(second.identity, 'CID-real');
  } finally {
    rmSync(directory, { recursive: true });
  }
});
