import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import { type Inode, InodeTable, OpenFile, type OpenFileDeps, type OpenFileHandle } from '../files/index.js';
import {
  ErrnoError,
  type InspectionTest,
  type KernelCache,
  type LookupReply,
  type StatAttributes,
} from '../fuse/index.js';
import { FileLocks } from '../locks/index.js';
import { RecentNames } from './recent-names.js';

/** The names and numbers of the users, or of the groups, of this machine. */
export interface UidGidNameMap {
  name(id: number): string;
  number(name: string): number | undefined;
}

export interface MountContextOptions extends OpenFileDeps {
  /** The client that acts for a local user. */
  readonly clientOf: (uid: number) => DfsClient;
  readonly users: UidGidNameMap;
  readonly groups: UidGidNameMap;
  /** How long attributes and the names of a listing are cached, unless the change feed invalidates them earlier. */
  readonly cacheMs: number;
  /**
   * Lets the kernel cache names too. Until the event of a rename arrives, a path then leads into the renamed directory.
   * The mount cannot refuse that, because a request does not tell whether it came through a name or a descriptor.
   */
  readonly cachesNames: boolean;
  /** Decides whether a lookup may be answered with a recent name. Without it, none is. */
  readonly isInspecting?: InspectionTest | undefined;
  /** Allows access by all local users, not only by the user who mounted. */
  readonly allowsOthers: boolean;
  readonly isReadOnly?: boolean;
  /** The device number of the mount as `major:minor`, if it is known. */
  readonly device?: string | undefined;
}

/** A handle as the kernel knows it. Thread ids are 0 for threads that this process cannot see. */
export interface KernelFileHandle {
  readonly file: OpenFile;
  readonly handle: OpenFileHandle;
  /** The access mode and O_APPEND. */
  readonly flags: number;
  readonly openerId: number;
  /** The thread that has last written through the handle, or has opened it. 0 after a mapping was written back. */
  writerId: number;
}

/** The bits of the file type in a mode (S_IFMT). */
export const FILE_TYPE_MODE_BITS = { file: 0o100000, directory: 0o040000, link: 0o120000 } as const;
/** Shown for an owner or group that this machine does not know. */
const NOBODY = 65534;
/**
 * The first synthetic inode number, for files in snapshots and for inodes that supersede a stale one. With the file id
 * as the number, cp and diff would mistake a snapshot's copy for the file itself, and SQLite would not notice that its
 * open database is stale.
 */
const LOCAL_INODES = 2 ** 53 - 2 ** 48;

/** What the operations of one mount share. */
export class MountContext {
  readonly options: MountContextOptions;
  readonly inodes: InodeTable;
  readonly kernel: KernelCache;
  readonly recentNames: RecentNames;
  /** The open files, by the number that the kernel sends with each request. */
  readonly descriptors = new HandleTable<KernelFileHandle>();
  /** The locks of the open files for which one was requested. */
  readonly locks = new WeakMap<OpenFile, FileLocks>();
  private readonly openFiles = new Map<Inode, OpenFile>();

  constructor(root: FileStatus, kernel: KernelCache, options: MountContextOptions) {
    this.inodes = new InodeTable(root);
    this.kernel = kernel;
    this.recentNames = new RecentNames(options.clock, options.cacheMs);
    this.options = options;
  }

  /** The inode of a request, and the client of its user. */
  target({ nodeId, uid }: { nodeId: number; uid: number }): { inode: Inode; client: DfsClient } {
    return { inode: this.inodes.get(nodeId), client: this.options.clientOf(uid) };
  }

  /** Like `target`, for a request that changes the inode or the names in it. */
  writableTarget(request: { nodeId: number; uid: number }): { inode: Inode; client: DfsClient } {
    const target = this.target(request);
    if (target.inode.isInSnapshot) throw new ErrnoError('EROFS');
    return target;
  }

  openFileOf(inode: Inode | undefined): OpenFile | undefined {
    return inode && this.openFiles.get(inode);
  }

  /** The shared state of an open file. The caller must add a handle immediately, and later pass it to `release`. */
  acquire(inode: Inode): OpenFile {
    const file = this.openFiles.get(inode) ?? new OpenFile(inode, this.options);
    this.openFiles.set(inode, file);
    return file;
  }

  locksOf(file: OpenFile): FileLocks {
    const locks = this.locks.get(file) ?? new FileLocks(this.options.clock);
    this.locks.set(file, locks);
    return locks;
  }

  async release(file: OpenFile, handle: OpenFileHandle): Promise<void> {
    try {
      await file.release(handle);
    } finally {
      if (handle.writes) this.inodes.changed(file.inode);
      if (file.handles.size === 0) this.openFiles.delete(file.inode);
    }
  }

  /** Fetches the status from the namenode, after the pending calls on the open file have finished. */
  async refresh(inode: Inode, client: DfsClient): Promise<void> {
    const { lengthBytes } = inode;
    const { version } = this.inodes;
    const file = this.openFileOf(inode);
    await (file ?? inode).refresh(client);
    if (file !== undefined) file.refreshedAt = version;
    // A listing or a lookup that began earlier must not bring the old length back.
    if (inode.lengthBytes !== lengthBytes) this.inodes.changed(inode);
  }

  /**
   * Throws ESTALE if another machine has renamed the inode, and the kernel does not know it yet. Otherwise `> log` could
   * empty the file that is now `log.1`.
   */
  async checkName(inode: Inode, client: DfsClient): Promise<void> {
    if (inode.place === undefined || (await inode.confirmedName(client)) !== undefined) return;
    this.inodes.unplace(inode);
    throw new ErrnoError('ESTALE');
  }

  /** Gives the kernel an inode under a name. The handles of a stale file keep their inode, and the name gets a new one. */
  enter(parent: Inode, name: string, status: FileStatus): LookupReply {
    const known = this.inodes.known(status);
    if (known !== undefined && this.openFileOf(known)?.state === 'stale') this.inodes.supersede(known);
    const inode = this.inodes.enter(parent, name, status);
    const { cachesNames, cacheMs } = this.options;
    return { nodeId: inode.id, validMs: cachesNames ? cacheMs : 0, attributes: this.attributesOf(inode) };
  }

  /** The inode number that programs see. */
  numberOf(inode: Inode): number {
    return inode.isInSnapshot || inode.isSuccessor ? LOCAL_INODES + inode.id : inode.status.fileId;
  }

  attributesOf(inode: Inode): StatAttributes {
    const { users, groups, cacheMs } = this.options;
    const { status } = inode;
    const file = this.openFileOf(inode);
    const lengthBytes = file?.lengthBytes ?? inode.lengthBytes;
    return {
      inodeNumber: this.numberOf(inode),
      mode: FILE_TYPE_MODE_BITS[status.kind] | status.mode,
      // For a directory, 1 tells programs such as find that the number of subdirectories is not known.
      links: file?.state === 'unlinked' ? 0 : 1,
      uid: users.number(status.owner) ?? NOBODY,
      gid: groups.number(status.group) ?? NOBODY,
      lengthBytes: status.linkTarget === undefined ? lengthBytes : Buffer.byteLength(status.linkTarget),
      accessedMs: status.accessedMs || status.modifiedMs,
      modifiedMs: file?.modifiedMs ?? status.modifiedMs,
      // A program that reads and writes a file learns from each stat(2) whether its copy is still current.
      validMs: file?.isGrowing || file?.isBeingUpdated ? 0 : cacheMs,
    };
  }
}

/** A table of open files or directories, by the handle number that the kernel sends with each request. */
export class HandleTable<T> {
  private readonly open = new Map<number, T>();
  private last = 0;

  add(value: T): number {
    this.open.set(++this.last, value);
    return this.last;
  }

  get(handle: number): T {
    const value = this.open.get(handle);
    if (value === undefined) throw new ErrnoError('EBADF');
    return value;
  }

  all(): T[] {
    return [...this.open.values()];
  }

  remove(handle: number): T {
    const value = this.get(handle);
    this.open.delete(handle);
    return value;
  }
}
