import assert from 'node:assert/strict';
import { constants } from 'node:os';
import { test } from 'node:test';
import { addon, addonUnavailableReason } from './addon.js';

const skip = addonUnavailableReason !== undefined && `the native addon is not loaded: ${addonUnavailableReason}`;
/** The addon without its types, which would prevent these calls. */
const untyped = addon as unknown as Record<string, (...values: unknown[]) => unknown>;
const bytes = (length: number): Uint8Array => new Uint8Array(length);

test('the addon refuses each argument of a wrong type or outside its range', { skip }, () => {
  const calls = {
    findBadChunk: [bytes(9), 4, bytes(12)],
    computeChunks: [bytes(9), 4, bytes(12)],
    readCached: [-1, bytes(1), 0],
    send: [-1, bytes(1)],
    sendFile: [-1, bytes(1), -1, 0, 1],
    seekEnd: [-1],
    accept: [-1],
    closeSocket: [-1],
    endSending: [-1],
    addressOf: [-1, 1],
    receive: [-1, bytes(1)],
    getOption: [-1, 1, 1, bytes(4)],
    setOption: [-1, 1, 1, 1],
    shutDownSocketsOf: [2 ** 31 - 1],
    controlPoller: [1, -1, 1, 1],
  };
  for (const [name, valid] of Object.entries(calls)) {
    const call = untyped[name]!;
    call(...valid);
    assert.throws(() => call(...valid.slice(0, -1)), TypeError, name);
    for (const [index, argument] of valid.entries()) {
      const refuses = (value: unknown, error: typeof TypeError): void =>
        assert.throws(() => call(...valid.with(index, value as number)), error, `argument ${index} of ${name}`);
      for (const value of [undefined, '1', {}, new Uint16Array(12)]) refuses(value, TypeError);
      if (typeof argument !== 'number') refuses(1, TypeError);
      else for (const value of [-2, 0.5, Number.NaN, 2 ** 53, Number.POSITIVE_INFINITY]) refuses(value, RangeError);
    }
  }
});

test('the addon refuses an invalid address, and pieces that are not a short list of bytes', { skip }, () => {
  assert.equal(addon!.connect('localhost', 1), -constants.errno.EINVAL);
  assert.throws(() => addon!.connect('127.0.0.1\0', 1), RangeError);
  assert.throws(() => addon!.connect('127.0.0.1', 65_536), RangeError);
  assert.throws(() => addon!.sendPieces(-1, Array<Uint8Array>(1025).fill(bytes(1))), RangeError);
  assert.throws(() => untyped.sendPieces!(-1, ['text']), TypeError);
});

test('the addon refuses checksums that are too short for the data, and writes none', { skip }, () => {
  const checksums = bytes(11);
  assert.throws(() => addon!.computeChunks(bytes(9), 4, checksums), /checksums must have 12 bytes, but has 11/);
  assert.deepEqual(checksums, bytes(11));
  assert.throws(() => addon!.findBadChunk(bytes(9), 4, checksums), RangeError);
  assert.throws(() => addon!.findBadChunk(bytes(9), 0, checksums), RangeError);
  assert.equal(addon!.findBadChunk(bytes(0), 512, bytes(0)), -1);
});
