import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { FileEncryptionInfoProto } from '@rfs/protocol/messages';
import { type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import { ecPolicyOf } from '../inodes/redundancy.js';
import { fileEncryptionInfoOf, zoneOf } from './encryption.js';
import { isReservedRawPath } from './path.js';
import type { InodeTree } from './tree.js';

/** The information about an inode that clients get (HdfsFileStatus without locations). */
export interface FileStatus {
  readonly kind: 1 | 2 | 3;
  readonly id: number;
  /** The name of the entry in listings; empty for the requested path itself. */
  readonly name: string;
  readonly lengthBytes: number;
  readonly mode: number;
  readonly owner: string;
  readonly group: string;
  readonly mtimeMs: number;
  readonly atimeMs: number;
  readonly replication: number;
  readonly blockSizeBytes: number;
  readonly childCount: number;
  /** The id of the effective storage policy, which may be inherited; 0 when none is set. */
  readonly storagePolicy: number;
  /** InodeFlag bits. */
  readonly flags: number;
  /** The target of a symbolic link; empty for other inodes. */
  readonly target: string;
  /** For a file in an encryption zone. */
  readonly encryption?: FileEncryptionInfoProto | undefined;
  /** For a striped file, and for a directory whose new files are striped. */
  readonly ecPolicy?: ErasureCodingPolicy | undefined;
}

export function fileStatusOf(inode: Inode, tree: InodeTree, name: string): FileStatus {
  const { names } = tree;
  const file = inode.kind === InodeKind.FILE;
  const directory = inode.kind === InodeKind.DIRECTORY;
  const zone = zoneOf(tree, inode);
  return {
    kind: inode.kind,
    id: inode.id,
    name,
    lengthBytes: file ? inode.lengthBytes : 0,
    mode: inode.mode,
    owner: names.text(inode.owner),
    group: names.text(inode.group),
    mtimeMs: inode.mtimeMs,
    atimeMs: inode.atimeMs,
    replication: file ? inode.replication : 0,
    blockSizeBytes: file ? inode.blockSizeBytes : 0,
    childCount: directory ? inode.childCount : 0,
    storagePolicy: tree.policyOf(inode),
    flags: zone === undefined ? inode.flags : inode.flags | InodeFlag.ENCRYPTED,
    target: inode.kind === InodeKind.SYMLINK ? inode.target : '',
    encryption: zone && fileEncryptionInfoOf(tree, inode, zone),
    ecPolicy: ecPolicyOf(inode),
  };
}

/**
 * The status for a client that gave this path. Below `/.reserved/raw` the client gets no EDEK, and so reads the
 * encrypted bytes.
 */
export function fileStatusForPath(path: string, status: FileStatus): FileStatus {
  return status.encryption !== undefined && isReservedRawPath(path) ? { ...status, encryption: undefined } : status;
}
