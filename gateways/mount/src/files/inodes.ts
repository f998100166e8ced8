import { reservedInodePath } from '@rfs/client/data-movement';
import type { DfsClient, DfsInputStream, DfsOutputStream, FileStatus } from '@rfs/client/dfs';
import type { RfsPlannedWriteProto } from '@rfs/protocol/messages';
import { ErrnoError } from '../fuse/index.js';

/** FUSE_ROOT_ID */
const ROOT_ID = 1;
const DOT_SNAPSHOT = '.snapshot';
/** The bits of checkAccess, as in access(2). */
export const AccessBits = { READ: 4, WRITE: 2 } as const;

/** A file, directory or link that the kernel knows. */
export class Inode {
  /** The FUSE node id. Node ids are never reused. */
  readonly id: number;
  /**
   * The path used in namenode calls. It is based on the inode id, so it survives renames. A file in a snapshot has the
   * same inode id as the current file, so its address is a path of names.
   */
  readonly address: string;
  readonly isInSnapshot: boolean;
  /** True if the kernel still held a stale inode for the same file when this inode was created. */
  readonly isSuccessor: boolean;
  /** The most recently fetched status. */
  status: FileStatus;
  /**
   * The parent and name under which the inode was last seen. Undefined for the root, and when the name is known to be
   * gone.
   */
  place: { readonly parent: Inode; readonly name: string } | undefined;
  /** The entries of a directory that the kernel knows. */
  children: Map<string, Inode> | undefined;
  /** The FUSE lookup count: the entries returned to the kernel, minus those released by FORGET. */
  lookups = 0;
  /** `InodeTable.version` at the last known change of the inode or of its directory entries. */
  changedAt = 0;
  /**
   * The greatest length seen while the file had a writer. Valid only for this modification time, which a close or
   * truncate changes.
   */
  private visible: { readonly lengthBytes: number; readonly modifiedMs: number } | undefined;

  constructor(id: number, address: string, status: FileStatus, isSuccessor: boolean) {
    this.id = id;
    this.isSuccessor = isSuccessor;
    this.address = address;
    this.isInSnapshot = isSnapshotPath(address);
    this.status = status;
  }

  /**
   * The best known file length. The namenode's length can be stale, because it does not know how much of the last block
   * has been written.
   */
  get lengthBytes(): number {
    const { visible, status } = this;
    return Math.max(status.lengthBytes, visible?.modifiedMs === status.modifiedMs ? visible.lengthBytes : 0);
  }

  /** Takes the length from blocks that were located after the status was read. */
  sawBlocks({ lengthBytes, isClosed }: DfsInputStream): void {
    const { status } = this;
    const { modifiedMs } = status;
    this.visible = isClosed ? undefined : { lengthBytes: Math.max(lengthBytes, this.lengthBytes), modifiedMs };
    if (isClosed) this.status = { ...status, lengthBytes };
  }

  addressOf(name: string): string {
    return `${this.address}/${name}`;
  }

  /** Asks the namenode for the status. ESTALE makes the kernel look up the path again, and repeat the system call. */
  async refresh(client: DfsClient): Promise<void> {
    this.status = await statusAt(client, this.address);
  }

  /** The address by the name under which the inode was last seen. Undefined if it no longer has that name. */
  async confirmedName(client: DfsClient): Promise<string | undefined> {
    const path = this.place?.parent.addressOf(this.place.name);
    return path !== undefined && (await client.getFileLinkInfo(path))?.fileId === this.status.fileId ? path : undefined;
  }

  /** Like `DfsVersionedEntries.checkWrite`. A file that was created read-only can be written through its first handle. */
  checkWrite(client: DfsClient, write: RfsPlannedWriteProto): Promise<void> {
    const check = () => client.entries.checkWrite(this.address, write);
    return write.isStaged ? this.withOwnerWrite(client, check) : check();
  }

  /** Sets the modification and access times. An undefined time is left unchanged. */
  setTimes(client: DfsClient, modifiedMs: number | undefined, accessedMs: number | undefined): Promise<void> {
    return this.withOwnerWrite(client, () => client.setTimes(this.address, modifiedMs ?? -1, accessedMs ?? -1));
  }

  /**
   * Runs a call that needs write permission in HDFS but not in POSIX: the owner sets times, or continues writing a file
   * that was created read-only. Grants the owner write permission for the duration of the call.
   */
  async withOwnerWrite<T>(client: DfsClient, call: () => Promise<T>): Promise<T> {
    const isLocked = () => this.status.owner === client.user && (this.status.mode & 0o200) === 0;
    // Refreshes first, so that the mode restored afterwards is the current one.
    if (isLocked()) await this.refresh(client);
    if (!isLocked()) return call();
    const { mode } = this.status;
    await client.setPermission(this.address, mode | 0o200);
    return call().finally(() => client.setPermission(this.address, mode));
  }
}

async function statusAt(client: DfsClient, address: string): Promise<FileStatus> {
  const status = await client.getFileLinkInfo(address);
  if (status === undefined) throw new ErrnoError('ESTALE');
  return status;
}

/** The status of a file that was just opened for writing. If the request fails, the stream is aborted. */
export function statusOfFileOpenedForWrite(client: DfsClient, stream: DfsOutputStream): Promise<FileStatus> {
  return statusAt(client, reservedInodePath(stream.fileId)).catch((error) => {
    stream.abort();
    throw error;
  });
}

function isSnapshotPath(path: string): boolean {
  return `${path}/`.includes(`/${DOT_SNAPSHOT}/`);
}

function addressOf(status: FileStatus): string {
  return isSnapshotPath(status.path) ? status.path : reservedInodePath(status.fileId);
}

/** The inodes that the kernel knows. The kernel forgets inodes under memory pressure, which also bounds this table. */
export class InodeTable {
  readonly root: Inode;
  /** A counter of known changes, used to detect responses that were requested before a change and may be stale. */
  version = 0;
  private readonly byId = new Map<number, Inode>();
  private readonly byAddress = new Map<string, Inode>();
  private readonly superseded = new Set<Inode>();
  private lastId = ROOT_ID - 1;

  constructor(root: FileStatus) {
    this.root = this.add(root);
  }

  get(id: number): Inode {
    const inode = this.byId.get(id);
    if (inode === undefined) throw new ErrnoError('ESTALE');
    return inode;
  }

  /** The path below the mount point, as far as it is known. For messages. */
  pathOf(id: number): string {
    const inode = this.byId.get(id);
    if (inode?.place !== undefined) return `${this.pathOf(inode.place.parent.id)}/${inode.place.name}`;
    return inode === this.root ? '.' : (inode?.address ?? '?');
  }

  /** The inode with this status, if the kernel knows it. */
  known(status: FileStatus): Inode | undefined {
    const inode = this.byAddress.get(addressOf(status));
    // Compares file ids, because a snapshot can be deleted and its name reused.
    return inode?.status.fileId === status.fileId ? inode : undefined;
  }

  /** The inode at a path below the root, if the kernel knows it. */
  find(names: readonly string[]): Inode | undefined {
    return names.reduce<Inode | undefined>((inode, name) => inode?.children?.get(name), this.root);
  }

  /** The file gets a new inode at its next lookup, because the kernel has one page cache and one length for each inode. */
  supersede(inode: Inode): void {
    this.byAddress.delete(inode.address);
    this.superseded.add(inode);
  }

  /** Records that an inode is returned to the kernel under a name. */
  enter(parent: Inode, name: string, status: FileStatus): Inode {
    const inode = this.known(status) ?? this.add(status);
    if (inode.status.lengthBytes !== status.lengthBytes) this.changed(inode);
    inode.status = status;
    inode.lookups++;
    this.place(inode, parent, name);
    return inode;
  }

  place(inode: Inode, parent: Inode, name: string): void {
    this.unplace(inode);
    this.unplace(parent.children?.get(name));
    // Others may have moved a directory into one that was last seen below it.
    for (let above: Inode | undefined = parent; above !== undefined; above = above.place?.parent) {
      if (above.place?.parent === inode) this.unplace(above);
    }
    parent.children ??= new Map();
    parent.children.set(name, inode);
    inode.place = { parent, name };
  }

  unplace(inode: Inode | undefined): void {
    if (inode?.place === undefined) return;
    inode.place.parent.children?.delete(inode.place.name);
    inode.place = undefined;
  }

  changed(inode: Inode): void {
    inode.changedAt = ++this.version;
  }

  forget(id: number, lookups: number): void {
    const inode = this.byId.get(id);
    if (inode === undefined || inode === this.root) return;
    inode.lookups -= lookups;
    if (inode.lookups > 0) return;
    this.unplace(inode);
    this.byId.delete(id);
    this.superseded.delete(inode);
    if (this.byAddress.get(inode.address) === inode) this.byAddress.delete(inode.address);
  }

  private add(status: FileStatus): Inode {
    const isSuccessor = [...this.superseded].some((old) => old.status.fileId === status.fileId);
    const inode = new Inode(++this.lastId, addressOf(status), status, isSuccessor);
    this.byId.set(inode.id, inode);
    this.byAddress.set(inode.address, inode);
    return inode;
  }
}
