import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreWriter } from '@rfs/base/store';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import { type Directory, type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import {
  decodeSpans,
  encodeSpans,
  joinSpans,
  NO_SPANS,
  type Span,
  spansAfter,
  spansUpTo,
} from '../inodes/snapshot-spans.js';
import { Table } from '../rows/keys.js';
import { type BlockRow, BlockState } from '../rows/records.js';
import { NO_QUOTA_OWNER, putQuotaOwner, QuotaMark, type QuotaOwner } from '../snapshots/quota-owner.js';
import {
  blockIdIn,
  isBlockInVersion,
  newestRowVersion,
  putVersion,
  type RowVersion,
  versionFor,
} from '../snapshots/row-versions.js';
import { putSnapshotBlock } from '../snapshots/snapshot-blocks.js';
import type { Tree } from '../tree/tree.js';

/** The snapshots that see an inode. */
export interface Visibility {
  /** The snapshots that see it at its present location. */
  readonly here: readonly Span[];
  /** The snapshots that see it at any location. Its blocks and entries are kept for all of these. */
  readonly anywhere: readonly Span[];
}

/** With more deleted snapshots than this, a range costs less than a look-up for each. */
const FEW_DELETED = 4;

const UNSEEN: Visibility = { here: NO_SPANS, anywhere: NO_SPANS };

/**
 * Copy-on-write for snapshots. Before a row is changed for the first time since the newest snapshot that sees it, the old
 * row is copied to a separate table. The tables of the present state are not affected. Without snapshots, this class
 * does nothing.
 */
export class CopyOnWrite {
  private readonly tree: Tree;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly row = new ByteWriter(64);

  constructor(tree: Tree) {
    this.tree = tree;
  }

  /** The snapshots that see an inode that is reachable from the root. */
  visibilityOf(inode: Inode): Visibility {
    if (this.tree.snapshots.idle || inode.parent === null) return UNSEEN;
    return this.visibilityBelow(inode, this.entriesOf(inode.parent));
  }

  /**
   * The snapshots that see the rows with the inode's id in their key. For a directory, its own snapshots are included.
   */
  visibilityOfRows(inode: Inode): readonly Span[] {
    if (this.tree.snapshots.idle) return NO_SPANS;
    return inode.kind === InodeKind.DIRECTORY ? this.entriesOf(inode) : this.visibilityOf(inode).anywhere;
  }

  /** The same for an entry in a directory. `above` are the snapshots that see the entries of that directory. */
  visibilityBelow(inode: Inode, above: readonly Span[]): Visibility {
    const moved = (inode.flags & InodeFlag.MOVED) !== 0 ? this.movedRow(inode.id) : undefined;
    if (above.length === 0 && moved === undefined) return UNSEEN;
    const born = this.tree.snapshots.beforeInode(inode.id);
    const here = spansAfter(above, Math.max(born, moved?.after ?? 0));
    return { here, anywhere: moved === undefined ? here : joinSpans(moved.seen, here) };
  }

  /**
   * Keeps the entry of an inode that will be changed or removed. With a `mark`, quotas count the entry from now on.
   * Returns the marked row; undefined when no snapshot sees the entry. Snapshots after `upTo` see the change.
   */
  preserveEntry(
    writer: StoreWriter,
    inode: Inode,
    key: Uint8Array,
    mark = 0,
    upTo = this.tree.snapshots.last,
  ): RowVersion | undefined {
    if (this.tree.snapshots.idle) return undefined;
    if (inode.kind === InodeKind.DIRECTORY && mark === 0) {
      const { last } = this.tree.snapshots;
      if (inode.preservedIn === last) return undefined;
      inode.preservedIn = last;
    }
    return this.preserve(writer, key, spansUpTo(this.visibilityOf(inode).here, upTo), false, mark);
  }

  /**
   * Keeps the present row for the snapshots that see it, unless it is already kept. With `absent`, the key gets an
   * inode or a block that none of these snapshots saw there. Returns the row if it gets a `mark`.
   */
  preserve(
    writer: StoreWriter,
    key: Uint8Array,
    seen: readonly Span[],
    absent = false,
    mark: number = QuotaMark.NONE,
  ): RowVersion | undefined {
    const newest = this.preserveVersion(writer, key, seen, absent, mark);
    return mark === QuotaMark.NONE ? undefined : newest;
  }

  /** The same, but returns the newest version that is kept now; undefined when none of these snapshots exists. */
  private preserveVersion(
    writer: StoreWriter,
    key: Uint8Array,
    seen: readonly Span[],
    absent: boolean,
    mark: number,
  ): RowVersion | undefined {
    if (seen.length === 0) return undefined;
    const number = this.tree.snapshots.newestIn(seen);
    if (number === 0) return undefined;
    const before = this.versionSince(writer, key, number);
    if (before !== undefined) {
      // The row version also shows older snapshots that the key had no row. So it must be kept as long as they exist.
      if (absent) putVersion(writer, key, { ...before, seen: joinSpans(before.seen, seen) });
      return mark === QuotaMark.NONE ? before : putMarked(writer, key, { ...before, mark });
    }
    const present = absent ? undefined : writer.get(key);
    if (present === undefined && !absent) return undefined;
    const value = present === undefined ? undefined : Uint8Array.from(present);
    return putMarked(writer, key, { number, seen, value, mark });
  }

  /**
   * The newest row version of a row, if it is kept for a snapshot from `number` on. `number` is the newest existing
   * snapshot that sees the row, so only deleted ones can be newer. PERF: a look-up costs much less than a range, which
   * looks at the row versions of the whole directory.
   */
  private versionSince(writer: StoreWriter, key: Uint8Array, number: number): RowVersion | undefined {
    const { deleted: leaving } = this.tree.snapshots;
    if (leaving.size > FEW_DELETED) {
      const newest = newestRowVersion(writer, key);
      return newest !== undefined && newest.number >= number ? newest : undefined;
    }
    let newest = versionFor(writer, key, number);
    for (const other of leaving) {
      if (other > (newest?.number ?? number)) newest = versionFor(writer, key, other) ?? newest;
    }
    return newest;
  }

  /**
   * Keeps the row of a block that is removed from its file. Returns true when a snapshot has the block, so that its
   * replicas must stay.
   */
  preserveRemovedBlock(
    writer: StoreWriter,
    key: Uint8Array,
    inode: number,
    redundancy: Redundancy,
    block: BlockRow,
    seen: readonly Span[],
    quotaOwner: QuotaOwner,
  ): boolean {
    if (this.tree.snapshots.idle) return false;
    const newest = this.preserveVersion(writer, key, seen, false, QuotaMark.NONE);
    // Blocks without any data are not kept (FileUnderConstructionFeature.cleanZeroSizeBlock).
    const isWritten = block.lengthBytes > 0 || block.state === BlockState.COMPLETE;
    const isKept = newest === undefined ? this.isLeftBehind(writer, key, block) : blockIdIn(newest.value) === block.id;
    if (!isWritten || !isKept) return false;
    // All data of a committed block was sent. No client completes it any more.
    const state = block.state === BlockState.COMMITTED ? BlockState.COMPLETE : block.state;
    putSnapshotBlock(writer, this.tree.keys, { ...block, state, inode, redundancy, quotaOwner });
    return true;
  }

  /** True when only deleted snapshots have the block, and the purge has not come to it yet. */
  private isLeftBehind(writer: StoreWriter, key: Uint8Array, { id }: BlockRow): boolean {
    return this.tree.snapshots.deleted.size > 0 && isBlockInVersion(writer, key, id);
  }

  /**
   * Remembers which quotas count what the snapshots in `seen` still have of a deleted inode. They count it for those in
   * `counted`.
   */
  recordQuotaOwner(
    writer: StoreWriter,
    inode: number,
    quotaOwner: QuotaOwner,
    seen: readonly Span[],
    counted = seen,
  ): void {
    if (quotaOwner === NO_QUOTA_OWNER) return;
    putQuotaOwner(writer, this.tree.keys, inode, quotaOwner, seen, this.tree.snapshots.newestIn(seen), counted);
  }

  /**
   * The inode was moved to its present location, which is not written yet. `seen` are the snapshots that saw it anywhere
   * before.
   */
  moved(writer: StoreWriter, inode: Inode, seen: readonly Span[]): void {
    const { snapshots, keys } = this.tree;
    if (snapshots.idle) return;
    this.preserve(writer, keys.ofInode(Table.INODES, inode.id), seen);
    const parent = inode.parent as Directory;
    const above = this.entriesOf(parent);
    const living = seen.filter((span) => snapshots.newestIn([span]) > 0);
    if (inode.kind === InodeKind.DIRECTORY) snapshots.epoch++;
    // PERF: files are often written under another name first. Snapshots that are older than an inode never show it.
    if (living.length === 0 && snapshots.newestIn(above) <= snapshots.beforeInode(inode.id)) {
      if ((inode.flags & InodeFlag.MOVED) !== 0) writer.delete(keys.ofInode(Table.MOVED, inode.id));
      inode.flags &= ~InodeFlag.MOVED;
      return;
    }
    inode.flags |= InodeFlag.MOVED;
    this.row.reset();
    this.row.varint32(snapshots.last);
    encodeSpans(this.row, living);
    writer.put(keys.ofInode(Table.MOVED, inode.id), this.row.written());
    this.preserve(writer, keys.entry(parent.id, inode.name), above, true);
  }

  /** The snapshots that see the entries of a directory. */
  private entriesOf(directory: Directory): readonly Span[] {
    const { snapshots } = this.tree;
    const { epoch, last } = snapshots;
    const unknown: Directory[] = [];
    let at: Directory | null = directory;
    for (; at !== null && at.seenIn !== epoch; at = at.parent) unknown.push(at);
    let above = at === null ? NO_SPANS : at.seen;
    for (let next = unknown.pop(); next !== undefined; next = unknown.pop()) {
      above = this.visibilityBelow(next, above).anywhere;
      if (snapshots.of(next.id).length > 0) above = joinSpans(above, [{ root: next.id, after: 0, upTo: last }]);
      next.seen = above;
      next.seenIn = epoch;
    }
    return above;
  }

  private movedRow(id: number): { readonly after: number; readonly seen: readonly Span[] } | undefined {
    const value = this.tree.store.get(this.tree.keys.ofInode(Table.MOVED, id));
    if (value === undefined) return undefined;
    this.reader.reset(value);
    return { after: this.reader.varint32(), seen: decodeSpans(this.reader) };
  }
}

function putMarked(writer: StoreWriter, key: Uint8Array, row: RowVersion): RowVersion {
  putVersion(writer, key, row);
  return row;
}
