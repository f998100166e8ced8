import type { Failure } from '@rfs/base/failure';
import { adminTableOfXAttr, formatXAttrName, LIFECYCLE_XATTR } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { Inode } from '../inodes/inode.js';
import { isSameXAttr, UNREADABLE_BY_SUPERUSER, type XAttrId, XAttrNamespace } from '../inodes/xattr.js';
import { xattrsOf } from '../tree/attributes.js';
import { isReservedRawPath } from '../tree/path.js';
import type { InodeTree } from '../tree/tree.js';
import type { Caller } from './caller.js';

type Refusal = Failure<ExceptionCode>;

/**
 * Whether a caller may see an attribute. All users may see those in the user namespace. Superusers may also see trusted
 * ones. Raw ones are visible to callers who use the path below `/.reserved/raw`. In the other namespaces, clients may
 * see only one attribute (XAttrPermissionFilter), and superusers the administrative state.
 */
export function isXAttrVisible(caller: Caller, path: string, xattr: XAttrId): boolean {
  switch (xattr.namespace) {
    case XAttrNamespace.USER:
      return true;
    case XAttrNamespace.TRUSTED:
      return caller.superuserByRight;
    case XAttrNamespace.RAW:
      return isReservedRawPath(path);
    default:
      return adminTableOfXAttr(xattr) === undefined
        ? formatXAttrName(xattr) === UNREADABLE_BY_SUPERUSER
        : caller.superuserByRight;
  }
}

/**
 * Refuses a call that names an attribute that the caller may not see (XAttrPermissionFilter.checkPermissionForApi).
 * Lifecycle rules are not listed, but may be requested by name.
 */
export function checkXAttrVisible(
  caller: Caller,
  path: string,
  xattr: XAttrId,
  value?: Uint8Array,
): Refusal | undefined {
  const name = formatXAttrName(xattr);
  if (!isXAttrVisible(caller, path, xattr) && !isSameXAttr(xattr, LIFECYCLE_XATTR)) {
    return failure('AccessControlException', `User doesn't have permission for xattr: ${name}`);
  }
  if (value === undefined || name !== UNREADABLE_BY_SUPERUSER) return undefined;
  const text = `Attempt to set a value for '${name}'. Values are not allowed for this xattr.`;
  return failure('AccessControlException', text);
}

/** A superuser may not read files that their owner has protected from them (FSDirectory.checkUnreadableBySuperuser). */
export function checkReadableBySuperuser(tree: InodeTree, caller: Caller, inode: Inode): Refusal | undefined {
  if (!caller.superuser || !xattrsOf(tree, inode).some((xattr) => formatXAttrName(xattr) === UNREADABLE_BY_SUPERUSER)) {
    return undefined;
  }
  const text = `Access is denied for ${caller.user} since the superuser is not allowed to perform this operation.`;
  return failure('AccessControlException', text);
}
