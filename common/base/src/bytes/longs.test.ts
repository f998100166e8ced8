import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader, ByteWriter, longOfNumber, MAX_LONG, MAX_QUOTA, numberOfLong } from './index.js';

const MAX = 2n ** 63n - 1n;

test("Java's largest long and the one before it survive as numbers, also in protobuf", () => {
  const writer = new ByteWriter();
  for (const long of [0n, -1n, 2n ** 53n, 2n ** 62n, MAX - 1n, MAX]) {
    const number = numberOfLong(long);
    assert.equal(longOfNumber(number), long);
    writer.reset();
    writer.varint64(number);
    const bytes = writer.take();
    assert.equal(new ByteReader(bytes).varintExact(), BigInt.asUintN(64, long));
    assert.equal(new ByteReader(bytes).varint64Signed(), number);
    if (long >= 0n) assert.equal(new ByteReader(bytes).varint64(), number);
  }
});

test('only the largest long becomes the number that means "no limit"', () => {
  const writer = new ByteWriter();
  for (const long of [MAX - 511n, MAX - 2n, MAX - 1n]) {
    assert.equal(numberOfLong(long), MAX_QUOTA);
    writer.reset();
    writer.varintExact(long);
    assert.equal(new ByteReader(writer.take()).varint64(), MAX_QUOTA);
  }
  assert.equal(numberOfLong(MAX), MAX_LONG);
});
