import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { differingChunks, type MerkleTree, merkleTree } from './merkle-tree.js';

/** A block of 128 MB. */
const CHUNKS = 262_144;
const LEAVES = Buffer.from(seededRandom(1).bytes(4 * CHUNKS));

const treeOf = (leaves: Buffer) => merkleTree(async (first, count) => leaves.subarray(4 * first, 4 * (first + count)));

async function compare(mine: Buffer, chunks = CHUNKS) {
  let sentBytes = 0;
  const theirs: MerkleTree = async (level, parent) => {
    const nodes = await treeOf(LEAVES.subarray(0, 4 * chunks))(level, parent);
    sentBytes += nodes.length;
    return nodes;
  };
  const ranges = await differingChunks(treeOf(mine), theirs, chunks);
  return { ranges: ranges.map(({ first, end }) => `${first}-${end}`).join(), sentBytes };
}

test('a Merkle tree comparison descends only into subtrees that differ', async () => {
  assert.deepEqual(await compare(LEAVES), { ranges: '', sentBytes: 512 });
  const mine = Buffer.from(LEAVES);
  mine[4 * 200_000]! ^= 1;
  assert.deepEqual(await compare(mine), { ranges: '200000-200001', sentBytes: 5120 });
  for (const chunk of [0, 16_383, 16_384, CHUNKS - 1]) mine[4 * chunk]! ^= 1;
  assert.equal((await compare(mine)).ranges, '0-1,16383-16385,200000-200001,262143-262144');
});

test('the missing tail of a shorter replica is reported as one range, at every node boundary of the Merkle tree', async () => {
  for (const chunks of [1, 128, 129, 16_384, 16_385]) {
    for (const kept of [0, 1, 127, 128, 16_384].filter((count) => count < chunks)) {
      assert.equal((await compare(LEAVES.subarray(0, 4 * kept), chunks)).ranges, `${kept}-${chunks}`);
    }
  }
});

test('a Merkle tree comparison with a completely different replica stops early', async () => {
  const { ranges, sentBytes } = await compare(Buffer.alloc(LEAVES.length));
  assert.equal(ranges, `0-${CHUNKS}`);
  assert.ok(sentBytes < 150_000);
});
