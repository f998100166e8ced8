import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { IdToIntMap } from '@rfs/base/collections';
import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { RowMiss, type RowMissScope } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockRecord, DirectoryRange, EntryPage, EntryRecord, InodeRecord } from '../../generated/mounts.js';
import type { ReplicaRef, StorageRef } from '../block-events/events.js';
import { type File, type Inode, InodeKind } from '../inodes/inode.js';
import { isNameInHashRange } from '../mounts/hash-ranges.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import type { Refusal } from '../refusal.js';
import { entryNameInRowKey, idInRowKey, RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { decodeBlockRow, decodeOpenFile, encodeOpenFile, type NamespaceStateRow } from '../rows/records.js';
import { visitRowsInSteps } from '../rows/table-walk.js';
import type { InodeTree } from '../tree/tree.js';
import { inodeOfRow, toInodeTransferRecord } from './inode-records.js';
import { checkMovableAcrossNameservices } from './move-checks.js';

/** A record encodes a replica as its storage's position times this number, plus the index of its internal block. */
export const BLOCK_INDEXES_PER_STORAGE = 16;
/** The tables, other than ENTRIES, whose rows are exported with an inode. */
const ROWS_OF_INODES: ReadonlySet<number> = new Set([
  TablePrefix.BLOCKS,
  TablePrefix.OPEN_FILES,
  TablePrefix.XATTRS,
  TablePrefix.ACLS,
  TablePrefix.ENCRYPTION_ZONES,
]);
/** The maximum number of pending changes. With more, the copy is considered unable to catch up. */
const MAX_CHANGES = 500_000;
/** In a page's budget, a block or this many bytes of attributes cost as much as an entry. */
const BYTES_PER_ENTRY = 256;
/** The number of entries that one range scan reads. */
const SCAN_ROWS = 128;

/** What is exported: a range of a shared directory, or one entry, each with everything below. */
export type SubtreeSendScope = DirectoryRange | Place;
type Place = Pick<EntryRecord, 'parent' | 'name'>;

export interface SubtreeSenderDeps {
  readonly misses: RowMissScope;
  readonly tree: InodeTree;
  readonly state: Readonly<NamespaceStateRow>;
}

/**
 * Exports a subtree page by page while it changes. The exporter tracks every directory that it has sent, even after the
 * directory leaves the subtree, and resends each of their entries that is written later. A receiver that applies the
 * pages in order therefore has the same rows after a page that has caught up.
 */
export class SubtreeSender {
  private readonly source: SubtreeSenderDeps;
  private readonly scope: SubtreeSendScope;
  private readonly replicasOf: (block: BlockId) => readonly ReplicaRef[];
  private readonly keys = new RowKeyBuilder();
  private readonly followed = new IdToIntMap();
  /** The followed directories whose entries were not read yet, and the one that is being read. */
  private readonly unread: number[] = [];
  private reading: { readonly directory: number; after: string | undefined } | undefined;
  /** The changed entries that must be resent, as "parent/name". */
  private readonly changedEntries = new Set<string>();
  private readonly changedInodes = new Set<number>();
  private withdrawing: { readonly key: number; readonly steps: Generator<number[], undefined> } | undefined;
  private refusal: Refusal | undefined;
  private pageCount = 0;
  /** The page that is being filled. */
  private entries: EntryRecord[] = [];
  private storages = new Map<string, StorageRef & { readonly position: number }>();
  private budget = 0;

  /** `rowWritten` must be called for every row from now on. */
  constructor(source: SubtreeSenderDeps, scope: SubtreeSendScope, replicasOf: SubtreeSender['replicasOf']) {
    this.source = source;
    this.scope = scope;
    this.replicasOf = replicasOf;
    if ('range' in scope) this.follow(scope.directory);
    else this.changedEntries.add(`${scope.parent}/${scope.name}`);
  }

  readonly rowWritten = (key: Uint8Array): void => {
    if (this.refusal !== undefined) return;
    if (key[0] === TablePrefix.ENTRIES) this.entryChanged(idInRowKey(key), entryNameInRowKey(key));
    else if (ROWS_OF_INODES.has(key[0] as number)) this.changedInodes.add(idInRowKey(key));
    if (this.changedEntries.size + this.changedInodes.size <= MAX_CHANGES) return;
    this.refusal = failure('RetriableException', 'The subtree changes faster than it is copied');
  };

  /** The next page, with about `limit` entries and blocks. After a refusal there are no more. */
  next(limit: number): EntryPage | Refusal {
    this.withdrawing = undefined;
    return this.page(limit, () => {
      const hasAllChanges = this.addChanges();
      while (this.budget > 0 && this.readOn());
      return this.endPage(hasAllChanges && this.unread.length === 0 && this.reading === undefined);
    });
  }

  /**
   * The next page of a withdrawal of an entry and its subtree, which must not change until a page has caught up.
   * Entries that are still in the exported subtree afterwards are sent again.
   * @param key identifies the withdrawal, and is the same for all its pages
   */
  withdraw(key: number, entry: Place, limit: number): EntryPage | Refusal {
    return this.page(limit, () => this.withdrawSome(key, entry, limit));
  }

  private withdrawSome(key: number, entry: Place, limit: number): EntryPage | Refusal {
    if (this.withdrawing?.key !== key) {
      // Send pending changes first. Otherwise the receiver may keep entries in these directories that no longer exist
      // here.
      if (!this.addChanges()) return this.endPage(false);
      this.withdrawing = { key, steps: fromLeaves(this.source.tree, entry, limit) };
    }
    const { done = false, value: ids = [] } = this.withdrawing.steps.next();
    for (const id of ids) {
      this.followed.delete(id);
      this.changedInodes.add(id);
      if (this.reading?.directory === id) this.reading = undefined;
    }
    return this.endPage(done || (ids.length > 0 && ids.length < limit), ids);
  }

  /**
   * Builds one page. A cache miss in a remote store ends the page early. If the page is still empty, this method throws
   * RowMiss, and can be retried.
   */
  private page(limit: number, fill: () => EntryPage | Refusal): EntryPage | Refusal {
    this.entries = [];
    this.storages = new Map();
    this.budget = limit;
    const page = this.source.misses.orMiss(fill);
    if (!(page instanceof RowMiss)) return page;
    this.withdrawing = undefined;
    if (this.entries.length === 0) throw page;
    return this.endPage(false);
  }

  private endPage(isCaughtUp: boolean, withdrawnIds: number[] = []): EntryPage | Refusal {
    const { lastInodeId, lastBlockId, lastStamp } = this.source.state;
    const { entries, storages, refusal } = this;
    const counters = { lastInodeId, lastBlockId, lastStamp };
    return (
      refusal ?? {
        number: this.pageCount++,
        entries,
        storages: [...storages.values()],
        counters,
        isCaughtUp,
        withdrawnIds,
      }
    );
  }

  /** Adds entries that were written since they were sent. Returns true when none is left. */
  private addChanges(): boolean {
    const { changedInodes, changedEntries } = this;
    const { tree } = this.source;
    const kept = this.budget / 2;
    for (const id of changedInodes) {
      if (this.budget <= kept) break;
      this.budget -= 1 / 16;
      const place = tree.entryOf(id);
      if (place !== undefined) this.entryChanged(place.parent, place.name);
      changedInodes.delete(id);
    }
    for (const entry of changedEntries) {
      if (this.budget <= 0) break;
      const slash = entry.indexOf('/');
      const [parent, name] = [Number(entry.slice(0, slash)), entry.slice(slash + 1)];
      const row = tree.store.get(this.keys.entry(parent, name));
      if (this.isFollowed(parent, name)) this.add(parent, name, row && inodeOfRow(row, name));
      changedEntries.delete(entry);
    }
    return changedInodes.size + changedEntries.size === 0;
  }

  private isFollowed(parent: number, name: string): boolean {
    return this.followed.has(parent) || this.isRenamed(parent, name);
  }

  private entryChanged(parent: number, name: string): void {
    if (this.isFollowed(parent, name)) this.changedEntries.add(`${parent}/${name}`);
  }

  private isRenamed(parent: number, name: string): boolean {
    const { scope } = this;
    return !('range' in scope) && scope.parent === parent && scope.name === name;
  }

  private follow(directory: number): void {
    if (this.followed.has(directory)) return;
    this.followed.set(directory, 0);
    this.unread.push(directory);
  }

  /** Adds some entries of the next unread directory. Returns false when there is none. */
  private readOn(): boolean {
    if (this.reading === undefined) {
      const directory = this.unread.pop();
      if (directory === undefined) return false;
      if (!this.followed.has(directory)) return true;
      this.reading = { directory, after: undefined };
    }
    const { reading, keys } = this;
    const found: Inode[] = [];
    this.source.tree.store.range(
      directoryScanStartKey(keys, reading.directory, reading.after),
      keys.to(TablePrefix.ENTRIES, reading.directory),
      (key, row) => found.push(inodeOfRow(row, entryNameInRowKey(key))) < SCAN_ROWS,
    );
    for (const inode of found) {
      if (this.budget <= 0) return true;
      this.add(reading.directory, inode.name, inode);
      reading.after = inode.name;
    }
    if (found.length < SCAN_ROWS) this.reading = undefined;
    this.budget -= 1 / 4;
    return true;
  }

  private add(parent: number, name: string, inode: Inode | undefined): void {
    const { scope } = this;
    this.budget--;
    if ('range' in scope && parent === scope.directory) {
      const isShared = this.source.tree.federation?.shared.get(parent)?.children.has(name);
      if (isShared || !isNameInHashRange(scope.range, name)) return;
    }
    const record = inode && this.recordOf(inode);
    if (isFailure(record)) this.refusal ??= record;
    else this.entries.push({ parent: this.isRenamed(parent, name) ? 0 : parent, name, inode: record });
  }

  private recordOf(inode: Inode): InodeRecord | Refusal {
    const { tree } = this.source;
    const refusal = checkMovableAcrossNameservices(tree, inode);
    if (refusal !== undefined) return refusal;
    const record = toInodeTransferRecord(tree, inode);
    this.budget -= ((record.acl?.length ?? 0) + (record.xattrs?.length ?? 0) + record.row.length) / BYTES_PER_ENTRY;
    if (inode.kind === InodeKind.DIRECTORY) this.follow(inode.id);
    if (inode.kind !== InodeKind.FILE) return record;
    return { ...record, blocks: this.blocksOf(inode), openFile: this.openFileOf(inode) };
  }

  private blocksOf({ id, blockCount }: File): BlockRecord[] {
    const { keys } = this;
    const rows: Uint8Array[] = [];
    if (blockCount > 0) {
      const add = (_key: Uint8Array, row: Uint8Array): boolean => rows.push(Uint8Array.from(row)) < blockCount;
      this.source.tree.store.range(keys.from(TablePrefix.BLOCKS, id), keys.to(TablePrefix.BLOCKS, id), add);
    }
    this.budget -= rows.length;
    return rows.map((row) => {
      const known = this.replicasOf(decodeBlockRow(new ByteReader(row)).id);
      return {
        row,
        replicas: known.map(
          ({ storage, blockIndex }) => this.positionOf(storage) * BLOCK_INDEXES_PER_STORAGE + blockIndex,
        ),
        progress: known.flatMap(({ progress }) => progress ?? []),
        contents: known.some(({ content }) => content) ? known.map(({ content }) => content ?? {}) : [],
      };
    });
  }

  private openFileOf(file: File): Uint8Array | undefined {
    const { store, names } = this.source.tree;
    const row = file.underConstruction ? store.get(this.keys.ofInode(TablePrefix.OPEN_FILES, file.id)) : undefined;
    if (row === undefined) return undefined;
    const open = decodeOpenFile(new ByteReader(row));
    const expected = open.expected.map((number) => this.positionOf(names.storage(number)));
    const writer = new ByteWriter(256);
    encodeOpenFile(writer, { ...open, expected }, 0);
    return writer.written();
  }

  private positionOf({ datanodeUuid, storageId }: StorageRef): number {
    const key = `${datanodeUuid}\n${storageId}`;
    const known = this.storages.get(key) ?? { datanodeUuid, storageId, position: this.storages.size };
    this.storages.set(key, known);
    return known.position;
  }
}

/**
 * The ids of an entry and of all below it, `limit` at a time, each directory after its entries. The first steps only
 * read rows, and yield no ids.
 */
function* fromLeaves({ store }: InodeTree, { parent, name }: Place, limit: number): Generator<number[], undefined> {
  const keys = new RowKeyBuilder();
  const ids: number[] = [];
  const directories: number[] = [];
  const add = (_key: unknown, row: Uint8Array): void => {
    const { id, kind } = inodeOfRow(row);
    ids.push(id);
    if (kind === InodeKind.DIRECTORY) directories.push(id);
  };
  add(undefined, store.get(keys.entry(parent, name)) as Uint8Array);
  let readCount = 0;
  for (const directory of directories) {
    const from = Uint8Array.from(keys.from(TablePrefix.ENTRIES, directory));
    for (const _ of visitRowsInSteps(store, from, keys.to(TablePrefix.ENTRIES, directory), add)) {
      if (ids.length - readCount < limit) continue;
      readCount = ids.length;
      yield [];
    }
  }
  while (ids.length > 0) yield ids.splice(-limit).reverse();
}
