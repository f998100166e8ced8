import { type Failure, isFailure } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { DOT_SNAPSHOT_ID, type Inode, InodeKind } from '../inodes/inode.js';
import { openFileRow } from '../leases/open-file-row.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { type FileStatus, fileStatusForPath, fileStatusOf } from '../tree/file-status.js';
import { isReservedRoot, mayBeReservedPath, splitPath } from '../tree/path.js';
import type { InodeTree } from '../tree/tree.js';

/** The status of `/.reserved`, which is not an inode (FSDirectory.DOT_RESERVED_STATUS). */
const RESERVED_STATUS: FileStatus = {
  kind: InodeKind.DIRECTORY,
  id: -1,
  name: '',
  lengthBytes: 0,
  mode: 0o1770,
  owner: '',
  group: '',
  mtimeMs: 0,
  atimeMs: 0,
  replication: 0,
  blockSizeBytes: 0,
  childCount: 0,
  storagePolicy: 0,
  flags: 0,
  target: '',
};

/** The status of `.snapshot`, which is not an inode (FSDirectory.DOT_SNAPSHOT_DIR_STATUS). */
const DOT_SNAPSHOT_STATUS: FileStatus = { ...RESERVED_STATUS, mode: 0o777 };

/**
 * The entries in a listing of `/.reserved`; listing is the only supported operation there
 * (FSDirectory.createReservedStatuses). Undefined for any other path.
 */
export function listReservedDirectory(tree: InodeTree, path: string, createdMs: number): FileStatus[] | undefined {
  if (!mayBeReservedPath(path) || !isReservedRoot(splitPath(path))) return undefined;
  const root = tree.root();
  const group = root === undefined ? '' : tree.names.text(root.group);
  const common = { ...RESERVED_STATUS, mode: 0o770, group, mtimeMs: createdMs, atimeMs: createdMs };
  return [
    { ...common, name: '.inodes' },
    { ...common, name: 'raw' },
  ];
}

/**
 * The status of a path; undefined when it does not exist. For a superuser the result is also undefined when the path
 * leads through a file, as in HDFS (FSDirStatAndListingOp.getFileInfo). With `resolveLink`, a symbolic link is refused
 * with its target.
 */
export function getFileInfo(
  tree: InodeTree,
  caller: Caller,
  path: string,
  resolveLink = true,
): FileStatus | undefined | Failure<ExceptionCode> {
  const resolved = resolvePath(tree, caller, path, resolveLink ? PathResolutionMode.USE : PathResolutionMode.USE_LINK);
  if (isFailure(resolved)) {
    return caller.superuser && resolved.code === 'AccessControlException' ? undefined : resolved;
  }
  if (resolved.last !== undefined) {
    if (resolved.last.id === DOT_SNAPSHOT_ID) return DOT_SNAPSHOT_STATUS;
    return fileStatusForPath(path, statusDuringTruncate(tree, resolved.last));
  }
  return isReservedRoot(splitPath(path)) ? RESERVED_STATUS : undefined;
}

/**
 * The status of an inode. A file gets its new length only when the datanodes have truncated its last block, because
 * `hadoop fs -truncate -w` takes the new length as the sign that the file is closed again (Truncate.waitForRecovery).
 */
function statusDuringTruncate(tree: InodeTree, inode: Inode): FileStatus {
  const status = fileStatusOf(inode, tree, '');
  if (inode.kind !== InodeKind.FILE || !inode.underConstruction || tree.isSnapshot) return status;
  return { ...status, lengthBytes: status.lengthBytes + (openFileRow(tree, inode.id)?.excessBytes ?? 0) };
}

/**
 * The inode at a path, if the caller may read it. When it does not exist, the message of the refusal starts with
 * `missing` (each call for a single attribute has its own text). The message continues with `named`, or with the
 * resolved path.
 */
export function getReadableInode(
  tree: InodeTree,
  caller: Caller,
  path: string,
  missing: string,
  named?: string,
): Inode | Failure<ExceptionCode> {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  const denied = checkAccess(tree, caller, resolved, Access.READ);
  return denied ?? resolved.last ?? failure('FileNotFoundException', missing + (named ?? resolved.text));
}
