import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { nodeDisk, PowerLost, SimulatedDisk } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { seededRandom, systemClock, systemRandom } from '@rfs/base/system';
import { Answers, Bench, DIRECTORY, ListApplier, propose, settle, started } from './bench.fixture.js';
import { Replicator } from './index.js';

describe('a single-member Raft group', () => {
  test('a single member creates its cluster in an empty directory, but only once', () => {
    const disk = new SimulatedDisk();
    const applier = new ListApplier();
    const first = started(disk, applier);
    assert.equal(first.serving, true);
    assert.equal(first.replicator.leading, true);
    assert.equal(applier.identity, 'CID-test');
    assert.equal(applier.appliedIndex, 3, 'identity, membership, and the first entry of the term');
    const identity = (): Uint8Array => assert.fail('a second identity');
    const again = started(disk, new ListApplier(), { identity });
    assert.equal(again.serving, true);
    assert.equal(again.replicator.appliedIndex, 4);
    assert.equal(again.replicator.term, 3);
  });

  test('responds only to durable proposals, in order, with the results and indexes of the state machine', () => {
    const disk = new SimulatedDisk();
    const applier = new ListApplier();
    const bench = started(disk, applier);
    const responses = new Answers();
    propose(bench, responses, 'a', 'b');
    while (bench.turns.run());
    assert.deepEqual(applier.commands, []);
    assert.deepEqual(responses.heard, [], 'not written yet');
    disk.step();
    assert.deepEqual(responses.heard, ['did a', 'did b']);
    assert.deepEqual(responses.indexes, [4, 5]);
    assert.equal(bench.replicator.waiting.count, 0);
    assert.equal(bench.replicator.waiting.waitingBytes, 0);
  });

  test('proposals of consecutive event-loop iterations are batched into one write, and those during a sync into the next', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    bench.writes.length = 0;
    const responses = new Answers();
    propose(bench, responses, ...Array.from({ length: 50 }, (_, i) => `first ${i}`));
    bench.turns.run();
    propose(bench, responses, ...Array.from({ length: 20 }, (_, i) => `second ${i}`));
    while (bench.turns.run());
    for (let turn = 0; turn < 5; turn++) {
      propose(bench, responses, `turn ${turn}`, `turn ${turn} too`);
      bench.turns.run();
    }
    settle(disk, bench);
    assert.deepEqual(bench.writes, [70, 10]);
    assert.equal(responses.heard.length, 80);
  });

  test('a single proposal does not wait for others', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    const responses = new Answers();
    propose(bench, responses, 'alone');
    bench.turns.run();
    disk.step();
    assert.deepEqual(responses.heard, ['did alone']);
  });

  test('when proposals never stop arriving, they are still written', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    bench.writes.length = 0;
    const responses = new Answers();
    for (let turn = 0; turn < 20; turn++) {
      propose(bench, responses, `turn ${turn}`, `turn ${turn} too`);
      bench.turns.run();
    }
    settle(disk, bench);
    assert.deepEqual(bench.writes, [16, 24]);
    assert.equal(responses.heard.length, 40);
  });

  test('a restart replays the entries that the state machine has lost, in batches of limited size', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    propose(bench, new Answers(), ...Array.from({ length: 100 }, (_, i) => `c${i}`));
    settle(disk, bench);
    const applier = new ListApplier(['c0', 'c1'], 5);
    const limits = { applyCount: 10 };
    const again = started(disk, applier, { limits });
    assert.equal(again.serving, true);
    assert.deepEqual(
      applier.commands,
      Array.from({ length: 100 }, (_, i) => `c${i}`),
    );
    assert.ok(applier.batches.every((count) => count <= 10));
  });

  test('the apply loop yields to let other work run', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    propose(bench, new Answers(), ...Array.from({ length: 100 }, (_, i) => `c${i}`));
    settle(disk, bench);
    const applier = new ListApplier();
    let slow: Bench | undefined;
    const applyBatch: ListApplier['applyBatch'] = (entries, results) => {
      slow!.clock.advance(6);
      applier.applyBatch(entries, results);
    };
    const limits = { applyCount: 10, applySliceMs: 10 };
    slow = new Bench(disk, { appliedIndex: 0 as LogIndex, congested: false, applyBatch }, { limits });
    slow.start();
    assert.equal(applier.appliedIndex, 3, 'the entries that are committed according to the journal');
    disk.runAll();
    assert.equal(applier.appliedIndex, 23, 'two batches of 6 ms at once');
    slow.turns.run();
    assert.equal(applier.appliedIndex, 43);
    settle(disk, slow);
    assert.equal(slow.serving, true);
  });

  test('batches start small, grow while they are quick, and shrink when they are slow', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    propose(bench, new Answers(), ...Array.from({ length: 1000 }, (_, i) => `c${i}`));
    settle(disk, bench);
    const applier = new ListApplier();
    const sizes: number[] = [];
    let slow: Bench | undefined;
    const applyBatch: ListApplier['applyBatch'] = (entries, results) => {
      if (entries.length >= 32) sizes.push(entries.length);
      slow!.clock.advance(entries.length < 256 ? 1 : 11);
      applier.applyBatch(entries, results);
    };
    slow = new Bench(disk, { appliedIndex: 0 as LogIndex, congested: false, applyBatch }, {});
    slow.start();
    settle(disk, slow);
    assert.deepEqual(sizes.slice(0, 5), [32, 64, 128, 256, 128]);
  });

  test('the apply loop pauses while the state machine is congested, and continues by itself', () => {
    const disk = new SimulatedDisk();
    const applier = new ListApplier();
    const bench = started(disk, applier);
    const responses = new Answers();
    applier.congested = true;
    propose(bench, responses, 'a', 'b');
    settle(disk, bench);
    bench.clock.advance(1000);
    assert.deepEqual(applier.commands, []);
    applier.congested = false;
    bench.clock.advance(1000);
    assert.deepEqual(applier.commands, ['a', 'b']);
    assert.deepEqual(responses.heard, ['did a', 'did b']);
  });

  test('reads wait for everything that was committed before them, and reads of one iteration wait together', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    const responses = new Answers();
    const heard: string[] = [];
    const read = (name: string): void =>
      bench.replicator.readIndex({ readable: (index) => heard.push(`${name} at ${index}`), refused: () => {} });
    read('first');
    settle(disk, bench);
    propose(bench, responses, 'a');
    settle(disk, bench);
    read('second');
    read('third');
    settle(disk, bench);
    assert.deepEqual(heard, ['first at 3', 'second at 4', 'third at 4']);
  });
});

describe('limits and failures', () => {
  test('when too many proposals wait, new ones get a retriable error', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk, new ListApplier(), { limits: { waitingCount: 3, waitingBytes: 10 } });
    const responses = new Answers();
    propose(bench, responses, 'a', 'b', 'c', 'd');
    assert.deepEqual(
      responses.failures.map(({ code }) => code),
      ['RetriableException'],
    );
    settle(disk, bench);
    propose(bench, responses, '12345678', '123');
    assert.equal(responses.failures.length, 2);
    assert.equal(bench.refusedProposals, 2);
    settle(disk, bench);
    propose(bench, responses, 'again');
    settle(disk, bench);
    assert.equal(responses.heard.length, 5);
  });

  test('with a full disk changes are refused, reads work, and changes continue when there is space again', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    const responses = new Answers();
    disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'ENOSPC' : undefined));
    propose(bench, responses, 'a');
    settle(disk, bench);
    propose(bench, responses, 'b');
    assert.equal(responses.failures.length, 2);
    assert.match(responses.failures[0]!.message, /SafeModeException: .*is full/);
    let readable = false;
    bench.replicator.readIndex({
      readable: () => {
        readable = true;
      },
      refused: () => {},
    });
    settle(disk, bench);
    assert.equal(readable, true);
    disk.setFaults(undefined);
    bench.clock.advance(1000);
    settle(disk, bench);
    propose(bench, responses, 'c');
    settle(disk, bench);
    assert.deepEqual(responses.heard, ['did c'], 'the first one was applied too, but its caller was already refused');
    assert.deepEqual(bench.fatals, []);
  });

  test('a failed sync stops the node, and waiting calls are refused', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    const responses = new Answers();
    disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'EIO' : undefined));
    propose(bench, responses, 'a');
    settle(disk, bench);
    assert.equal(bench.fatals.length, 1);
    assert.equal(responses.failures.length, 1);
    assert.deepEqual(responses.heard, []);
    propose(bench, responses, 'b');
    assert.equal(responses.failures.length, 2);
  });

  test('a state machine that throws stops the node', () => {
    const disk = new SimulatedDisk();
    const bench = started(disk);
    const responses = new Answers();
    propose(bench, responses, 'throw', 'after');
    settle(disk, bench);
    assert.match(bench.fatals[0]!.message, /state machine broke/);
    assert.deepEqual(responses.heard, []);
    assert.equal(responses.failures.length, 2);
  });

  test('an empty journal directory is refused if other members are configured or a state exists', () => {
    const open = (applier: ListApplier, alone: boolean) => () => new Bench(new SimulatedDisk(), applier, { alone });
    assert.throws(open(new ListApplier(), false), StartRefused);
    assert.throws(open(new ListApplier([], 9), true), StartRefused);
  });

  test('a state newer than the journal is refused', () => {
    const disk = new SimulatedDisk();
    started(disk);
    assert.throws(
      () => started(disk, new ListApplier([], 10)),
      /holds entry 10, but the journal .* ends with 3: entries that were on disk are lost/,
    );
  });

  test('journal entries are removed once they are durable elsewhere, except for those that must be kept', () => {
    const disk = new SimulatedDisk();
    const limits = { segmentBytes: 5000, retainedBytes: 30_000 };
    const applier = new ListApplier();
    const bench = started(disk, applier, { limits });
    for (let i = 0; i < 100; i++) {
      propose(bench, new Answers(), 'x'.repeat(400));
      settle(disk, bench);
    }
    const files = disk.list(DIRECTORY).length;
    bench.replicator.compactBelow(50 as LogIndex);
    settle(disk, bench);
    assert.ok(disk.list(DIRECTORY).length < files);
    assert.ok(bench.replicator.firstIndex <= 50);
    bench.replicator.compactBelow(1000 as LogIndex);
    settle(disk, bench);
    assert.ok(bench.replicator.journalBytes > 25_000, 'the rest is kept');
    const again = new ListApplier(applier.commands.slice(), applier.appliedIndex);
    assert.equal(started(disk, again, { limits }).serving, true);
  });
});

describe('power loss', () => {
  test('power loss at any disk operation: no acknowledged entry is lost, and applied entries are in the log', () => {
    for (let stopAt = 1; ; stopAt++) {
      const random = seededRandom(stopAt);
      const disk = new SimulatedDisk({ faults: ({ number }) => (number === stopAt ? 'stop' : undefined) });
      const responses = new Answers();
      const applier = new ListApplier();
      let number = 0;
      try {
        const limits = { segmentBytes: 4500 };
        const bench = started(disk, applier, { limits });
        for (let i = 0; i < 20; i++) {
          for (let count = 1 + random.below(4); count > 0; count--) propose(bench, responses, `command ${++number}`);
          bench.turns.run();
          for (let steps = random.below(3); steps > 0; steps--) disk.step();
        }
        settle(disk, bench);
      } catch (error) {
        assert.ok(error instanceof PowerLost, String(error));
      }
      if (!disk.stopped) break;
      const found = disk.crash(random);
      // The power loss left a store of any age: from empty to everything that was applied.
      const applied = random.below(applier.appliedIndex + 1);
      const kept = applier.commands.slice(0, Math.max(0, applied - 3));
      const restarted = new ListApplier(kept, applied);
      const bench = started(found, restarted);
      assert.equal(bench.serving, true, `stopped at ${stopAt}`);
      const commands = restarted.commands;
      assert.ok(commands.length >= responses.heard.length, `stopped at ${stopAt}: ${commands.length} commands`);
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
    const run = async (applier: ListApplier, commands: number): Promise<void> => {
      const replicator = Replicator.open({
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
      const responses = new Answers();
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
      assert.equal(responses.heard.length, commands);
      await new Promise<void>((resolve) => replicator.close(resolve));
    };
    const first = new ListApplier();
    await run(first, 1000);
    const second = new ListApplier();
    await run(second, 10);
    assert.equal(second.commands.length, 1010);
    assert.equal(second.identity, 'CID-real');
  } finally {
    rmSync(directory, { recursive: true });
  }
});
