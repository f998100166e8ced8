import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCipherAtOffset } from './cipher.js';

const hex = (text: string): Buffer => Buffer.from(text, 'hex');

test('the cipher gives the example of NIST SP 800-38A, F.5.1, from every position', () => {
  const [key, iv] = [hex('2b7e151628aed2a6abf7158809cf4f3c'), hex('f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff')];
  const plain = hex('6bc1bee22e409f96e93d7e117393172aae2d8a571e03ac9c9eb76fac45af8e5130c81c46a35ce411e5fbc1191a0a52ef');
  const secret = hex(
    '874d6191b620e3261bef6864990db6ce9806f66b7970fdff8617187bb9fffdff5ae4df3edbd5d35e5b4f09020db03eab',
  );
  for (let at = 0; at < plain.length; at++) {
    assert.deepEqual(
      createCipherAtOffset({ algorithm: 'aes-128-ctr', key, iv }, at)(plain.subarray(at)),
      secret.subarray(at),
    );
  }
});

test('the counter carries over all 128 bits, and wraps around', () => {
  for (const iv of [hex('0000000000000000ffffffffffffffff'), Buffer.alloc(16, 0xff)]) {
    const key = { algorithm: 'aes-256-ctr', key: new Uint8Array(32), iv };
    assert.deepEqual(
      createCipherAtOffset(key, 21)(new Uint8Array(40)),
      createCipherAtOffset(key, 0)(new Uint8Array(61)).subarray(21),
    );
  }
});
