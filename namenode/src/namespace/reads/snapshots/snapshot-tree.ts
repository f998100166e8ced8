import { ByteReader } from '@rfs/base/bytes';
import { binarySearchFirst } from '@rfs/base/collections';
import { isFailure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { Directory, DOT_SNAPSHOT_ID, type Inode, InodeFlag, InodeKind } from '../../inodes/inode.js';
import { entryNameInRowKey, RowKeyBuilder, TablePrefix } from '../../rows/keys.js';
import { decodeInode } from '../../rows/records.js';
import {
  findSnapshotQuotaOwner,
  NO_SNAPSHOT_QUOTA_OWNER,
  type SnapshotQuotaOwner,
} from '../../snapshots/quota-owner.js';
import { blockIdInRow } from '../../snapshots/row-versions.js';
import { snapshotQuotaOwnerOfBlock } from '../../snapshots/snapshot-blocks.js';
import type { Snapshot, SnapshotManager } from '../../snapshots/snapshot-manager.js';
import { type PausingStoreReader, StoreViewAtSnapshot } from '../../snapshots/snapshot-rows.js';
import { aclOf } from '../../tree/attributes.js';
import { parsePath } from '../../tree/path.js';
import { InodeTree } from '../../tree/tree.js';

/** The name of the directory that contains a directory's snapshots. */
export const DOT_SNAPSHOT = '.snapshot';
/** Enough for a page or two, because such a tree is only used for one call. */
const MAX_DIRECTORIES = 1000;

/**
 * The live tree together with the snapshots of one directory. Above that directory it is the live tree. `.snapshot`
 * contains the snapshots, and below a snapshot everything is in its old state. All reads of a tree also work with this
 * one. A user may enter a snapshot exactly if they could enter the directory when the snapshot was made
 * (FSPermissionChecker.getINodeAttrs).
 */
class SnapshotTree extends InodeTree {
  override readonly isSnapshot = true;
  private readonly live: InodeTree;
  private readonly top: Directory;
  /** `top` in its state in the snapshot, or in the newest snapshot. */
  private readonly topThen: Directory;
  private readonly own = new WeakSet<Directory>();
  /**
   * The non-directory inodes that were read from the snapshot. Directories are omitted, because a permission check
   * reads all of them.
   */
  private readonly seen = new Map<number, Inode>();
  private readonly entry: Directory;

  /** `snapshot` is the one that the path leads into; undefined for a path that ends before that. */
  constructor(live: InodeTree, top: Directory, snapshot: Snapshot | undefined) {
    super(new DotSnapshotRows(live, top.id, snapshot), live.names, {
      maxDirectories: MAX_DIRECTORIES,
    });
    this.live = live;
    this.authorizer = live.authorizer;
    this.blockOffsets = live.blockOffsets;
    this.top = top;
    this.topThen = asItWas(live, top, snapshot ?? live.snapshots.of(top.id).at(-1));
    this.entry = new Directory(DOT_SNAPSHOT_ID, top, DOT_SNAPSHOT, 0o777, top.owner, top.group, 0);
    this.entry.childCount = live.snapshots.of(top.id).length;
    this.own.add(this.entry);
  }

  override root(): Directory | undefined {
    return this.top.parent === null ? this.topThen : this.live.root();
  }

  override child(parent: Directory, name: string): Inode | undefined {
    if (this.own.has(parent)) return super.child(parent, name);
    if (parent.id === this.top.id && name === DOT_SNAPSHOT) return this.entry;
    const child = this.live.child(parent, name);
    return child?.id === this.top.id ? this.topThen : child;
  }

  /** A file in its old state if this tree has already read it, otherwise the live inode. */
  override byId(id: number): Inode | undefined {
    return this.seen.get(id) ?? this.live.byId(id);
  }

  /**
   * HDFS always shows the newest policy, also of a path in a snapshot (INodeFile.getStoragePolicyID). A deleted inode
   * shows its last policy.
   */
  override policyOf(inode: Inode): number {
    const { live } = this;
    for (let at: Inode | null = inode; at !== null; at = at.parent) {
      const now = live.byId(at.id);
      if (now !== undefined) return live.policyOf(now);
      const quotaOwner = this.lastQuotaOwnerOf(at);
      if (quotaOwner !== NO_SNAPSHOT_QUOTA_OWNER) return quotaOwner.policy;
      if (at.kind !== InodeKind.SYMLINK && at.storagePolicy !== 0) return at.storagePolicy;
    }
    return 0;
  }

  /** The quota owner of a deleted inode, which also records the inode's last storage policy. */
  private lastQuotaOwnerOf({ id, kind }: Inode): SnapshotQuotaOwner {
    const { store, keys } = this.live;
    if (kind !== InodeKind.FILE) return findSnapshotQuotaOwner(store, keys, id).quotaOwner;
    const block = blockIdInRow(this.store.get(keys.block(id, 0)));
    return block === undefined ? NO_SNAPSHOT_QUOTA_OWNER : snapshotQuotaOwnerOfBlock(store, keys, block);
  }

  override decode(parent: Directory, name: string, value: Uint8Array): Inode {
    return this.remember(super.decode(parent, name, value));
  }

  override peek(parent: Directory, name: string, value: Uint8Array): Inode {
    return this.remember(super.peek(parent, name, value));
  }

  /** In a snapshot no file is open, and no directory is snapshottable. */
  private remember(inode: Inode): Inode {
    inode.flags &= ~(InodeFlag.UNDER_CONSTRUCTION | InodeFlag.SNAPSHOTTABLE);
    if (inode.kind === InodeKind.DIRECTORY) this.own.add(inode);
    else this.seen.set(inode.id, inode);
    return inode;
  }
}

/** The directory with the owner, mode and access control list that it had when the snapshot was made. */
function asItWas(live: InodeTree, top: Directory, snapshot: Snapshot | undefined): Directory {
  if (snapshot === undefined) return top;
  const then = decodeInode(new ByteReader(snapshot.row), top.parent, top.name) as Directory;
  aclOf({ store: new StoreViewAtSnapshot(live.store, snapshot), keys: live.keys, acls: live.acls }, then);
  return then;
}

/** The rows of a snapshot. The snapshots themselves are the entries of `.snapshot`. */
class DotSnapshotRows implements PausingStoreReader {
  private readonly snapshots: SnapshotManager;
  private readonly root: number;
  private readonly past: StoreReader;
  private readonly keys = new RowKeyBuilder();

  constructor({ store, snapshots }: InodeTree, root: number, snapshot: Snapshot | undefined) {
    this.snapshots = snapshots;
    this.root = root;
    this.past = snapshot === undefined ? store : new StoreViewAtSnapshot(store, snapshot);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.isEntry(key) ? this.snapshots.find(this.root, entryNameInRowKey(key))?.row : this.past.get(key);
  }

  range(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
    reverse?: boolean,
  ): void {
    if (!this.isEntry(from)) {
      this.past.range(from, to, visit, reverse);
      return;
    }
    const sorted = this.snapshots.sortedByName(this.root);
    const keyOf = ({ name }: Snapshot): Uint8Array => this.keys.entry(DOT_SNAPSHOT_ID, name);
    const placeOf = (key: Uint8Array): number =>
      binarySearchFirst(sorted, (each) => Buffer.compare(keyOf(each), key) >= 0);
    for (let at = placeOf(from), end = placeOf(to); at < end; at++) {
      const snapshot = sorted[at] as Snapshot;
      if (!visit(keyOf(snapshot), snapshot.row)) return;
    }
  }

  rangeOrPause(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
  ): Uint8Array | undefined {
    if (this.past instanceof StoreViewAtSnapshot && !this.isEntry(from)) return this.past.rangeOrPause(from, to, visit);
    this.range(from, to, visit);
    return undefined;
  }

  private isEntry(key: Uint8Array): boolean {
    return key[0] === TablePrefix.ENTRIES && Buffer.compare(key.subarray(1, 9), Buffer.alloc(8)) === 0;
  }
}

/** The tree for reading a path: the live one, or one with the snapshots that the path leads to. */
export function liveOrSnapshotTreeAt(live: InodeTree, path: string): InodeTree {
  const { snapshots } = live;
  // PERF: most namespaces have no snapshots. The root's `.snapshot` always exists.
  const dot = snapshots.allowed ? path.indexOf(`/${DOT_SNAPSHOT}`) : Number(path.startsWith(`/${DOT_SNAPSHOT}`)) - 1;
  if (dot < 0) return live;
  const components = parsePath(live, path);
  if (isFailure(components)) return live;
  const at = components.indexOf(DOT_SNAPSHOT);
  let top: Inode | undefined = live.root();
  for (let i = 0; i < at && top?.kind === InodeKind.DIRECTORY; i++) top = live.child(top, components[i] as string);
  if (at < 0 || top?.kind !== InodeKind.DIRECTORY) return live;
  // The directories above are in their current state, so their access control lists must not be read from the old rows.
  for (let above: Directory | null = top; above !== null; above = above.parent) aclOf(live, above);
  if (top.parent !== null && !snapshots.isRoot(top.id)) return live;
  const name = components[at + 1];
  return new SnapshotTree(live, top, name === undefined ? undefined : snapshots.find(top.id, name));
}
