import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreDigestComparison } from './store-digest-comparison.js';

/** The comparison of member 1, whose digest after each of these entries is the entry's index. */
function after(...indexes: number[]): StoreDigestComparison {
  const comparison = new StoreDigestComparison([]);
  for (const index of indexes) comparison.record({ index, digest: index });
  return comparison;
}

test('different batching and lag cause no state checksum mismatch, and checksums at multiples of 1024 are kept longer', () => {
  const comparison = after(...Array.from({ length: 1000 }, (_, i) => 2 * i));
  comparison.compare(2, [{ index: 1997, digest: 0 }]);
  assert.deepEqual([comparison.comparedIndex, comparison.disputes(1, [1, 2])], [undefined, []]);
  comparison.compare(2, [{ index: 1024, digest: 1024 }]);
  assert.equal(comparison.comparedIndex, 1024);
});

test('a state mismatch between members stays unresolved until a majority agrees at that index or later', () => {
  const comparison = after(1, 2);
  const verdict = () => [comparison.isOutvoted([1, 2, 3]), comparison.disputes(1, [1, 2, 3])];
  comparison.compare(2, [{ index: 2, digest: 9 }]);
  comparison.compare(3, [{ index: 1, digest: 1 }]);
  assert.deepEqual(verdict(), [false, [2]]);
  comparison.compare(3, [{ index: 2, digest: 2 }]);
  assert.deepEqual(verdict(), [false, []]);
  comparison.compare(3, [{ index: 2, digest: 8 }]);
  assert.deepEqual(verdict(), [false, [2, 3]]);
  comparison.compare(3, [{ index: 2, digest: 9 }]);
  assert.equal(verdict()[0], true);
});

test('matching states at an older index, as after a restart, do not resolve a state mismatch', () => {
  const comparison = new StoreDigestComparison([[2, 5]]);
  comparison.record({ index: 4, digest: 4 });
  comparison.compare(2, [{ index: 4, digest: 4 }]);
  assert.deepEqual(comparison.disputes(1, [1, 2]), [2]);
});
