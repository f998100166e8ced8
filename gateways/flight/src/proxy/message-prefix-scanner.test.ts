import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MessagePrefixScanner } from './message-prefix-scanner.js';

test('a stream is complete only at the end of a message, however it is split', () => {
  const stream = Uint8Array.of(0, 0, 0, 0, 2, 7, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 7);
  for (let end = 0; end <= stream.length; end++) {
    for (let split = 0; split <= end; split++) {
      const scanner = new MessagePrefixScanner();
      scanner.advance(stream.subarray(0, split));
      scanner.advance(stream.subarray(split, end));
      assert.equal(scanner.isWithinMessage, ![0, 7, 12, 18].includes(end), `${end} bytes, split at ${split}`);
    }
  }
});

test('only the first byte of a prefix marks a message as compressed', () => {
  const scanner = new MessagePrefixScanner();
  scanner.advance(Uint8Array.of(0, 0, 0, 0, 1, 1));
  assert.equal(scanner.hasCompressedMessage, false);
  scanner.advance(Uint8Array.of(1, 0, 0, 0, 1, 7, 0, 0, 0, 0, 0));
  assert.equal(scanner.hasCompressedMessage, true);
});
