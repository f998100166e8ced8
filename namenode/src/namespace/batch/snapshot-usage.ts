import type { StoreWriter } from '@rfs/base/store';
import { type Redundancy, spaceConsumedByBlock } from '@rfs/protocol/erasure-coding';
import { type Directory, type File, InodeKind } from '../inodes/inode.js';
import { BYTE_TOTAL_CARRY_BASE } from '../inodes/length-and-space-totals.js';
import { intersectSnapshotSpans, type SnapshotSpan, snapshotSpansAfter } from '../inodes/snapshot-spans.js';
import { storagePolicyOf } from '../inodes/storage-policies.js';
import {
  addPolicyUsage,
  inheritedPolicyUsageOf,
  mergePolicyUsage,
  SNAPSHOT_ONLY_INODES_USAGE_ID,
  SNAPSHOT_ONLY_USAGE_ID_BASE,
  spaceConsumedOf,
} from '../inodes/usage.js';
import { TablePrefix } from '../rows/keys.js';
import { type BlockRow, StoredBlockState } from '../rows/records.js';
import {
  findSnapshotQuotaOwner,
  NO_SNAPSHOT_QUOTA_OWNER,
  SnapshotQuotaMark,
  type SnapshotQuotaOwner,
} from '../snapshots/quota-owner.js';
import { blockIdInRow, decodeRowVersion, rowVersionKey, type SnapshotRowVersion } from '../snapshots/row-versions.js';
import { deleteSnapshotOnlyBlock, putSnapshotOnlyBlock } from '../snapshots/snapshot-blocks.js';
import type { InodeTree } from '../tree/tree.js';

/** The subset of the running batch that the accounting needs. */
interface UsageHost {
  readonly tree: InodeTree;
  readonly writer: StoreWriter;
  /** Marks a directory as changed. */
  touch(directory: Directory): void;
}

/**
 * The quota owner of a deleted or changed inode with an entry. `seen` are the snapshots that see it at this location.
 */
export function snapshotQuotaOwnerOf(
  view: UsageHost,
  inode: Directory | File,
  seen: readonly SnapshotSpan[],
): SnapshotQuotaOwner {
  if (view.tree.snapshots.newestIn(seen) === 0) return NO_SNAPSHOT_QUOTA_OWNER;
  const blockBytes = inode.kind === InodeKind.FILE ? inode.blockCapacityBytes : 0;
  return { directory: (inode.parent as Directory).id, policy: storagePolicyOf(inode), blockBytes };
}

/** Adds (1) or subtracts (-1) an entry of a directory that only snapshots have, according to its quota mark. */
export function adjustSnapshotEntryUsage(
  view: UsageHost,
  directory: number,
  { value, mark }: SnapshotRowVersion,
  sign: 1 | -1,
): void {
  if (mark === SnapshotQuotaMark.NONE || value === undefined) return;
  if (mark === SnapshotQuotaMark.INODE) adjustSnapshotInodeUsage(view, { directory, policy: 0, blockBytes: 0 }, sign);
  else countTree(view, { directory, policy: mark - SnapshotQuotaMark.TREE, blockBytes: 0 }, value, sign);
}

/** Adds to (1) or subtracts from (-1) the number of inodes that only snapshots have. */
export function adjustSnapshotInodeUsage(view: UsageHost, quotaOwner: SnapshotQuotaOwner, sign: 1 | -1): void {
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    addPolicyUsage(at, SNAPSHOT_ONLY_INODES_USAGE_ID, sign, 0);
    view.touch(at);
  }
}

/** Adds (1) or subtracts (-1) a block that only snapshots have, with all replicas. */
export function adjustSnapshotBlockUsage(
  view: UsageHost,
  quotaOwner: SnapshotQuotaOwner,
  { state, lengthBytes: written }: BlockRow,
  redundancy: Redundancy,
  sign: 1 | -1,
): void {
  const isFinal = state === StoredBlockState.COMMITTED || state === StoredBlockState.COMPLETE;
  const lengthBytes = isFinal ? written : Math.max(quotaOwner.blockBytes, written);
  const space = Math.min(spaceConsumedByBlock(redundancy, lengthBytes), BYTE_TOTAL_CARRY_BASE - 1);
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    addPolicyUsage(at, SNAPSHOT_ONLY_USAGE_ID_BASE + quotaOwner.policy, sign * lengthBytes, sign * space);
    view.touch(at);
  }
}

/**
 * Adds (1) or subtracts (-1) an inode with everything below it, as it was in the snapshot for which `row` was
 * preserved. The inode was moved, so it also counts at its new location (INodeReference.WithName.computeQuotaUsage).
 */
function countTree(view: UsageHost, quotaOwner: SnapshotQuotaOwner, row: Uint8Array, sign: 1 | -1): void {
  const inode = view.tree.decodeDetached('', row);
  const policy =
    SNAPSHOT_ONLY_USAGE_ID_BASE + ((inode.kind !== InodeKind.SYMLINK && inode.storagePolicy) || quotaOwner.policy);
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    view.touch(at);
    if (inode.kind !== InodeKind.DIRECTORY) {
      addPolicyUsage(at, SNAPSHOT_ONLY_INODES_USAGE_ID, sign, 0);
      if (inode.kind !== InodeKind.FILE) continue;
      addPolicyUsage(at, policy, sign * inode.lengthBytes, sign * spaceConsumedOf(inode));
      continue;
    }
    addPolicyUsage(at, SNAPSHOT_ONLY_INODES_USAGE_ID, sign * (inode.fileCount + inode.directoryCount + 1), 0);
    mergePolicyUsage(at, policy, inheritedPolicyUsageOf(inode), sign);
    for (const sums of inode.byPolicy) {
      if (sums.policy > 0 && sums.policy < SNAPSHOT_ONLY_USAGE_ID_BASE)
        mergePolicyUsage(at, SNAPSHOT_ONLY_USAGE_ID_BASE + sums.policy, sums, sign);
    }
  }
}

/** True if snapshots may hold data of the directory's current or former entries. */
export function mayHaveSnapshotUsage({ childCount, byPolicy }: Directory): boolean {
  return childCount > 0 || byPolicy.some(({ policy }) => policy >= SNAPSHOT_ONLY_USAGE_ID_BASE);
}

/** Adds (1) or subtracts (-1) the snapshot-only usage of a deleted directory. */
export function adjustSnapshotDirectoryUsage(
  view: UsageHost,
  quotaOwner: SnapshotQuotaOwner,
  directory: Directory,
  sign: 1 | -1,
): void {
  const kept = directory.byPolicy.filter(({ policy }) => policy >= SNAPSHOT_ONLY_USAGE_ID_BASE);
  if (kept.length === 0) return;
  for (let at = existing(view, quotaOwner); at !== null; at = at.parent) {
    for (const sums of kept) mergePolicyUsage(at, sums.policy, sums, sign);
    view.touch(at);
  }
}

/**
 * Drops a block that no snapshot references any more. Returns false if the block still belongs to a file, or was
 * already removed.
 */
export function dropSnapshotBlock(view: UsageHost, block: number): boolean {
  const kept = deleteSnapshotOnlyBlock(view.writer, view.tree.keys, block);
  if (kept === undefined) return false;
  adjustSnapshotBlockUsage(view, kept.quotaOwner, kept, kept.redundancy, -1);
  return true;
}

/** Charges the snapshot-only blocks of an existing file to a new quota owner, because the file was moved. */
export function transferSnapshotBlockQuota(view: UsageHost, file: number, quotaOwner: SnapshotQuotaOwner): void {
  const { writer: rows, tree } = view;
  const blocks = new Set<number>();
  const from = rowVersionKey(tree.keys.from(TablePrefix.BLOCKS, file));
  rows.range(from, rowVersionKey(tree.keys.to(TablePrefix.BLOCKS, file)), (_key, value) => {
    const block = blockIdInRow(decodeRowVersion(0, value).value);
    if (block !== undefined) blocks.add(block);
    return true;
  });
  for (const block of blocks) {
    const kept = deleteSnapshotOnlyBlock(rows, tree.keys, block);
    if (kept === undefined) continue;
    adjustSnapshotBlockUsage(view, kept.quotaOwner, kept, kept.redundancy, -1);
    putSnapshotOnlyBlock(rows, tree.keys, { ...kept, quotaOwner });
    adjustSnapshotBlockUsage(view, quotaOwner, kept, kept.redundancy, 1);
  }
}

/**
 * True when a snapshot with a number below `below` has the removed entry in `row`, and quotas still count it for that
 * snapshot. If the entry's directory was deleted too, only the snapshots that had the directory at its last location
 * count.
 */
export function isCountedInSnapshotQuota(
  { writer, tree }: UsageHost,
  directory: number,
  inode: number,
  row: SnapshotRowVersion,
  below?: number,
): boolean {
  const seen = snapshotSpansAfter(row.seen, tree.snapshots.beforeInode(inode));
  const isThere = tree.byIdOrRetained(directory) !== undefined;
  const counted = isThere
    ? seen
    : intersectSnapshotSpans(seen, findSnapshotQuotaOwner(writer, tree.keys, directory).counted);
  return tree.snapshots.newestIn(counted, below) > 0;
}

/** The nearest directory of a quota owner that still exists; null if no quota applies any more. */
function existing(view: UsageHost, { directory }: SnapshotQuotaOwner): Directory | null {
  for (
    let id = directory;
    id !== 0;
    id = findSnapshotQuotaOwner(view.writer, view.tree.keys, id).quotaOwner.directory
  ) {
    const found = view.tree.byIdOrRetained(id);
    if (found?.kind === InodeKind.DIRECTORY) return found;
  }
  return null;
}
