import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { decodeSpans, encodeSpans, NO_SPANS, type Span } from '../inodes/snapshot-spans.js';
import { storagePolicyOf } from '../inodes/storage-policies.js';
import { type Keys, Table } from '../rows/keys.js';
import { newestRowVersion, putVersion } from './row-versions.js';

/**
 * The directory whose quota, and whose ancestors' quotas, are charged for snapshot-only data. If that directory was
 * deleted too, a row version in the table QUOTA_OWNERS specifies the next one.
 */
export interface QuotaOwner {
  /** The directory's inode id; 0 if no quota is charged. */
  readonly directory: number;
  /** The storage policy under which the bytes are counted; 0 for none. */
  readonly policy: number;
  /** The minimum size charged for an open block of the file: the preferred block size. 0 for a directory. */
  readonly blockBytes: number;
}

export const NO_QUOTA_OWNER: QuotaOwner = { directory: 0, policy: 0, blockBytes: 0 };

/** How quotas count the entry in a row version; see docs/reference/formats/store.md. */
export const QuotaMark = {
  /** The entry is not counted: it still exists, or no snapshot that quotas count has it. */
  NONE: 0,
  /** The entry was deleted, and counts as one inode. */
  INODE: 1,
  /** The entry was moved away, and counts with everything below it. The storage policy is added to this number. */
  TREE: 16,
} as const;

/** The mark for an entry that is removed. `moved`: its inode gets another entry. */
export function markOf(inode: Inode, moved: boolean): number {
  if (!moved) return QuotaMark.INODE;
  return QuotaMark.TREE + (inode.kind === InodeKind.SYMLINK ? 0 : storagePolicyOf(inode));
}

const row = new ByteWriter(16);

/**
 * Records the quota owner of everything in a deleted directory, or of the blocks of a deleted file, as long as the
 * snapshots in `seen` exist. `newest` is the newest of them. Quotas count the data for the snapshots in `counted`.
 */
export function putQuotaOwner(
  writer: StoreWriter,
  keys: Keys,
  inode: number,
  quotaOwner: QuotaOwner,
  seen: readonly Span[],
  newest: number,
  counted: readonly Span[],
): void {
  if (quotaOwner.directory === 0 || newest === 0) return;
  row.reset();
  encodeQuotaOwner(row, quotaOwner);
  encodeSpans(row, counted);
  putVersion(writer, keys.ofInode(Table.QUOTA_OWNERS, inode), {
    number: newest,
    seen,
    value: row.copy(),
    mark: QuotaMark.NONE,
  });
}

/**
 * A quota owner, and the snapshots that had the deleted inode at its last location. Quotas count its content for these.
 */
export interface FoundQuotaOwner {
  readonly quotaOwner: QuotaOwner;
  readonly counted: readonly Span[];
}

const NOT_FOUND: FoundQuotaOwner = { quotaOwner: NO_QUOTA_OWNER, counted: NO_SPANS };

/** The quota owner of what is in a deleted directory, or of the blocks of a deleted file. */
export function findQuotaOwner(store: StoreReader, keys: Keys, inode: number): FoundQuotaOwner {
  const value = newestRowVersion(store, keys.ofInode(Table.QUOTA_OWNERS, inode))?.value;
  if (value === undefined) return NOT_FOUND;
  const reader = new ByteReader(value);
  return { quotaOwner: decodeQuotaOwner(reader), counted: decodeSpans(reader) };
}

export function encodeQuotaOwner(writer: ByteWriter, { directory, policy, blockBytes }: QuotaOwner): void {
  writer.varint64(directory);
  writer.uint8(policy);
  writer.varint64(blockBytes);
}

export function decodeQuotaOwner(reader: ByteReader): QuotaOwner {
  return { directory: reader.varint64(), policy: reader.uint8(), blockBytes: reader.varint64() };
}
