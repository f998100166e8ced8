import { idToText } from '@rfs/base/ids';
import { REPLICA_STATES, type ReplicaLocations, type StorageVolumeInfo } from '@rfs/namenode/blocks';
import {
  Access,
  type BlockAtOffset,
  blocksOfFile,
  type Inode,
  InodeKind,
  mayAccess,
  StoredBlockState,
} from '@rfs/namenode/namespace';
import {
  countNonEmptyDataBlocks,
  type ErasureCodingPolicy,
  internalBlockBytes,
  isStriped,
} from '@rfs/protocol/erasure-coding';
import { type Column, DictionaryColumn, NumberColumn, TextColumn } from '../formats/column.js';
import { defineColumn, type ExportTableBuilder, remainingRowCapacity, type TableSource } from './table.js';

const STATES: Readonly<Record<StoredBlockState, string>> = {
  [StoredBlockState.UNDER_CONSTRUCTION]: 'writing',
  [StoredBlockState.UNDER_RECOVERY]: 'recovering',
  [StoredBlockState.COMMITTED]: 'committed',
  [StoredBlockState.COMPLETE]: 'complete',
};

/** The columns that blocks and their replicas have in common. */
class BlockColumns {
  readonly path = new TextColumn(defineColumn('path', 'text'));
  readonly position = new NumberColumn(defineColumn('position', 'integer'));
  readonly block = new NumberColumn(defineColumn('block', 'long'));
  /** The name of a block group in fsck. No JavaScript number can hold its id, so `block` has a small negative one. */
  readonly group = new DictionaryColumn(defineColumn('block_group', 'word', true));
  readonly stamp = new NumberColumn(defineColumn('stamp', 'long'));
  readonly length = new NumberColumn(defineColumn('length', 'long'));
  readonly digest = new DictionaryColumn(defineColumn('digest', 'word', true));
}

/** One row for each block of a file, in the order of the file. */
export class BlocksTable implements ExportTableBuilder {
  readonly columns: readonly Column[];
  readonly common = new BlockColumns();
  /** The policy of each row's block; undefined for a replicated one. */
  readonly policies: (ErasureCodingPolicy | undefined)[] = [];
  private readonly source: TableSource;
  /** The id of each row's block. The columns cannot tell it, because one that is not exported keeps no values. */
  private readonly ids: number[] = [];
  /** The generation stamp of each row's block; NaN when the caller may not read the file. */
  private readonly readableStamps: number[] = [];
  private readonly offset = new NumberColumn(defineColumn('offset', 'long'));
  private readonly state = new DictionaryColumn(defineColumn('state', 'word'));
  private readonly wanted = new NumberColumn(defineColumn('replication', 'integer'));
  private readonly replicas = new NumberColumn(defineColumn('replicas', 'integer'));

  constructor(source: TableSource) {
    this.source = source;
    const { path, position, block, group, stamp, length, digest } = this.common;
    this.columns = [
      ...[path, position, block, stamp, this.offset, length, this.state, this.wanted, this.replicas, digest],
      group,
    ];
  }

  room(maxTextBytes: number): number {
    return remainingRowCapacity(this.columns, maxTextBytes);
  }

  get blockIdsToLocate(): Float64Array {
    return Float64Array.from(this.ids);
  }

  add(inode: Inode): void {
    if (inode.kind !== InodeKind.FILE || inode.blockCount === 0) return;
    const { tree, walk, caller } = this.source;
    const mayRead = mayAccess(tree, caller, inode, Access.READ);
    const policy = isStriped(inode.redundancy) ? inode.redundancy : undefined;
    for (const placed of blocksOfFile(tree, inode, 0, Number.MAX_SAFE_INTEGER).blocks) {
      this.common.path.add(walk.bytes, 0, walk.end);
      this.addBlock(placed);
      this.wanted.add(
        policy ? countNonEmptyDataBlocks(policy, placed.lengthBytes) + policy.parityUnits : inode.replication,
      );
      this.ids.push(placed.id);
      this.policies.push(policy);
      this.common.group.add(this.groupAt(this.ids.length - 1));
      this.readableStamps.push(mayRead ? placed.stamp : Number.NaN);
    }
  }

  /** Good replicas count, as in `rfs fsck`. The copies of one internal block count once. */
  place(places: ReplicaLocations): void {
    const { starts, states, blockIndices } = places;
    for (let row = 0; row < this.offset.rows; row++) {
      let good = 0;
      let seen = 0;
      for (let at = starts[row] as number; at < (starts[row + 1] as number); at++) {
        const bit = this.policies[row] ? 1 << (blockIndices[at] as number) : 0;
        if (states[at] !== 0 || (seen & bit) !== 0) continue;
        seen |= bit;
        good++;
      }
      this.replicas.add(good);
      this.common.digest.add(this.digestAt(places, row));
    }
  }

  /**
   * Null unless the caller may read the file, because short content can be recovered from its digest by brute force.
   * Also null if the block has changed since the exported state.
   */
  digestAt({ digests, stamps }: ReplicaLocations, row: number): string | null {
    return stamps[row] === this.readableStamps[row] ? digestText(digests, row) : null;
  }

  groupAt(row: number): string | null {
    return this.policies[row] ? `blk_${idToText(this.ids[row] as number)}` : null;
  }

  clear(): void {
    this.ids.length = 0;
    this.policies.length = 0;
    this.readableStamps.length = 0;
    for (const each of this.columns) each.clear();
  }

  private addBlock({ id, index, stamp, offsetBytes, lengthBytes, state }: BlockAtOffset): void {
    const { common } = this;
    common.position.add(index);
    common.block.add(id);
    common.stamp.add(stamp);
    common.length.add(lengthBytes);
    this.offset.add(offsetBytes);
    this.state.add(STATES[state]);
  }
}

/** One row for each replica of a block. */
export class ReplicasTable implements ExportTableBuilder {
  readonly columns: readonly Column[];
  private readonly blocks: BlocksTable;
  private readonly common = new BlockColumns();
  private readonly datanode = new DictionaryColumn(defineColumn('datanode', 'word'));
  private readonly rack = new DictionaryColumn(defineColumn('rack', 'word'));
  private readonly volume = new DictionaryColumn(defineColumn('volume', 'word'));
  private readonly type = new DictionaryColumn(defineColumn('storage_type', 'word'));
  private readonly state = new DictionaryColumn(defineColumn('state', 'word'));
  private readonly blockIndex = new NumberColumn(defineColumn('block_index', 'integer', true));
  private readonly volumes = new Map<number, StorageVolumeInfo>();

  constructor(source: TableSource) {
    this.blocks = new BlocksTable(source);
    const { path, position, block, group, stamp, length, digest } = this.common;
    this.columns = [
      ...[path, position, block, this.datanode, this.rack, this.volume, this.type, this.state, length, stamp, digest],
      ...[group, this.blockIndex],
    ];
  }

  room(maxTextBytes: number): number {
    return this.blocks.room(maxTextBytes);
  }

  get blockIdsToLocate(): Float64Array {
    return this.blocks.blockIdsToLocate;
  }

  add(inode: Inode): void {
    this.blocks.add(inode);
  }

  place(places: ReplicaLocations): void {
    for (const [number, volume] of places.newVolumes) this.volumes.set(number, volume);
    const { path, position, block, stamp, length } = this.blocks.common;
    const { starts, volumes, states, blockIndices } = places;
    for (let row = 0; row < path.rows; row++) {
      const policy = this.blocks.policies[row];
      const group = this.blocks.groupAt(row);
      for (let at = starts[row] as number; at < (starts[row + 1] as number); at++) {
        const volume = this.volumes.get(volumes[at] as number) as StorageVolumeInfo;
        this.common.path.add(path.bytes, path.ends[row] as number, path.ends[row + 1] as number);
        this.common.position.add(position.values[row] as number);
        this.common.block.add(block.values[row] as number);
        this.common.stamp.add(stamp.values[row] as number);
        const [bytes, blockIndex] = [length.values[row] as number, blockIndices[at] as number];
        this.common.length.add(policy ? internalBlockBytes(policy, bytes, blockIndex) : bytes);
        this.common.group.add(group);
        this.blockIndex.add(policy ? blockIndex : Number.NaN);
        this.common.digest.add(this.blocks.digestAt(places, row));
        this.datanode.add(volume.datanode);
        this.rack.add(volume.rack);
        this.volume.add(volume.storage);
        this.type.add(volume.type);
        this.state.add(REPLICA_STATES[states[at] as number] as string);
      }
    }
  }

  clear(): void {
    this.blocks.clear();
    for (const each of this.columns) each.clear();
  }
}

/** The first eight bytes of the BLAKE3 digest, in hexadecimal. */
function digestText(digests: Uint32Array, row: number): string | null {
  const high = digests[2 * row] as number;
  const low = digests[2 * row + 1] as number;
  if (high === 0 && low === 0) return null;
  return high.toString(16).padStart(8, '0') + low.toString(16).padStart(8, '0');
}
