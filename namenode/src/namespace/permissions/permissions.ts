import { assert } from '@rfs/base/assert';
import type { Failure } from '@rfs/base/failure';
import { type ExceptionCode, failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { type Directory, type Inode, InodeKind, STICKY_BIT } from '../inodes/inode.js';
import type { StringTable } from '../rows/string-table.js';
import { joinPath } from '../tree/path.js';
import { type ResolvedPath, resolvedPathOf } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';
import { Access } from './access.js';
import { auditAndEnforceAccess, authorize, authorizeTraversal, inodeToAuthorizeAt } from './authorization.js';
import type { Caller } from './caller.js';
import { formatOwnerGroupMode, modeOrAclRefusal } from './modes.js';

type Refusal = Failure<ExceptionCode> | undefined;

/**
 * Whether a caller may access an inode that a scan has reached. Unlike a check, this only filters results and is not
 * audited.
 */
export function mayAccess(tree: InodeTree, caller: Caller, inode: Inode, access: Access): boolean {
  if (caller.superuser) return true;
  if (tree.authorizer === undefined) return caller.mayByMode(inode, access, tree);
  assert(
    inode.parent === null || inode.name !== '',
    'policies match paths, so a scan must decode the name of an inode',
  );
  const path = resolvedPathOf(inode);
  if (authorizeTraversal(tree, caller, path) !== undefined) return false;
  return authorize(tree, caller, inodeToAuthorizeAt(path, path.depth, inode), access).allowed;
}

/** Whether a caller can find an inode by listing directories from the root on. */
export function mayDiscoverByListing(tree: InodeTree, caller: Caller, inode: Inode): boolean {
  return inode.parent === null || mayList(tree, caller, inode.parent);
}

/**
 * Whether a caller can find a directory by listing directories, and list its entries. The listing may start at the
 * root, or at a directory that the authorizer allows the caller to list. The authorizer gets at most one request for
 * each directory.
 */
export function mayList(tree: InodeTree, caller: Caller, directory: Directory): boolean {
  if (caller.superuser) return true;
  if (tree.authorizer !== undefined) return mayListUnderPolicies(tree, caller, directory);
  for (let at: Directory | null = directory; at !== null; at = at.parent) {
    if (!caller.mayByMode(at, Access.READ_EXECUTE, tree)) return false;
  }
  return true;
}

function mayListUnderPolicies(tree: InodeTree, caller: Caller, directory: Directory): boolean {
  const resolved = resolvedPathOf(directory);
  if (authorizeTraversal(tree, caller, resolved) !== undefined) return false;
  let path = resolved.text;
  // The fallback of the first check covers the modes of all ancestors, so the later checks skip them.
  let { dirs } = resolved;
  for (let inode: Directory | null = directory; inode !== null; inode = inode.parent) {
    const { allowed, verdict } = authorize(tree, caller, { inode, path, resource: path, dirs }, Access.READ_EXECUTE);
    if (!allowed || verdict !== undefined) return allowed;
    path = path.slice(0, path.lastIndexOf('/') || 1);
    dirs = [];
  }
  return true;
}

/**
 * FSPermissionChecker.checkSuperuserPrivilege. Unlike in HDFS, the check also applies while permissions are disabled.
 * @param operation the name of the call in HDFS's audit log
 */
export function checkSuperuser(caller: Caller, operation?: string): Refusal {
  if (caller.superuserByRight) return undefined;
  return superuserRefusal(caller.user, operation);
}

/** Every ancestor must be a directory with execute permission for the caller (FSPermissionChecker.checkTraverse). */
export function checkTraverse(tree: InodeTree, caller: Caller, path: ResolvedPath): Refusal {
  if (!caller.superuser && tree.authorizer !== undefined) {
    const refusal = auditAndEnforceAccess(caller, authorizeTraversal(tree, caller, path));
    if (refusal !== undefined) return refusal;
  } else if (!caller.superuser) {
    const { dirs } = path;
    for (let i = 0; i < dirs.length; i++) {
      const directory = dirs[i] as Inode;
      if (!caller.mayByMode(directory, Access.EXECUTE, tree)) {
        return modeOrAclRefusal(tree.names, caller, directory, joinPath(path.components, i), Access.EXECUTE);
      }
    }
  }
  const { obstacle } = path;
  if (obstacle === undefined) return undefined;
  const at = path.dirs.length;
  if (obstacle.kind === InodeKind.SYMLINK) {
    return unresolvedSymlinkRefusal(path.components, at, obstacle.target);
  }
  return failure('ParentNotDirectoryException', `${joinPath(path.components, at)} (is not a directory)`);
}

/**
 * The error for a path that passes through the symbolic link at component `at - 1`. The client continues at the link's
 * target, which may be a URI (UnresolvedPathException.getResolvedPath).
 */
export function unresolvedSymlinkRefusal(
  components: readonly string[],
  at: number,
  target: string,
): Failure<ExceptionCode> {
  const absolute = /^([a-z][a-z0-9+.-]*:)?\//i.test(target);
  const start = absolute ? target : `${joinPath(components, at - 1)}/${target}`;
  const rest = at === components.length ? '' : joinPath(components.slice(at));
  return failure('UnresolvedPathException', rest === '' ? start : start.replace(/\/$/, '') + rest);
}

/** Checks the access to the last component, if it exists. */
export function checkAccess(tree: InodeTree, caller: Caller, path: ResolvedPath, access: Access): Refusal {
  const { last } = path;
  if (caller.superuser || last === undefined) return undefined;
  return checkInode(tree, caller, path, path.depth, last, access);
}

/** Checks the access to the nearest existing ancestor. */
export function checkAncestorAccess(tree: InodeTree, caller: Caller, path: ResolvedPath, access: Access): Refusal {
  if (caller.superuser || path.depth === 0) return undefined;
  const ancestor = path.obstacle ?? (path.dirs.at(-1) as Inode);
  const depth = path.obstacle === undefined ? path.dirs.length - 1 : path.dirs.length;
  return checkInode(tree, caller, path, depth, ancestor, access);
}

/** Checks the write access to the parent for removing the last component, including the sticky bit. */
export function checkParentForRemoval(tree: InodeTree, caller: Caller, path: ResolvedPath): Refusal {
  if (caller.superuser || path.depth === 0) return undefined;
  const parent = path.parent;
  if (parent === undefined) return undefined;
  const { last } = path;
  if (last !== undefined) {
    const sticky = checkSticky(tree.names, caller, parent, last, path.text);
    if (sticky !== undefined) return sticky;
  }
  return checkInode(tree, caller, path, path.depth - 1, parent, Access.WRITE);
}

/** In a sticky directory only its owner and the entry's owner may remove the entry. */
export function checkSticky(
  names: StringTable,
  caller: Caller,
  parent: Inode,
  entry: Inode,
  entryPath: string,
): Refusal {
  if ((parent.mode & STICKY_BIT) === 0 || caller.owns(parent, names) || caller.owns(entry, names)) return undefined;
  const parentPath = entryPath.slice(0, entryPath.lastIndexOf('/')) || '/';
  return failure(
    'AccessControlException',
    `Permission denied by sticky bit: user=${caller.user}, path="${entryPath}":${formatOwnerGroupMode(names, entry)}, ` +
      `parent="${parentPath}":${formatOwnerGroupMode(names, parent)}`,
  );
}

/** The last component must exist and belong to the caller (FSDirectory.checkOwner). */
export function checkOwner(names: StringTable, caller: Caller, path: ResolvedPath): Refusal {
  const { last } = path;
  if (last === undefined) {
    return failure('FileNotFoundException', `Directory/File does not exist ${path.text}`);
  }
  if (caller.superuser || caller.owns(last, names)) return undefined;
  return failure(
    'AccessControlException',
    `Permission denied. user=${caller.user} is not the owner of inode=${path.text}`,
  );
}

/** Checks the inode with the first `depth` components of a path. */
function checkInode(
  tree: InodeTree,
  caller: Caller,
  path: ResolvedPath,
  depth: number,
  inode: Inode,
  access: Access,
): Refusal {
  if (tree.authorizer !== undefined) {
    return auditAndEnforceAccess(caller, authorize(tree, caller, inodeToAuthorizeAt(path, depth, inode), access));
  }
  if (caller.mayByMode(inode, access, tree)) return undefined;
  return modeOrAclRefusal(tree.names, caller, inode, joinPath(path.components, depth), access);
}
