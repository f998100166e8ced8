import type { Failure } from '@rfs/base/failure';
import { isFailure } from '@rfs/base/failure';
import { formatAclEntry } from '@rfs/protocol/attributes';
import type { ExceptionCode } from '@rfs/protocol/exceptions';
import { failure } from '@rfs/protocol/exceptions';
import type { Inode } from '../inodes/inode.js';
import { InodeFlag } from '../inodes/inode.js';
import type { XAttr, XAttrId } from '../inodes/xattr.js';
import { isSameXAttr, MAX_TOTAL_XATTR_BYTES, totalXAttrSize } from '../inodes/xattr.js';
import type { Caller } from '../permissions/caller.js';
import { checkXAttrVisible, isXAttrVisible } from '../permissions/xattr-filter.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { ZONE_XATTR, zoneRowOf } from '../tree/encryption.js';
import type { InodeTree } from '../tree/tree.js';
import { getReadableInode } from './file-info.js';

/**
 * The extended attributes of a path: all that the caller may see, or those that the caller requests by name
 * (FSDirXAttrOp.getXAttrs).
 */
export function getXAttrs(
  tree: InodeTree,
  caller: Caller,
  path: string,
  wanted: readonly (XAttrId & { readonly value?: Uint8Array | undefined })[],
): readonly XAttr[] | Failure<ExceptionCode> {
  for (const xattr of wanted) {
    const denied = checkXAttrVisible(caller, path, xattr, xattr.value);
    if (denied !== undefined) return denied;
  }
  const inode = getReadableInode(tree, caller, path, 'cannot find ');
  if (isFailure(inode)) return inode;
  const all = xattrsOf(tree, inode);
  const zone = zoneRowOf(tree, inode);
  if (zone !== undefined) all.push({ ...ZONE_XATTR, value: new Uint8Array(zone) });
  if (wanted.length === 0) return all.filter((xattr) => isXAttrVisible(caller, path, xattr));
  const found: XAttr[] = [];
  for (const requested of wanted) {
    const xattr = all.find((one) => isSameXAttr(one, requested));
    if (xattr === undefined) {
      return failure('XAttrNotFoundException', 'At least one of the attributes provided was not found.');
    }
    found.push(xattr);
  }
  if (totalXAttrSize(found) <= MAX_TOTAL_XATTR_BYTES) return found;
  return failure(
    'IOException',
    `The response would be larger than ${MAX_TOTAL_XATTR_BYTES} bytes. Specify each attribute only once`,
  );
}

/**
 * The access control list of an inode in the form of `setfacl`, without the entries that the mode expresses; null when
 * there are no others.
 */
export function formatInodeAcl(tree: InodeTree, inode: Inode): string | null {
  if ((inode.flags & InodeFlag.HAS_ACL) === 0) return null;
  return aclOf(tree, inode).entries.map(formatAclEntry).join(',');
}
