import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { StorageRef } from '../block-events/events.js';
import { decodeRedundancy, encodeRedundancy } from '../inodes/redundancy.js';
import type { Keys } from '../rows/keys.js';
import { Table } from '../rows/keys.js';
import type { BlockRow } from '../rows/records.js';
import { BlockState, decodeBlock, encodeBlock } from '../rows/records.js';
import type { QuotaOwner } from './quota-owner.js';
import { decodeQuotaOwner, encodeQuotaOwner, NO_QUOTA_OWNER } from './quota-owner.js';

/** One block that will be added to the block map. */
export interface MappedBlock extends BlockRow {
  readonly inode: InodeId;
  readonly redundancy: Redundancy;
  /** The storages in the log for an incomplete block; null for other blocks. */
  readonly expected: readonly StorageRef[] | null;
}

/** A block that only snapshots have. */
export interface SnapshotBlock extends BlockRow {
  readonly inode: number;
  readonly redundancy: Redundancy;
  /** Which quotas count the block. */
  readonly quotaOwner: QuotaOwner;
}

const row = new ByteWriter(64);

/**
 * Records a block that from now on only snapshots have, with the length and stamp that its replicas have on the
 * datanodes. A snapshot may show a shorter length and an earlier stamp.
 */
export function putSnapshotBlock(writer: StoreWriter, keys: Keys, block: SnapshotBlock): void {
  const { quotaOwner: home } = block;
  row.reset();
  row.varint64(block.inode);
  encodeRedundancy(row, block.redundancy);
  encodeBlock(row, block);
  if (home.directory !== 0) encodeQuotaOwner(row, home);
  writer.put(keys.ofInode(Table.SNAPSHOT_BLOCKS, block.id), row.written());
}

/** Returns the deleted row; undefined when the block still belongs to a file, or was removed before. */
export function deleteSnapshotBlock(writer: StoreWriter, keys: Keys, block: number): SnapshotBlock | undefined {
  const key = keys.ofInode(Table.SNAPSHOT_BLOCKS, block);
  const value = writer.get(key);
  if (value === undefined) return undefined;
  const kept = decodeSnapshotBlock(value);
  writer.delete(key);
  return kept;
}

/** The block as its replicas are on the datanodes; undefined when no block with this id is only in snapshots. */
export function findSnapshotBlock(store: StoreReader, keys: Keys, block: number): MappedBlock | undefined {
  const value = store.get(keys.ofInode(Table.SNAPSHOT_BLOCKS, block));
  return value && mapped(decodeSnapshotBlock(value));
}

/** The quota owner of a block that only snapshots have; NO_QUOTA_OWNER for all other blocks. */
export function quotaOwnerOfBlock(store: StoreReader, keys: Keys, block: number): QuotaOwner {
  const value = store.get(keys.ofInode(Table.SNAPSHOT_BLOCKS, block));
  return value === undefined ? NO_QUOTA_OWNER : decodeSnapshotBlock(value).quotaOwner;
}

function decodeSnapshotBlock(value: Uint8Array): SnapshotBlock {
  const reader = new ByteReader(value);
  const inode = reader.varint64();
  const redundancy = decodeRedundancy(reader);
  const block = decodeBlock(reader);
  const quotaOwner = reader.remaining === 0 ? NO_QUOTA_OWNER : decodeQuotaOwner(reader);
  return { ...block, inode, redundancy, quotaOwner };
}

function mapped({ quotaOwner: _home, ...block }: SnapshotBlock): MappedBlock {
  const expected = block.state === BlockState.COMPLETE ? null : [];
  return { ...block, inode: block.inode as InodeId, expected };
}

/** Reads all blocks that only snapshots have, a limited number at a time. */
export class SnapshotBlockScan {
  private from: Uint8Array = Uint8Array.of(Table.SNAPSHOT_BLOCKS);
  private readonly to: Uint8Array = Uint8Array.of(Table.SNAPSHOT_BLOCKS + 1);

  /** Passes up to `limit` blocks to `take`. Returns false when there are no more. */
  step(store: StoreReader, limit: number, take: (block: MappedBlock) => void): boolean {
    const found: MappedBlock[] = [];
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
