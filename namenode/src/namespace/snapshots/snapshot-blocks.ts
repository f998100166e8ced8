import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { StorageRef } from '../block-events/events.js';
import { decodeRedundancy, encodeRedundancy } from '../inodes/redundancy.js';
import type { RowKeyBuilder } from '../rows/keys.js';
import { TablePrefix } from '../rows/keys.js';
import type { BlockRow } from '../rows/records.js';
import { decodeBlockRow, encodeBlockRow, StoredBlockState } from '../rows/records.js';
import type { SnapshotQuotaOwner } from './quota-owner.js';
import { decodeSnapshotQuotaOwner, encodeSnapshotQuotaOwner, NO_SNAPSHOT_QUOTA_OWNER } from './quota-owner.js';

/** One block that will be added to the block map. */
export interface BlockMapLoadEntry extends BlockRow {
  readonly inode: InodeId;
  readonly redundancy: Redundancy;
  /** The storages in the log for an incomplete block; null for other blocks. */
  readonly expected: readonly StorageRef[] | null;
}

/** A block that only snapshots have. */
export interface SnapshotOnlyBlock extends BlockRow {
  readonly inode: number;
  readonly redundancy: Redundancy;
  /** Which quotas count the block. */
  readonly quotaOwner: SnapshotQuotaOwner;
}

const row = new ByteWriter(64);

/**
 * Records a block that from now on only snapshots have, with the length and stamp that its replicas have on the
 * datanodes. A snapshot may show a shorter length and an earlier stamp.
 */
export function putSnapshotOnlyBlock(writer: StoreWriter, keys: RowKeyBuilder, block: SnapshotOnlyBlock): void {
  const { quotaOwner: home } = block;
  row.reset();
  row.varint64(block.inode);
  encodeRedundancy(row, block.redundancy);
  encodeBlockRow(row, block);
  if (home.directory !== 0) encodeSnapshotQuotaOwner(row, home);
  writer.put(keys.ofInode(TablePrefix.SNAPSHOT_BLOCKS, block.id), row.written());
}

/** Returns the deleted row; undefined when the block still belongs to a file, or was removed before. */
export function deleteSnapshotOnlyBlock(
  writer: StoreWriter,
  keys: RowKeyBuilder,
  block: number,
): SnapshotOnlyBlock | undefined {
  const key = keys.ofInode(TablePrefix.SNAPSHOT_BLOCKS, block);
  const value = writer.get(key);
  if (value === undefined) return undefined;
  const kept = decodeSnapshotBlock(value);
  writer.delete(key);
  return kept;
}

/** The block as its replicas are on the datanodes; undefined when no block with this id is only in snapshots. */
export function findSnapshotOnlyBlock(
  store: StoreReader,
  keys: RowKeyBuilder,
  block: number,
): BlockMapLoadEntry | undefined {
  const value = store.get(keys.ofInode(TablePrefix.SNAPSHOT_BLOCKS, block));
  return value && mapped(decodeSnapshotBlock(value));
}

/** The quota owner of a block that only snapshots have; NO_SNAPSHOT_QUOTA_OWNER for all other blocks. */
export function snapshotQuotaOwnerOfBlock(store: StoreReader, keys: RowKeyBuilder, block: number): SnapshotQuotaOwner {
  const value = store.get(keys.ofInode(TablePrefix.SNAPSHOT_BLOCKS, block));
  return value === undefined ? NO_SNAPSHOT_QUOTA_OWNER : decodeSnapshotBlock(value).quotaOwner;
}

function decodeSnapshotBlock(value: Uint8Array): SnapshotOnlyBlock {
  const reader = new ByteReader(value);
  const inode = reader.varint64();
  const redundancy = decodeRedundancy(reader);
  const block = decodeBlockRow(reader);
  const quotaOwner = reader.remaining === 0 ? NO_SNAPSHOT_QUOTA_OWNER : decodeSnapshotQuotaOwner(reader);
  return { ...block, inode, redundancy, quotaOwner };
}

function mapped({ quotaOwner: _home, ...block }: SnapshotOnlyBlock): BlockMapLoadEntry {
  const expected = block.state === StoredBlockState.COMPLETE ? null : [];
  return { ...block, inode: block.inode as InodeId, expected };
}

/** Reads all blocks that only snapshots have, a limited number at a time. */
export class SnapshotOnlyBlockScan {
  private from: Uint8Array = Uint8Array.of(TablePrefix.SNAPSHOT_BLOCKS);
  private readonly to: Uint8Array = Uint8Array.of(TablePrefix.SNAPSHOT_BLOCKS + 1);

  /** Passes up to `limit` blocks to `take`. Returns false when there are no more. */
  step(store: StoreReader, limit: number, take: (block: BlockMapLoadEntry) => void): boolean {
    const found: BlockMapLoadEntry[] = [];
    let full = false;
    store.range(this.from, this.to, (key, value) => {
      if (found.length >= limit) {
        this.from = Uint8Array.from(key);
        full = true;
        return false;
      }
      found.push(mapped(decodeSnapshotBlock(value)));
      return true;
    });
    for (const block of found) take(block);
    return full;
  }
}
