import { blake3 } from '@rfs/base/checksum';
import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from '../datanodes/datanode.js';

/**
 * The number of virtual nodes per datanode. A datanode's share of the ring deviates by about 1 / sqrt of this number.
 */
const VIRTUAL_NODES = 1024;
/** The number of 32-bit positions in one digest. */
const POSITIONS_PER_DIGEST = 8;

/**
 * Consistent hashing (Karger et al., STOC 1997). Blocks and virtual nodes have 32-bit positions, from BLAKE3 of the
 * block id and of the datanode's uuid. The weights are those of the linear method (Schindelhauer and Schomaker, SPAA
 * 2005): a distance is divided by the datanode's capacity. So a datanode's distances do not depend on any other
 * datanode, and nothing is rebuilt when one joins, leaves or grows. A change of these hashes misplaces every stored
 * block.
 */
export class Ring {
  private readonly virtualNodes = new WeakMap<Datanode, Uint32Array>();

  /** The datanodes by their weighted distance from the block, the nearest first. */
  order(blockId: BlockId, datanodes: readonly Datanode[]): Datanode[] {
    const key = digestOf(String(blockId)).getUint32(0);
    return datanodes
      .map((datanode) => ({ datanode, distance: this.distance(key, datanode) / Math.max(1, datanode.capacityBytes) }))
      .sort((a, b) => a.distance - b.distance || (a.datanode.uuid < b.datanode.uuid ? -1 : 1))
      .map(({ datanode }) => datanode);
  }

  /** The clockwise distance from `key` to the next virtual node of the datanode. */
  private distance(key: number, datanode: Datanode): number {
    let positions = this.virtualNodes.get(datanode);
    if (positions === undefined) {
      positions = positionsOf(datanode.uuid);
      this.virtualNodes.set(datanode, positions);
    }
    let low = 0;
    for (let high = VIRTUAL_NODES; low < high; ) {
      const middle = (low + high) >>> 1;
      if ((positions[middle] as number) < key) low = middle + 1;
      else high = middle;
    }
    return ((positions[low % VIRTUAL_NODES] as number) - key) >>> 0;
  }
}

/** The ring positions of a datanode's virtual nodes, in ascending order. */
function positionsOf(uuid: string): Uint32Array {
  const positions = new Uint32Array(VIRTUAL_NODES);
  for (let first = 0; first < VIRTUAL_NODES; first += POSITIONS_PER_DIGEST) {
    const digest = digestOf(`${uuid}#${first}`);
    for (let i = 0; i < POSITIONS_PER_DIGEST; i++) positions[first + i] = digest.getUint32(4 * i);
  }
  return positions.sort();
}

function digestOf(text: string): DataView {
  const { buffer, byteOffset, byteLength } = blake3(Buffer.from(text));
  return new DataView(buffer, byteOffset, byteLength);
}
