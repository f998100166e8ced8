import { isUtf8 } from 'node:buffer';
import { ByteReader, MAX_LONG, MalformedBytes } from '@rfs/base/bytes';
import { blake3 } from '@rfs/base/checksum';
import { type BlockId, type GenerationStamp, MAX_COUNTER_START, ROOT_INODE_ID } from '@rfs/base/ids';
import {
  type BlockRow,
  type ImportedFileState,
  type ImportedInodeAttributes,
  type ImportedInodeState,
  InodeKind,
  isSameXAttr,
  LAZY_PERSIST_POLICY_ID,
  MAX_BLOCK_BYTES,
  MAX_OWNERS_AND_GROUPS,
  MAX_PRINCIPAL_NAME_LENGTH,
  MAX_ROW_KEY_NAME_BYTES,
  MAX_TOTAL_XATTR_BYTES,
  StoredBlockState,
  storagePolicyByName,
  totalXAttrSize,
  type XAttr,
  ZONE_XATTR,
} from '@rfs/namenode/namespace';
import {
  type ErasureCodingPolicy,
  isStriped,
  isStripedId,
  MAX_CELL_BYTES,
  MAX_INTERNAL_BLOCKS,
  REPLICATION_EC_POLICY,
  type Redundancy,
} from '@rfs/protocol/erasure-coding';
import { type BlockProto, ZoneEncryptionInfoProto } from '@rfs/protocol/messages';
import {
  EC_POLICY_XATTR,
  type ImageAcl,
  type ImageDirectory,
  type ImageFile,
  type ImageInode,
  ImageInodeType,
  type ImageXAttrs,
  type PackedPermission,
  STORAGE_POLICY_XATTR,
  type StringTableUnpacker,
} from '../apache/image/index.js';
import { FINDING_KINDS, type FindingListener } from './findings.js';

/** Old releases stored 0 for a file with the smallest block size. Apache takes this default instead. */
const MIN_BLOCK_BYTES = 1 << 20;
export const MODE_BITS = 0o1777;
const PROVIDED_POLICY = storagePolicyByName('PROVIDED')?.id;
const CODECS = ['rs', 'xor'];
const NONE: readonly never[] = [];
const NO_BYTES = new Uint8Array(0);

/** Apache keeps these fields of a directory as extended attributes. */
const WITHOUT_XATTRS: ImportedInodeAttributes = { xattrs: NONE, storagePolicy: 0, ecPolicy: null, zone: null };

/** Converts Apache's stored values to those of the rfs namespace. Methods throw MalformedBytes for invalid values. */
export class ApacheValueTranslator {
  readonly note: FindingListener;
  /** The erasure coding policies that Apache knows. */
  policies: readonly ErasureCodingPolicy[] = [];
  /** Blocks with lower generation stamps have random ids (BlockIdManager.isLegacyBlock). */
  legacyStampLimit = 0;
  /** The names that a dry run has replaced, by their substitutes. */
  readonly originalNames = new Map<string, string>();
  private readonly owners = new Set<string>();
  private readonly reader = new ByteReader(NO_BYTES);

  constructor(note: FindingListener) {
    this.note = note;
  }

  /** The name of an entry. */
  name(bytes: Uint8Array = NO_BYTES): string {
    this.reader.reset(bytes);
    const name = this.reader.utf8(bytes.length);
    if (!name.includes('\ufffd') || isUtf8(bytes)) return this.checkedName(name);
    this.note(FINDING_KINDS.INVALID_NAME);
    return this.substitute(name, bytes);
  }

  checkedName(name: string): string {
    const isInvalid = name === '' || name === '.snapshot' || name.includes('/');
    if (!isInvalid && !isTooLong(name)) return name;
    this.note(isInvalid ? FINDING_KINDS.INVALID_NAME : FINDING_KINDS.LONG_NAME);
    return this.substitute(name);
  }

  /** A path of an op with the substitutes of its long names. */
  path(path: string): string {
    if (!isTooLong(path)) return path;
    return path.replace(/[^/]+/g, (name) => (isTooLong(name) ? this.substitute(name) : name));
  }

  private substitute(name: string, bytes: Uint8Array = Buffer.from(name)): string {
    const substitute = Buffer.from(blake3(bytes)).toString('hex');
    this.originalNames.set(substitute, name);
    return substitute;
  }

  /** The name of an owner or a group. */
  owner(name: string): string {
    if (this.owners.has(name)) return name;
    if (name.length <= MAX_PRINCIPAL_NAME_LENGTH && this.owners.size < MAX_OWNERS_AND_GROUPS) {
      this.owners.add(name);
      return name;
    }
    this.note(name.length > MAX_PRINCIPAL_NAME_LENGTH ? FINDING_KINDS.LONG_OWNER : FINDING_KINDS.MANY_OWNERS);
    return '';
  }

  time(timeMs = 0): number {
    if (timeMs >= 0 && timeMs <= Number.MAX_SAFE_INTEGER) return timeMs;
    this.note(FINDING_KINDS.INVALID_TIME);
    return 0;
  }

  storagePolicy(id = 0): number {
    if (id === PROVIDED_POLICY) this.note(FINDING_KINDS.PROVIDED);
    else if (id === LAZY_PERSIST_POLICY_ID) this.note(FINDING_KINDS.LAZY_PERSIST);
    else if (id > LAZY_PERSIST_POLICY_ID) throw new MalformedBytes(`there is no storage policy ${id}`);
    return id;
  }

  /** @param ecPolicyId 0 for a replicated file */
  redundancy(replication: number, ecPolicyId: number): Redundancy {
    if (ecPolicyId === REPLICATION_EC_POLICY.id) return Math.max(1, replication);
    const policy = this.policies.find(({ id }) => id === ecPolicyId);
    if (policy === undefined) throw new MalformedBytes(`there is no erasure coding policy ${ecPolicyId}`);
    if (!CODECS.includes(policy.codec) || policy.cellSizeBytes > MAX_CELL_BYTES)
      this.note(FINDING_KINDS.UNSUPPORTED_POLICY);
    return policy;
  }

  blockSize(bytes = 0): number {
    return this.number(bytes, MAX_BLOCK_BYTES) || MIN_BLOCK_BYTES;
  }

  stamp(stamp = 0): GenerationStamp {
    return this.number(stamp, MAX_COUNTER_START) as GenerationStamp;
  }

  private number(value: number, max: number): number {
    if (value >= 0 && value <= max) return value;
    this.note(FINDING_KINDS.LARGE_NUMBER);
    return 0;
  }

  /** All blocks are complete, except the last one of an open file. */
  blocks(blocks: readonly BlockProto[], redundancy: Redundancy, isOpen: boolean): BlockRow[] {
    const isSequential = ({ blockId, genStamp = 0 }: BlockProto): boolean =>
      blockId <= MAX_COUNTER_START &&
      isStripedId(blockId as BlockId) === isStriped(redundancy) &&
      genStamp >= this.legacyStampLimit;
    if (!blocks.every(isSequential)) {
      this.note(FINDING_KINDS.RANDOM_BLOCK_ID);
      return [];
    }
    return blocks.map(({ blockId, genStamp, numBytes = 0 }, at) => {
      const state =
        isOpen && at === blocks.length - 1 ? StoredBlockState.UNDER_CONSTRUCTION : StoredBlockState.COMPLETE;
      const lengthBytes = this.number(numBytes, MAX_INTERNAL_BLOCKS * MAX_BLOCK_BYTES);
      return { id: blockId as BlockId, stamp: this.stamp(genStamp), lengthBytes, state };
    });
  }

  xattrs(xattrs: readonly XAttr[]): readonly XAttr[] {
    if (totalXAttrSize(xattrs) <= MAX_TOTAL_XATTR_BYTES) return xattrs;
    this.note(FINDING_KINDS.LARGE_XATTRS);
    return NONE;
  }

  /** The extended attributes of a directory, and those of its fields that are among them. */
  directoryXAttrs(all: readonly XAttr[]): ImportedInodeAttributes {
    const xattrs: XAttr[] = [];
    let fields: ImportedInodeAttributes = {};
    for (const xattr of all) {
      const field = this.fieldIn(xattr);
      if (field === undefined) xattrs.push(xattr);
      else fields = { ...fields, ...field };
    }
    return { ...fields, xattrs: this.xattrs(xattrs) };
  }

  inode({ type, id, file, directory, symlink }: ImageInode, unpacker: StringTableUnpacker): ImportedInodeState {
    if (type === ImageInodeType.FILE && file !== undefined) return this.file(id, file, unpacker);
    if (type === ImageInodeType.DIRECTORY && directory !== undefined) return this.directory(id, directory, unpacker);
    if (type !== ImageInodeType.SYMLINK || symlink === undefined) throw new MalformedBytes('its type is wrong');
    const target = symlink.target ?? NO_BYTES;
    if (!isUtf8(target)) this.note(FINDING_KINDS.INVALID_NAME);
    return {
      kind: InodeKind.SYMLINK,
      id,
      ...this.permission(symlink.permission, unpacker),
      mtimeMs: this.time(symlink.modificationTime),
      atimeMs: this.time(symlink.accessTime),
      target: Buffer.from(target).toString(),
    };
  }

  file(id: number, file: ImageFile, unpacker: StringTableUnpacker): ImportedFileState {
    const { fileUC } = file;
    const { owner, group, mode } = this.permission(file.permission, unpacker);
    const redundancy = this.redundancy(file.replication ?? 0, file.erasureCodingPolicyID ?? 0);
    return {
      kind: InodeKind.FILE,
      id,
      mode,
      owner,
      group,
      mtimeMs: this.time(file.modificationTime),
      atimeMs: this.time(file.accessTime),
      acl: aclIn(file.acl, unpacker),
      xattrs: this.xattrs(xattrsIn(file.xAttrs, unpacker)),
      storagePolicy: this.storagePolicy(file.storagePolicyID),
      redundancy,
      blockSizeBytes: this.blockSize(file.preferredBlockSize),
      blocks: this.blocks(file.blocks, redundancy, fileUC !== undefined),
      writer: fileUC ? { holder: fileUC.clientName ?? '', clientMachine: fileUC.clientMachine ?? '' } : null,
    };
  }

  directory(id: number, directory: ImageDirectory, unpacker: StringTableUnpacker): ImportedInodeState {
    const { nsQuota = -1, dsQuota = -1 } = directory;
    const typeQuotas = (directory.typeQuotas?.quotas ?? NONE)
      .filter(({ quota }) => quota >= 0)
      .map(({ storageType, quota }) => ({ type: storageType, bytes: quota }))
      .sort((a, b) => a.type - b.type);
    return {
      ...WITHOUT_XATTRS,
      ...this.directoryXAttrs(xattrsIn(directory.xAttrs, unpacker)),
      ...this.permission(directory.permission, unpacker),
      kind: InodeKind.DIRECTORY,
      id,
      mtimeMs: this.time(directory.modificationTime),
      acl: aclIn(directory.acl, unpacker),
      // Apache stores MAX_LONG for a root without a name quota.
      namespaceQuota: id === ROOT_INODE_ID && nsQuota === MAX_LONG ? -1 : Math.max(-1, nsQuota),
      spaceQuota: Math.max(-1, dsQuota),
      typeQuotas,
    };
  }

  private permission(packed: PackedPermission | undefined, unpacker: StringTableUnpacker) {
    if (packed === undefined) throw new MalformedBytes('it has no permission');
    const { owner, group, mode } = unpacker.permission(packed);
    return { owner: this.owner(owner), group: this.owner(group), mode: mode & MODE_BITS };
  }

  private fieldIn(xattr: XAttr): ImportedInodeAttributes | undefined {
    const reader = new ByteReader(xattr.value);
    if (isSameXAttr(xattr, STORAGE_POLICY_XATTR)) return { storagePolicy: this.storagePolicy(reader.uint8()) };
    if (isSameXAttr(xattr, ZONE_XATTR)) {
      const zone = ZoneEncryptionInfoProto.decode(reader, reader.end);
      // Apache's re-encryption cursor has a different meaning in rfs, so a re-encryption in progress restarts.
      if (zone.reencryptionProto !== undefined) zone.reencryptionProto.lastFile = undefined;
      return { zone };
    }
    if (!isSameXAttr(xattr, EC_POLICY_XATTR)) return undefined;
    const name = reader.utf8(reader.int32());
    const ecPolicy = [REPLICATION_EC_POLICY, ...this.policies].find((policy) => policy.name === name);
    if (ecPolicy === undefined) throw new MalformedBytes(`there is no erasure coding policy ${name}`);
    return { ecPolicy };
  }
}

function isTooLong(name: string): boolean {
  return name.length * 3 > MAX_ROW_KEY_NAME_BYTES && Buffer.byteLength(name) > MAX_ROW_KEY_NAME_BYTES;
}

function aclIn(acl: ImageAcl | undefined, unpacker: StringTableUnpacker) {
  return acl === undefined ? NONE : acl.entries.map((entry) => unpacker.aclEntry(entry));
}

function xattrsIn(xattrs: ImageXAttrs | undefined, unpacker: StringTableUnpacker): readonly XAttr[] {
  return xattrs === undefined ? NONE : xattrs.xAttrs.map((xattr) => unpacker.xattr(xattr));
}
