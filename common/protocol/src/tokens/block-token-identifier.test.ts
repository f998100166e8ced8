import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AccessModeProto as Mode } from '../messages/index.js';
import { decodeBlockTokenIdentifier, encodeBlockTokenIdentifier } from './block-token-identifier.js';

test('the legacy format has the id of an internal block as it is on the wire', () => {
  // blk_-9223372036854775790
  const id = {
    expiryMs: 2e12,
    keyId: 1,
    user: '',
    poolId: '',
    blockId: -19,
    modes: [],
    storageTypes: [],
    storageIds: [],
  };
  const bytes = encodeBlockTokenIdentifier(id, { encoding: 'legacy' });
  assert.match(Buffer.from(bytes).toString('hex'), /807fffffffffffffed000000$/);
  assert.deepEqual(decodeBlockTokenIdentifier(bytes), id);
});

test("an identifier for old datanodes ends after their fields, and has the modes in Hadoop's order", () => {
  const grant = { operations: ['read'], generationStamp: 1, maxBytes: 1, realUser: undefined } as const;
  const lists = { modes: [Mode.REPLACE, Mode.COPY], storageTypes: [], storageIds: [] };
  const id = { expiryMs: 2e12, keyId: 1, user: '', poolId: '', blockId: 1, ...lists, grant };
  for (const [format, end] of [
    [{ encoding: 'legacy', fields: 'hadoop-2' }, 'COPY\x07REPLACE'],
    [{ encoding: 'legacy', fields: 'hadoop-3' }, 'COPY\x07REPLACE\0\0'],
    [{ encoding: 'protobuf', fields: 'hadoop-3' }, '\x30\x03\x30\x04'],
  ] as const) {
    assert.equal(Buffer.from(encodeBlockTokenIdentifier(id, format)).toString('latin1').slice(-end.length), end);
  }
});
