import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import * as fc from 'fast-check';
import { MemoryStore, VerifiedStore } from '../../store/index.js';
import { drawOldCounters } from '../counters.fixture.js';
import { NamespaceHarness, throwDefect } from '../harness.fixture.js';
import { RandomHistory } from './random-history.fixture.js';

const COMMANDS = 400;
/** How the other replicas apply a log. The first one applies single entries, caches everything and never restarts. */
const REPLAYS = [
  { maxBatch: 1, maxCachedDirectories: 1, restartsOneIn: 2 },
  { maxBatch: 8, maxCachedDirectories: 1, restartsOneIn: 20 },
  { maxBatch: 100, maxCachedDirectories: 1000, restartsOneIn: 4 },
];

/** Asserts that the results, the block events and the rows after each batch depend only on the log. */
function checkHistory(seed: number): void {
  const random = seededRandom(seed);
  const counters = drawOldCounters(random);
  const open = (maxCachedDirectories: number) => {
    const store = new VerifiedStore(new MemoryStore());
    const options = { maxCachedDirectories, hashSeed: random.uint32(), defectFound: throwDefect };
    return { store, harness: NamespaceHarness.made(options, 0o777, store).aged(counters) };
  };
  const first = open(1 << 16);
  const { log } = first.harness;
  const history = new RandomHistory(first.harness, random);
  const digests = new Map<number, number>();
  while (log.length < COMMANDS) {
    history.step();
    digests.set(log.length, first.store.digest);
  }

  for (const { maxBatch, maxCachedDirectories, restartsOneIn } of REPLAYS) {
    const { harness, store } = open(maxCachedDirectories);
    for (let from = 0; from < log.length; from = harness.log.length) {
      const to = Math.min(log.length, from + 1 + random.below(maxBatch));
      assert.deepEqual(harness.apply(log.slice(from, to)), history.results.slice(from, to));
      if (digests.has(to) && digests.get(to) !== store.digest) {
        const expected = open(1 << 16).harness;
        for (const entry of harness.log) expected.apply([entry]);
        assert.deepEqual(harness.rows(), expected.rows());
        assert.fail(`the state rows differ after ${to} commands`);
      }
      if (random.below(restartsOneIn) === 0) harness.restart();
    }
    assert.deepEqual(harness.blockEvents, first.harness.blockEvents);
  }
}

/** Declares tests with this many histories each. Their seeds follow from PROPERTY_SEED. */
export function defineDeterminismTests(testCount: number, historyCount: number): void {
  for (let part = 1; part <= testCount; part++) {
    test(`${historyCount} histories give the same state with any batches, caches, hash seeds and restarts (${part})`, async () => {
      const seeds = fc.noShrink(fc.noBias(fc.nat())).map((seed) => seed + part);
      await fc.assert(fc.property(seeds, checkHistory), { numRuns: historyCount });
    });
  }
}
