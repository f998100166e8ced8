import { isFailure } from '@rfs/base/failure';
import { MIRROR_TARGET_XATTR, UNMIRRORED_TRASH_NAME } from '@rfs/protocol/attributes';
import { isSameXAttr } from '../inodes/xattr.js';
import type { Caller } from '../permissions/caller.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import type { Refusal } from '../refusal.js';
import { xattrsOf } from '../tree/attributes.js';
import type { InodeTree } from '../tree/tree.js';

/** True if the path is the target of a mirror, or a mirrored path below one. The path need not exist. */
export function isInMirrorTarget(tree: InodeTree, caller: Caller, path: string): boolean | Refusal {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE_LINK);
  if (isFailure(resolved)) return resolved;
  const { dirs, last, components } = resolved;
  return (last === undefined ? dirs : [...dirs, last]).some(
    (inode, depth) =>
      components[depth] !== UNMIRRORED_TRASH_NAME &&
      xattrsOf(tree, inode).some((xattr) => isSameXAttr(xattr, MIRROR_TARGET_XATTR)),
  );
}
