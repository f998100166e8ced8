import { ByteWriter } from '@rfs/base/bytes';
import { type AclEntry, LIFECYCLE_XATTR, RULE_XATTR, SATISFY_XATTR, STORAGE_XATTR } from '@rfs/protocol/attributes';
import { encodeZoneEncryptionInfoProto, type ZoneEncryptionInfoProto } from '@rfs/protocol/messages';
import type { InodeRecord } from '../../generated/mounts.js';
import { type Directory, type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import { NO_SPANS, type Span } from '../inodes/snapshot-spans.js';
import { encodeAcl } from '../inodes/stored-acl.js';
import type { XAttr } from '../inodes/xattr.js';
import { encodeXAttrs, isSameXAttr } from '../inodes/xattr.js';
import { Table } from '../rows/keys.js';
import type { BatchView } from './batch-view.js';

/**
 * An inode may have other rows in addition to its entry: one in each of these tables, with the inode as the key. Only
 * this file writes and deletes them. These functions also update the inode's flags, and the caller must save the inode.
 */
const FLAGS: readonly (readonly [table: number, flag: number])[] = [
  [Table.ACLS, InodeFlag.HAS_ACL],
  [Table.XATTRS, InodeFlag.HAS_XATTRS],
  [Table.ENCRYPTION_ZONES, InodeFlag.ENCRYPTION_ZONE],
];

const row = new ByteWriter(1024);
const NO_ROW = new Uint8Array(0);

/** Sets the access control list of an inode. Without entries, the list is removed. */
export function putAcl(view: BatchView, inode: Inode, entries: readonly AclEntry[]): void {
  if (inode.kind === InodeKind.DIRECTORY) inode.acl = null;
  row.reset();
  encodeAcl(row, entries);
  putRow(view, inode, Table.ACLS, InodeFlag.HAS_ACL);
}

const TIERING_XATTRS = [RULE_XATTR, LIFECYCLE_XATTR, SATISFY_XATTR, STORAGE_XATTR];

/** True for an attribute on which the background jobs of the feature "tiering" act. */
export function isTieringXAttr(xattr: Pick<XAttr, 'namespace' | 'name'>): boolean {
  return TIERING_XATTRS.some((name) => isSameXAttr(xattr, name));
}

/** Replaces all extended attributes of an inode, and updates the index by which the leader finds tiering attributes. */
export function putXAttrs(view: BatchView, inode: Inode, xattrs: readonly XAttr[]): void {
  setTiered(view, inode, xattrs.some(isTieringXAttr));
  row.reset();
  encodeXAttrs(row, xattrs);
  putRow(view, inode, Table.XATTRS, InodeFlag.HAS_XATTRS);
}

/** Makes a directory the root of an encryption zone, or updates the zone's record. */
export function putZone(view: BatchView, root: Directory, info: ZoneEncryptionInfoProto): void {
  row.reset();
  encodeZoneEncryptionInfoProto(row, info);
  putRow(view, root, Table.ENCRYPTION_ZONES, InodeFlag.ENCRYPTION_ZONE);
}

/** Sets the ACL and extended attribute rows to those that another nameservice has sent. */
export function putAttributeRows(view: BatchView, inode: Inode, { acl, xattrs, isTiered = false }: InodeRecord): void {
  if (inode.kind === InodeKind.DIRECTORY) inode.acl = null;
  setTiered(view, inode, isTiered);
  putRow(view, inode, Table.ACLS, InodeFlag.HAS_ACL, acl ?? NO_ROW);
  putRow(view, inode, Table.XATTRS, InodeFlag.HAS_XATTRS, xattrs ?? NO_ROW);
}

/** Sets the encryption zone row to the one that another nameservice has sent. */
export function putZoneRow(view: BatchView, root: Inode, zone: Uint8Array | undefined): void {
  putRow(view, root, Table.ENCRYPTION_ZONES, InodeFlag.ENCRYPTION_ZONE, zone ?? NO_ROW);
}

/**
 * Deletes the attribute rows of an inode that is removed from the namespace. `seen` are the snapshots that still need
 * the rows.
 */
export function deleteAttributes(view: BatchView, inode: Inode, seen: readonly Span[]): void {
  if ((inode.flags & (InodeFlag.HAS_ACL | InodeFlag.HAS_XATTRS | InodeFlag.ENCRYPTION_ZONE)) === 0) return;
  setTiered(view, inode, false);
  for (const [table, flag] of FLAGS) {
    if ((inode.flags & flag) !== 0) view.setRow(view.tree.keys.ofInode(table, inode.id), undefined, seen);
  }
}

/** The total size of an inode's ACL and extended attribute rows. */
export function attributeBytes({ writer, tree }: BatchView, inode: Inode): number {
  let bytes = 0;
  for (const [table, flag] of FLAGS) {
    if ((inode.flags & flag) !== 0) bytes += writer.get(tree.keys.ofInode(table, inode.id))?.length ?? 0;
  }
  return bytes;
}

function setTiered(view: BatchView, inode: Inode, isTiered: boolean): void {
  if (!isTiered && (inode.flags & InodeFlag.HAS_XATTRS) === 0) return;
  view.setRow(view.tree.keys.ofInode(Table.TIERED, inode.id), isTiered ? NO_ROW : undefined, NO_SPANS);
}

/** Writes a row, by default the one that was just encoded, or deletes it if it is empty. */
function putRow(view: BatchView, inode: Inode, table: number, flag: number, value: Uint8Array = row.written()): void {
  const key = view.tree.keys.ofInode(table, inode.id);
  const seen = view.copyOnWrite.visibilityOfRows(inode);
  if (value.length > 0) {
    inode.flags |= flag;
    view.setRow(key, value, seen);
  } else if ((inode.flags & flag) !== 0) {
    inode.flags &= ~flag;
    view.setRow(key, undefined, seen);
  }
}
