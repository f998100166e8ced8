import type { ByteWriter } from '@rfs/base/bytes';

/** XAttrNamespaceProto. The namespace decides who may see and change an attribute. */
export const XAttrNamespace = { USER: 0, TRUSTED: 1, SECURITY: 2, SYSTEM: 3, RAW: 4 } as const;

/** Identifies an attribute. */
export interface XAttrId {
  /** XAttrNamespace */
  readonly namespace: number;
  /** The name without its namespace. */
  readonly name: string;
}

/** An extended attribute. */
export interface XAttr extends XAttrId {
  /** Empty for an attribute that has no value. */
  readonly value: Uint8Array;
}

/** The highest allowed value of dfs.namenode.fs-limits.max-xattr-size (DFS_NAMENODE_MAX_XATTR_SIZE_HARD_LIMIT). */
export const MAX_XATTR_BYTES = 32_768;

/**
 * The maximum total size of an inode's attributes, regardless of the configuration. Each change rewrites all of them.
 */
export const MAX_TOTAL_XATTR_BYTES = 2 << 20;

/** Superusers cannot read a file with this attribute (HdfsServerConstants). */
export const UNREADABLE_BY_SUPERUSER = 'security.hdfs.unreadable.by.superuser';

/** The size that counts towards the limit: the bytes of name and value. */
export function xattrSize(name: string, value: Uint8Array | undefined): number {
  return Buffer.byteLength(name) + (value === undefined ? 0 : value.length);
}

/** The sum of `xattrSize` over all attributes. */
export function totalXAttrSize(xattrs: readonly XAttr[]): number {
  return xattrs.reduce((bytes, { name, value }) => bytes + xattrSize(name, value), 0);
}

export function isSameXAttr(a: XAttrId, b: XAttrId): boolean {
  return a.namespace === b.namespace && a.name === b.name;
}

/** Encodes a row of the XATTRS table. */
export function encodeXAttrs(writer: ByteWriter, xattrs: readonly XAttr[]): void {
  for (const { namespace, name, value } of xattrs) {
    writer.uint8(namespace);
    writer.string(name);
    writer.varint32(value.length);
    writer.bytes(value);
  }
}
