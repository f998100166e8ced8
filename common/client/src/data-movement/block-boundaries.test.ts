import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ErasureCodingPolicy,
  internalBlockBytes,
  REPLICATION_EC_POLICY,
  requiredDatanodeCount,
  SYSTEM_EC_POLICIES,
  withEcPolicyName,
} from '@rfs/protocol/erasure-coding';
import { blockLengthsAfterConversion, splitAmbiguousBlockGroups } from './block-boundaries.js';

const policy = (codec: string, dataUnits: number, parityUnits: number, cellSizeBytes: number) =>
  withEcPolicyName({ id: 64, codec, dataUnits, parityUnits, cellSizeBytes });

test('conversion to erasure coding merges blocks so that converting back restores the same block boundaries', () => {
  const replicated = { policy: REPLICATION_EC_POLICY, blockSizeBytes: 10 };
  const striped = { policy: policy('rs', 3, 2, 4), blockSizeBytes: 12 };
  const blocks = [10, 10, 10, 10, 7, 3, 10, 10, 1];
  const groups = blockLengthsAfterConversion(blocks, replicated, striped);
  assert.deepEqual(groups, [30, 17, 3, 21]);
  assert.deepEqual(blockLengthsAfterConversion(groups, striped, replicated), blocks);
});

test('block groups are split where they do not fit, and never joined', () => {
  const layout = (dataUnits: number) => ({ policy: policy('rs', dataUnits, 2, 4), blockSizeBytes: 8 });
  assert.deepEqual(blockLengthsAfterConversion([48, 30], layout(6), layout(3)), [24, 24, 24, 6]);
  assert.deepEqual(blockLengthsAfterConversion([24, 24, 6], layout(3), layout(6)), [24, 24, 6]);
});

test('no safe block lengths exist for a conversion between policies that differ only in cell size or codec', () => {
  const from = policy('rs', 3, 1, 4096);
  assert.equal(splitAmbiguousBlockGroups([99_999], from, policy('rs', 3, 1, 8192)), undefined);
  assert.equal(splitAmbiguousBlockGroups([99_999], from, policy('xor', 3, 1, 4096)), undefined);
  assert.deepEqual(splitAmbiguousBlockGroups([99_999], from, policy('rs', 3, 2, 4096)), [99_999]);
});

/** The positions in the group of the bytes of a data block. Parity is named by its policy. */
function contentOf({ name, dataUnits, cellSizeBytes }: ErasureCodingPolicy, groupBytes: number, index: number) {
  if (index >= dataUnits) return name;
  const positions = Array.from({ length: groupBytes }, (_, at) => at);
  return positions.filter((at) => Math.floor(at / cellSizeBytes) % dataUnits === index);
}

test('a reader that still uses the policy from before a conversion is served only the bytes that it expects', () => {
  const policies = SYSTEM_EC_POLICIES.filter(({ codec }) => codec !== 'rs-legacy').map((each) =>
    policy(each.codec, each.dataUnits, each.parityUnits, 2),
  );
  for (const [from, to] of policies.flatMap((a) => policies.filter((b) => b !== a).map((b) => [a, b] as const))) {
    assert.deepEqual(splitAmbiguousBlockGroups([1000], from, to), [1000], 'a group of many stripes stays whole');
    for (let length = 1; length < 100; length++) {
      const groups = splitAmbiguousBlockGroups([length], from, to)!;
      assert.equal(
        groups.reduce((sum, bytes) => sum + bytes),
        length,
      );
      for (const bytes of groups) {
        for (let index = 0; index < Math.min(requiredDatanodeCount(from), requiredDatanodeCount(to)); index++) {
          const [named, stored] = [internalBlockBytes(from, bytes, index), internalBlockBytes(to, bytes, index)];
          if (stored === 0 || (named !== stored && named !== bytes)) continue;
          assert.deepEqual(contentOf(to, bytes, index), contentOf(from, bytes, index));
        }
      }
    }
  }
});
