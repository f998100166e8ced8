import { assert } from '@rfs/base/assert';
import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { type BlockId, type GenerationStamp, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import type { StoreWriter } from '@rfs/base/store';
import { blockGroupId, isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';
import type { BlockEventBuffer } from '../block-events/event-buffer.js';
import type { File } from '../inodes/inode.js';
import type { SnapshotSpan } from '../inodes/snapshot-spans.js';
import { TablePrefix } from '../rows/keys.js';
import type { BlockRow, NamespaceStateRow } from '../rows/records.js';
import { decodeBlockRow, encodeBlockRow, StoredBlockState } from '../rows/records.js';
import type { SnapshotQuotaOwner } from '../snapshots/quota-owner.js';
import type { InodeTree } from '../tree/tree.js';
import type { SnapshotCopyOnWrite } from './copy-on-write.js';

/** What these rows need of the running batch. `NamespaceBatchView` documents the members. */
interface BlockRowHost {
  readonly tree: InodeTree;
  readonly writer: StoreWriter;
  readonly copyOnWrite: SnapshotCopyOnWrite;
  readonly state: NamespaceStateRow;
  readonly events: BlockEventBuffer;
  changes: number;
  newBlockId(): BlockId;
  newStamp(): GenerationStamp;
}

/** The blocks of files while a batch is applied, and their count. */
export class BatchBlockRows {
  private readonly view: BlockRowHost;
  private readonly row = new ByteWriter(256);
  private readonly reader = new ByteReader(new Uint8Array(0));

  constructor(view: BlockRowHost) {
    this.view = view;
  }

  /** The block at an index of a file; undefined if the file has none there. */
  get(inode: number, index: number): BlockRow | undefined {
    const value = this.view.tree.store.get(this.view.tree.keys.block(inode, index));
    if (value === undefined) return undefined;
    this.reader.reset(value);
    return decodeBlockRow(this.reader);
  }

  /** Writes a block row. `seen` are the snapshots that must still see the old row, or its absence. */
  put(file: File, index: number, block: BlockRow, seen: readonly SnapshotSpan[]): void {
    const { view } = this;
    view.changes++;
    this.row.reset();
    encodeBlockRow(this.row, block);
    const key = view.tree.keys.block(file.id, index);
    if (seen.length > 0) view.copyOnWrite.preserve(view.writer, key, seen, view.writer.get(key) === undefined);
    view.writer.put(key, this.row.written());
  }

  /** Deletes the row of a block that now belongs to another file. */
  delete(inode: number, index: number): void {
    const { view } = this;
    view.changes++;
    view.writer.delete(view.tree.keys.block(inode, index));
  }

  /**
   * Removes a block from a file, and from the namespace unless a snapshot in `seen` still has it. Returns true if a
   * snapshot keeps the block; `quotaOwner` then determines which quotas count it.
   */
  remove(
    inode: number,
    index: number,
    block: BlockRow,
    seen: readonly SnapshotSpan[],
    redundancy: Redundancy,
    quotaOwner: SnapshotQuotaOwner,
  ): boolean {
    const { view } = this;
    view.changes++;
    const key = view.tree.keys.block(inode, index);
    const isKept = view.copyOnWrite.preserveRemovedBlock(view.writer, key, inode, redundancy, block, seen, quotaOwner);
    view.writer.delete(key);
    if (!isKept) this.free(block.id);
    else if (block.state === StoredBlockState.COMMITTED)
      view.events.blockCompleted(block.id, block.stamp, block.lengthBytes);
    return isKept;
  }

  /** Frees a block that no file or snapshot references any more, so that its replicas are deleted. */
  free(block: BlockId): void {
    const { view } = this;
    const { snapshots, keys } = view.tree;
    assert(view.state.blockCount > 0, 'more blocks are freed than the namespace has');
    assert(
      snapshots.idle || view.writer.get(keys.ofInode(TablePrefix.SNAPSHOT_BLOCKS, block)) === undefined,
      'a block that a snapshot has is freed',
    );
    view.changes++;
    view.state.blockCount--;
    view.events.blockRemoved(block);
  }

  /** The id and stamp of a new block or block group. */
  allocate(redundancy: Redundancy): BlockRow {
    this.view.state.blockCount++;
    const block = this.reserve();
    if (isStriped(redundancy)) block.id = blockGroupId(block.id - LAST_RESERVED_BLOCK_ID);
    return block;
  }

  /** The id and stamp of a block that is not counted until it belongs to a file. */
  reserve(): BlockRow {
    return { id: this.view.newBlockId(), stamp: this.view.newStamp(), lengthBytes: 0, state: 0 };
  }
}
