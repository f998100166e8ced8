import { isFailure } from '@rfs/base/failure';
import type { Caller } from '../../permissions/caller.js';
import { checkOwner } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import type { InodeTree } from '../../tree/tree.js';

/** The id of the directory at a path, if the caller may take a snapshot of it. Otherwise the command gives the reason. */
export function ownedSnapshottableId(tree: InodeTree, caller: Caller, path: string): number | undefined {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.CHANGE);
  if (isFailure(resolved) || checkOwner(tree.names, caller, resolved) !== undefined) return undefined;
  return resolved.last !== undefined && tree.snapshots.isRoot(resolved.last.id) ? resolved.last.id : undefined;
}
