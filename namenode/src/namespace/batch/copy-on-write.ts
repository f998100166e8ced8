import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreWriter } from '@rfs/base/store';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import { type Directory, type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import {
  decodeSnapshotSpans,
  encodeSnapshotSpans,
  joinSnapshotSpans,
  NO_SNAPSHOT_SPANS,
  type SnapshotSpan,
  snapshotSpansAfter,
  snapshotSpansUpTo,
} from '../inodes/snapshot-spans.js';
import { TablePrefix } from '../rows/keys.js';
import { type BlockRow, StoredBlockState } from '../rows/records.js';
import {
  NO_SNAPSHOT_QUOTA_OWNER,
  putSnapshotQuotaOwner,
  SnapshotQuotaMark,
  type SnapshotQuotaOwner,
} from '../snapshots/quota-owner.js';
import {
  blockIdInRow,
  isBlockInRowVersion,
  newestRowVersion,
  putRowVersion,
  rowVersionForSnapshot,
  type SnapshotRowVersion,
} from '../snapshots/row-versions.js';
import { putSnapshotOnlyBlock } from '../snapshots/snapshot-blocks.js';
import type { InodeTree } from '../tree/tree.js';

/** The snapshots that see an inode. */
export interface SnapshotVisibility {
  /** The snapshots that see the inode at its current location. */
  readonly here: readonly SnapshotSpan[];
  /** The snapshots that see the inode at any location. Its blocks and entries are kept for all of these. */
  readonly anywhere: readonly SnapshotSpan[];
}

/** With more deleted snapshots than this, one range scan is cheaper than a lookup per snapshot. */
const FEW_DELETED = 4;

const UNSEEN: SnapshotVisibility = { here: NO_SNAPSHOT_SPANS, anywhere: NO_SNAPSHOT_SPANS };

/**
 * Copy-on-write for snapshots. Before a row is changed for the first time since the newest snapshot that sees it, the
 * old row is copied to a separate table. The tables of the current state are not affected. Without snapshots, this
 * class does nothing.
 */
export class SnapshotCopyOnWrite {
  private readonly tree: InodeTree;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly row = new ByteWriter(64);

  constructor(tree: InodeTree) {
    this.tree = tree;
  }

  /** The snapshots that see an inode that is reachable from the root. */
  visibilityOf(inode: Inode): SnapshotVisibility {
    if (this.tree.snapshots.idle || inode.parent === null) return UNSEEN;
    return this.visibilityBelow(inode, this.entriesOf(inode.parent));
  }

  /**
   * The snapshots that see the rows with the inode's id in their key. For a directory, its own snapshots are included.
   */
  visibilityOfRows(inode: Inode): readonly SnapshotSpan[] {
    if (this.tree.snapshots.idle) return NO_SNAPSHOT_SPANS;
    return inode.kind === InodeKind.DIRECTORY ? this.entriesOf(inode) : this.visibilityOf(inode).anywhere;
  }

  /**
   * The snapshots that see a directory entry. `above` are the snapshots that see the entries of its parent directory.
   */
  visibilityBelow(inode: Inode, above: readonly SnapshotSpan[]): SnapshotVisibility {
    const moved = (inode.flags & InodeFlag.MOVED) !== 0 ? this.movedRow(inode.id) : undefined;
    if (above.length === 0 && moved === undefined) return UNSEEN;
    const createdAfter = this.tree.snapshots.beforeInode(inode.id);
    const here = snapshotSpansAfter(above, Math.max(createdAfter, moved?.after ?? 0));
    return { here, anywhere: moved === undefined ? here : joinSnapshotSpans(moved.seen, here) };
  }

  /**
   * Preserves the entry of an inode that will be changed or removed. With a `mark`, quotas count the entry from now on.
   * Returns the marked row; undefined when no snapshot sees the entry. Snapshots after `upTo` see the change.
   */
  preserveEntry(
    writer: StoreWriter,
    inode: Inode,
    key: Uint8Array,
    mark = 0,
    upTo = this.tree.snapshots.last,
  ): SnapshotRowVersion | undefined {
    if (this.tree.snapshots.idle) return undefined;
    if (inode.kind === InodeKind.DIRECTORY && mark === 0) {
      const { last } = this.tree.snapshots;
      if (inode.preservedIn === last) return undefined;
      inode.preservedIn = last;
    }
    return this.preserve(writer, key, snapshotSpansUpTo(this.visibilityOf(inode).here, upTo), false, mark);
  }

  /**
   * Preserves the current row for the snapshots that see it, unless it is already preserved. `absent` means that the
   * key is about to get an inode or a block, and had no row in these snapshots. Returns the preserved row if `mark` is
   * set.
   */
  preserve(
    writer: StoreWriter,
    key: Uint8Array,
    seen: readonly SnapshotSpan[],
    absent = false,
    mark: number = SnapshotQuotaMark.NONE,
  ): SnapshotRowVersion | undefined {
    const newest = this.preserveVersion(writer, key, seen, absent, mark);
    return mark === SnapshotQuotaMark.NONE ? undefined : newest;
  }

  /** Like `preserve`, but always returns the newest preserved version; undefined if none of the snapshots exists. */
  private preserveVersion(
    writer: StoreWriter,
    key: Uint8Array,
    seen: readonly SnapshotSpan[],
    absent: boolean,
    mark: number,
  ): SnapshotRowVersion | undefined {
    if (seen.length === 0) return undefined;
    const number = this.tree.snapshots.newestIn(seen);
    if (number === 0) return undefined;
    const before = this.versionSince(writer, key, number);
    if (before !== undefined) {
      // The row version also tells older snapshots that the key had no row, so it must be kept as long as they exist.
      if (absent) putRowVersion(writer, key, { ...before, seen: joinSnapshotSpans(before.seen, seen) });
      return mark === SnapshotQuotaMark.NONE ? before : putMarked(writer, key, { ...before, mark });
    }
    const present = absent ? undefined : writer.get(key);
    if (present === undefined && !absent) return undefined;
    const value = present === undefined ? undefined : Uint8Array.from(present);
    return putMarked(writer, key, { number, seen, value, mark });
  }

  /**
   * The newest version of a row, if it is preserved for snapshot `number` or a later one. `number` is the newest
   * existing snapshot that sees the row, so only deleted snapshots can be newer. PERF: a point lookup is much cheaper
   * than a range scan, which visits the row versions of the whole directory.
   */
  private versionSince(writer: StoreWriter, key: Uint8Array, number: number): SnapshotRowVersion | undefined {
    const { deleted: leaving } = this.tree.snapshots;
    if (leaving.size > FEW_DELETED) {
      const newest = newestRowVersion(writer, key);
      return newest !== undefined && newest.number >= number ? newest : undefined;
    }
    let newest = rowVersionForSnapshot(writer, key, number);
    for (const other of leaving.keys()) {
      if (other > (newest?.number ?? number)) newest = rowVersionForSnapshot(writer, key, other) ?? newest;
    }
    return newest;
  }

  /**
   * Preserves the row of a block that is removed from its file. Returns true when a snapshot has the block, so that its
   * replicas must stay.
   */
  preserveRemovedBlock(
    writer: StoreWriter,
    key: Uint8Array,
    inode: number,
    redundancy: Redundancy,
    block: BlockRow,
    seen: readonly SnapshotSpan[],
    quotaOwner: SnapshotQuotaOwner,
  ): boolean {
    if (this.tree.snapshots.idle) return false;
    const newest = this.preserveVersion(writer, key, seen, false, SnapshotQuotaMark.NONE);
    // Blocks without any data are not kept (FileUnderConstructionFeature.cleanZeroSizeBlock).
    const isWritten = block.lengthBytes > 0 || block.state === StoredBlockState.COMPLETE;
    const isKept =
      newest === undefined ? this.isLeftBehind(writer, key, block) : blockIdInRow(newest.value) === block.id;
    if (!isWritten || !isKept) return false;
    // A committed block has all its data, and no client will complete it now, so store it as complete.
    const state = block.state === StoredBlockState.COMMITTED ? StoredBlockState.COMPLETE : block.state;
    putSnapshotOnlyBlock(writer, this.tree.keys, { ...block, state, inode, redundancy, quotaOwner });
    return true;
  }

  /** True when only deleted snapshots have the block, and the purge has not reached it yet. */
  private isLeftBehind(writer: StoreWriter, key: Uint8Array, { id }: BlockRow): boolean {
    return this.tree.snapshots.deleted.size > 0 && isBlockInRowVersion(writer, key, id);
  }

  /**
   * Records which quotas count the data of a deleted inode that the snapshots in `seen` still have. The data is counted
   * for the snapshots in `counted`.
   */
  recordQuotaOwner(
    writer: StoreWriter,
    inode: number,
    quotaOwner: SnapshotQuotaOwner,
    seen: readonly SnapshotSpan[],
    counted = seen,
  ): void {
    if (quotaOwner === NO_SNAPSHOT_QUOTA_OWNER) return;
    putSnapshotQuotaOwner(writer, this.tree.keys, inode, quotaOwner, seen, this.tree.snapshots.newestIn(seen), counted);
  }

  /**
   * Records that the inode was moved to its current location, whose entry is not written yet. `seen` are the snapshots
   * that saw the inode at any earlier location.
   */
  moved(writer: StoreWriter, inode: Inode, seen: readonly SnapshotSpan[]): void {
    const { snapshots, keys } = this.tree;
    if (snapshots.idle) return;
    this.preserve(writer, keys.ofInode(TablePrefix.INODES, inode.id), seen);
    const parent = inode.parent as Directory;
    const above = this.entriesOf(parent);
    const liveSpans = seen.filter((span) => snapshots.newestIn([span]) > 0);
    if (inode.kind === InodeKind.DIRECTORY) snapshots.epoch++;
    // PERF: files are often written under another name first. Snapshots that are older than an inode never show it.
    if (liveSpans.length === 0 && snapshots.newestIn(above) <= snapshots.beforeInode(inode.id)) {
      if ((inode.flags & InodeFlag.MOVED) !== 0) writer.delete(keys.ofInode(TablePrefix.MOVED, inode.id));
      inode.flags &= ~InodeFlag.MOVED;
      return;
    }
    inode.flags |= InodeFlag.MOVED;
    this.row.reset();
    this.row.varint32(snapshots.last);
    encodeSnapshotSpans(this.row, liveSpans);
    writer.put(keys.ofInode(TablePrefix.MOVED, inode.id), this.row.written());
    this.preserve(writer, keys.entry(parent.id, inode.name), above, true);
  }

  /** The snapshots that see the entries of a directory. */
  private entriesOf(directory: Directory): readonly SnapshotSpan[] {
    const { snapshots } = this.tree;
    const { epoch, last } = snapshots;
    const unknown: Directory[] = [];
    let at: Directory | null = directory;
    for (; at !== null && at.seenIn !== epoch; at = at.parent) unknown.push(at);
    let above = at === null ? NO_SNAPSHOT_SPANS : at.seen;
    for (let next = unknown.pop(); next !== undefined; next = unknown.pop()) {
      above = this.visibilityBelow(next, above).anywhere;
      if (snapshots.of(next.id).length > 0) above = joinSnapshotSpans(above, [{ root: next.id, after: 0, upTo: last }]);
      next.seen = above;
      next.seenIn = epoch;
    }
    return above;
  }

  private movedRow(id: number): { readonly after: number; readonly seen: readonly SnapshotSpan[] } | undefined {
    const value = this.tree.store.get(this.tree.keys.ofInode(TablePrefix.MOVED, id));
    if (value === undefined) return undefined;
    this.reader.reset(value);
    return { after: this.reader.varint32(), seen: decodeSnapshotSpans(this.reader) };
  }
}

function putMarked(writer: StoreWriter, key: Uint8Array, row: SnapshotRowVersion): SnapshotRowVersion {
  putRowVersion(writer, key, row);
  return row;
}
