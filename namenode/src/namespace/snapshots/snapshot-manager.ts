import { ByteReader, ByteWriter, compareUtf8 } from '@rfs/base/bytes';
import { binarySearchFirst } from '@rfs/base/collections';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import type { SnapshotSpan } from '../inodes/snapshot-spans.js';
import { idInRowKey, type RowKeyBuilder, TablePrefix, tableKeyBounds } from '../rows/keys.js';

/** One snapshot of a directory. */
export interface Snapshot {
  /** The number of the snapshot. All snapshots of the filesystem are numbered together. */
  readonly number: number;
  /** The id of the directory. */
  readonly root: number;
  readonly name: string;
  /** The highest inode id when the snapshot was taken. Inodes with higher ids are not in the snapshot. */
  readonly lastInodeId: number;
  /** Whether the snapshot captures open files as they were when it was taken; see `BatchOpenFileRows.frozenUpTo`. */
  readonly capturesOpenFiles: boolean;
  /** The row of the directory's own inode at that time. */
  readonly row: Uint8Array;
}

/**
 * The maximum number of snapshots that can ever be created, because their ids have 28 bits
 * (SnapshotManager.SNAPSHOT_ID_BIT_WIDTH).
 */
export const MAX_SNAPSHOTS = 2 ** 28 - 1;
/** The key of the row with the highest snapshot number issued. Each new snapshot changes it. */
const COUNTER = 0;
/** The value of rows that only have to exist. */
const MARK = Uint8Array.of(1);

/** The existing snapshots, and the snapshottable directories. */
export class SnapshotManager {
  /** The highest snapshot number issued. */
  last = 0;
  /** Changes when the snapshots that see an inode may have changed. */
  epoch = 0;
  /** Deleted snapshots whose rows the purge still has to remove: their numbers, and the ids of their directories. */
  readonly deleted = new Map<number, number>();
  /** All snapshots, sorted by number, and therefore also by `lastInodeId`. */
  private readonly all: Snapshot[] = [];
  private readonly byRoot = new Map<number, Snapshot[]>();
  /** The snapshots of each directory that has any, sorted by the bytes of their names. */
  private readonly byName = new Map<number, Snapshot[]>();
  /** The result of `frozen`, until a snapshot is added or removed. */
  private copy: ReadonlyMap<number, readonly Snapshot[]> | undefined;

  /** True when there are no snapshots and no row versions. */
  get idle(): boolean {
    return this.all.length === 0 && this.deleted.size === 0;
  }

  get count(): number {
    return this.all.length;
  }

  /** The number of snapshottable directories. */
  get rootCount(): number {
    return this.byRoot.size;
  }

  /** True when at least one directory is snapshottable. */
  get allowed(): boolean {
    return this.byRoot.size > 0;
  }

  /** The ids of the snapshottable directories. Their order changes with a restart. */
  roots(): Iterable<number> {
    return this.byRoot.keys();
  }

  isRoot(inode: number): boolean {
    return this.byRoot.has(inode);
  }

  /** The snapshots of a directory, the oldest first. */
  of(root: number): readonly Snapshot[] {
    return this.byRoot.get(root) ?? [];
  }

  /** The snapshots of a directory, sorted by the bytes of their names. */
  sortedByName(root: number): readonly Snapshot[] {
    return this.byName.get(root) ?? [];
  }

  find(root: number, name: string): Snapshot | undefined {
    const found = this.sortedByName(root)[this.placeOfName(root, name)];
    return found?.name === name ? found : undefined;
  }

  /** The snapshots of each directory that has any, the oldest first, in a map that later changes do not affect. */
  frozen(): ReadonlyMap<number, readonly Snapshot[]> {
    this.copy ??= new Map(Array.from(this.byName.keys(), (root) => [root, [...this.of(root)]]));
    return this.copy;
  }

  /** The newest snapshot that is older than the inode; 0 when there is none. */
  beforeInode(id: number): number {
    return this.newestWhere((snapshot) => snapshot.lastInodeId < id);
  }

  /** The newest snapshot in the spans that captures open files; 0 when there is none. */
  newestCapturing(spans: readonly SnapshotSpan[]): number {
    return spans.reduce((newest, { root, after, upTo }) => {
      const found = this.of(root).findLast((each) => each.capturesOpenFiles && each.number <= upTo)?.number ?? 0;
      return found > after ? Math.max(newest, found) : newest;
    }, 0);
  }

  /** The newest snapshot in the spans with a number below `below`; 0 when there is none. */
  newestIn(spans: readonly SnapshotSpan[], below = Number.POSITIVE_INFINITY): number {
    let newest = 0;
    for (const { root, after, upTo } of spans) {
      const some = this.of(root);
      for (let at = some.length - 1; at >= 0; at--) {
        const { number } = some[at] as Snapshot;
        if (number <= after || number <= newest) break;
        if (number <= upTo && number < below) newest = number;
      }
    }
    return newest;
  }

  load(store: StoreReader): void {
    store.range(...tableKeyBounds(TablePrefix.SNAPSHOTTABLE), (key) => {
      this.byRoot.set(idInRowKey(key), []);
      return true;
    });
    const reader = new ByteReader(new Uint8Array(0));
    store.range(...tableKeyBounds(TablePrefix.SNAPSHOTS), (key, value) => {
      const number = Buffer.from(key).readUInt32BE(1);
      reader.reset(value);
      if (number === COUNTER) this.last = reader.uint32();
      else {
        const root = reader.varint64();
        if (reader.remaining === 0) this.deleted.set(number, root);
        else this.insert(decodeSnapshot(reader, number, root));
      }
      return true;
    });
  }

  clear(): void {
    this.last = 0;
    this.epoch++;
    this.deleted.clear();
    this.all.length = 0;
    this.byRoot.clear();
    this.byName.clear();
    this.copy = undefined;
  }

  allow(writer: StoreWriter, keys: RowKeyBuilder, root: number): void {
    writer.put(keys.ofInode(TablePrefix.SNAPSHOTTABLE, root), MARK);
    this.byRoot.set(root, []);
  }

  disallow(writer: StoreWriter, keys: RowKeyBuilder, root: number): void {
    writer.delete(keys.ofInode(TablePrefix.SNAPSHOTTABLE, root));
    this.byRoot.delete(root);
  }

  /** Advances the counter, so that no snapshot number up to `last` is issued. */
  skipTo(writer: StoreWriter, keys: RowKeyBuilder, last: number): void {
    if (last <= this.last) return;
    this.last = last;
    this.epoch++;
    const counter = Buffer.alloc(4);
    counter.writeUInt32BE(last);
    writer.put(keys.small(TablePrefix.SNAPSHOTS, COUNTER), counter);
  }

  add(writer: StoreWriter, keys: RowKeyBuilder, snapshot: Omit<Snapshot, 'number'>): void {
    const number = this.last + 1;
    this.skipTo(writer, keys, number);
    const added = { ...snapshot, number };
    this.insert(added);
    writer.put(keys.small(TablePrefix.SNAPSHOTS, number), encodeSnapshot(added));
  }

  rename(writer: StoreWriter, keys: RowKeyBuilder, snapshot: Snapshot, name: string, row: Uint8Array): void {
    const renamed = { ...snapshot, name, row };
    const some = this.byRoot.get(snapshot.root) as Snapshot[];
    some[some.indexOf(snapshot)] = renamed;
    this.all[this.all.indexOf(snapshot)] = renamed;
    this.removeName(snapshot);
    this.addName(renamed);
    writer.put(keys.small(TablePrefix.SNAPSHOTS, snapshot.number), encodeSnapshot(renamed));
  }

  /** Deletes a snapshot. It can no longer be found, and the purge removes the rows that were kept for it. */
  remove(writer: StoreWriter, keys: RowKeyBuilder, snapshot: Snapshot): void {
    this.epoch++;
    const some = this.byRoot.get(snapshot.root) as Snapshot[];
    some.splice(some.indexOf(snapshot), 1);
    this.all.splice(this.all.indexOf(snapshot), 1);
    this.removeName(snapshot);
    this.deleted.set(snapshot.number, snapshot.root);
    const row = new ByteWriter(8);
    row.varint64(snapshot.root);
    writer.put(keys.small(TablePrefix.SNAPSHOTS, snapshot.number), row.written());
  }

  /** Removes the record of a deleted snapshot, after the purge has removed all its preserved rows. */
  forget(writer: StoreWriter, keys: RowKeyBuilder, number: number): void {
    this.deleted.delete(number);
    writer.delete(keys.small(TablePrefix.SNAPSHOTS, number));
  }

  private insert(snapshot: Snapshot): void {
    this.all.push(snapshot);
    this.byRoot.get(snapshot.root)?.push(snapshot);
    this.addName(snapshot);
  }

  private addName(snapshot: Snapshot): void {
    const sorted = this.byName.get(snapshot.root) ?? [];
    sorted.splice(this.placeOfName(snapshot.root, snapshot.name), 0, snapshot);
    this.byName.set(snapshot.root, sorted);
    this.copy = undefined;
  }

  private removeName(snapshot: Snapshot): void {
    const sorted = this.byName.get(snapshot.root) as Snapshot[];
    sorted.splice(sorted.indexOf(snapshot), 1);
    if (sorted.length === 0) this.byName.delete(snapshot.root);
    this.copy = undefined;
  }

  /** The position in `sortedByName` of the first snapshot whose name is not less than `name`. */
  private placeOfName(root: number, name: string): number {
    return binarySearchFirst(this.sortedByName(root), (snapshot) => compareUtf8(snapshot.name, name) >= 0);
  }

  /** The newest snapshot for which a condition is true. The condition must also be true for all older snapshots. */
  private newestWhere(holds: (snapshot: Snapshot) => boolean): number {
    const newest = this.all.at(-1);
    // PERF: most changed inodes are newer than all snapshots.
    if (newest === undefined || holds(newest)) return newest?.number ?? 0;
    return this.all[binarySearchFirst(this.all, (snapshot) => !holds(snapshot)) - 1]?.number ?? 0;
  }
}

function encodeSnapshot({ root, name, lastInodeId, capturesOpenFiles, row }: Snapshot): Uint8Array {
  const writer = new ByteWriter(256);
  writer.varint64(root);
  writer.string(name);
  writer.int64(lastInodeId);
  writer.uint8(Number(capturesOpenFiles));
  writer.bytes(row);
  return writer.copy();
}

function decodeSnapshot(reader: ByteReader, number: number, root: number): Snapshot {
  const name = reader.utf8(reader.varint32());
  const lastInodeId = reader.int64();
  const capturesOpenFiles = reader.uint8() === 1;
  return { number, root, name, lastInodeId, capturesOpenFiles, row: Uint8Array.from(reader.bytes(reader.remaining)) };
}
