import type { StoreWriter } from '@rfs/base/store';
import { type Redundancy, storedBytes } from '@rfs/protocol/erasure-coding';
import { addAll, addBytes, LOW_BYTES } from '../inodes/byte-counts.js';
import { type Directory, type File, InodeKind } from '../inodes/inode.js';
import { commonSpans, type Span, spansAfter } from '../inodes/snapshot-spans.js';
import { storagePolicyOf } from '../inodes/storage-policies.js';
import { restOf, SNAPSHOT_ONLY, SNAPSHOT_ONLY_INODES, spaceOf, usageOf } from '../inodes/usage.js';
import { Table } from '../rows/keys.js';
import { type BlockRow, BlockState } from '../rows/records.js';
import { findQuotaOwner, NO_QUOTA_OWNER, QuotaMark, type QuotaOwner } from '../snapshots/quota-owner.js';
import { blockIdIn, decodeRowVersion, type RowVersion, versionKey } from '../snapshots/row-versions.js';
import { deleteSnapshotBlock, putSnapshotBlock } from '../snapshots/snapshot-blocks.js';
import type { Tree } from '../tree/tree.js';

/** The subset of the running batch that the accounting needs. */
interface UsageHost {
  readonly tree: Tree;
  readonly writer: StoreWriter;
  /** Marks a directory as changed. */
  touch(directory: Directory): void;
}

/**
 * The quota owner of a deleted or changed inode with an entry. `seen` are the snapshots that see it at this location.
 */
export function quotaOwnerOf(view: UsageHost, inode: Directory | File, seen: readonly Span[]): QuotaOwner {
  if (view.tree.snapshots.newestIn(seen) === 0) return NO_QUOTA_OWNER;
  const blockBytes = inode.kind === InodeKind.FILE ? inode.blockCapacityBytes : 0;
  return { directory: (inode.parent as Directory).id, policy: storagePolicyOf(inode), blockBytes };
}

/** Adds (1) or subtracts (-1) an entry of a directory that only snapshots have, according to its quota mark. */
export function countEntry(view: UsageHost, directory: number, { value, mark }: RowVersion, sign: 1 | -1): void {
  if (mark === QuotaMark.NONE || value === undefined) return;
  if (mark === QuotaMark.INODE) countInode(view, { directory, policy: 0, blockBytes: 0 }, sign);
  else countTree(view, { directory, policy: mark - QuotaMark.TREE, blockBytes: 0 }, value, sign);
}

/** Adds to (1) or subtracts from (-1) the number of inodes that only snapshots have. */
export function countInode(view: UsageHost, quotaOwner: QuotaOwner, sign: 1 | -1): void {
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    addBytes(usageOf(at, SNAPSHOT_ONLY_INODES), sign, 0);
    view.touch(at);
  }
}

/** Adds (1) or subtracts (-1) a block that only snapshots have, with all replicas. */
export function countBlock(
  view: UsageHost,
  quotaOwner: QuotaOwner,
  { state, lengthBytes: written }: BlockRow,
  redundancy: Redundancy,
  sign: 1 | -1,
): void {
  const isFinal = state === BlockState.COMMITTED || state === BlockState.COMPLETE;
  const lengthBytes = isFinal ? written : Math.max(quotaOwner.blockBytes, written);
  const space = Math.min(storedBytes(redundancy, lengthBytes), LOW_BYTES - 1);
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    addBytes(usageOf(at, SNAPSHOT_ONLY + quotaOwner.policy), sign * lengthBytes, sign * space);
    view.touch(at);
  }
}

/**
 * Adds (1) or subtracts (-1) an inode with everything below it, as it was in the snapshot for which `row` was
 * preserved. The inode was moved, so it also counts at its new location (INodeReference.WithName.computeQuotaUsage).
 */
function countTree(view: UsageHost, quotaOwner: QuotaOwner, row: Uint8Array, sign: 1 | -1): void {
  const inode = view.tree.decodeDetached('', row);
  const policy = SNAPSHOT_ONLY + ((inode.kind !== InodeKind.SYMLINK && inode.storagePolicy) || quotaOwner.policy);
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    view.touch(at);
    if (inode.kind !== InodeKind.DIRECTORY) {
      addBytes(usageOf(at, SNAPSHOT_ONLY_INODES), sign, 0);
      if (inode.kind !== InodeKind.FILE) continue;
      addBytes(usageOf(at, policy), sign * inode.lengthBytes, sign * spaceOf(inode));
      continue;
    }
    addBytes(usageOf(at, SNAPSHOT_ONLY_INODES), sign * (inode.fileCount + inode.directoryCount + 1), 0);
    addAll(usageOf(at, policy), restOf(inode), sign);
    for (const sums of inode.byPolicy) {
      if (sums.policy > 0 && sums.policy < SNAPSHOT_ONLY) addAll(usageOf(at, SNAPSHOT_ONLY + sums.policy), sums, sign);
    }
  }
}

/** True if snapshots may hold data of the directory's current or former entries. */
export function mayBeCounted({ childCount, byPolicy }: Directory): boolean {
  return childCount > 0 || byPolicy.some(({ policy }) => policy >= SNAPSHOT_ONLY);
}

/** Adds (1) or subtracts (-1) the snapshot-only usage of a deleted directory. */
export function countSnapshotUsage(view: UsageHost, quotaOwner: QuotaOwner, directory: Directory, sign: 1 | -1): void {
  const kept = directory.byPolicy.filter(({ policy }) => policy >= SNAPSHOT_ONLY);
  if (kept.length === 0) return;
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    for (const sums of kept) addAll(usageOf(at, sums.policy), sums, sign);
    view.touch(at);
  }
}

/**
 * Drops a block that no snapshot references any more. Returns false if the block still belongs to a file, or was
 * already removed.
 */
export function dropSnapshotBlock(view: UsageHost, block: number): boolean {
  const kept = deleteSnapshotBlock(view.writer, view.tree.keys, block);
  if (kept === undefined) return false;
  countBlock(view, kept.quotaOwner, kept, kept.redundancy, -1);
  return true;
}

/** Charges the snapshot-only blocks of an existing file to a new quota owner, because the file was moved. */
export function moveSnapshotBlocks(view: UsageHost, file: number, quotaOwner: QuotaOwner): void {
  const { writer: rows, tree } = view;
  const blocks = new Set<number>();
  const from = versionKey(tree.keys.from(Table.BLOCKS, file));
  rows.range(from, versionKey(tree.keys.to(Table.BLOCKS, file)), (_key, value) => {
    const block = blockIdIn(decodeRowVersion(0, value).value);
    if (block !== undefined) blocks.add(block);
    return true;
  });
  for (const block of blocks) {
    const kept = deleteSnapshotBlock(rows, tree.keys, block);
    if (kept === undefined) continue;
    countBlock(view, kept.quotaOwner, kept, kept.redundancy, -1);
    putSnapshotBlock(rows, tree.keys, { ...kept, quotaOwner });
    countBlock(view, quotaOwner, kept, kept.redundancy, 1);
  }
}

/**
 * True when a snapshot with a number below `below` has the removed entry in `row`, and quotas still count it for that
 * snapshot. If the entry's directory was deleted too, only the snapshots that had the directory at its last location
 * count.
 */
export function isCounted(
  { writer, tree }: UsageHost,
  directory: number,
  inode: number,
  row: RowVersion,
  below?: number,
): boolean {
  const seen = spansAfter(row.seen, tree.snapshots.beforeInode(inode));
  const isThere = tree.byIdOrRetained(directory) !== undefined;
  const counted = isThere ? seen : commonSpans(seen, findQuotaOwner(writer, tree.keys, directory).counted);
  return tree.snapshots.newestIn(counted, below) > 0;
}

/** The nearest directory of a quota owner that still exists; null if no quota applies any more. */
function existing(view: UsageHost, { directory }: QuotaOwner): Directory | null {
  for (let id = directory; id !== 0; id = findQuotaOwner(view.writer, view.tree.keys, id).quotaOwner.directory) {
    const found = view.tree.byIdOrRetained(id);
    if (found?.kind === InodeKind.DIRECTORY) return found;
  }
  return null;
}
