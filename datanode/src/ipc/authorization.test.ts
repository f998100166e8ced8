import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { BlockKeys } from '@rfs/protocol/tokens';
import { createTestAccessControl, TEST_BLOCK_KEYS } from '../transfer/access.fixture.js';
import { blockTokenAuthenticator } from './authorization.js';

test('the login with a block token ends when the token expires or its user is revoked', () => {
  const clock = new VirtualClock();
  const revoked = new Set<string>();
  const revocations = { covers: (user: string) => revoked.has(user) };
  const access = createTestAccessControl({ keys: TEST_BLOCK_KEYS, revocations }, clock, () => undefined);
  const keys = new BlockKeys(TEST_BLOCK_KEYS, { encoding: 'legacy' }, clock);
  const block = { poolId: 'BP-1', blockId: 1, generationStamp: 1 };
  const grant = { operations: ['read'], generationStamp: 1, maxBytes: 1 } as const;
  const tokens = ['ann', 'eve'].map((user) => keys.issue(user, block, grant));
  const { hasEnded } = blockTokenAuthenticator({ access });
  const ended = () => tokens.map(({ identifier }) => hasEnded(identifier));
  assert.deepEqual(ended(), [false, false]);
  revoked.add('eve');
  assert.deepEqual(ended(), [false, true]);
  clock.advance(TEST_BLOCK_KEYS.tokenLifeTime + 1);
  assert.deepEqual(ended(), [true, true]);
});
