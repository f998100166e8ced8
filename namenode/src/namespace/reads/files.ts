import { type Failure, isFailure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { RfsPlannedWriteProto } from '@rfs/protocol/messages';
import { type File, InodeKind } from '../inodes/inode.js';
import type { OpenFileLeaseIndex } from '../leases/leases.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess, checkParentForRemoval } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { needsDeletePermissionScan } from '../permissions/subtree-check.js';
import { SubtreeAccessScan } from '../permissions/subtree-scan.js';
import { checkQuotaForFileGrowth } from '../quotas/quota.js';
import { checkQuotaForStagedFile } from '../quotas/staged-files.js';
import type { InodeTree } from '../tree/tree.js';
import { getFileInfo } from './file-info.js';
import { findOpenFile, type OpenFile } from './open-files.js';

type Refusal = Failure<ExceptionCode>;

/** True when the file is not being written. */
export function isFileClosed(tree: InodeTree, caller: Caller, path: string): boolean | Refusal {
  const file = fileAt(tree, caller, path, PathResolutionMode.USE, path);
  return isFailure(file) ? file : !file.underConstruction;
}

export function getPreferredBlockSize(tree: InodeTree, caller: Caller, path: string): number | Refusal {
  const file = fileAt(tree, caller, path, PathResolutionMode.USE_LINK);
  return isFailure(file) ? file : file.blockSizeBytes;
}

/** Refuses when the caller does not have this access to the path (FSNamesystem.checkAccess). */
export function checkPathAccess(tree: InodeTree, caller: Caller, path: string, access: Access): true | Refusal {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  if (resolved.last === undefined) return failure('FileNotFoundException', `Path not found: ${resolved.text}`);
  return checkAccess(tree, caller, resolved, access) ?? true;
}

/** Refuses a write to a file, or to a staged file next to it, for which a quota has no room. */
export function checkQuotaForPlannedWrite(
  tree: InodeTree,
  caller: Caller,
  path: string,
  { isStaged, lengthBytes }: RfsPlannedWriteProto,
): Refusal | undefined {
  const file = fileAt(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(file)) return file;
  return isStaged ? checkQuotaForStagedFile(file, lengthBytes) : checkQuotaForFileGrowth(file, lengthBytes);
}

/** The target of the symbolic link at the path, or of a link among its ancestors (NameNodeRpcServer.getLinkTarget). */
export function getLinkTarget(tree: InodeTree, caller: Caller, path: string): string | Refusal {
  const found = getFileInfo(tree, caller, path, false);
  if (isFailure(found)) return found.code === 'UnresolvedPathException' ? found.message : found;
  if (found === undefined) return failure('FileNotFoundException', `File does not exist: ${path}`);
  if (found.kind !== InodeKind.SYMLINK) return failure('IOException', `Path ${path} is not a symbolic link`);
  return found.target;
}

/** The file at a path if it is open for writing. The leader checks this before it proposes to open the file. */
export function getOpenFile(tree: InodeTree, caller: Caller, path: string): OpenFile | undefined | Refusal {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  return resolved.last === undefined ? undefined : findOpenFile(tree, resolved.last.id);
}

/** All files that are open for writing and were not deleted. */
export function listOpenFiles(
  tree: InodeTree,
  leases: OpenFileLeaseIndex,
  most = Number.POSITIVE_INFINITY,
): OpenFile[] {
  const files: OpenFile[] = [];
  for (const holder of leases.allHolders()) {
    for (const id of leases.filesOf(holder)) {
      if (files.length >= most) return files;
      const file = findOpenFile(tree, id);
      if (file !== undefined) files.push(file);
    }
  }
  return files;
}

/**
 * The scan that is needed before the removal of a path can be proposed. Undefined when the permissions are checked
 * while the command is applied. Errors in the path are also reported then.
 */
export function permissionScanBeforeRemoval(
  tree: InodeTree,
  store: StoreReader,
  caller: Caller,
  path: string,
): SubtreeAccessScan | undefined {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE_LINK);
  if (isFailure(resolved) || resolved.last?.kind !== InodeKind.DIRECTORY) return undefined;
  if (!needsDeletePermissionScan(resolved.last, caller.superuser)) return undefined;
  if (checkParentForRemoval(tree, caller, resolved) !== undefined) return undefined;
  return new SubtreeAccessScan(tree, store, caller, resolved.last, resolved.text, Access.ALL, 'removal');
}

/** `named` is the path in the refusal's message. The default is the resolved path. */
function fileAt(
  tree: InodeTree,
  caller: Caller,
  path: string,
  use: PathResolutionMode,
  named?: string,
): File | Refusal {
  const resolved = resolvePath(tree, caller, path, use);
  if (isFailure(resolved)) return resolved;
  if (resolved.last === undefined)
    return failure('FileNotFoundException', `File does not exist: ${named ?? resolved.text}`);
  if (resolved.last.kind !== InodeKind.FILE)
    return failure('FileNotFoundException', `Path is not a file: ${named ?? resolved.text}`);
  return resolved.last;
}
