import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import {
  decodePerFileEncryptionInfoProto,
  decodeZoneEncryptionInfoProto,
  encodePerFileEncryptionInfoProto,
  type FileEncryptionInfoProto,
  type PerFileEncryptionInfoProto,
  type ZoneEncryptionInfoProto,
} from '@rfs/protocol/messages';
import { type Directory, type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import { isSameXAttr, type XAttr, type XAttrId, XAttrNamespace } from '../inodes/xattr.js';
import { TablePrefix } from '../rows/keys.js';
import { xattrsOf } from './attributes.js';
import type { InodeTree } from './tree.js';

/** An encrypted data encryption key: the key of one file, encrypted with a version of its zone's key. */
export type Edek = PerFileEncryptionInfoProto;

/** The attribute of a file that holds its EDEK (HdfsServerConstants). */
export const EDEK_XATTR: XAttrId = { namespace: XAttrNamespace.RAW, name: 'hdfs.crypto.file.encryption.info' };
/** The extended attribute through which clients see the row of an encryption zone. */
export const ZONE_XATTR: XAttrId = { namespace: XAttrNamespace.RAW, name: 'hdfs.crypto.encryption.zone' };

/** A directory below which every new file is encrypted. */
export interface EncryptionZone {
  readonly root: Directory;
  readonly info: ZoneEncryptionInfoProto;
}

/** The zone whose root is this inode, as the encoded value of `ZONE_XATTR`. Valid until the store changes. */
export function zoneRowOf({ store, keys }: InodeTree, inode: Inode): Uint8Array | undefined {
  if ((inode.flags & InodeFlag.ENCRYPTION_ZONE) === 0) return undefined;
  return store.get(keys.ofInode(TablePrefix.ENCRYPTION_ZONES, inode.id));
}

/** The zone whose root is this inode. */
export function zoneRootedAt(tree: InodeTree, inode: Inode | undefined): EncryptionZone | undefined {
  const row = inode && zoneRowOf(tree, inode);
  if (row === undefined) return undefined;
  return { root: inode as Directory, info: decodeZoneEncryptionInfoProto(new ByteReader(row), row.length) };
}

/** The innermost zone that contains the inode, or whose root it is (EncryptionZoneManager.getEncryptionZoneForPath). */
export function zoneOf(tree: InodeTree, inode: Inode | null | undefined): EncryptionZone | undefined {
  for (let at = inode; at; at = at.parent) {
    // In a snapshot, a directory above may have become a zone later. Then it has the flag, but no row.
    const zone = (at.flags & InodeFlag.ENCRYPTION_ZONE) === 0 ? undefined : zoneRootedAt(tree, at);
    if (zone !== undefined) return zone;
  }
  return undefined;
}

export function isBeingReencrypted({ info: { reencryptionProto } }: EncryptionZone): boolean {
  return reencryptionProto !== undefined && reencryptionProto.completionTime === undefined;
}

/** The EDEK among the attributes of a file. */
export function findEdekInXAttrs(xattrs: readonly XAttr[]): Edek | undefined {
  const value = xattrs.find((xattr) => isSameXAttr(xattr, EDEK_XATTR))?.value;
  return value && decodePerFileEncryptionInfoProto(new ByteReader(value), value.length);
}

export function edekXAttr(edek: Edek): XAttr {
  const writer = new ByteWriter(128);
  encodePerFileEncryptionInfoProto(writer, edek);
  return { ...EDEK_XATTR, value: writer.written() };
}

/** The name of the key in the name of a version, `name@number` (KeyProvider.getBaseName). */
export function keyNameFromVersionName(versionName: string): string {
  return versionName.slice(0, Math.max(0, versionName.lastIndexOf('@')));
}

/**
 * What a client needs to decrypt a file of the zone. Undefined for other inodes, and for a file that was created below
 * `/.reserved/raw` and has not got its attribute yet.
 */
export function fileEncryptionInfoOf(
  tree: InodeTree,
  inode: Inode,
  { info }: EncryptionZone,
): FileEncryptionInfoProto | undefined {
  const edek = inode.kind === InodeKind.FILE ? findEdekInXAttrs(xattrsOf(tree, inode)) : undefined;
  if (edek === undefined) return undefined;
  const { suite, cryptoProtocolVersion, keyName } = info;
  return { suite, cryptoProtocolVersion, key: edek.key, iv: edek.iv, keyName, ezKeyVersionName: edek.ezKeyVersionName };
}
