import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BlockId, idToText } from '@rfs/base/ids';
import {
  blockGroupId,
  countNonEmptyDataBlocks,
  indexInGroup,
  internalBlockBytes,
  internalBlockId,
  isStriped,
  owningBlockId,
  spaceConsumedByBlock,
} from './block-groups.js';
import { SYSTEM_EC_POLICIES } from './policies.js';

const policy = { id: 64, name: 'RS-3-2-1k', codec: 'rs', dataUnits: 3, parityUnits: 2, cellSizeBytes: 4 };

test('groups and internal blocks have the ids that Apache HDFS gives them', () => {
  assert.equal(idToText(blockGroupId(1)), '-9223372036854775792');
  assert.equal(idToText(internalBlockId(blockGroupId(2), 4)), '-9223372036854775772');
  for (let index = 0; index < 16; index++) {
    const internalBlock = internalBlockId(blockGroupId(7), index);
    assert.deepEqual([owningBlockId(internalBlock), indexInGroup(internalBlock)], [blockGroupId(7), index]);
  }
  assert.equal(owningBlockId(1073741825 as BlockId), 1073741825);
});

test('internal block lengths match a byte-by-byte simulation of striping', () => {
  const internalLengths = [0, 0, 0];
  for (let length = 0; length < 40; length++) {
    const expected = [...internalLengths, internalLengths[0] as number, internalLengths[0] as number];
    assert.deepEqual(
      expected.map((_, index) => internalBlockBytes(policy, length, index)),
      expected,
    );
    assert.equal(
      spaceConsumedByBlock(policy, length),
      expected.reduce((sum, bytes) => sum + bytes),
    );
    assert.equal(countNonEmptyDataBlocks(policy, length), internalLengths.filter((bytes) => bytes > 0).length);
    (internalLengths[Math.floor(length / 4) % 3] as number)++;
  }
});

test('a policy is striped, and a replication factor is not', () => {
  assert.deepEqual([SYSTEM_EC_POLICIES[0]!, 3].map(isStriped), [true, false]);
});
