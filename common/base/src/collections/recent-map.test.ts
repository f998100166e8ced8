import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IdToIntMap } from './id-map.js';
import { RecentMap } from './recent-map.js';

test('an entry stays for at least one generation after it was last set, and for at most two', () => {
  const recent = new RecentMap<number, number>(2, () => new IdToIntMap());
  for (const [value, key] of [1, 2, 1, 3, 4].entries()) recent.set(key, value);
  assert.deepEqual(
    [1, 2, 3, 4].map((key) => recent.get(key)),
    [2, undefined, 3, 4],
  );
});
