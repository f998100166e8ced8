import { compareUtf8 } from '@rfs/base/bytes';
import { maxOf, pushAll } from '@rfs/base/collections';
import type { StoreReader } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { type Inode, InodeFlag, InodeKind } from '../../inodes/inode.js';
import { countDescendants } from '../../permissions/subtree-check.js';
import type { Refusal } from '../../refusal.js';
import { entryNameInRowKey, idInRowKey, TablePrefix } from '../../rows/keys.js';
import { hasMoreRowsThan, visitRowsInSteps } from '../../rows/table-walk.js';
import { findEntriesCreatedBetween } from '../../snapshots/new-entries.js';
import {
  rowKeyOfVersion,
  rowVersionBySnapshotKey,
  rowVersionKey,
  snapshotNumberInKey,
  snapshotNumberOfRowVersion,
} from '../../snapshots/row-versions.js';
import { rowKeyToString } from '../../snapshots/snapshot-rows.js';
import { isHistoryWalkCheaper, walkSubtreeHistory } from '../../snapshots/subtree-history.js';
import { sortInSteps } from './sort-in-steps.js';
import { isDirectory, type NamedInode, type RelativePathComponents, type TreeAtSnapshot } from './tree-version.js';

/** The tables with attributes of inodes, and the flags of inodes that have rows there. */
const ATTRIBUTE_TABLES: readonly number[] = [TablePrefix.ACLS, TablePrefix.XATTRS, TablePrefix.ENCRYPTION_ZONES];
const ATTRIBUTE_FLAGS = InodeFlag.HAS_ACL | InodeFlag.HAS_XATTRS | InodeFlag.ENCRYPTION_ZONE;

/** The position of the row's own key in a key of the table that lists the row versions of a snapshot. */
const ROW_KEY_AT = 5;
/** The maximum number of keys of row versions that are stored in memory: about 10 MB. */
const MAX_KNOWN_KEYS = 100_000;
/**
 * The maximum number of inodes and names that may have changed. Those in the snapshots of other directories count too.
 */
const MAX_CANDIDATES = 4_000_000;
/** The maximum memory for the paths of changed inodes, in both states together. */
const MAX_PATH_BYTES = 256 * 2 ** 20;

/** A file or directory that exists in both states and has changed. */
export interface DiffModifiedEntry {
  readonly id: number;
  /** Its path in the earlier state. */
  readonly path: RelativePathComponents;
  readonly isDirectory: boolean;
  /** Entries of a directory that only exist in the later state, or are different inodes there. */
  readonly created: readonly DiffCreatedEntry[];
  /** Entries that only exist in the earlier state, or were different inodes there. */
  readonly deleted: readonly DiffDeletedEntry[];
}

export interface DiffCreatedEntry extends NamedInode {
  /** The inode was moved here from another location inside the comparison. */
  readonly moved: boolean;
}

export interface DiffDeletedEntry extends NamedInode {
  /** The entry's path in the later state; undefined if it is no longer below the top of the comparison. */
  readonly target: RelativePathComponents | undefined;
}

/**
 * Compares two states of a tree (DirectorySnapshottableFeature.computeDiff). The cost depends on the number of changes
 * in between, and on the directories that contain them, but not on the size of the tree: every row that differs was
 * kept for a snapshot since the earlier state. If the whole namespace has more such rows than the history of the tree,
 * that is walked instead, so changes elsewhere never cost more than the tree itself.
 */
export class SnapshotDiffComputation {
  /** The result after all steps, starting with the topmost path. */
  readonly changes: DiffModifiedEntry[] = [];
  /** Set instead of `changes` if the comparison needs too much memory. */
  refusal: Refusal | undefined;
  private readonly earlier: TreeAtSnapshot;
  private readonly later: TreeAtSnapshot;
  private readonly top: number;
  private readonly work: Generator<void, void>;
  /** The inodes that may have changed themselves. */
  private readonly touched = new Set<number>();
  /** The directories whose entries may have changed, with the names of these entries. */
  private readonly names = new Map<number, Set<string>>();
  private nameCount = 0;
  private readonly compared = new Map<number, boolean>();

  /**
   * `store` must not change during the comparison. `from` and `to` are numbers of snapshots. Rows that were kept for
   * snapshots before `to` are used.
   */
  constructor(
    store: StoreReader,
    top: number,
    earlier: TreeAtSnapshot,
    later: TreeAtSnapshot,
    from: number,
    to: number,
  ) {
    this.earlier = earlier;
    this.later = later;
    this.top = top;
    this.work = this.run(store, from, to);
  }

  /** Works for about a millisecond. Returns true when `changes` is complete, or `refusal` is set. */
  step(): boolean {
    const tooMany = this.touched.size + this.nameCount > MAX_CANDIDATES;
    if (!tooMany && this.earlier.pathBytes + this.later.pathBytes <= MAX_PATH_BYTES) {
      return this.work.next().done === true;
    }
    const cause = tooMany
      ? `more than ${MAX_CANDIDATES} entries have changed in between`
      : `the changed paths need more than ${MAX_PATH_BYTES} bytes of memory`;
    this.refusal = failure(
      'SnapshotException',
      `The snapshot diff is too large: ${cause}. Compare snapshots that are closer in time, or a subdirectory.`,
    );
    return true;
  }

  private *run(store: StoreReader, from: number, to: number): Generator<void, void> {
    this.touched.add(this.top);
    const tops = [this.earlier.inode(this.top), this.later.inode(this.top)];
    const inodeCount = maxOf(tops.map((top) => (isDirectory(top) ? countDescendants(top) : 0)));
    const begin = Uint8Array.from(rowVersionBySnapshotKey(from));
    const end = Uint8Array.from(rowVersionBySnapshotKey(to));
    const isScanLongerThan = (rows: number): Generator<void, boolean> => hasMoreRowsThan(store, begin, end, rows);
    if (yield* isHistoryWalkCheaper(store, this.top, inodeCount, isScanLongerThan))
      yield* this.findTouchedInTree(store, from, to);
    else {
      yield* this.loadVersions(store, begin, to, inodeCount);
      yield* this.touchRows(store, begin, end, (key) => key.subarray(ROW_KEY_AT));
    }
    let entryCount = 0;
    for (const id of this.touched) {
      entryCount += this.compareInode(id);
      yield;
    }
    const note = (directory: number, name: string): void => {
      if (this.names.has(directory)) this.addName(directory, name);
    };
    const made = { after: this.earlier.lastInodeId, upTo: this.later.lastInodeId };
    if (this.names.size > 0) yield* findEntriesCreatedBetween(store, this.names, entryCount, made, note);
    for (const id of this.names.keys()) {
      this.touched.add(id);
      yield;
    }
    const found: DiffModifiedEntry[] = [];
    for (const id of this.touched) {
      const change = yield* this.compare(id);
      if (change !== undefined) found.push(change);
    }
    pushAll(this.changes, yield* sortInSteps(found, (a, b) => compareDiffPaths(a.path, b.path)));
  }

  /**
   * Loads the keys of the rows that are preserved for each state, unless they need too much memory, or those after the
   * later state outnumber both the tree's inodes and the rows in between.
   */
  private *loadVersions(store: StoreReader, begin: Uint8Array, to: number, inodeCount: number): Generator<void, void> {
    const forEarlier = new Map<string, number>();
    const forLater = new Map<string, number>();
    let [rowsBetween, rowsAfter] = [0, 0];
    const learn = (key: Uint8Array): void => {
      const text = rowKeyToString(key.subarray(ROW_KEY_AT));
      const number = snapshotNumberInKey(key);
      if (number < to) rowsBetween++;
      else rowsAfter++;
      if (!forEarlier.has(text)) forEarlier.set(text, number);
      if (number >= to && !forLater.has(text)) forLater.set(text, number);
    };
    for (const _ of visitRowsInSteps(store, begin, Uint8Array.of(TablePrefix.VERSIONS_BY_SNAPSHOT + 1), learn)) {
      if (forEarlier.size > MAX_KNOWN_KEYS || rowsAfter > Math.max(inodeCount, rowsBetween)) return;
      yield;
    }
    this.earlier.loadVersions(forEarlier);
    this.later.loadVersions(forLater);
  }

  /** Finds the rows of the tree that were kept between the two states, and the inodes whose attributes may differ. */
  private findTouchedInTree(store: StoreReader, from: number, to: number): Generator<void, void> {
    const keptBetween = (key: Uint8Array): Uint8Array | undefined => {
      const number = snapshotNumberOfRowVersion(key);
      return number >= from && number < to ? rowKeyOfVersion(key) : undefined;
    };
    return walkSubtreeHistory(store, this.top, {
      directory: (first, end) => this.touchRows(store, rowVersionKey(first), rowVersionKey(end), keptBetween),
      entry: ({ id, flags }) => {
        if ((flags & ATTRIBUTE_FLAGS) !== 0) this.touched.add(id);
        return [];
      },
    });
  }

  /** Reads the keys from `begin` on and before `end`. `rowKeyIn` returns the key of the row that may have changed. */
  private *touchRows(
    store: StoreReader,
    begin: Uint8Array,
    end: Uint8Array,
    rowKeyIn: (key: Uint8Array) => Uint8Array | undefined,
  ): Generator<void, void> {
    const rows: Buffer[] = [];
    const keep = (key: Uint8Array): void => {
      const row = rowKeyIn(key);
      if (row !== undefined) rows.push(Buffer.from(row));
    };
    for (const _ of visitRowsInSteps(store, begin, end, keep)) {
      for (const row of rows.splice(0)) this.touch(row);
      yield;
    }
  }

  private touch(row: Buffer): void {
    if (ATTRIBUTE_TABLES.includes(row[0] as number)) this.touched.add(idInRowKey(row));
    if (row[0] !== TablePrefix.ENTRIES) return;
    const parent = idInRowKey(row);
    const before = this.earlier.idAt(parent, entryNameInRowKey(row));
    if (before !== undefined) this.touched.add(before);
    const name = entryNameInRowKey(row);
    if (before === undefined || this.later.idAt(parent, name) !== before) this.addName(parent, name);
  }

  private addName(directory: number, name: string): void {
    const names = this.namesOf(directory);
    if (!names.has(name)) this.nameCount++;
    names.add(name);
  }

  private namesOf(directory: number): Set<string> {
    let names = this.names.get(directory);
    if (names === undefined) {
      names = new Set();
      this.names.set(directory, names);
    }
    return names;
  }

  /**
   * If the number of entries has changed, the directory has new entries, even if none of the earlier ones has changed.
   * Returns the number of entries that must be searched in this directory.
   */
  private compareInode(id: number): number {
    const before = this.earlier.inode(id);
    if (!isDirectory(before)) return 0;
    const after = this.later.inode(id);
    if (!isDirectory(after)) return 0;
    if (after.childCount !== before.childCount) this.namesOf(id);
    return this.names.has(id) ? after.childCount : 0;
  }

  private *compare(id: number): Generator<void, DiffModifiedEntry | undefined> {
    yield;
    if (!this.isCompared(id)) return undefined;
    const before = this.earlier.inode(id);
    const after = this.later.inode(id);
    if (before === undefined || after === undefined) return undefined;
    const created: DiffCreatedEntry[] = [];
    const deleted: DiffDeletedEntry[] = [];
    yield* this.compareEntries(id, created, deleted);
    const hasSameEntries = created.length === 0 && deleted.length === 0;
    if (
      hasSameEntries &&
      isSame(before, after) &&
      this.hasSameRows(id, before, after) &&
      !this.isRewritten(before, after)
    ) {
      return undefined;
    }
    const path = this.earlier.pathOf(id) as RelativePathComponents;
    return { id, path, isDirectory: isDirectory(before), created, deleted };
  }

  /**
   * True for a file that was truncated and appended to. HDFS does not report it if the file has its old length again,
   * and a diff-based copy then keeps the old bytes. A truncate never changes a block that a snapshot has, so the file
   * has another last block.
   */
  private isRewritten(before: Inode, after: Inode): boolean {
    if (before.kind !== InodeKind.FILE || after.kind !== InodeKind.FILE || before.mtimeMs === after.mtimeMs)
      return false;
    return this.earlier.lastBlockOf(before) !== this.later.lastBlockOf(after);
  }

  /** Whether the access control list and the extended attributes are the same. */
  private hasSameRows(id: number, before: Inode, after: Inode): boolean {
    if (((before.flags | after.flags) & ATTRIBUTE_FLAGS) === 0) return true;
    return ATTRIBUTE_TABLES.every((table) => {
      const old = Buffer.from(this.earlier.rowOf(table, id, before) ?? []);
      return old.equals(this.later.rowOf(table, id, after) ?? Buffer.alloc(0));
    });
  }

  /** True if the inode, and each directory above it, is below the top in both states. */
  private isCompared(id: number): boolean {
    if (id === this.top) return true;
    const known = this.compared.get(id);
    if (known !== undefined) return known;
    const chain: number[] = [];
    let above: boolean | undefined;
    for (let at = id; above === undefined;) {
      chain.push(at);
      const place = this.earlier.entryOf(at);
      if (place === undefined || this.later.pathOf(at) === undefined) above = false;
      else if (place.parent === this.top) above = true;
      else {
        at = place.parent;
        above = this.compared.get(at);
      }
    }
    // Entries below an inode that is not compared are not compared either. So the result at the end of the walk is
    // valid for the whole chain.
    for (const one of chain) this.compared.set(one, above);
    return above;
  }

  /** Checks each name that may belong to a different inode in the later state. */
  private *compareEntries(id: number, created: DiffCreatedEntry[], deleted: DiffDeletedEntry[]): Generator<void, void> {
    for (const name of yield* sortInSteps([...(this.names.get(id) ?? [])], compareUtf8)) {
      const before = this.earlier.idAt(id, name);
      const after = this.later.idAt(id, name);
      if (before !== after) {
        if (after !== undefined) created.push({ name, id: after, moved: this.wasInSubtree(after) });
        if (before !== undefined) deleted.push({ name, id: before, target: this.later.pathOf(before) });
      }
      yield;
    }
  }

  /** True when the inode was already below the top, in a directory that is also compared. */
  private wasInSubtree(id: number): boolean {
    if (id > this.earlier.lastInodeId || this.earlier.pathOf(id) === undefined) return false;
    const place = this.earlier.entryOf(id);
    return place !== undefined && this.isCompared(place.parent);
  }
}

/**
 * Whether two inodes are equal except for their times (metadataEquals of INodeFileAttributes and
 * INodeDirectoryAttributes).
 */
function isSame(a: Inode, b: Inode): boolean {
  if (a.mode !== b.mode || a.owner !== b.owner || a.group !== b.group) return false;
  if (a.kind === InodeKind.DIRECTORY && b.kind === InodeKind.DIRECTORY) {
    return (
      a.namespaceQuota === b.namespaceQuota &&
      a.spaceQuota === b.spaceQuota &&
      a.storagePolicy === b.storagePolicy &&
      a.ecPolicy?.id === b.ecPolicy?.id &&
      JSON.stringify(a.typeQuotas) === JSON.stringify(b.typeQuotas)
    );
  }
  if (a.kind !== InodeKind.FILE || b.kind !== InodeKind.FILE) return true;
  return (
    a.lengthBytes === b.lengthBytes &&
    a.replication === b.replication &&
    a.blockSizeBytes === b.blockSizeBytes &&
    a.storagePolicy === b.storagePolicy
  );
}

/** Sorts higher paths first, then by names (SnapshotDiffInfo.INODE_COMPARATOR). */
export function compareDiffPaths(a: RelativePathComponents, b: RelativePathComponents): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let i = 0; i < a.length; i++) {
    const order = compareUtf8(a[i] as string, b[i] as string);
    if (order !== 0) return order;
  }
  return 0;
}
