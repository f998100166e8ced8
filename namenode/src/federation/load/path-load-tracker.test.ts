import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exponentialDecayOver, PathLoadTracker } from './path-load-tracker.js';

const SECOND = exponentialDecayOver(1000, 2000);

test('the estimated rate of a path converges to its calls per second, and halves in each idle half-life', () => {
  const popularity = new PathLoadTracker();
  for (let second = 0; second < 40; second++) {
    popularity.record(['a', 'b'], 100);
    popularity.decay(SECOND);
  }
  assert.equal(Math.round(popularity.at(['a', 'b']).calls), 100);
  popularity.decay(exponentialDecayOver(4000, 2000));
  assert.equal(Math.round(popularity.at(['a']).calls), 25);
});

test('many files neither fill the memory nor hide a hot path, and only their calls can be spread', () => {
  const popularity = new PathLoadTracker();
  for (let call = 1; call <= 30_000; call++) {
    popularity.record(['flat', `file${call}`], 2);
    popularity.record(['flat'], 1);
    popularity.record(['x', 'y', 'hot'], 1);
    if (call % 1000 === 0) popularity.decay(SECOND);
    assert.ok(popularity.size <= 2048);
  }
  assert.deepEqual(popularity.hottest(0.05), [['flat'], ['x'], ['x', 'y'], ['x', 'y', 'hot']]);
  const rounded = (path: string[]): number[] => Object.values(popularity.at(path)).map(Math.round);
  assert.deepEqual(rounded(['flat']), [3000, 2000]);
  assert.deepEqual(rounded(['x', 'y']), [1000, 0]);
});
