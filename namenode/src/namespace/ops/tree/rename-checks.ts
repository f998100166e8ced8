import { failure } from '@rfs/protocol/exceptions';
import type { Rename2Command } from '../../../generated/command.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { type Directory, type Inode, InodeKind } from '../../inodes/inode.js';
import { totalSpaceConsumed } from '../../inodes/length-and-space-totals.js';
import { storagePolicyOf } from '../../inodes/storage-policies.js';
import { snapshotOnlyInodeCountOf, snapshotOnlySpace, spaceConsumedOf } from '../../inodes/usage.js';
import { checkParentForRemoval } from '../../permissions/permissions.js';
import { checkProtectedDirectories } from '../../permissions/protected-directories.js';
import { checkQuota } from '../../quotas/quota.js';
import { hasTypeQuota, StorageTypeSpaces } from '../../quotas/storage-type-spaces.js';
import type { Refusal } from '../../refusal.js';
import { checkPathUnchanged } from '../../tree/content-version.js';
import { invalidPathRefusal, isReservedRoot } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { checkEntryName, checkMaxDirectoryItems } from './new-entries.js';
import { checkRenamePathLimits } from './path-depth.js';
import { checkSubtreeDeleteAccess } from './removal.js';

/**
 * Checks that the caller may remove the source from its directory. A move to the trash needs the permissions of a
 * delete.
 */
export function checkRenameSourcePermission(
  context: NamespaceOpContext,
  source: ResolvedPath,
  command?: Rename2Command,
): Refusal | undefined {
  const { view, caller } = context;
  return (
    checkProtectedDirectories(view, source) ??
    checkParentForRemoval(view.tree, caller, source) ??
    checkPathUnchanged(view.tree, source, command?.ifUnchanged) ??
    (command?.toTrash ? checkSubtreeDeleteAccess(context, source.last, source.text, command.subtreeCheck) : undefined)
  );
}

/** Refuses destinations that are never allowed for `source` (FSDirRenameOp.validateDestination). */
export function checkRenameDestination(source: ResolvedPath, destination: ResolvedPath): Refusal | undefined {
  const { last } = source;
  if (last?.kind === InodeKind.SYMLINK && last.target === destination.text) {
    return failure(
      'FileAlreadyExistsException',
      `Cannot rename symlink ${source.text} to its target ${destination.text}`,
    );
  }
  const deeper = destination.depth > source.depth;
  if (deeper && destination.text.startsWith(`${source.text}/`)) {
    return failure(
      'IOException',
      `Rename destination ${destination.text} is a directory or file under source ${source.text}`,
    );
  }
  if (isReservedPath(source) || isReservedPath(destination)) {
    return invalidPathRefusal('Cannot rename to or from /.reserved');
  }
  return undefined;
}

function isReservedPath(path: ResolvedPath): boolean {
  return path.depth === 1 && isReservedRoot(path.components);
}

/**
 * Checks the limits and the quota of the directory that receives the entry (verifyFsLimitsForRename,
 * verifyQuotaForRename).
 */
export function checkQuotaForRename(
  { view }: NamespaceOpContext,
  source: Inode,
  destination: ResolvedPath,
  parent: Directory,
): Refusal | undefined {
  const { limits } = view;
  const depth = destination.depth - 1;
  const misnamed =
    checkEntryName(destination.name, limits.maxComponentLengthBytes, destination, depth) ??
    checkRenamePathLimits(view, source, destination);
  const isStaying = source.parent === parent;
  if (misnamed !== undefined || (isStaying && view.tree.snapshots.count === 0)) return misnamed;
  const refusal = isStaying ? undefined : checkMaxDirectoryItems(parent, limits.maxDirectoryItems, destination, depth);
  if (refusal !== undefined) return refusal;
  const replaced = destination.last;
  const inodes = inodesOf(source) - (replaced === undefined ? 0 : inodesOf(replaced));
  const space = spaceBelow(source) - (replaced === undefined ? 0 : spaceBelow(replaced));
  const common = commonAncestor(source.parent as Directory, parent);
  const end = isInSnapshot(view, common, parent) ? null : common;
  return checkQuota(parent, inodes, space, end, growthByMoving(source, parent, replaced));
}

/**
 * True if the newest snapshot above `parent` contains the common ancestor `common`. The snapshot may then retain the
 * moved inode, so quotas must have room for it a second time (FSDirectory.verifyQuota).
 */
function isInSnapshot({ tree, copyOnWrite }: NamespaceBatchView, common: Directory | null, parent: Directory): boolean {
  const { snapshots } = tree;
  if (snapshots.count === 0) return false;
  let isAbove = false;
  for (let at: Directory | null = parent; at !== null; at = at.parent) {
    if (snapshots.of(at.id).length > 0)
      return !isAbove || common === null || snapshots.newestIn(copyOnWrite.visibilityOf(common).here) > 0;
    if (at === common) isAbove = true;
  }
  return false;
}

/**
 * The growth of the usage by storage type. Inodes without their own storage policy inherit that of their new directory.
 */
function growthByMoving(source: Inode, parent: Directory, replaced: Inode | undefined): StorageTypeSpaces | undefined {
  if (!hasTypeQuota(parent) || source.kind === InodeKind.SYMLINK) return undefined;
  const growth = new StorageTypeSpaces().addTree(source, source.storagePolicy || storagePolicyOf(parent));
  return replaced === undefined ? growth : growth.addTree(replaced, storagePolicyOf(replaced), -1);
}

function inodesOf(inode: Inode): number {
  return inode.kind === InodeKind.DIRECTORY
    ? inode.fileCount + inode.directoryCount + 1 + snapshotOnlyInodeCountOf(inode)
    : 1;
}

function spaceBelow(inode: Inode): number {
  if (inode.kind === InodeKind.DIRECTORY) return totalSpaceConsumed(inode) + snapshotOnlySpace(inode);
  return inode.kind === InodeKind.FILE ? spaceConsumedOf(inode) : 0;
}

/** The deepest common ancestor of two directories; null if one of them is retained. */
function commonAncestor(a: Directory, b: Directory): Directory | null {
  let left = a;
  let right = b;
  for (let ahead = depthOf(a) - depthOf(b); ahead > 0; ahead--) left = left.parent as Directory;
  for (let ahead = depthOf(b) - depthOf(a); ahead > 0; ahead--) right = right.parent as Directory;
  while (left !== right) {
    left = left.parent as Directory;
    right = right.parent as Directory;
  }
  return left;
}

function depthOf(directory: Directory): number {
  let depth = 0;
  for (let at = directory.parent; at !== null; at = at.parent) depth++;
  return depth;
}
