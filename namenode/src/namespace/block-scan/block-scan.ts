import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { RowVisitor, StoreReader } from '@rfs/base/store';
import { openStored } from '../reads/stored-namespace.js';
import { idInKey, Table } from '../rows/keys.js';
import { BlockState, decodeBlock, decodeFile, type FoundFile } from '../rows/records.js';
import { InodeKind } from '../tree/inode.js';
import type { Tree } from '../tree/tree.js';
import { BlockBatch, type BlockSource } from './block-batch.js';
import { FileReplications } from './file-replications.js';

/** Visits the rows from `from` (included) to `to` (excluded) in order, until `visit` returns false. */
export type RowWalk = (from: Uint8Array, to: Uint8Array, visit: RowVisitor) => void;

/**
 * Reads all blocks of all files, ordered by inode and index, a batch at a time. At a start, the block map is rebuilt from
 * this. The store may change between two batches.
 *
 * The number of replicas of a file is in its directory's entry for it. The entries are in another order than the blocks,
 * and looking up each of them would take most of the time. So the scan first reads all entries in their own order and
 * remembers these numbers.
 */
export class BlockScan {
  private readonly walk: RowWalk;
  /** Undefined when no deleted directory has entries. */
  private readonly tree: Tree | undefined;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly replications = new FileReplications();
  private readonly found: FoundFile = { inode: 0, replication: 0 };
  private table: number;
  private from: Uint8Array;
  /** How many more rows the present step may read. */
  private left = 0;
  private parent = -1;
  private parentInTree = false;

  /** @param walk a faster way to the rows of `store` than `range` */
  constructor(store: StoreReader, walk: RowWalk = walkByRange(store)) {
    const stored = openStored(store);
    this.walk = walk;
    this.tree = stored?.state.detachedCount === 0 ? undefined : stored?.tree;
    this.table = stored?.state.blockCount === 0 ? Table.BLOCKS : Table.ENTRIES;
    this.from = Uint8Array.of(this.table);
  }

  /** Reads at most as many rows as the batch can hold. It stays empty while the entries are read. */
  fill(batch: BlockBatch): void {
    batch.count = 0;
    this.left = batch.capacity;
    const { from, table } = this;
    const to = Uint8Array.of(table + 1);
    if (table === Table.ENTRIES) this.walk(from, to, this.visitEntry);
    else this.walk(from, to, (bytes, key, value, end) => this.visitBlock(batch, bytes, key, value, end));
    const isOver = this.left >= 0;
    batch.isLast = isOver && table === Table.BLOCKS;
    if (!isOver) return;
    this.table = Table.BLOCKS;
    this.from = Uint8Array.of(Table.BLOCKS);
  }

  private readonly visitEntry: RowVisitor = (bytes, key, value, end) => {
    if (this.left-- === 0) return this.stopAt(bytes, key, value);
    const { reader, found, tree } = this;
    reader.reset(bytes, value, end);
    decodeFile(reader, found);
    if (found.replication > 0 && (tree === undefined || this.isInTree(tree, idInKey(bytes, key)))) {
      this.replications.set(found.inode, found.replication);
    }
    return true;
  };

  private visitBlock(batch: BlockBatch, bytes: Buffer, key: number, value: number, end: number): boolean {
    if (this.left-- === 0) return this.stopAt(bytes, key, value);
    const { reader } = this;
    reader.reset(bytes, value, end);
    const { id, stamp, lengthBytes, state } = decodeBlock(reader);
    const inode = idInKey(bytes, key);
    const at = batch.count++;
    batch.ids[at] = id;
    batch.inodes[at] = inode;
    batch.stamps[at] = stamp;
    batch.lengths[at] = lengthBytes;
    batch.replications[at] = state === BlockState.COMPLETE ? this.replications.get(inode) : 0;
    return true;
  }

  /** The next step begins with this row. */
  private stopAt(bytes: Buffer, key: number, value: number): false {
    this.from = Uint8Array.from(bytes.subarray(key, value));
    return false;
  }

  private isInTree(tree: Tree, directory: number): boolean {
    if (directory !== this.parent) {
      this.parent = directory;
      this.parentInTree = tree.byId(directory)?.kind === InodeKind.DIRECTORY;
    }
    return this.parentInTree;
  }
}

/** A source that reads `store` on the calling thread, `rows` at a time. */
export function blocksIn(store: StoreReader, rows = 500): BlockSource {
  const scan = new BlockScan(store);
  const batch = BlockBatch.ofCapacity(rows);
  return {
    next: () => {
      scan.fill(batch);
      return batch;
    },
    close: () => undefined,
  };
}

function walkByRange(store: StoreReader): RowWalk {
  const row = new ByteWriter();
  return (from, to, visit) =>
    store.range(from, to, (key, value) => {
      row.reset();
      row.bytes(key);
      row.bytes(value);
      return visit(row.buffer, 0, key.length, row.offset);
    });
}
