import { formatAclEntry } from '@rfs/protocol/attributes';
import { type Directory, InodeFlag, pathOf } from '../inodes/inode.js';
import { XAttrNamespace } from '../inodes/xattr.js';
import type { Caller } from '../permissions/caller.js';
import { inheritAcl } from '../permissions/inherited-acl.js';
import { hasQuota } from '../quotas/quota.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { splitPath } from '../tree/path.js';
import type { InodeTree } from '../tree/tree.js';

const DIRECTORY_MODE = 0o777;
/**
 * The mode bits that indicate a deliberate setting. The group's write bit is excluded, because clients differ in their
 * umask.
 */
const CHOSEN_BITS = 0o1057;
const WRITABLE_BY_MANY = 0o022;

/**
 * True if a directory has administrator settings that would be lost if it were deleted and recreated.
 * @param knownXAttrs the attributes in the user namespace that the caller manages
 */
export function hasCustomDirectorySettings(
  tree: InodeTree,
  caller: Caller,
  directory: Directory,
  umask: number,
  knownXAttrs: readonly string[],
): boolean {
  return (
    hasQuota(directory) ||
    directory.storagePolicy !== 0 ||
    directory.ecPolicy !== null ||
    (directory.flags & (InodeFlag.SNAPSHOTTABLE | InodeFlag.ENCRYPTION_ZONE)) !== 0 ||
    tree.federation?.sharedAt(splitPath(pathOf(directory))) !== undefined ||
    xattrsOf(tree, directory).some(
      ({ namespace, name }) => namespace !== XAttrNamespace.USER || !knownXAttrs.includes(name),
    ) ||
    hasOwnPermissions(tree, caller, directory, umask)
  );
}

function hasOwnPermissions(tree: InodeTree, caller: Caller, directory: Directory, umask: number): boolean {
  const { parent, owner, group, mode } = directory;
  if (parent === null || group !== parent.group) return true;
  // The owner could not have created the directory, so it was assigned, like a home directory.
  const isGiven = owner !== parent.owner && (parent.mode & WRITABLE_BY_MANY) === 0;
  if (isGiven && tree.names.text(owner) !== caller.user) return true;
  const usual = inheritAcl(tree, parent, DIRECTORY_MODE, undefined, true) ?? {
    mode: DIRECTORY_MODE & ~umask,
    stored: [],
  };
  if (aclOf(tree, directory).entries.map(formatAclEntry).join() !== usual.stored.map(formatAclEntry).join())
    return true;
  return [usual.mode, parent.mode].every((other) => ((mode ^ other) & CHOSEN_BITS) !== 0);
}
