import { encodeToBytes } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { AclEntry } from '@rfs/protocol/attributes';
import type { ErasureCodingPolicy, Redundancy } from '@rfs/protocol/erasure-coding';
import { ZoneEncryptionInfoProto } from '@rfs/protocol/messages';
import { putAcl, putXAttrs, putZoneRow } from '../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../batch/batch-view.js';
import { Directory, File, type Inode, InodeFlag, InodeKind, type StorageTypeQuota, Symlink } from '../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../inodes/snapshot-spans.js';
import { FileQuotaUsage } from '../inodes/usage.js';
import { isSameXAttr, type XAttr } from '../inodes/xattr.js';
import { TablePrefix } from '../rows/keys.js';
import type { BlockRow } from '../rows/records.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { isBeingReencrypted, zoneRowOf } from '../tree/encryption.js';

/** The settable attributes of an inode. Undefined fields stay unchanged, or get their default in a new inode. */
export interface ImportedInodeAttributes {
  readonly mode?: number | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  readonly mtimeMs?: number | undefined;
  readonly atimeMs?: number | undefined;
  /** The entries that the mode cannot express; see StoredAcl. */
  readonly acl?: readonly AclEntry[] | undefined;
  readonly xattrs?: readonly XAttr[] | undefined;
  /** The storage policy id; 0 for none. */
  readonly storagePolicy?: number | undefined;
  /** Only for a file. */
  readonly redundancy?: Redundancy | undefined;
  /** This field and the following ones apply only to a directory. */
  readonly namespaceQuota?: number | undefined;
  readonly spaceQuota?: number | undefined;
  readonly typeQuotas?: readonly StorageTypeQuota[] | undefined;
  readonly ecPolicy?: ErasureCodingPolicy | null | undefined;
  readonly zone?: ZoneEncryptionInfoProto | null | undefined;
}

/** The client that writes a file. */
export interface ImportedLeaseHolder {
  readonly holder: string;
  readonly clientMachine: string;
}

interface Common extends ImportedInodeAttributes {
  readonly id: number;
  readonly mode: number;
  readonly owner: string;
  readonly group: string;
  readonly mtimeMs: number;
}

export interface ImportedFileState extends Common {
  readonly kind: typeof InodeKind.FILE;
  readonly redundancy: Redundancy;
  readonly blockSizeBytes: number;
  readonly blocks: readonly BlockRow[];
  /** Null for a closed file. */
  readonly writer: ImportedLeaseHolder | null;
}

/** An inode of the source filesystem, without its parent and name. */
export type ImportedInodeState =
  | ImportedFileState
  | (Common & { readonly kind: typeof InodeKind.DIRECTORY })
  | (Common & { readonly kind: typeof InodeKind.SYMLINK; readonly target: string });

/** Creates an unlinked inode without blocks or entries. Only the rows of its attributes are written. */
export function createImportedInode(view: NamespaceBatchView, state: ImportedInodeState): Inode {
  const inode = blankInode(state);
  if (inode.kind !== InodeKind.SYMLINK) inode.storagePolicy = state.storagePolicy ?? 0;
  assign(view, inode, state);
  return inode;
}

function blankInode(state: ImportedInodeState): Inode {
  const id = state.id as InodeId;
  const parent = null as unknown as Directory;
  if (state.kind === InodeKind.DIRECTORY) return new Directory(id, null, '', 0, 0, 0, 0);
  if (state.kind === InodeKind.SYMLINK) return new Symlink(id, parent, '', 0, 0, 0, 0, 0, state.target);
  return new File(id, parent, '', 0, 0, 0, 0, 0, state.redundancy, state.blockSizeBytes);
}

/** Changes the attributes of a linked inode. */
export function applyImportedAttributes(
  view: NamespaceBatchView,
  inode: Inode,
  attributes: ImportedInodeAttributes,
): void {
  const { storagePolicy, redundancy } = attributes;
  assign(view, inode, attributes);
  if (inode.kind === InodeKind.FILE) {
    const before = new FileQuotaUsage(inode);
    inode.storagePolicy = storagePolicy ?? inode.storagePolicy;
    inode.redundancy = redundancy ?? inode.redundancy;
    view.saveFileUsage(inode, before);
    return;
  }
  if (inode.kind === InodeKind.DIRECTORY && storagePolicy !== undefined && storagePolicy !== inode.storagePolicy)
    view.setDirectoryPolicy(inode, storagePolicy);
  view.save(inode);
}

/**
 * Sets the attributes that affect no totals. An unchanged row is not written, because that would copy it for snapshots.
 */
function assign(view: NamespaceBatchView, inode: Inode, attributes: ImportedInodeAttributes): void {
  const { owner, group, acl, xattrs } = attributes;
  inode.mode = attributes.mode ?? inode.mode;
  inode.mtimeMs = attributes.mtimeMs ?? inode.mtimeMs;
  inode.atimeMs = attributes.atimeMs ?? inode.atimeMs;
  if (owner !== undefined) inode.owner = view.intern(owner);
  if (group !== undefined) inode.group = view.intern(group);
  if (acl !== undefined && !isSameList(acl, aclOf(view.tree, inode).entries, isSameEntry)) putAcl(view, inode, acl);
  if (xattrs !== undefined && !isSameList(xattrs, xattrsOf(view.tree, inode), hasSameValue))
    putXAttrs(view, inode, xattrs);
  if (inode.kind === InodeKind.DIRECTORY) assignToDirectory(view, inode, attributes);
}

function assignToDirectory(view: NamespaceBatchView, directory: Directory, attributes: ImportedInodeAttributes): void {
  const { ecPolicy, zone } = attributes;
  directory.namespaceQuota = attributes.namespaceQuota ?? directory.namespaceQuota;
  directory.spaceQuota = attributes.spaceQuota ?? directory.spaceQuota;
  directory.typeQuotas = attributes.typeQuotas ?? directory.typeQuotas;
  if (ecPolicy !== undefined) {
    directory.ecPolicy = ecPolicy;
    directory.flags = (directory.flags & ~InodeFlag.HAS_EC_POLICY) | (ecPolicy === null ? 0 : InodeFlag.HAS_EC_POLICY);
  }
  if (zone === undefined) return;
  const row = zone === null ? NO_BYTES : encodeToBytes(ZoneEncryptionInfoProto, zone);
  if (Buffer.compare(row, zoneRowOf(view.tree, directory) ?? NO_BYTES) === 0) return;
  putZoneRow(view, directory, row);
  const isReencrypting = zone !== null && isBeingReencrypted({ root: directory, info: zone });
  const key = view.tree.keys.ofInode(TablePrefix.REENCRYPTIONS, directory.id);
  view.setRow(key, isReencrypting ? NO_BYTES : undefined, NO_SNAPSHOT_SPANS);
}

const NO_BYTES = new Uint8Array(0);

function isSameList<T>(some: readonly T[], others: readonly T[], isSame: (a: T, b: T) => boolean): boolean {
  return some.length === others.length && some.every((one, at) => isSame(one, others[at] as T));
}

function isSameEntry(a: AclEntry, b: AclEntry): boolean {
  return a.scope === b.scope && a.type === b.type && a.access === b.access && a.name === b.name;
}

function hasSameValue(a: XAttr, b: XAttr): boolean {
  return isSameXAttr(a, b) && Buffer.compare(a.value, b.value) === 0;
}
