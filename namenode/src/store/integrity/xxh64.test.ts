import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Xxh64 } from './xxh64.js';

/** The hashes of xxHash's sanity check, by length. The last is from the reference library, and makes the memory grow. */
const VECTORS = new Map([
  [0, 0xef46db3751d8e999n],
  [1, 0xe934a84adb052768n],
  [4, 0x9136a0dca57457een],
  [14, 0x8282dcc4994e35c8n],
  [222, 0xb641ae8cb691c174n],
  [200_000, 0x9241268ac8cf395an],
]);

test('XXH64 matches the published test vectors', () => {
  const xxh64 = new Xxh64();
  for (const [length, expected] of VECTORS) {
    const input = xxh64.input(length);
    let state = 2654435761n;
    for (let at = 0; at < length; at++) {
      input[at] = Number(state >> 56n);
      state = BigInt.asUintN(64, state * 11400714785074694797n);
    }
    assert.equal(BigInt.asUintN(64, xxh64.hash(length)), expected);
  }
});
