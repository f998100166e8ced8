import type { File } from '../inodes/inode.js';
import { isSameXAttr, type XAttr, XAttrNamespace } from '../inodes/xattr.js';
import { xattrsOf } from './attributes.js';
import type { InodeTree } from './tree.js';

/**
 * The mark of a file that was truncated within a block. The block keeps its id, so after an append nothing else shows that
 * it has other bytes. No client can see or set an attribute of this namespace.
 */
const MARK = { namespace: XAttrNamespace.SYSTEM, name: 'rfs.truncated' };

/** How often a block of the file was truncated in place. */
export function truncateCountOf(tree: InodeTree, file: File): number {
  const mark = xattrsOf(tree, file).find((xattr) => isSameXAttr(xattr, MARK));
  return mark === undefined ? 0 : Number(Buffer.from(mark.value).toString());
}

/** The extended attributes of a file, with one more truncate in its mark. */
export function xattrsWithTruncateMark(tree: InodeTree, file: File): XAttr[] {
  const others = xattrsOf(tree, file).filter((xattr) => !isSameXAttr(xattr, MARK));
  return [{ ...MARK, value: Buffer.from(`${truncateCountOf(tree, file) + 1}`) }, ...others];
}
