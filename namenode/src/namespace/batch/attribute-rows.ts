import { ByteWriter } from '@rfs/base/bytes';
import {
  type AclEntry,
  LIFECYCLE_XATTR,
  SATISFY_STORAGE_POLICY_XATTR,
  STORAGE_SETTINGS_XATTR,
  TIERING_RULE_XATTR,
} from '@rfs/protocol/attributes';
import { encodeZoneEncryptionInfoProto, type ZoneEncryptionInfoProto } from '@rfs/protocol/messages';
import type { InodeRecord } from '../../generated/mounts.js';
import { type Directory, type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import { NO_SNAPSHOT_SPANS, type SnapshotSpan } from '../inodes/snapshot-spans.js';
import { encodeAcl } from '../inodes/stored-acl.js';
import type { XAttr } from '../inodes/xattr.js';
import { encodeXAttrs, isSameXAttr } from '../inodes/xattr.js';
import { TablePrefix } from '../rows/keys.js';
import type { NamespaceBatchView } from './batch-view.js';

/**
 * An inode may have other rows in addition to its entry: one in each of these tables, with the inode as the key. Only
 * this file writes and deletes them. These functions also update the inode's flags, and the caller must save the inode.
 */
const FLAGS: readonly (readonly [table: number, flag: number])[] = [
  [TablePrefix.ACLS, InodeFlag.HAS_ACL],
  [TablePrefix.XATTRS, InodeFlag.HAS_XATTRS],
  [TablePrefix.ENCRYPTION_ZONES, InodeFlag.ENCRYPTION_ZONE],
];

const row = new ByteWriter(1024);
const NO_ROW = new Uint8Array(0);

/** Sets the access control list of an inode. Without entries, the list is removed. */
export function putAcl(view: NamespaceBatchView, inode: Inode, entries: readonly AclEntry[]): void {
  if (inode.kind === InodeKind.DIRECTORY) inode.acl = null;
  row.reset();
  encodeAcl(row, entries);
  putRow(view, inode, TablePrefix.ACLS, InodeFlag.HAS_ACL);
}

const TIERING_XATTRS = [TIERING_RULE_XATTR, LIFECYCLE_XATTR, SATISFY_STORAGE_POLICY_XATTR, STORAGE_SETTINGS_XATTR];

/** True for an attribute on which the background jobs of the feature "tiering" act. */
export function isTieringXAttr(xattr: Pick<XAttr, 'namespace' | 'name'>): boolean {
  return TIERING_XATTRS.some((name) => isSameXAttr(xattr, name));
}

/** Replaces all extended attributes of an inode, and updates the index by which the leader finds tiering attributes. */
export function putXAttrs(view: NamespaceBatchView, inode: Inode, xattrs: readonly XAttr[]): void {
  setTiered(view, inode, xattrs.some(isTieringXAttr));
  row.reset();
  encodeXAttrs(row, xattrs);
  putRow(view, inode, TablePrefix.XATTRS, InodeFlag.HAS_XATTRS);
}

/** Makes a directory the root of an encryption zone, or updates the zone's record. */
export function putEncryptionZone(view: NamespaceBatchView, root: Directory, info: ZoneEncryptionInfoProto): void {
  row.reset();
  encodeZoneEncryptionInfoProto(row, info);
  putRow(view, root, TablePrefix.ENCRYPTION_ZONES, InodeFlag.ENCRYPTION_ZONE);
}

/** Sets the ACL and extended attribute rows to those that another nameservice has sent. */
export function putAttributeRows(
  view: NamespaceBatchView,
  inode: Inode,
  { acl, xattrs, isTiered = false }: InodeRecord,
): void {
  if (inode.kind === InodeKind.DIRECTORY) inode.acl = null;
  setTiered(view, inode, isTiered);
  putRow(view, inode, TablePrefix.ACLS, InodeFlag.HAS_ACL, acl ?? NO_ROW);
  putRow(view, inode, TablePrefix.XATTRS, InodeFlag.HAS_XATTRS, xattrs ?? NO_ROW);
}

/** Sets the encryption zone row to the one that another nameservice has sent. */
export function putZoneRow(view: NamespaceBatchView, root: Inode, zone: Uint8Array | undefined): void {
  putRow(view, root, TablePrefix.ENCRYPTION_ZONES, InodeFlag.ENCRYPTION_ZONE, zone ?? NO_ROW);
}

/**
 * Deletes the attribute rows of an inode that is removed from the namespace. `seen` are the snapshots that still need
 * the rows.
 */
export function deleteAttributeRows(view: NamespaceBatchView, inode: Inode, seen: readonly SnapshotSpan[]): void {
  if ((inode.flags & (InodeFlag.HAS_ACL | InodeFlag.HAS_XATTRS | InodeFlag.ENCRYPTION_ZONE)) === 0) return;
  setTiered(view, inode, false);
  for (const [table, flag] of FLAGS) {
    if ((inode.flags & flag) !== 0) view.setRow(view.tree.keys.ofInode(table, inode.id), undefined, seen);
  }
}

/** The total size of an inode's ACL and extended attribute rows. */
export function aclAndXAttrBytesOf({ writer, tree }: NamespaceBatchView, inode: Inode): number {
  let bytes = 0;
  for (const [table, flag] of FLAGS) {
    if ((inode.flags & flag) !== 0) bytes += writer.get(tree.keys.ofInode(table, inode.id))?.length ?? 0;
  }
  return bytes;
}

function setTiered(view: NamespaceBatchView, inode: Inode, isTiered: boolean): void {
  if (!isTiered && (inode.flags & InodeFlag.HAS_XATTRS) === 0) return;
  view.setRow(view.tree.keys.ofInode(TablePrefix.TIERED, inode.id), isTiered ? NO_ROW : undefined, NO_SNAPSHOT_SPANS);
}

/** Writes a row, by default the one that was just encoded, or deletes it if it is empty. */
function putRow(
  view: NamespaceBatchView,
  inode: Inode,
  table: number,
  flag: number,
  value: Uint8Array = row.written(),
): void {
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
