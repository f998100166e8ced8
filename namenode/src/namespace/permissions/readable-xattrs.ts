import { ByteWriter } from '@rfs/base/bytes';
import { blake3 } from '@rfs/base/checksum';
import { type Inode, InodeFlag } from '../inodes/inode.js';
import { encodeXAttrs, type XAttr } from '../inodes/xattr.js';
import type { Refusal } from '../refusal.js';
import { xattrsOf } from '../tree/attributes.js';
import { checkContentVersion, contentVersion } from '../tree/content-version.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';
import { Access } from './access.js';
import type { Caller } from './caller.js';
import { mayAccess } from './permissions.js';
import { isXAttrVisible } from './xattr-filter.js';

/** The extended attributes of an inode that the caller may read, assuming that the caller may traverse to the inode. */
export function readableXAttrs(tree: InodeTree, caller: Caller, inode: Inode): readonly XAttr[] {
  if ((inode.flags & InodeFlag.HAS_XATTRS) === 0) return [];
  if (!mayAccess(tree, caller, inode, Access.READ)) return [];
  return xattrsOf(tree, inode).filter((xattr) => isXAttrVisible(caller, '', xattr));
}

/**
 * A version that changes with the content version and with the extended attributes. It covers only attributes that
 * the caller may read, because a digest of the others would confirm a guess of their values.
 */
export function contentAndXAttrVersion(tree: InodeTree, caller: Caller, inode: Inode): string {
  const row = new ByteWriter(256);
  encodeXAttrs(row, readableXAttrs(tree, caller, inode));
  return `${contentVersion(tree, inode)}+${Buffer.from(blake3(row.written())).toString('hex', 0, 16)}`;
}

/** Like `checkContentVersion`, but `expected` may also be an `contentAndXAttrVersion`. */
export function checkContentOrXAttrVersion(
  tree: InodeTree,
  caller: Caller,
  path: ResolvedPath,
  expected: string | undefined,
): Refusal | undefined {
  const refusal = checkContentVersion(tree, path, expected);
  return refusal && path.last && contentAndXAttrVersion(tree, caller, path.last) === expected ? undefined : refusal;
}
