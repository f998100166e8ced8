import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { IssuedStamps } from '../map/issued-stamps.js';
import type { NamenodeStatus } from '../namenode-status.js';
import { FutureStampReplicas } from './future-replicas.js';

test('bytes with future generation stamps are counted in total, and separately for block groups', () => {
  const status = { leader: true } as NamenodeStatus;
  const stamps = new IssuedStamps(status);
  stamps.observe(1001);
  const future = new FutureStampReplicas({ status, stamps });
  future.check(1 as BlockId, 1001, 1);
  future.check(2 as BlockId, 1002, 10);
  future.check(-1 as BlockId, 1002, 100);
  assert.deepEqual([future.bytes, future.internalBlockBytes], [110, 100]);
});
