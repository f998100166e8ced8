import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { DeletionRecord } from '../../generated/command.js';
import { type Inode, InodeKind, isRetainedAfterDelete, pathOf } from '../inodes/inode.js';
import { growthBytesOf } from '../inodes/usage.js';
import { Access } from '../permissions/access.js';
import { checkRenameKeepsDenyPolicies } from '../permissions/authorization.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess, checkAncestorAccess, checkParentForRemoval, checkTraverse } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { needsDeletePermissionScan } from '../permissions/subtree-check.js';
import { SubtreeAccessScan } from '../permissions/subtree-scan.js';
import type { Refusal } from '../refusal.js';
import { MAX_ROW_KEY_NAME_BYTES } from '../rows/keys.js';
import { hasReservedPrefix, invalidPathRefusal, joinPath, splitPath } from '../tree/path.js';
import { ResolvedPath, resolvedPathOf } from '../tree/resolved-path.js';
import {
  deletionListCursorOf,
  findLastDeletedEntry,
  findRetainedDeletion,
  listDeletedFromDirectory,
  nameBeforeDeletion,
  permissionsDigestOf,
  type RetainedDeletion,
} from '../tree/retained-deletions.js';
import { asDirectory } from '../tree/snapshottable.js';
import type { InodeTree } from '../tree/tree.js';
import { type SubtreeSpaceUsage, spaceOfInode } from './space-usage.js';

/** A name, a slash and a log index. */
const MAX_CURSOR_BYTES = MAX_ROW_KEY_NAME_BYTES + 15;
/** The maximum number of stored pages that one call reads to fill its result page. */
const MAX_PAGES = 10;
const WHO_MAY =
  'After the permissions of its directories or the access policies change, a deleted entry is accessible only ' +
  'to its owner, the user who deleted it, and superusers';
const NOTHING: SubtreeSpaceUsage = { lengthBytes: 0, spaceBytes: 0, files: 0, directories: 0 };

/** The totals of all retained entries. */
export function retainedDeletionSpace(tree: InodeTree): SubtreeSpaceUsage {
  const root = tree.retainedRoot();
  return root === undefined ? NOTHING : spaceOfInode(root);
}

/** The bytes that the open blocks of retained files reserve beyond their known lengths. */
export function retainedReservationBytes(tree: InodeTree): number {
  const root = tree.retainedRoot();
  return root === undefined ? 0 : growthBytesOf(root);
}

/** True for a retained inode, including one inside a deleted directory. */
export function isRetainedInode(tree: InodeTree, id: number): boolean {
  const inode = tree.byIdOrRetained(id);
  return inode !== undefined && isRetainedAfterDelete(inode);
}

/** A page of the entries deleted from a directory that the caller may list, excluding those hidden from the caller. */
export function listDeleted(
  tree: InodeTree,
  caller: Caller,
  path: string,
  after: string,
  limit: number,
): RetainedDeletion[] | Refusal {
  if (Buffer.byteLength(after) > MAX_CURSOR_BYTES)
    return failure('HadoopIllegalArgumentException', 'The cursor is too long');
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  const directory = asDirectory(resolved.last, path);
  if (isFailure(directory)) return directory;
  const denied = checkAccess(tree, caller, resolved, Access.READ_EXECUTE);
  if (denied !== undefined) return denied;
  const digest = permissionsDigestOf(tree, directory);
  const found: RetainedDeletion[] = [];
  for (let pages = 0, cursor = after; pages < MAX_PAGES; pages++) {
    const page = listDeletedFromDirectory(tree, directory.id, cursor, limit);
    for (const retained of page) {
      if (!isHidden(tree, caller, retained, digest)) found.push(retained);
      cursor = deletionListCursorOf(retained.record);
    }
    if (page.length < limit || found.length >= limit) return found.slice(0, limit);
  }
  return failure('AccessControlException', `Too much of what was deleted from ${path} is hidden. ${WHO_MAY}`);
}

/**
 * Whether a deleted entry is hidden from the caller. Users empty a directory before they share it or change its owner,
 * and those who gain access that way must not see its former entries.
 * @param digest the digest of the current permissions of the entry's directory
 */
function isHidden(tree: InodeTree, caller: Caller, retained: RetainedDeletion, digest: Uint8Array): boolean {
  return !isOwnDeletion(tree, caller, retained) && Buffer.compare(digest, retained.record.permissionsDigest) !== 0;
}

function isOwnDeletion(tree: InodeTree, caller: Caller, { inode, record }: RetainedDeletion): boolean {
  return caller.superuser || caller.user === record.user || caller.owns(inode, tree.names);
}

/**
 * Checks the policies as of the time of the deletion, because a policy with a schedule can grant access without any
 * policy change.
 */
function checkAtDeletion(
  tree: InodeTree,
  caller: Caller,
  retained: RetainedDeletion,
  former: ResolvedPath,
): Refusal | undefined {
  if (tree.authorizer === undefined || isOwnDeletion(tree, caller, retained)) return undefined;
  return checkParentForRemoval(tree, caller.inCall({ ...caller.call, nowMs: () => retained.record.timeMs }), former);
}

/** Where an entry would be if it had not been deleted. Its directory may have been renamed since. */
export function undeletePathOf(tree: InodeTree, record: DeletionRecord): string {
  const parent = tree.byId(record.parentId);
  return parent === undefined ? record.path : joinPath([...splitPath(pathOf(parent)), nameBeforeDeletion(record)]);
}

/** Like `undeletePathOf`, for any retained inode, including one inside a deleted directory. Undefined for other ids. */
export function undeletePathOfInode(tree: InodeTree, id: number): string | undefined {
  const inode = tree.byIdOrRetained(id);
  if (inode === undefined || !isRetainedAfterDelete(inode)) return undefined;
  const { components, dirs } = resolvedPathOf(inode);
  const top = findRetainedDeletion(tree, (dirs[1] ?? inode).id);
  return top && [undeletePathOf(tree, top.record), ...components.slice(1)].join('/');
}

/** The inode at a relative path, which may be empty. */
export function resolveRelativePath(tree: InodeTree, top: Inode, below: string): Inode | undefined {
  let at: Inode | undefined = top;
  for (const name of splitPath(`/${below}`)) {
    at =
      at?.kind === InodeKind.DIRECTORY && Buffer.byteLength(name) <= MAX_ROW_KEY_NAME_BYTES
        ? tree.child(at, name)
        : undefined;
  }
  return at;
}

/**
 * The entry that an undelete restores, and its unused target path. The caller must be allowed to create the target, and
 * to delete the entry from its former directory under the current permissions. That directory is found by its id, so
 * creating another directory at its path grants no rights.
 */
export function findEntryToUndelete(
  tree: InodeTree,
  caller: Caller,
  path: string,
  inodeId: number | undefined,
): (RetainedDeletion & { readonly target: ResolvedPath }) | Refusal {
  const target = resolvePath(tree, caller, path, PathResolutionMode.CREATE_LINK);
  if (isFailure(target)) return target;
  const refusal = checkAncestorAccess(tree, caller, target, Access.WRITE) ?? checkFree(target);
  if (refusal !== undefined) return refusal;
  const { parent } = target;
  const retained =
    inodeId === undefined
      ? parent && findLastDeletedEntry(tree, parent.id, target.name)
      : findRetainedDeletion(tree, inodeId);
  if (retained === undefined) {
    const moved = tree.federation === undefined ? '' : ' Its nameservice must be the one that has this path now.';
    const text = `no such entry is retained. "-undelete -list ${target.parentText}" lists the retained entries.${moved}`;
    return failure('FileNotFoundException', `Cannot undelete ${target.text}: ${text}`);
  }
  return (
    checkMayHaveDeleted(tree, caller, retained) ??
    checkRenameKeepsDenyPolicies(tree, caller, retained.inode, undeletePathOf(tree, retained.record), target) ?? {
      ...retained,
      target,
    }
  );
}

function checkFree({ last, parent, dirs, components, text }: ResolvedPath): Refusal | undefined {
  if (last !== undefined)
    return failure('FileAlreadyExistsException', `Cannot undelete ${text}: it exists. Move it away first`);
  if (parent === undefined) {
    const missing = joinPath(components, dirs.length);
    return failure('FileNotFoundException', `Cannot undelete ${text}: there is no ${missing}. Undelete that first`);
  }
  return hasReservedPrefix(components) || components.some((name) => Buffer.byteLength(name) > MAX_ROW_KEY_NAME_BYTES)
    ? invalidPathRefusal(text)
    : undefined;
}

function checkMayHaveDeleted(tree: InodeTree, caller: Caller, retained: RetainedDeletion): Refusal | undefined {
  const { inode, record } = retained;
  if (caller.superuser) return undefined;
  const parent = tree.byId(record.parentId);
  if (parent?.kind === InodeKind.DIRECTORY) {
    const { components, dirs } = resolvedPathOf(parent);
    const former = new ResolvedPath([...components, nameBeforeDeletion(record)], [...dirs, parent], inode);
    // A caller who has guessed the id must not learn the path.
    if (checkTraverse(tree, caller, former) === undefined) {
      return isHidden(tree, caller, retained, permissionsDigestOf(tree, parent))
        ? failure('AccessControlException', `Permission denied: ${caller.user} cannot undelete ${inode.id}. ${WHO_MAY}`)
        : (checkAtDeletion(tree, caller, retained, former) ?? checkParentForRemoval(tree, caller, former));
    }
  }
  return failure(
    'AccessControlException',
    `Permission denied: ${caller.user} cannot reach the directory that ${inode.id} was deleted from`,
  );
}

/** A retained tree never changes, so the user who deleted it needs no second subtree check. */
export function undeleteNeedsSubtreeCheck(caller: Caller, { record }: RetainedDeletion): boolean {
  return caller.user !== record.user;
}

/** Like `permissionScanBeforeRemoval`, for the tree that an undelete would bring back. */
export function permissionScanBeforeUndelete(
  tree: InodeTree,
  caller: Caller,
  path: string,
  inodeId?: number,
): SubtreeAccessScan | undefined {
  const found = findEntryToUndelete(tree, caller, path, inodeId);
  if (isFailure(found) || found.inode.kind !== InodeKind.DIRECTORY) return undefined;
  if (!undeleteNeedsSubtreeCheck(caller, found) || !needsDeletePermissionScan(found.inode, caller.superuser))
    return undefined;
  return new SubtreeAccessScan(tree, tree.store, caller, found.inode, found.record.path, Access.ALL, 'removal');
}
