import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_BLOCK_BYTES } from '../commands/range-checks.js';
import { CommandKind, type CommandMessage } from '../index.js';
import { checkCommandFieldRanges } from './index.js';

const fsync = (lastBlockLengthBytes: number): CommandMessage<typeof CommandKind.FSYNC> => ({
  ...{ path: '/f', fileId: 0, clientName: 'c' },
  lastBlockLengthBytes,
});

test('an invalid number is refused, and the message contains the allowed range', () => {
  for (const length of [-1, 0, 1, MAX_BLOCK_BYTES])
    assert.equal(checkCommandFieldRanges(CommandKind.FSYNC, fsync(length)), undefined);
  for (const length of [-2, MAX_BLOCK_BYTES + 1, 2 ** 63 - 1024, Number.NaN]) {
    const refusal = checkCommandFieldRanges(CommandKind.FSYNC, fsync(length));
    assert.equal(refusal?.code, 'HadoopIllegalArgumentException');
    assert.match(refusal.message, /^The length of the last block .* is not between -1 and 549755813888$/);
  }
});

test('blocks whose ids cannot be stored as numbers are refused', () => {
  const block = { blockId: Number.NaN, stamp: 1001, lengthBytes: 0 };
  const command = { path: '/f', fileId: 0, clientName: 'c', block };
  assert.equal(checkCommandFieldRanges(CommandKind.ABANDON_BLOCK, command)?.code, 'IOException');
});
