import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { idFromHalves, idFromText, idHigh, idLow, idToText, isId, UNREPRESENTABLE_ID } from './index.js';

/** The rule at the top of index.ts in bigint arithmetic: how a 64-bit wire value is represented in memory. */
function naive(wire: bigint): number {
  if (wire >= 0n && wire < 2n ** 53n) return Number(wire);
  const offset = wire + 2n ** 63n;
  return offset >= 0n && offset < 2n ** 53n ? Number(-offset - 1n) : UNREPRESENTABLE_ID;
}

const wireValue = fc.oneof(
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.bigInt({ min: 0n, max: 2n ** 53n }),
  fc.bigInt({ min: -(2n ** 63n), max: -(2n ** 63n) + 2n ** 53n }),
  fc.constantFrom(0n, 1n, -1n, 2n ** 32n, 2n ** 53n - 1n, 2n ** 53n, -(2n ** 63n), -(2n ** 63n) + 2n ** 53n - 1n),
);

test('every 64-bit wire id maps to its specified JavaScript number, or is marked as a foreign id', async () => {
  await fc.assert(
    fc.property(wireValue, (wire) => {
      const unsigned = BigInt.asUintN(64, wire);
      const id = idFromHalves(Number(unsigned >> 32n), Number(unsigned & 0xffffffffn));
      assert.equal(id, naive(wire));
      assert.equal(idFromText(wire.toString()), id);
      if (!isId(id)) return;
      assert.equal((BigInt(idHigh(id)) << 32n) | BigInt(idLow(id)), unsigned);
      assert.equal(idToText(id), wire.toString());
    }),
  );
});

test('every safe integer except one represents a different wire value', async () => {
  await fc.assert(
    fc.property(fc.maxSafeInteger(), (id) => {
      assert.equal(idFromHalves(idHigh(id), idLow(id)), id);
      assert.equal(idFromText(idToText(id)), id);
    }),
  );
  assert.equal(idToText(-1), '-9223372036854775808');
  assert.equal(idToText(-17), '-9223372036854775792');
});

test('text that is not a valid block id is parsed as NaN', () => {
  for (const text of ['', '-', '1.0', ' 1', '0x1', '1e3', '12345678901234567890', '-1', 'x']) {
    assert.ok(Number.isNaN(idFromText(text)), text);
  }
});
