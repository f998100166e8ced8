import { failure } from '@rfs/protocol/exceptions';
import type { Rename2Command } from '../../../generated/command.js';
import type { BatchView } from '../../batch/batch-view.js';
import type { OpContext } from '../../batch/context.js';
import { totalSpace } from '../../inodes/byte-counts.js';
import { type Directory, type Inode, InodeKind } from '../../inodes/inode.js';
import { storagePolicyOf } from '../../inodes/storage-policies.js';
import { snapshotOnlyInodes, snapshotOnlySpace, spaceOf } from '../../inodes/usage.js';
import { checkParentForRemoval } from '../../permissions/permissions.js';
import { checkProtected } from '../../permissions/protected.js';
import { checkQuota } from '../../quotas/quota.js';
import { hasTypeQuota, TypeSpaces } from '../../quotas/type-spaces.js';
import type { Refusal } from '../../refusal.js';
import { checkUnchanged } from '../../tree/content-version.js';
import { invalidPath, isExactReserved } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { checkHeight } from './height.js';
import { checkDirectoryItems, checkName } from './new-entries.js';
import { checkSubtreeRemoval } from './removal.js';

/**
 * Checks that the caller may remove the source from its directory. A move to the trash needs the permissions of a
 * delete.
 */
export function checkMayLeave(context: OpContext, source: ResolvedPath, command?: Rename2Command): Refusal | undefined {
  const { view, caller } = context;
  return (
    checkProtected(view, source) ??
    checkParentForRemoval(view.tree, caller, source) ??
    checkUnchanged(view.tree, source, command?.ifUnchanged) ??
    (command?.toTrash ? checkSubtreeRemoval(context, source.last, source.text, command.subtreeCheck) : undefined)
  );
}

/** Refuses destinations that are never allowed for `source` (FSDirRenameOp.validateDestination). */
export function checkDestination(source: ResolvedPath, destination: ResolvedPath): Refusal | undefined {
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
    return invalidPath('Cannot rename to or from /.reserved');
  }
  return undefined;
}

function isReservedPath(path: ResolvedPath): boolean {
  return path.depth === 1 && isExactReserved(path.components);
}

/**
 * Checks the limits and the quota of the directory that receives the entry (verifyFsLimitsForRename,
 * verifyQuotaForRename).
 */
export function checkQuotaForRename(
  { view }: OpContext,
  source: Inode,
  destination: ResolvedPath,
  parent: Directory,
): Refusal | undefined {
  const { limits } = view;
  const depth = destination.depth - 1;
  const misnamed =
    checkName(destination.name, limits.maxComponentLengthBytes, destination, depth) ??
    checkHeight(view, source, destination);
  const isStaying = source.parent === parent;
  if (misnamed !== undefined || (isStaying && view.tree.snapshots.count === 0)) return misnamed;
  const refusal = isStaying ? undefined : checkDirectoryItems(parent, limits.maxDirectoryItems, destination, depth);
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
function isInSnapshot({ tree, copyOnWrite }: BatchView, common: Directory | null, parent: Directory): boolean {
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
function growthByMoving(source: Inode, parent: Directory, replaced: Inode | undefined): TypeSpaces | undefined {
  if (!hasTypeQuota(parent) || source.kind === InodeKind.SYMLINK) return undefined;
  const growth = new TypeSpaces().addTree(source, source.storagePolicy || storagePolicyOf(parent));
  return replaced === undefined ? growth : growth.addTree(replaced, storagePolicyOf(replaced), -1);
}

function inodesOf(inode: Inode): number {
  return inode.kind === InodeKind.DIRECTORY
    ? inode.fileCount + inode.directoryCount + 1 + snapshotOnlyInodes(inode)
    : 1;
}

function spaceBelow(inode: Inode): number {
  if (inode.kind === InodeKind.DIRECTORY) return totalSpace(inode) + snapshotOnlySpace(inode);
  return inode.kind === InodeKind.FILE ? spaceOf(inode) : 0;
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
