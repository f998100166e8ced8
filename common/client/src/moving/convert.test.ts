import assert from 'node:assert/strict';
import { test } from 'node:test';
import { namedPolicy, REPLICATION_POLICY, SYSTEM_POLICIES } from '@rfs/protocol/erasure-coding';
import { isConfusable } from './convert.js';

const policy = (codec: string, dataUnits: number, parityUnits: number, cellSizeBytes: number) =>
  namedPolicy({ id: 64, codec, dataUnits, parityUnits, cellSizeBytes });

test('policies are confusable when their units have the same lengths and other bytes', () => {
  const from = policy('rs', 3, 1, 4096);
  assert.ok(isConfusable(from, policy('rs', 3, 1, 8192)));
  assert.ok(isConfusable(from, policy('xor', 3, 1, 4096)));
  assert.ok(!isConfusable(from, policy('rs', 3, 2, 4096)), 'further parity units change no other unit');
  assert.ok(!isConfusable(policy('rs', 1, 2, 4096), REPLICATION_POLICY));
  const usable = SYSTEM_POLICIES.filter(({ codec }) => codec !== 'rs-legacy');
  assert.ok(usable.every((a) => usable.every((b) => !isConfusable(a, b))));
});
