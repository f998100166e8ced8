import { ByteWriter } from '@rfs/base/bytes';
import { BLAKE3_BYTES, blake3 } from '@rfs/base/checksum';

/**
 * The number of children per node. With chunks of 512 bytes, a node at level 1 covers 64 KiB, and one at level 2 covers
 * 8 MiB.
 */
const FANOUT = 128;
/** A leaf is the checksum of a chunk. */
const LEAF_BYTES = 4;
/** Enough for 2^35 chunks. */
export const MAX_MERKLE_LEVEL = 4;
/** The maximum number of nodes that one comparison descends into. Additional differing nodes are fetched whole. */
const MAX_DESCENTS = 256;

/** Returns the checksums of `count` chunks from `first` on; fewer or none at the end of the replica. */
export type MerkleLeafReader = (first: number, count: number) => Promise<Uint8Array>;

/** Returns the nodes at `level` whose parent has this index, one after another. Level 0 has the leaves. */
export type MerkleTree = (level: number, parent: number) => Promise<Uint8Array>;

/** The chunks from `first` (inclusive) to `end` (exclusive). */
export interface ChunkRange {
  readonly first: number;
  end: number;
}

/** The tree in which each node is the BLAKE3 digest of its children. It is not stored: each call reads its leaves. */
export function merkleTree(leaves: MerkleLeafReader): MerkleTree {
  const tree: MerkleTree = async (level, parent) => {
    if (level === 0) return leaves(parent * FANOUT, FANOUT);
    // PERF: one read for all leaves below these nodes.
    const all = level === 1 ? await leaves(parent * FANOUT ** 2, FANOUT ** 2) : undefined;
    const nodes = new ByteWriter(FANOUT * BLAKE3_BYTES);
    for (let i = 0; i < FANOUT; i++) {
      const children = all ? nodeAt(all, i, FANOUT * LEAF_BYTES) : await tree(level - 1, parent * FANOUT + i);
      if (children.length === 0) break;
      nodes.bytes(blake3(children));
    }
    return nodes.written();
  };
  return tree;
}

/**
 * The chunks of a block with `chunkCount` chunks that `mine` lacks or that differ from `theirs`, in ascending order.
 */
export async function differingChunks(mine: MerkleTree, theirs: MerkleTree, chunkCount: number): Promise<ChunkRange[]> {
  const ranges: ChunkRange[] = [];
  let descents = 0;
  const compare = async (level: number, parent: number): Promise<void> => {
    const [myNodes, theirNodes] = await Promise.all([mine(level, parent), theirs(level, parent)]);
    const nodeBytes = level === 0 ? LEAF_BYTES : BLAKE3_BYTES;
    const span = FANOUT ** level;
    for (let i = 0, first = parent * FANOUT * span; i < FANOUT && first < chunkCount; i++, first += span) {
      const node = nodeAt(myNodes, i, nodeBytes);
      if (node.length > 0 && Buffer.compare(node, nodeAt(theirNodes, i, nodeBytes)) === 0) continue;
      const last = ranges.at(-1);
      const end = Math.min(chunkCount, first + span);
      if (node.length > 0 && level > 0 && descents++ < MAX_DESCENTS) await compare(level - 1, parent * FANOUT + i);
      else if (last?.end === first) last.end = end;
      else ranges.push({ first, end });
    }
  };
  let top = 0;
  while (FANOUT ** (top + 1) < chunkCount) top++;
  await compare(top, 0);
  return ranges;
}

function nodeAt(nodes: Uint8Array, index: number, nodeBytes: number): Uint8Array {
  return nodes.subarray(index * nodeBytes, (index + 1) * nodeBytes);
}
