import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReportBucketHashes, ReportBucketSet, reportBucketOf } from './buckets.js';

function hashesOf(...replicas: readonly [id: number, stamp: number, lengthBytes: number][]): ReportBucketHashes {
  const hashes = new ReportBucketHashes();
  for (const [id, stamp, lengthBytes] of replicas) hashes.add(0, id, stamp, lengthBytes);
  return hashes;
}

test('block report buckets and hashes have fixed values, because they are part of the wire format', () => {
  const encoded = hashesOf([2 ** 30, 1001, 2 ** 33], [-17, 2 ** 40, 5]).encode();
  assert.equal(Buffer.from(encoded).toString('hex', 0, 8), 'a6d284ed99034efc');
  assert.deepEqual(
    [1023, 2 ** 40 + 1024, -17].map((id) => reportBucketOf(id, 10)),
    [0, 1, 63],
  );
  assert.equal(ReportBucketHashes.decode(encoded.subarray(1)), undefined);
  assert.equal(ReportBucketSet.decode(encoded), undefined);
});

test('a hash depends on every bit of each field, and on which replica has which stamp', () => {
  for (let bit = 1; bit < 2 ** 53; bit *= 2) {
    for (const other of [hashesOf([bit, 0, 0]), hashesOf([0, bit, 0]), hashesOf([0, 0, bit])])
      assert.ok(other.differences(hashesOf([0, 0, 0])).has(0));
  }
  assert.ok(
    hashesOf([1, 7, 9], [2, 8, 9])
      .differences(hashesOf([1, 8, 9], [2, 7, 9]))
      .has(0),
  );
});
