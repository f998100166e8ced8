import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { FutureStampReplicas } from './future-replicas.js';

test('bytes with future generation stamps are counted in total, and separately for block groups', () => {
  const future = new FutureStampReplicas({
    leader: true,
    maxStamp: 1001,
    isOwnStamp: () => true,
    isUnissued: (stamp) => stamp > 1001,
  });
  future.check(1 as BlockId, 1001, 1);
  future.check(2 as BlockId, 1002, 10);
  future.check(-1 as BlockId, 1002, 100);
  assert.deepEqual([future.bytes, future.internalBlockBytes], [110, 100]);
});
