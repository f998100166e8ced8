import type { BlockId } from '@rfs/base/ids';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import {
  type BlockMap,
  REPLICA_CORRUPT,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
  UNUSABLE_REPLICA_MASK,
} from '../map/block-map.js';
import { StorageType } from '../types.js';

/** One storage of a datanode, as passed to another thread. */
export interface StorageVolumeInfo {
  /** "host:port" of the datanode's data port. */
  readonly datanode: string;
  readonly rack: string;
  /** "DS-<uuid>" */
  readonly storage: string;
  /** DISK, SSD, ... */
  readonly type: string;
}

/** The states of replicas, as numbers in {@link ReplicaLocations}. */
export const REPLICA_STATES = ['good', 'corrupt', 'excess', 'writing'] as const;

/** The replica locations of a set of blocks, in typed arrays that can be passed to another thread cheaply. */
export interface ReplicaLocations {
  /** The replicas of block `i` are those from `starts[i]` to `starts[i + 1]`. */
  readonly starts: Uint32Array;
  /** For each replica, the number of its volume. */
  readonly volumes: Uint32Array;
  /** For each replica, the index of its state in REPLICA_STATES. */
  readonly states: Uint8Array;
  /** For each replica of a block group, its internal block. Otherwise 0. */
  readonly blockIndices: Uint8Array;
  /** For each block, the first eight bytes of its BLAKE3 digest as two numbers; 0 and 0 when it is unknown. */
  readonly digests: Uint32Array;
  /** For each block, the generation stamp that its digest belongs to. */
  readonly stamps: Float64Array;
  /** The volumes that the receiver does not know yet, by their numbers. */
  readonly newVolumes: ReadonlyMap<number, StorageVolumeInfo>;
}

const TYPE_NAMES = new Map<number, string>(Object.entries(StorageType).map(([name, type]) => [type, name]));

/** Finds the replicas of many blocks, a limited number at a time. */
export class ReplicaLocationScan {
  private readonly map: BlockMap;
  private readonly blocks: Float64Array;
  private readonly known: Map<number, DatanodeStorageInfo>;
  private readonly starts: Uint32Array;
  private readonly digests: Uint32Array;
  private readonly stamps: Float64Array;
  private volumes = new Uint32Array(64);
  private states = new Uint8Array(64);
  private blockIndices = new Uint8Array(64);
  private readonly newVolumes = new Map<number, StorageVolumeInfo>();
  private next = 0;
  private found = 0;

  /** `known` has the volumes that the receiver of the results already knows. The scan adds new volumes to `known`. */
  constructor(map: BlockMap, blocks: Float64Array, known: Map<number, DatanodeStorageInfo>) {
    this.map = map;
    this.blocks = blocks;
    this.known = known;
    this.starts = new Uint32Array(blocks.length + 1);
    this.digests = new Uint32Array(blocks.length * 2);
    this.stamps = new Float64Array(blocks.length);
  }

  /** Looks up `budget` blocks. Returns true when there are no more. */
  step(budget: number): boolean {
    const end = Math.min(this.blocks.length, this.next + budget);
    for (; this.next < end; this.next++) this.visit(this.next);
    return end === this.blocks.length;
  }

  /** Valid when `step` has returned true. */
  get result(): ReplicaLocations {
    const { starts, digests, stamps, newVolumes, found } = this;
    return {
      starts,
      digests,
      stamps,
      newVolumes,
      volumes: this.volumes.slice(0, found),
      states: this.states.slice(0, found),
      blockIndices: this.blockIndices.slice(0, found),
    };
  }

  private visit(at: number): void {
    const { map } = this;
    const slot = map.slotOf(this.blocks[at] as BlockId);
    if (slot >= 0) {
      this.digests[2 * at] = map.fingerprintHighOf(slot);
      this.digests[2 * at + 1] = map.fingerprintLowOf(slot);
      this.stamps[at] = map.stampOf(slot);
      for (const { storage, flags, blockIndex } of map.replicasOf(slot)) this.add(storage, stateOf(flags), blockIndex);
    }
    this.starts[at + 1] = this.found;
  }

  private add(storage: DatanodeStorageInfo, state: number, blockIndex: number): void {
    const { index } = storage;
    if (this.found === this.volumes.length) {
      this.volumes = copied(this.volumes, new Uint32Array(this.found * 2));
      this.states = copied(this.states, new Uint8Array(this.found * 2));
      this.blockIndices = copied(this.blockIndices, new Uint8Array(this.found * 2));
    }
    this.volumes[this.found] = index;
    this.blockIndices[this.found] = blockIndex;
    this.states[this.found++] = state;
    if (this.known.get(index) === storage) return;
    this.known.set(index, storage);
    const { datanode, id, type } = storage;
    const volume = { datanode: datanode.name, rack: datanode.rack.path, storage: id, type: TYPE_NAMES.get(type) ?? '' };
    this.newVolumes.set(index, volume);
  }
}

function copied<T extends Uint8Array | Uint32Array>(from: T, to: T): T {
  to.set(from);
  return to;
}

function stateOf(flags: number): number {
  if ((flags & UNUSABLE_REPLICA_MASK) === 0) return 0;
  if ((flags & (REPLICA_CORRUPT | REPLICA_MISMATCHED)) !== 0) return 1;
  return (flags & REPLICA_EXCESS) !== 0 ? 2 : 3;
}
