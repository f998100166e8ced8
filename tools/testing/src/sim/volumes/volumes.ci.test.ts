import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STARTS_TO_FIND_VOLUME_BUG, VOLUME_BUGS } from './volume-bugs.js';
import { runVolumeSimulation } from './volume-simulation.js';

const SEEDS = 5;
const STARTS = 60;

test('a datanode loses no replica, whatever an operator does with its directories', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violation } = await runVolumeSimulation(seed, STARTS);
    assert.equal(violation, undefined, `${violation?.message}; npm run sim -- --starts ${STARTS} --seed ${seed}`);
  }
});

for (const { name, checks, bugHooks } of VOLUME_BUGS) {
  test(`a planted bug is found: ${name}`, async () => {
    const { violation } = await runVolumeSimulation(1, STARTS_TO_FIND_VOLUME_BUG, bugHooks);
    assert.ok(violation !== undefined && checks.includes(violation.check), violation?.message ?? 'nothing was found');
    assert.deepEqual(
      (await runVolumeSimulation(1, STARTS_TO_FIND_VOLUME_BUG, bugHooks)).violation,
      violation,
      'a run repeats',
    );
  });
}
