import type { Redundancy } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import type { SubtreeCheck } from '../../../generated/command.js';
import { deleteAttributeRows } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import {
  adjustSnapshotBlockUsage,
  adjustSnapshotDirectoryUsage,
  mayHaveSnapshotUsage,
  snapshotQuotaOwnerOf,
  transferSnapshotBlockQuota,
} from '../../batch/snapshot-usage.js';
import type { Directory, File, Inode } from '../../inodes/inode.js';
import { InodeFlag, InodeKind } from '../../inodes/inode.js';
import type { SnapshotSpan } from '../../inodes/snapshot-spans.js';
import { Access } from '../../permissions/access.js';
import {
  countDescendants,
  isSubtreePermissionCheckCurrent,
  MAX_INLINE_PERMISSION_CHECK_ENTRIES,
} from '../../permissions/subtree-check.js';
import { SubtreeAccessScan } from '../../permissions/subtree-scan.js';
import type { Refusal } from '../../refusal.js';
import type { SnapshotQuotaOwner } from '../../snapshots/quota-owner.js';
import { NO_SNAPSHOT_QUOTA_OWNER } from '../../snapshots/quota-owner.js';
import { snapshottableDirectoriesBelow } from '../../tree/snapshottable.js';
import { abandonTruncateCopy } from '../files/copy-on-truncate.js';

/** The blocks of a file with more blocks than this are removed by the purge. */
const BLOCKS_AT_ONCE = 256;

/**
 * Removes an inode and its subtree from the namespace. A small inode is removed immediately. The rows of a large one
 * stay until purge commands remove them, so a delete never takes long. Counts and quotas are updated immediately.
 */
export function removeInode(view: NamespaceBatchView, inode: Inode): void {
  const { here, anywhere } = view.copyOnWrite.visibilityOf(inode);
  const quotaOwner =
    inode.kind === InodeKind.SYMLINK ? NO_SNAPSHOT_QUOTA_OWNER : snapshotQuotaOwnerOf(view, inode, here);
  deleteAttributeRows(view, inode, anywhere);
  if (inode.kind === InodeKind.DIRECTORY) {
    if (view.tree.snapshots.allowed) forgetRoots(view, inode);
    if (inode.childCount > 0) {
      view.detach(inode);
      passUsageUp(view, inode, quotaOwner, anywhere, here);
      return;
    }
    view.unlink(inode);
    passUsageUp(view, inode, quotaOwner, anywhere, here);
    view.tree.drop(inode);
    view.deleteInodeIndex(inode.id, anywhere, inode.flags);
    return;
  }
  view.unlink(inode);
  if (inode.kind === InodeKind.FILE) removeFileRows(view, inode, anywhere, quotaOwner);
  else view.deleteInodeIndex(inode.id, anywhere, inode.flags);
}

/** Charges the snapshot-only usage of a deleted directory to its ancestors. */
function passUsageUp(
  view: NamespaceBatchView,
  directory: Directory,
  quotaOwner: SnapshotQuotaOwner,
  seen: readonly SnapshotSpan[],
  counted: readonly SnapshotSpan[],
): void {
  if (quotaOwner === NO_SNAPSHOT_QUOTA_OWNER) return;
  adjustSnapshotDirectoryUsage(view, quotaOwner, directory, 1);
  if (mayHaveSnapshotUsage(directory))
    view.copyOnWrite.recordQuotaOwner(view.writer, directory.id, quotaOwner, seen, counted);
}

/** Removes the entries for snapshottable directories without snapshots that are in the deleted directory. */
function forgetRoots(view: NamespaceBatchView, directory: Directory): void {
  const { tree, writer } = view;
  for (const root of snapshottableDirectoriesBelow(tree, directory))
    tree.snapshots.disallow(writer, tree.keys, root.id);
}

/**
 * Removes the rows of a file that has no entry any more. `seen` are the snapshots that still see the file, and the data
 * that they retain is charged to `quotaOwner`.
 */
export function removeFileRows(
  view: NamespaceBatchView,
  file: File,
  seen: readonly SnapshotSpan[],
  quotaOwner: SnapshotQuotaOwner,
): void {
  if ((file.flags & InodeFlag.UNDER_CONSTRUCTION) !== 0) {
    abandonTruncateCopy(view, file, seen);
    view.openFiles.delete(file.id);
  }
  if (quotaOwner === NO_SNAPSHOT_QUOTA_OWNER && seen.length > 0)
    transferSnapshotBlockQuota(view, file.id, NO_SNAPSHOT_QUOTA_OWNER);
  if (file.blockCount > BLOCKS_AT_ONCE) {
    view.putDetached(file.id, InodeKind.FILE, seen, file.redundancy);
    view.copyOnWrite.recordQuotaOwner(view.writer, file.id, quotaOwner, seen);
    return;
  }
  for (let index = 0; index < file.blockCount; index++) {
    removeBlock(view, file.id, index, seen, file.redundancy, quotaOwner);
  }
  view.deleteInodeIndex(file.id, seen, file.flags);
}

/** Removes the block at `index` of a deleted file, if there is one. */
export function removeBlock(
  view: NamespaceBatchView,
  inode: number,
  index: number,
  seen: readonly SnapshotSpan[],
  redundancy: Redundancy,
  quotaOwner: SnapshotQuotaOwner,
): void {
  const block = view.blocks.get(inode, index);
  if (block === undefined) return;
  const isKept = view.blocks.remove(inode, index, block, seen, redundancy, quotaOwner);
  if (isKept) adjustSnapshotBlockUsage(view, quotaOwner, block, redundancy, 1);
}

/**
 * Checks that the caller has full access to everything that a removal deletes (FSDirDeleteOp.delete: subAccess ALL,
 * empty directories are always allowed).
 */
export function checkSubtreeDeleteAccess(
  { view, caller }: NamespaceOpContext,
  inode: Inode | undefined,
  path: string,
  check: SubtreeCheck | undefined,
): Refusal | undefined {
  if (inode === undefined || inode.kind !== InodeKind.DIRECTORY || caller.superuser) return undefined;
  // PERF: the scan would check nothing in an empty directory, and it requires all rows to be written first.
  if (inode.childCount === 0) return undefined;
  if (countDescendants(inode) > MAX_INLINE_PERMISSION_CHECK_ENTRIES) {
    if (check !== undefined && isSubtreePermissionCheckCurrent(view.tree, check, inode)) return undefined;
    return failure('RetriableException', `${path} has changed while the permissions below it were checked; try again`);
  }
  view.flushDirectories();
  const scan = new SubtreeAccessScan(view.tree, view.writer, caller, inode, path, Access.ALL, 'removal');
  scan.step(Number.POSITIVE_INFINITY);
  return scan.refusal;
}
