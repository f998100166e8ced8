import { binarySearchFirst } from '@rfs/base/collections';
import {
  decodeRowVersion,
  entryNameInRowKey,
  type Inode,
  InodeKind,
  type InodeTree,
  idInRowKey,
  newestRowVersion,
  oldestRowVersion,
  openFileRow,
  rowKeyOfVersion,
  type Snapshot,
  snapshotNumberOfRowVersion,
  TablePrefix,
  tableKeyBounds,
} from '@rfs/namenode/namespace';
import type { ScratchDatabase, ScratchTable } from '@rfs/namenode/store';
import { directoryEntriesOf, storeRowsInRange } from './entries.js';

/** Consecutive snapshots of one snapshottable directory, by their positions in its list. Both ends are included. */
interface Range {
  readonly root: number;
  readonly from: number;
  to: number;
}

/** A range of snapshots in which an inode has the same location and the same row. */
interface Occurrence extends Range {
  /** The id of the directory; undefined for the snapshottable directory itself. */
  readonly parent: number | undefined;
  readonly name: string;
  readonly row: Uint8Array;
}

/** An inode's state in one directory's snapshots from `since` to `snapshot`, in which it is unchanged. */
export interface InodeSnapshotSpan extends Pick<Occurrence, 'parent' | 'row'> {
  /** The inode, with its name in those snapshots. */
  readonly inode: Inode;
  readonly since: Snapshot;
  readonly snapshot: Snapshot;
  /** True if the next snapshot that has the inode is known to have the same rows, which then need not be read. */
  readonly isAsNext: boolean;
}

/**
 * Finds the inodes that may differ between snapshots and the present, and the directories that lead to them. Every other inode
 * of a snapshot is still in the same place, unchanged. The results are on disk, and only those of one inode are on the heap.
 */
export class InodeSnapshotHistories {
  private readonly tree: InodeTree;
  /** The inodes that have occurrences, and the list of each. */
  private readonly inodes: ScratchTable<number>;
  private readonly occurrences: ScratchTable<Occurrence>;
  /** By directory and name: the entries that must be examined. */
  private readonly entries: ScratchTable<string>;
  /** By inode and snapshot number: the snapshots for which its blocks or attributes have row versions. */
  private readonly changes: ScratchTable<number>;
  /** The inodes whose paths are in `entries`. */
  private readonly marked: ScratchTable<true>;
  /** The queue of directories whose entries are still to be examined. */
  private readonly waiting: ScratchTable<Range & { readonly id: number }>;

  constructor(tree: InodeTree, scratch: ScratchDatabase) {
    this.tree = tree;
    this.inodes = scratch.table();
    this.occurrences = scratch.table();
    this.entries = scratch.table();
    this.changes = scratch.table();
    this.marked = scratch.table();
    this.waiting = scratch.table();
    scratch.forEach(storeRowsInRange(tree.store, ...tableKeyBounds(TablePrefix.VERSIONS)), ({ key, value }) =>
      this.readVersion(key, value),
    );
    scratch.forEach(tree.snapshots.roots(), (root) => {
      const snapshots = tree.snapshots.of(root);
      for (const [at, { name, row }] of snapshots.entries())
        this.add(root, { root, from: at, to: at, parent: undefined, name, row });
      if (snapshots.length > 0) this.waiting.append([], { id: root, root, from: 0, to: snapshots.length - 1 });
    });
    scratch.forEach(this.waitingEntries(), ({ parent, name, range }) => this.examine(parent, name, range));
  }

  /** In ascending order. */
  ids(): Iterable<number> {
    return this.inodes.values();
  }

  has(id: number): boolean {
    return this.inodes.get([id]) !== undefined;
  }

  /** An inode in the snapshots that have it, the oldest first. A directory has one element for each snapshot. */
  of(id: number): InodeSnapshotSpan[] {
    const { tree } = this;
    const occurrences = Array.from(this.occurrences.values([id]), (occurrence) => {
      const all = tree.snapshots.of(occurrence.root);
      return { ...occurrence, all, first: all[occurrence.from] as Snapshot, last: all[occurrence.to] as Snapshot };
    }).sort((a, b) => a.first.number - b.first.number);
    // A directory above it was moved to another snapshottable directory and back.
    const isInterleaved = occurrences.some(({ first }, at) => first.number < (occurrences[at - 1]?.last.number ?? 0));
    const changes = [...this.changes.values([id]), openFileRow(tree, id)?.frozenUpTo ?? 0].sort((a, b) => a - b);
    const history: InodeSnapshotSpan[] = [];
    for (const { parent, name, row, all, from, to } of occurrences) {
      const inode = tree.decodeDetached(name, row);
      const isSingly = isInterleaved || inode.kind === InodeKind.DIRECTORY;
      for (let at = from; at <= to;) {
        const since = all[at] as Snapshot;
        const nextChange =
          changes[binarySearchFirst(changes, (number) => number >= since.number)] ?? Number.POSITIVE_INFINITY;
        const sameTo = Math.min(to, binarySearchFirst(all, ({ number }) => number > nextChange) - 1);
        const end = isSingly ? at : sameTo;
        history.push({
          parent,
          row,
          inode,
          since,
          snapshot: all[end] as Snapshot,
          isAsNext: !isInterleaved && end < sameTo,
        });
        at = end + 1;
      }
    }
    return history.sort((a, b) => a.snapshot.number - b.snapshot.number);
  }

  /** The first snapshot in a directory's timeline that contains this current entry. The entry must have no history. */
  firstWith(timeline: readonly Snapshot[], directory: number, { id, name }: Inode): Snapshot | undefined {
    const { store, keys } = this.tree;
    const isExamined = this.entries.get([directory, name]) !== undefined;
    const replacedAfter = isExamined ? (newestRowVersion(store, keys.entry(directory, name))?.number ?? 0) : 0;
    return timeline[
      binarySearchFirst(timeline, ({ number, lastInodeId }) => id <= lastInodeId && number > replacedAfter)
    ];
  }

  private readVersion(kept: Uint8Array, bytes: Uint8Array): void {
    const key = rowKeyOfVersion(kept);
    const id = idInRowKey(key);
    const number = snapshotNumberOfRowVersion(kept);
    this.markPathTo(id);
    if (key[0] !== TablePrefix.ENTRIES) {
      this.changes.put([id, number], number);
      return;
    }
    this.markEntry(id, entryNameInRowKey(key));
    const { value } = decodeRowVersion(number, bytes);
    if (value !== undefined) this.markPathTo(this.tree.decodeDetached('', value).id);
  }

  private markPathTo(inode: number): void {
    for (let id = inode; this.marked.get([id]) === undefined;) {
      this.marked.put([id], true);
      const place = this.tree.entryOf(id);
      if (place === undefined) return;
      this.markEntry(place.parent, place.name);
      id = place.parent;
    }
  }

  private markEntry(directory: number, name: string): void {
    this.entries.put([directory, name], name);
  }

  private *waitingEntries(): Generator<{ parent: number; name: string; range: Range }, void> {
    const { tree } = this;
    for (const { id: parent, ...range } of this.waiting.values()) {
      // A deleted directory keeps the rows of its entries while it is retained, and until the purge reaches them.
      if (tree.byId(parent) === undefined)
        for (const { name } of directoryEntriesOf(tree, parent)) this.markEntry(parent, name);
      for (const name of this.entries.values([parent])) yield { parent, name, range };
    }
  }

  /** Adds what a range of snapshots has under one name, by the rules of `StoreViewAtSnapshot`. Directories also go to `waiting`. */
  private examine(parent: number, name: string, { root, from, to }: Range): void {
    const { tree } = this;
    const all = tree.snapshots.of(root);
    const key = Uint8Array.from(tree.keys.entry(parent, name));
    // The row of a directory changes with its totals. Its entries are examined once for all of these versions.
    const directories: (Range & { readonly id: number })[] = [];
    for (let at = from; at <= to;) {
      const version = oldestRowVersion(tree.store, key, (all[at] as Snapshot).number);
      const row = version === undefined ? copyOf(tree.store.get(key)) : version.value;
      const end =
        version === undefined ? to : Math.min(to, binarySearchFirst(all, ({ number }) => number > version.number) - 1);
      if (row !== undefined) {
        const { id, kind } = tree.decodeDetached(name, row);
        const range = {
          root,
          from: Math.max(
            at,
            binarySearchFirst(all, ({ lastInodeId }) => id <= lastInodeId),
          ),
          to: end,
        };
        if (range.from <= end) {
          this.add(id, { ...range, parent, name, row });
          const last = directories.at(-1);
          if (last?.id === id && last.to + 1 === range.from) last.to = end;
          else if (kind === InodeKind.DIRECTORY) directories.push({ id, ...range });
        }
      }
      at = end + 1;
    }
    for (const directory of directories) this.waiting.append([], directory);
  }

  private add(id: number, occurrence: Occurrence): void {
    this.inodes.put([id], id);
    this.occurrences.append([id], occurrence);
  }
}

/** The store may reuse the bytes that it returns. */
function copyOf(row: Uint8Array | undefined): Uint8Array | undefined {
  return row && Uint8Array.from(row);
}
