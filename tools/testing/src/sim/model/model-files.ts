import type { Edek } from '@rfs/namenode/namespace';

/** A block of a file in the model. */
export interface ModelBlock {
  readonly id: number;
  stamp: number;
  lengthBytes: number;
  state: 'open' | 'recovering' | 'committed' | 'complete';
  file: ModelInode;
}

/** A file or directory in the model. */
export interface ModelInode {
  readonly id: number;
  parent: ModelInode | undefined;
  owner: string;
  group: string;
  mode: number;
  /** The access control list. If there is one, the group bits of the mode are its mask. */
  list: ModelAcl | undefined;
  defaults: ModelDefaultAcl | undefined;
  /** Names of the extended attributes. */
  readonly xattrs: Set<string>;
  /** Only for files: the model has no times of directories. */
  mtimeMs: number;
  atimeMs: number;
  /** The client that writes the file; undefined for closed files and for directories. */
  holder: string | undefined;
  replication: number;
  /** The file has block groups. Its replication is 1. */
  isStriped: boolean;
  readonly blockSizeBytes: number;
  readonly blocks: ModelBlock[];
  /** For an open file: the storages where the last block is expected, and the stamp of its recovery. */
  expected: readonly { readonly datanodeUuid: string }[];
  recoveryStamp: number;
  /** While the file is being truncated: the new length of its last block. Otherwise -1. */
  cutTo: number;
  /** While the last block is truncated in place: the bytes that it loses. The file's status still counts them. */
  excessBytes: number;
  /** The block that gets these bytes if a snapshot has the last block; otherwise 0. */
  copyId: number;
  readonly children: Map<string, ModelInode> | undefined;
  /** The target of a symbolic link; undefined for files and directories. */
  readonly target: string | undefined;
  /** For a directory: the quotas. A negative number means no limit. */
  namespaceQuota: number;
  spaceQuotaBytes: number;
  /** For a directory: the quotas in bytes by storage type. */
  readonly typeQuotas: Map<number, number>;
  /** Id of the node's own storage policy; 0 if it inherits the policy of its parent. */
  policy: number;
  /** For the root of an encryption zone: its key, and how far its re-encryption is. */
  zone:
    | { readonly keyName: string; readonly running: { readonly version: string; readonly after: string } | undefined }
    | undefined;
  /** For a file in an encryption zone: see `formatEdek`. */
  edek: string | undefined;
  /** The snapshots that saw the node at its present place, and for a directory the entries that only snapshots have. */
  seen: ReadonlySet<ModelSnapshot>;
  readonly gone: SnapshotOnlyEntry[];
  /** For an open file: the snapshots that follow its writer, with their copies of it. */
  readonly followers: Map<ModelSnapshot, ModelInode>;
}

/** Owner, group and mode of something new. */
export interface Ownership {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
}

export function newModelDirectory(id: number, ownership: Ownership): ModelInode {
  return newNode(id, ownership, new Map(), 0);
}

export function newModelFile(id: number, ownership: Ownership, blockSizeBytes: number): ModelInode {
  return newNode(id, ownership, undefined, blockSizeBytes);
}

/** A link allows everything to everybody, because only the permissions of its target count. */
export function newModelSymlink(id: number, owner: string, group: string, target: string): ModelInode {
  return newNode(id, { owner, group, mode: 0o777 }, undefined, 0, target);
}

function newNode(
  id: number,
  { owner, group, mode }: Ownership,
  children: Map<string, ModelInode> | undefined,
  blockSizeBytes: number,
  target?: string,
): ModelInode {
  return {
    id,
    parent: undefined,
    owner,
    group,
    mode,
    list: undefined,
    defaults: undefined,
    xattrs: new Set(),
    mtimeMs: 0,
    atimeMs: 0,
    holder: undefined,
    replication: 0,
    isStriped: false,
    blockSizeBytes,
    blocks: [],
    expected: [],
    recoveryStamp: 0,
    cutTo: -1,
    excessBytes: 0,
    copyId: 0,
    children,
    target,
    namespaceQuota: -1,
    spaceQuotaBytes: -1,
    typeQuotas: new Map(),
    policy: 0,
    zone: undefined,
    edek: undefined,
    seen: new Set(),
    gone: [],
    followers: new Map(),
  };
}

export function addModelChild(parent: ModelInode, name: string, node: ModelInode): void {
  parent.children!.set(name, node);
  node.parent = parent;
}

/** The root of the innermost encryption zone that has the node. */
export function encryptionZoneOf(node: ModelInode | undefined): ModelInode | undefined {
  return node === undefined || node.zone !== undefined ? node : encryptionZoneOf(node.parent);
}

/** The text with which the encrypted keys of files are compared. */
export function formatEdek({ key, iv, ezKeyVersionName }: Edek): string {
  return `${ezKeyVersionName} ${Buffer.from(key).toString('hex')} ${Buffer.from(iv).toString('hex')}`;
}

/** What a read of a path returns. */
export interface ModelFileStatus extends Ownership {
  /** True when the path leads over a symbolic link, which the reader must follow. */
  readonly isLink: boolean;
  readonly isDirectory: boolean;
  readonly id: number;
  readonly mtimeMs: number;
  readonly lengthBytes: number;
  readonly replication: number;
  readonly edek: string | undefined;
}

export function modelFileStatusOf(node: ModelInode): ModelFileStatus {
  const { id, owner, group, mode, mtimeMs, replication, edek } = node;
  const [isLink, isDirectory] = [node.target !== undefined, node.children !== undefined];
  return { isLink, isDirectory, id, owner, group, mode, mtimeMs, lengthBytes: statusLengthOf(node), replication, edek };
}

/** Returns true when a read of `node` now returns the same as `status`. */
export function matchesFileStatus(status: ModelFileStatus, node: ModelInode): boolean {
  const { id, owner, group, mode, mtimeMs, replication } = node;
  const isSame = status.id === id && status.mode === mode && status.mtimeMs === mtimeMs && status.edek === node.edek;
  const isOwned = status.owner === owner && status.group === group;
  return isSame && isOwned && status.replication === replication && status.lengthBytes === statusLengthOf(node);
}

function statusLengthOf(node: ModelInode): number {
  return modelFileLengthOf(node) + node.excessBytes;
}

export function modelFileLengthOf({ blocks }: ModelInode): number {
  let sum = 0;
  for (const { lengthBytes } of blocks) sum += lengthBytes;
  return sum;
}

/** The blocks with data, in the form in which the blocks that a reader gets are compared with those of the model. */
export function formatModelBlocks(blocks: readonly { readonly id: number; readonly lengthBytes: number }[]): string {
  const written = blocks.filter(({ lengthBytes }) => lengthBytes > 0);
  return written.map(({ id, lengthBytes }) => `${id}*${lengthBytes}`).join(' ');
}

/**
 * The text with which reads of the model and of the namenode are compared; undefined means that the path does not
 * exist.
 */
export function formatModelFileStatus(status: ModelFileStatus | undefined): string {
  if (status === undefined) return 'absent';
  if (status.isLink) return 'refused UnresolvedPathException';
  const { id, owner, group, mode } = status;
  const whose = `${owner}:${group}`;
  if (status.isDirectory) return `directory ${id} ${whose} ${mode}`;
  const { mtimeMs, lengthBytes, replication, edek } = status;
  return `file ${id} ${whose} ${mode} ${mtimeMs} ${lengthBytes}*${replication}${edek ? ` ${edek}` : ''}`;
}

export function splitPathComponents(path: string): string[] {
  return path.split('/').filter((name) => name !== '');
}

/** Entries for named users and groups, such as 'user:ann', and the permissions of the owning group without the list. */
export interface ModelAcl {
  readonly group: number;
  readonly named: ReadonlyMap<string, number>;
}

/** The default entries, which new files and directories below a directory get. */
export interface ModelDefaultAcl extends ModelAcl {
  readonly user: number;
  readonly mask: number;
  readonly other: number;
}

/** A snapshot of a directory, with a copy of everything below it. */
export interface ModelSnapshot {
  name: string;
  readonly top: ModelInode;
  /** The ids of all inodes in it, and of all blocks except those of files whose writer it follows. */
  readonly inodes: ReadonlySet<number>;
  readonly blocks: Set<number>;
  isDeleted: boolean;
}

/** An entry that was removed while snapshots had it. Quotas count it until they are deleted. */
export interface SnapshotOnlyEntry {
  readonly id: number;
  readonly seen: ReadonlySet<ModelSnapshot>;
  /** The snapshots that had its directory at its last place; undefined while the directory exists. */
  counted: ReadonlySet<ModelSnapshot> | undefined;
  /** It was moved, so it counts with everything below it, as the newest of these snapshots has it. */
  readonly isMoved: boolean;
}
