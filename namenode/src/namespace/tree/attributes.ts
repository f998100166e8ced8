import { ByteReader } from '@rfs/base/bytes';
import type { Inode } from '../inodes/inode.js';
import { InodeFlag, InodeKind } from '../inodes/inode.js';
import type { StoredAcl } from '../inodes/stored-acl.js';
import { NO_ACL } from '../inodes/stored-acl.js';
import type { XAttr } from '../inodes/xattr.js';
import { TablePrefix } from '../rows/keys.js';
import type { InodeTree } from './tree.js';

/**
 * The access control list of an inode. Most inodes have none, and then the store is not read. A directory in memory
 * caches its list until it changes.
 */
export function aclOf({ store, keys, acls }: Pick<InodeTree, 'store' | 'keys' | 'acls'>, inode: Inode): StoredAcl {
  if ((inode.flags & InodeFlag.HAS_ACL) === 0) return NO_ACL;
  if (inode.kind === InodeKind.DIRECTORY && inode.acl !== null) return inode.acl;
  const row = store.get(keys.ofInode(TablePrefix.ACLS, inode.id));
  // A scan over several iterations of the event loop may still refer to an inode that was deleted since then.
  const acl = row === undefined ? NO_ACL : acls.decode(row);
  if (inode.kind === InodeKind.DIRECTORY) inode.acl = acl;
  return acl;
}

/**
 * The attributes of an inode; the ones that were set last come first. Most inodes have none, and then the store is not
 * read.
 */
export function xattrsOf({ store, keys }: Pick<InodeTree, 'store' | 'keys'>, inode: Inode): XAttr[] {
  if ((inode.flags & InodeFlag.HAS_XATTRS) === 0) return [];
  const row = store.get(keys.ofInode(TablePrefix.XATTRS, inode.id));
  if (row === undefined) return [];
  const reader = new ByteReader(row);
  const xattrs: XAttr[] = [];
  while (reader.remaining > 0) {
    const namespace = reader.uint8();
    const name = reader.utf8(reader.varint32());
    // The row is only valid until the next change of the store, so the bytes are copied.
    xattrs.push({ namespace, name, value: new Uint8Array(reader.bytes(reader.varint32())) });
  }
  return xattrs;
}

/** The attributes of `/`, which has the administrative state; none before the file system exists. */
export function rootXAttrs(tree: InodeTree): XAttr[] {
  const root = tree.root();
  return root === undefined ? [] : xattrsOf(tree, root);
}
