import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataPathCommandOf } from '../commands.js';
import { runDataPathSimulation } from './simulation.js';

/** Short runs with different faults. */
const SEEDS = [9, 3, 13, 14];

for (const seed of SEEDS) {
  test(`the data path keeps its guarantees with seed ${seed}`, async () => {
    const { violation, flushes, faults } = await runDataPathSimulation(seed);
    assert.equal(violation, undefined, `${violation?.message}; ${dataPathCommandOf(seed)}`);
    assert.ok(flushes > 0 && faults > 0);
  });
}

test('one seed gives one history', async () => {
  const history = async (): Promise<unknown[]> => {
    const lines: string[] = [];
    return [await runDataPathSimulation(SEEDS[0]!, (line) => lines.push(line)), lines];
  };
  assert.deepEqual(await history(), await history());
});
