import { assert } from '@rfs/base/assert';
import { ByteReader, MAX_LONG } from '@rfs/base/bytes';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import type { StoreReader } from '@rfs/base/store';
import {
  type BlockRow,
  type Directory,
  decodeBlockRow,
  type File,
  findSnapshotOnlyBlock,
  type Inode,
  InodeFlag,
  InodeKind,
  type InodeTree,
  minLayoutForStoragePolicy,
  minLayoutForStorageType,
  NO_QUOTA,
  openFileRow,
  StoredBlockState,
  TablePrefix,
  type XAttr,
  xattrsOf,
  ZONE_XATTR,
} from '@rfs/namenode/namespace';
import { isStriped } from '@rfs/protocol/erasure-coding';
import { LayoutFeature, layoutSupports } from '@rfs/protocol/layout-versions';
import type { BlockProto, StorageTypeProto } from '@rfs/protocol/messages';
import {
  EC_POLICY_XATTR,
  type ImageDirectory,
  type ImageFile,
  type ImageInode,
  ImageInodeType,
  type ImageLease,
  type ImageWriter,
  STORAGE_POLICY_XATTR,
  type StringTablePacker,
} from '../apache/image/index.js';

/** A placeholder lease for a file that was deleted while it was open. Apache drops the lease when it expires. */
const NO_WRITER: ImageLease = { clientName: 'HDFS_NameNode', clientMachine: '' };

/**
 * Makes the messages of an image from the rows of inodes. Each method takes the present rows, or those of a snapshot. Policies
 * and quotas that the layout cannot hold are left out.
 */
export class InodeRecordBuilder {
  private readonly tree: InodeTree;
  private readonly packer: StringTablePacker;
  private readonly layout: number;
  private readonly reader = new ByteReader(new Uint8Array(0));

  constructor(tree: InodeTree, { packer, layout }: ImageWriter) {
    this.tree = tree;
    this.packer = packer;
    this.layout = layout;
  }

  inode(rows: StoreReader, inode: Inode, id: number = inode.id): ImageInode {
    const name = Buffer.from(inode.name);
    if (inode.kind === InodeKind.FILE) return { type: ImageInodeType.FILE, id, name, file: this.file(rows, inode) };
    if (inode.kind === InodeKind.DIRECTORY) {
      return { type: ImageInodeType.DIRECTORY, id, name, directory: this.directory(rows, inode) };
    }
    const { mtimeMs: modificationTime, atimeMs: accessTime } = inode;
    const symlink = {
      permission: this.permission(inode),
      target: Buffer.from(inode.target),
      modificationTime,
      accessTime,
    };
    return { type: ImageInodeType.SYMLINK, id, name, symlink };
  }

  directory(rows: StoreReader, directory: Directory): ImageDirectory {
    const { id, namespaceQuota, typeQuotas } = directory;
    const quotas = typeQuotas
      .filter(({ type }) => layoutSupports(this.layout, minLayoutForStorageType(type)))
      .map(({ type, bytes }) => ({ storageType: type as StorageTypeProto, quota: bytes }));
    return {
      modificationTime: directory.mtimeMs,
      // Apache counts the usage of the whole tree in the quota of the root.
      nsQuota: id === ROOT_INODE_ID && namespaceQuota === NO_QUOTA ? MAX_LONG : namespaceQuota,
      dsQuota: directory.spaceQuota,
      permission: this.permission(directory),
      acl: this.acl(rows, directory),
      xAttrs: this.xattrs(rows, directory, this.settingsOf(rows, directory)),
      typeQuotas: quotas.length === 0 ? undefined : { quotas },
    };
  }

  /** The blocks are as the datanodes have them, so in a snapshot the last one may be longer than the file needs. */
  file(rows: StoreReader, file: File): ImageFile {
    const { redundancy } = file;
    const blocks = this.blocks(rows, file);
    const striping = isStriped(redundancy) ? redundancy : undefined;
    const hasStriping = layoutSupports(this.layout, LayoutFeature.ERASURE_CODING);
    assert(hasStriping || striping === undefined, 'the layout cannot hold an erasure-coded file');
    return {
      replication: striping === undefined ? file.replication : undefined,
      modificationTime: file.mtimeMs,
      accessTime: file.atimeMs,
      preferredBlockSize: file.blockSizeBytes,
      permission: this.permission(file),
      blocks: blocks.map(blockMessage),
      fileUC: this.lease(rows, file, blocks.at(-1)),
      acl: this.acl(rows, file),
      xAttrs: this.xattrs(rows, file, []),
      storagePolicyID: this.storagePolicy(file),
      blockType: hasStriping ? Number(striping !== undefined) : undefined,
      erasureCodingPolicyID: striping?.id,
    };
  }

  private lease(rows: StoreReader, file: File, last: BlockRow | undefined): ImageLease | undefined {
    if (rows !== this.tree.store)
      return last !== undefined && last.state < StoredBlockState.COMMITTED ? NO_WRITER : undefined;
    const open = file.underConstruction ? openFileRow(this.tree, file.id) : undefined;
    return open && { clientName: open.holder, clientMachine: open.clientMachine };
  }

  private blocks(rows: StoreReader, file: File): BlockRow[] {
    const { store, keys } = this.tree;
    const blocks: BlockRow[] = [];
    for (let index = 0; index < file.blockCount; index++) {
      const then = this.block(rows, file, index);
      if (then === undefined) throw new Error(`the store lacks block ${index} of inode ${file.id}`);
      const present = rows === store ? then : this.block(store, file, index);
      const block = present?.id === then.id ? present : findSnapshotOnlyBlock(store, keys, then.id);
      if (block !== undefined) blocks.push(block);
      // A block without data is not kept for snapshots.
      else if (then.lengthBytes > 0) throw new Error(`a snapshot has lost block ${index} of inode ${file.id}`);
    }
    return blocks;
  }

  private block(rows: StoreReader, file: File, index: number): BlockRow | undefined {
    const row = rows.get(this.tree.keys.block(file.id, index));
    if (row === undefined) return undefined;
    this.reader.reset(row);
    return decodeBlockRow(this.reader);
  }

  private storagePolicy({ storagePolicy }: File | Directory): number {
    return layoutSupports(this.layout, minLayoutForStoragePolicy(storagePolicy)) ? storagePolicy : 0;
  }

  private permission({ owner, group, mode }: Inode) {
    const { names } = this.tree;
    return this.packer.permission({ owner: names.text(owner), group: names.text(group), mode });
  }

  private acl(rows: StoreReader, { id, flags }: Inode) {
    const { keys, acls } = this.tree;
    const row = (flags & InodeFlag.HAS_ACL) === 0 ? undefined : rows.get(keys.ofInode(TablePrefix.ACLS, id));
    return row && { entries: acls.decode(row).entries.map((entry) => this.packer.aclEntry(entry)) };
  }

  private xattrs(store: StoreReader, inode: Inode, more: readonly XAttr[]) {
    const all = xattrsOf({ store, keys: this.tree.keys }, inode).concat(more);
    return all.length === 0 ? undefined : { xAttrs: all.map((xattr) => this.packer.xattr(xattr)) };
  }

  /** Apache keeps a directory's policies and its encryption zone in attributes. */
  private settingsOf(rows: StoreReader, directory: Directory): XAttr[] {
    const { id, flags, ecPolicy } = directory;
    const storagePolicy = this.storagePolicy(directory);
    const settings: XAttr[] = [];
    if (storagePolicy !== 0) {
      settings.push({ ...STORAGE_POLICY_XATTR, value: Uint8Array.of(storagePolicy) });
    }
    if (ecPolicy !== null && layoutSupports(this.layout, LayoutFeature.ERASURE_CODING)) {
      // WritableUtils.writeString
      const value = Buffer.from(`\0\0\0\0${ecPolicy.name}`);
      value.writeInt32BE(value.length - 4);
      settings.push({ ...EC_POLICY_XATTR, value });
    }
    const isZone = (flags & InodeFlag.ENCRYPTION_ZONE) !== 0;
    const zone = isZone ? rows.get(this.tree.keys.ofInode(TablePrefix.ENCRYPTION_ZONES, id)) : undefined;
    if (zone !== undefined) settings.push({ ...ZONE_XATTR, value: Uint8Array.from(zone) });
    return settings;
  }
}

function blockMessage({ id, stamp, lengthBytes }: BlockRow): BlockProto {
  return { blockId: id, genStamp: stamp, numBytes: lengthBytes };
}
