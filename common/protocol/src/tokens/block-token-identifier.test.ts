import assert from 'node:assert/strict';
import { test } from 'node:test';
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
  const bytes = encodeBlockTokenIdentifier(id, 'legacy');
  assert.match(Buffer.from(bytes).toString('hex'), /807fffffffffffffed000000$/);
  assert.deepEqual(decodeBlockTokenIdentifier(bytes), id);
});
