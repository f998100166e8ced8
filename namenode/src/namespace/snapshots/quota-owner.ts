import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { type Inode, InodeKind } from '../inodes/inode.js';
import {
  decodeSnapshotSpans,
  encodeSnapshotSpans,
  NO_SNAPSHOT_SPANS,
  type SnapshotSpan,
} from '../inodes/snapshot-spans.js';
import { storagePolicyOf } from '../inodes/storage-policies.js';
import { type RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { newestRowVersion, putRowVersion } from './row-versions.js';

/**
 * The directory whose quota, and whose ancestors' quotas, are charged for snapshot-only data. If that directory was
 * deleted too, a row version in the table QUOTA_OWNERS specifies the next one.
 */
export interface SnapshotQuotaOwner {
  /** The directory's inode id; 0 if no quota is charged. */
  readonly directory: number;
  /** The storage policy under which the bytes are counted; 0 for none. */
  readonly policy: number;
  /** The minimum size charged for an open block of the file: the preferred block size. 0 for a directory. */
  readonly blockBytes: number;
}

export const NO_SNAPSHOT_QUOTA_OWNER: SnapshotQuotaOwner = { directory: 0, policy: 0, blockBytes: 0 };

/** How quotas count the entry in a row version; see docs/contributing/formats/store.md. */
export const SnapshotQuotaMark = {
  /** The entry is not counted: it still exists, or no snapshot that quotas count has it. */
  NONE: 0,
  /** The entry was deleted, and counts as one inode. */
  INODE: 1,
  /** The entry was moved away, and counts with everything below it. The storage policy is added to this number. */
  TREE: 16,
} as const;

/** The mark for an entry that is removed. `moved`: its inode gets another entry. */
export function snapshotQuotaMarkOf(inode: Inode, moved: boolean): number {
  if (!moved) return SnapshotQuotaMark.INODE;
  return SnapshotQuotaMark.TREE + (inode.kind === InodeKind.SYMLINK ? 0 : storagePolicyOf(inode));
}

const row = new ByteWriter(16);

/**
 * Records the quota owner of everything in a deleted directory, or of the blocks of a deleted file, as long as the
 * snapshots in `seen` exist. `newest` is the newest of them. Quotas count the data for the snapshots in `counted`.
 */
export function putSnapshotQuotaOwner(
  writer: StoreWriter,
  keys: RowKeyBuilder,
  inode: number,
  quotaOwner: SnapshotQuotaOwner,
  seen: readonly SnapshotSpan[],
  newest: number,
  counted: readonly SnapshotSpan[],
): void {
  if (quotaOwner.directory === 0 || newest === 0) return;
  row.reset();
  encodeSnapshotQuotaOwner(row, quotaOwner);
  encodeSnapshotSpans(row, counted);
  putRowVersion(writer, keys.ofInode(TablePrefix.QUOTA_OWNERS, inode), {
    number: newest,
    seen,
    value: row.copy(),
    mark: SnapshotQuotaMark.NONE,
  });
}

/**
 * A quota owner, and the snapshots that had the deleted inode at its last location. Quotas count its content for these.
 */
export interface FoundSnapshotQuotaOwner {
  readonly quotaOwner: SnapshotQuotaOwner;
  readonly counted: readonly SnapshotSpan[];
}

const NOT_FOUND: FoundSnapshotQuotaOwner = { quotaOwner: NO_SNAPSHOT_QUOTA_OWNER, counted: NO_SNAPSHOT_SPANS };

/** The quota owner of what is in a deleted directory, or of the blocks of a deleted file. */
export function findSnapshotQuotaOwner(
  store: StoreReader,
  keys: RowKeyBuilder,
  inode: number,
): FoundSnapshotQuotaOwner {
  const value = newestRowVersion(store, keys.ofInode(TablePrefix.QUOTA_OWNERS, inode))?.value;
  if (value === undefined) return NOT_FOUND;
  const reader = new ByteReader(value);
  return { quotaOwner: decodeSnapshotQuotaOwner(reader), counted: decodeSnapshotSpans(reader) };
}

export function encodeSnapshotQuotaOwner(
  writer: ByteWriter,
  { directory, policy, blockBytes }: SnapshotQuotaOwner,
): void {
  writer.varint64(directory);
  writer.uint8(policy);
  writer.varint64(blockBytes);
}

export function decodeSnapshotQuotaOwner(reader: ByteReader): SnapshotQuotaOwner {
  return { directory: reader.varint64(), policy: reader.uint8(), blockBytes: reader.varint64() };
}
