import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { StoreWriter } from '@rfs/base/store';
import type { File } from '../inodes/inode.js';
import type { OpenFileLeaseIndex } from '../leases/leases.js';
import { TablePrefix } from '../rows/keys.js';
import type { OpenFileRow, StoredOpenFile } from '../rows/records.js';
import { decodeOpenFile, encodeOpenFile } from '../rows/records.js';
import type { InodeTree } from '../tree/tree.js';
import type { SnapshotCopyOnWrite } from './copy-on-write.js';

/** What these rows need of the running batch. `NamespaceBatchView` documents the members. */
interface OpenFileRowHost {
  readonly tree: InodeTree;
  readonly writer: StoreWriter;
  readonly copyOnWrite: SnapshotCopyOnWrite;
  readonly leases: OpenFileLeaseIndex;
  changes: number;
}

/** The rows of the open files while a batch is applied, and the index of their leases. */
export class BatchOpenFileRows {
  private readonly view: OpenFileRowHost;
  private readonly row = new ByteWriter(256);
  private readonly reader = new ByteReader(new Uint8Array(0));

  constructor(view: OpenFileRowHost) {
    this.view = view;
  }

  /** Undefined if the file is not open. */
  get(inode: number): StoredOpenFile | undefined {
    const value = this.view.tree.store.get(this.view.tree.keys.ofInode(TablePrefix.OPEN_FILES, inode));
    if (value === undefined) return undefined;
    this.reader.reset(value);
    return decodeOpenFile(this.reader);
  }

  /** Opens a file, or replaces its writer. */
  put(inode: InodeId, open: OpenFileRow): void {
    const { idle, last } = this.view.tree.snapshots;
    this.write(inode, open, idle ? 0 : (this.get(inode)?.frozenUpTo ?? last));
  }

  /**
   * The newest snapshot from which a change of this file's blocks must be hidden. The namenode does not know the length
   * of an open file. As in HDFS, a snapshot taken while the file was open therefore sees later writes, until the file
   * is closed, moved, deleted or has its attributes changed (INodeFile.recordModification). A snapshot that captures
   * open files does not (HDFS-11402).
   */
  frozenUpTo(file: File): number {
    const { snapshots } = this.view.tree;
    const open = snapshots.idle || !file.underConstruction ? undefined : this.get(file.id);
    if (open === undefined) return snapshots.last;
    return Math.max(open.frozenUpTo, snapshots.newestCapturing(this.view.copyOnWrite.visibilityOf(file).anywhere));
  }

  /** Hides later writes to an open file from the snapshots up to the number `upTo`. */
  freeze(file: File, upTo: number): void {
    const open = this.view.tree.snapshots.idle || !file.underConstruction ? undefined : this.get(file.id);
    if (open !== undefined && open.frozenUpTo < upTo) this.write(file.id, open, upTo);
  }

  /** Ends the lease on a file. */
  delete(inode: InodeId): void {
    const { view } = this;
    view.changes++;
    view.writer.delete(view.tree.keys.ofInode(TablePrefix.OPEN_FILES, inode));
    view.leases.remove(inode);
  }

  private write(inode: InodeId, open: OpenFileRow, frozenUpTo: number): void {
    const { view } = this;
    view.changes++;
    this.row.reset();
    encodeOpenFile(this.row, open, frozenUpTo);
    view.writer.put(view.tree.keys.ofInode(TablePrefix.OPEN_FILES, inode), this.row.written());
    view.leases.set(inode, open.holder);
  }
}
