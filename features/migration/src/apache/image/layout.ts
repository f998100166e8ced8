/** The first bytes of an image (FSImageUtil.MAGIC_HEADER). */
export const IMAGE_MAGIC = 'HDFSIMG1';

/** The version of the file's frame (FSImageUtil.FILE_VERSION). */
export const IMAGE_FILE_VERSION = 1;

/** The sections of an image, in the order in which Apache loads them (FSImageFormatProtobuf.SectionName). */
export const SECTION_NAMES = [
  'NS_INFO',
  'STRING_TABLE',
  'ERASURE_CODING',
  'INODE',
  'INODE_REFERENCE',
  'SNAPSHOT',
  'INODE_DIR',
  'FILES_UNDERCONSTRUCTION',
  'SNAPSHOT_DIFF',
  'SECRET_MANAGER',
  'CACHE_MANAGER',
] as const;

export type SectionName = (typeof SECTION_NAMES)[number];

/** XAttrNamespaceProto.SYSTEM */
const SYSTEM = 3;
/** The extended attribute with a directory's storage policy: one byte (BlockStoragePolicySuite). */
export const STORAGE_POLICY_XATTR = { namespace: SYSTEM, name: 'hsm.block.storage.policy.id' };
/**
 * The extended attribute with a directory's erasure coding policy: an int32 length and the name (FSDirErasureCodingOp).
 */
export const EC_POLICY_XATTR = { namespace: SYSTEM, name: 'hdfs.erasurecoding.policy' };
/** The extended attribute that marks a snapshot as deleted while older ones exist (HDFS-15480). */
export const DELETED_SNAPSHOT_XATTR = { namespace: SYSTEM, name: 'hdfs.snapshot.deleted' };

/** The name of the image that ends with this transaction (NNStorage.getImageFileName). */
export function fsImageFileName(txid: number): string {
  return `fsimage_${String(txid).padStart(19, '0')}`;
}
