import { blake3 } from '@rfs/base/checksum';
import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from '../datanodes/datanode.js';
import type { Topology } from '../datanodes/topology.js';

/**
 * The number of virtual nodes per datanode. A datanode's share of the ring deviates by about 1 / sqrt of this number.
 */
const VIRTUAL_NODES = 1024;
/** The number of 32-bit positions in one digest. */
const POSITIONS_PER_DIGEST = 8;
/** The index divides the ring into this many arcs. With 10,000 datanodes, each has about ten virtual nodes. */
const ARCS = 2 ** 20;
const ARC_LENGTH = 2 ** 32 / ARCS;

interface Neighbor {
  readonly datanode: Datanode;
  /** The distance from a block, divided by the capacity. */
  readonly distance: number;
}

/** The position of a block on the ring. */
export function hashRingPositionOf(blockId: BlockId): number {
  return digestOf(String(blockId)).getUint32(0);
}

/**
 * Consistent hashing (Karger et al., STOC 1997). Blocks and virtual nodes have 32-bit positions, from BLAKE3 of the
 * block id and of the datanode's uuid. The weights are those of the linear method (Schindelhauer and Schomaker, SPAA
 * 2005): a distance is divided by the datanode's capacity. So a datanode's distances do not depend on any other
 * datanode, and nothing is rebuilt when one joins, leaves or grows. A change of these hashes misplaces every stored
 * block.
 */
export class ConsistentHashRing {
  private readonly virtualNodes = new WeakMap<Datanode, Uint32Array>();
  private readonly topology: Topology;
  /**
   * The virtual nodes of each arc as a linked list, which ends with -1. A virtual node's number is
   * `Datanode.index * VIRTUAL_NODES` plus its rank. Only a large cluster needs this index.
   */
  private heads = new Int32Array(0);
  private readonly indexed: { readonly datanode: Datanode; readonly next: Int32Array }[] = [];
  private indexedAdditions = 0;

  constructor(topology: Topology) {
    this.topology = topology;
  }

  /** The datanodes by their weighted distance from a position, the nearest first. */
  order(position: number, datanodes: readonly Datanode[]): Datanode[] {
    return datanodes
      .map((datanode) => this.neighbor(position, datanode))
      .sort(nearestFirst)
      .map(({ datanode }) => datanode);
  }

  /** The {@link order} of all live datanodes, at a cost that depends on how many of them are consumed. */
  *walk(position: number): Generator<Datanode> {
    this.updateIndex();
    const { topology } = this;
    const seen = new Set<Datanode>();
    /** The nearest is last. */
    const found: Neighbor[] = [];
    for (let arc = arcOf(position); seen.size < topology.datanodes.length; arc++) {
      for (let node = this.heads[arc % ARCS]!; node >= 0; node = this.ownerOf(node).next[node % VIRTUAL_NODES]!) {
        const { datanode } = this.ownerOf(node);
        if (seen.has(datanode) || !topology.contains(datanode)) continue;
        seen.add(datanode);
        const neighbor = this.neighbor(position, datanode);
        found.splice(found.findLastIndex((other) => nearestFirst(neighbor, other) < 0) + 1, 0, neighbor);
      }
      const nearestUnseen = ((arc + 1) * ARC_LENGTH - position) / Math.max(1, topology.maxCapacityBytes);
      while (found.length > 0 && found.at(-1)!.distance < nearestUnseen) yield found.pop()!.datanode;
    }
    while (found.length > 0) yield found.pop()!.datanode;
  }

  /** Adds new datanodes to the index. A removed datanode stays in it until its `index` is reused. */
  updateIndex(): void {
    if (this.indexedAdditions === this.topology.additions) return;
    this.indexedAdditions = this.topology.additions;
    if (this.heads.length === 0) this.heads = new Int32Array(ARCS).fill(-1);
    for (const datanode of this.topology.datanodes) {
      const previous = this.indexed[datanode.index]?.datanode;
      if (previous === datanode) continue;
      if (previous !== undefined) this.unlink(previous);
      const next = new Int32Array(VIRTUAL_NODES);
      this.indexed[datanode.index] = { datanode, next };
      this.positions(datanode).forEach((position, rank) => {
        next[rank] = this.heads[arcOf(position)]!;
        this.heads[arcOf(position)] = datanode.index * VIRTUAL_NODES + rank;
      });
    }
  }

  private unlink(datanode: Datanode): void {
    this.positions(datanode).forEach((position, rank) => {
      const node = datanode.index * VIRTUAL_NODES + rank;
      let [links, at]: [Int32Array, number] = [this.heads, arcOf(position)];
      while (links[at] !== node) [links, at] = [this.ownerOf(links[at]!).next, links[at]! % VIRTUAL_NODES];
      links[at] = this.ownerOf(node).next[rank]!;
    });
  }

  private ownerOf(node: number) {
    return this.indexed[Math.floor(node / VIRTUAL_NODES)]!;
  }

  private neighbor(position: number, datanode: Datanode): Neighbor {
    return { datanode, distance: this.distance(position, datanode) / Math.max(1, datanode.capacityBytes) };
  }

  private positions(datanode: Datanode): Uint32Array {
    let positions = this.virtualNodes.get(datanode);
    if (positions === undefined) {
      positions = positionsOf(datanode.uuid);
      this.virtualNodes.set(datanode, positions);
    }
    return positions;
  }

  /** The clockwise distance from `key` to the next virtual node of the datanode. */
  private distance(key: number, datanode: Datanode): number {
    const positions = this.positions(datanode);
    let low = 0;
    for (let high = VIRTUAL_NODES; low < high;) {
      const middle = (low + high) >>> 1;
      if ((positions[middle] as number) < key) low = middle + 1;
      else high = middle;
    }
    return ((positions[low % VIRTUAL_NODES] as number) - key) >>> 0;
  }
}

function arcOf(position: number): number {
  return Math.floor(position / ARC_LENGTH);
}

function nearestFirst(a: Neighbor, b: Neighbor): number {
  return a.distance - b.distance || (a.datanode.uuid < b.datanode.uuid ? -1 : 1);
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
