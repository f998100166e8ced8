import { ByteReader } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { StoreReader } from '@rfs/base/store';
import { catchStoreCorruption } from '@rfs/base/store';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import { InodeKind } from '../inodes/inode.js';
import { openReadOnlyNamespace } from '../reads/read-only-namespace.js';
import { entryNameInRowKey, idInRowKey, TablePrefix } from '../rows/keys.js';
import {
  type BlockRow,
  decodeBlockRow,
  decodeFileIdAndRedundancy,
  type FileIdAndRedundancy,
  StoredBlockState,
} from '../rows/records.js';
import type { InodeTree } from '../tree/tree.js';
import { FileRedundancies } from './file-redundancies.js';

/** A block of a file, as a scan has read it. */
export interface ScannedBlock {
  readonly row: BlockRow;
  readonly inode: InodeId;
  /**
   * 0 when the block is not complete, or the scan has not found its file in the tree. Then the file must be read again.
   */
  readonly redundancy: Redundancy;
}

/**
 * Reads all blocks of all files with a cursor, ordered by inode and index, a batch at a time. At startup, the block map
 * is rebuilt from this scan. The store may change between two batches.
 *
 * The redundancy of a file is in its directory entry. The entries are in another order than the blocks, and looking up
 * each of them would take most of the time. So the scan first reads all entries in their own order and records the
 * redundancy of each file.
 */
export class NamespaceBlockScan {
  private readonly store: StoreReader;
  /** Undefined if all stored entries are reachable: none is in a deleted directory or owned by another nameservice. */
  private readonly tree: InodeTree | undefined;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly redundancies = new FileRedundancies();
  private readonly found: FileIdAndRedundancy = { inode: 0, redundancy: 0 };
  /** The key at which the next batch begins; undefined after the last one. */
  private from: Uint8Array | undefined;
  private parent = -1;
  private parentInTree = false;

  constructor(store: StoreReader) {
    const stored = openReadOnlyNamespace(store);
    this.store = store;
    const { imports = [], evictions = [] } = stored?.tree.federation?.participation ?? {};
    this.tree = stored?.state.detachedCount === 0 && imports.length + evictions.length === 0 ? undefined : stored?.tree;
    this.from = Uint8Array.of(stored?.state.blockCount === 0 ? TablePrefix.BLOCKS : TablePrefix.ENTRIES);
  }

  /** True after the last batch. */
  get isDone(): boolean {
    return this.from === undefined;
  }

  /**
   * Reads at most `maxRows` rows. The batch is empty while the directory entries are read. After a cache miss in a
   * remote store, the same batch is read again.
   */
  next(maxRows: number): ScannedBlock[] {
    const { from } = this;
    const blocks: ScannedBlock[] = [];
    if (from === undefined) return blocks;
    const table = from[0] as number;
    let left = maxRows;
    let next = table === TablePrefix.ENTRIES ? Uint8Array.of(TablePrefix.BLOCKS) : undefined;
    const visit = (key: Uint8Array, value: Uint8Array): boolean => {
      if (left-- === 0) {
        next = Uint8Array.from(key);
        return false;
      }
      this.reader.reset(value);
      if (table === TablePrefix.ENTRIES) this.readEntry(key);
      else blocks.push(this.readBlock(key));
      return true;
    };
    // A namenode that cannot be repaired still serves the files whose rows are intact.
    this.store.range(from, Uint8Array.of(table + 1), visit, false, true);
    this.from = next;
    return blocks;
  }

  private readEntry(key: Uint8Array): void {
    const { found, tree } = this;
    decodeFileIdAndRedundancy(this.reader, found);
    if (found.redundancy !== 0 && (tree === undefined || this.isInTree(tree, key))) {
      this.redundancies.set(found.inode, found.redundancy);
    }
  }

  private readBlock(key: Uint8Array): ScannedBlock {
    const row = decodeBlockRow(this.reader);
    const inode = idInRowKey(key) as InodeId;
    return { row, inode, redundancy: row.state === StoredBlockState.COMPLETE ? this.redundancies.get(inode) : 0 };
  }

  private isInTree(tree: InodeTree, key: Uint8Array): boolean {
    const directory = idInRowKey(key);
    const shared = tree.federation?.shared.get(directory);
    if (shared !== undefined) return !tree.federation?.isForeign(shared, entryNameInRowKey(key));
    if (directory !== this.parent) {
      this.parentInTree = catchStoreCorruption(() => tree.byIdOrRetained(directory))?.kind === InodeKind.DIRECTORY;
      this.parent = directory;
    }
    return this.parentInTree;
  }
}
