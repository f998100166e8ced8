import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SIM_EVENTS as EVENTS, runClusterSimulation, type SimOptions } from './index.js';

/** The seeds from `first` to `last`, each plus SIM_SEED_OFFSET, which the scheduled workflow draws. */
function seedRange(first: number, last: number): number[] {
  const offset = Number(process.env.SIM_SEED_OFFSET ?? 0);
  assert.ok(Number.isSafeInteger(offset) && offset >= 0, 'SIM_SEED_OFFSET must be a non-negative integer');
  return Array.from({ length: last - first + 1 }, (_, at) => offset + first + at);
}

/** Runs the simulator and returns the checksum of the run. When it fails, the message is the command that repeats it. */
export function simulateAndChecksum(seed: number, events: number): number {
  const report = runClusterSimulation({ seed, events });
  assert.equal(report.violation, undefined, `npm run sim -- --seed ${seed} --events ${events}`);
  return report.trace;
}

/** How many worlds a test may need, and the distance between their seeds. */
const MAX_WORLDS = 10;
const SEED_STEP = 1000;

/** Runs further seeds until one has counted something. A world with heavy faults may get nothing done. */
function simulateUntil(
  counter: 'groups' | 'workerReads' | 'movedRanges' | 'restoredBackups',
  options: SimOptions,
  flags: string,
): void {
  for (let at = 0; at < MAX_WORLDS; at++) {
    const seed = Number(options.seed) + at * SEED_STEP;
    const report = runClusterSimulation({ ...options, seed });
    assert.equal(report.violation, undefined, `npm run sim -- --seed ${seed} --events ${options.events} ${flags}`);
    if (report[counter] > 0) return;
  }
  assert.fail(`${MAX_WORLDS} runs with ${flags} have no ${counter}`);
}

/** Declares a test for each seed from `first` to `last`. */
export function defineSimSeedTests(first: number, last: number): void {
  for (const seed of seedRange(first, last)) test(`seed ${seed}`, () => void simulateAndChecksum(seed, EVENTS));
}

/** The same for runs without datanodes, which have snapshots, and for runs with block groups, worker threads, the ring, policies, a remote store, a sole namenode or a rolling upgrade. */
export function defineSimVariantSeedTests(first: number, last: number): void {
  for (const seed of seedRange(first, last)) {
    test(`seed ${seed} with snapshots`, () => {
      const { violation } = runClusterSimulation({ seed, events: EVENTS, datanodes: 0 });
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${EVENTS} --datanodes 0`);
    });

    test(`seed ${seed} with block groups`, () => {
      simulateUntil('groups', { seed, events: EVENTS, groups: true }, '--groups');
    });

    test(`seed ${seed} with worker threads`, () => {
      simulateUntil('workerReads', { seed, events: EVENTS, workers: 2 }, '--workers 2');
    });

    test(`seed ${seed} with the ring`, () => {
      const { violation } = runClusterSimulation({ seed, events: EVENTS, ring: true });
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${EVENTS} --ring`);
    });

    test(`seed ${seed} with access policies`, () => {
      const { violation } = runClusterSimulation({ seed, events: EVENTS, policies: true });
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${EVENTS} --policies`);
    });

    test(`seed ${seed} with a remote store`, () => {
      const { violation } = runClusterSimulation({ seed, events: EVENTS, remote: true });
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${EVENTS} --remote`);
    });

    for (const namenodes of [1, 2]) {
      test(`seed ${seed} with a majority of ${namenodes + 1} journal nodes`, () => {
        const { violation } = runClusterSimulation({ seed, events: EVENTS, namenodes });
        assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${EVENTS} --namenodes ${namenodes}`);
      });
    }

    test(`seed ${seed} with an upgrade`, () => {
      const { violation } = runClusterSimulation({ seed, events: EVENTS, upgrades: true });
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${EVENTS} --upgrades`);
    });
  }
}

/**
 * Declares a test for each seed, with a federation of two to five groups. Every second one has block groups, and every
 * third a remote store.
 */
export function defineFederationSeedTests(first: number, last: number, events: number): void {
  for (const seed of seedRange(first, last)) {
    const options = { seed, events, nameservices: 2 + (seed % 4), groups: seed % 2 === 0, remote: seed % 3 === 0 };
    const flags = `--nameservices ${options.nameservices}${options.groups ? ' --groups' : ''}${options.remote ? ' --remote' : ''}`;
    test(`seed ${seed} with ${options.nameservices} nameservices`, () => {
      simulateUntil('movedRanges', options, flags);
    });
  }
}

/** Declares a test for each seed, with access policies that the root group copies to two others while clients are busy. */
export function defineFederatedPolicySeedTests(first: number, last: number, events: number): void {
  for (const seed of seedRange(first, last)) {
    test(`seed ${seed} with access policies in a federation`, () => {
      const { violation } = runClusterSimulation({
        seed,
        events,
        thinkMs: 5,
        datanodes: 0,
        nameservices: 3,
        policies: true,
      });
      const flags = '--think 5 --datanodes 0 --nameservices 3 --policies';
      assert.equal(violation, undefined, `npm run sim -- --seed ${seed} --events ${events} ${flags}`);
    });
  }
}

/** Declares a test for each seed, with backups of one to three nameservices. Every second one has a remote store. */
export function defineBackupSeedTests(first: number, last: number, events: number): void {
  for (const seed of seedRange(first, last)) {
    const options = { seed, events, backups: true, nameservices: 1 + (seed % 3), remote: seed % 2 === 0 };
    const flags = `--backups --nameservices ${options.nameservices}${options.remote ? ' --remote' : ''}`;
    test(`seed ${seed} with backups`, () => {
      simulateUntil('restoredBackups', options, flags);
    });
  }
}
