import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandOf } from './command-line.js';
import type { SimOptions, SimReport } from './options.js';
import { runSimulation } from './simulate.js';

/** The seeds from `first` to `last`, each plus SIM_SEED_OFFSET, which the scheduled workflow draws. */
function seedRange(first: number, last: number): number[] {
  const offset = Number(process.env.SIM_SEED_OFFSET ?? 0);
  assert.ok(Number.isSafeInteger(offset) && offset >= 0, 'SIM_SEED_OFFSET must be a non-negative integer');
  return Array.from({ length: last - first + 1 }, (_, at) => offset + first + at);
}

type Variant = Omit<SimOptions, 'seed'>;

/** Runs a world that must pass. When it fails, the message has the command that repeats it. */
export async function simulateCleanly(options: SimOptions, print?: (line: string) => void): Promise<SimReport> {
  const report = await runSimulation(options, {}, print);
  assert.equal(report.violation, undefined, `${report.violation?.message}\n${commandOf(options)}`);
  return report;
}

/** How many worlds a test may need, and the distance between their seeds. */
const MAX_WORLDS = 10;
const SEED_STEP = 1000;

/**
 * Declares a test of a seed. With `counter`, it runs further seeds until one has counted that, because a world with heavy
 * faults may get nothing done.
 */
export function defineSeedTest(first: number, variant: Variant, counter?: string): void {
  test(commandOf({ ...variant, seed: first }), async () => {
    for (let at = 0; at < MAX_WORLDS; at++) {
      const { counts } = await simulateCleanly({ ...variant, seed: first + at * SEED_STEP });
      if (counter === undefined || (counts[counter] ?? 0) > 0) return;
    }
    assert.fail(`${MAX_WORLDS} runs have no ${counter}`);
  });
}

/** Declares a test for each seed from `first` to `last`. */
export function defineSimSeedTests(first: number, last: number, variant: Variant = { real: false }): void {
  for (const seed of seedRange(first, last)) defineSeedTest(seed, variant);
}

/** The variants of a cluster with modelled datanodes, each with what it must count. */
const VARIANTS: readonly [Variant, counter?: string][] = [
  [{ datanodes: 0 }],
  [{ groups: true }, 'groups written'],
  [{ workers: 2 }, 'reads by workers'],
  [{ ring: true }],
  [{ policies: true }],
  [{ remote: true }],
  [{ namenodes: 1 }],
  [{ namenodes: 2 }],
  [{ upgrades: true }],
];

/** Declares a test for each seed and each of those variants. */
export function defineSimVariantSeedTests(first: number, last: number): void {
  for (const seed of seedRange(first, last))
    for (const [variant, counter] of VARIANTS) defineSeedTest(seed, { ...variant, real: false }, counter);
}

/**
 * Declares a test for each seed, with a federation of two to five groups. Every second one has block groups, and every
 * third a remote store.
 */
export function defineFederationSeedTests(first: number, last: number, events: number): void {
  for (const seed of seedRange(first, last))
    defineSeedTest(
      seed,
      { events, nameservices: 2 + (seed % 4), groups: seed % 2 === 0, remote: seed % 3 === 0 },
      'ranges moved',
    );
}

/** Declares a test for each seed, with access policies that the root group copies to two others while clients are busy. */
export function defineFederatedPolicySeedTests(first: number, last: number, events: number): void {
  defineSimSeedTests(first, last, { events, thinkMs: 5, datanodes: 0, nameservices: 3, policies: true });
}

/** Declares a test for each seed, with backups of one to three nameservices. Every second one has a remote store. */
export function defineBackupSeedTests(first: number, last: number, events: number): void {
  for (const seed of seedRange(first, last))
    defineSeedTest(
      seed,
      { real: false, events, backups: true, nameservices: 1 + (seed % 3), remote: seed % 2 === 0 },
      'backups restored',
    );
}
