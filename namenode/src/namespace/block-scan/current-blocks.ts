import { ByteReader } from '@rfs/base/bytes';
import type { InodeId } from '@rfs/base/ids';
import type { StoreReader } from '@rfs/base/store';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { ImportedBlock } from '../block-events/events.js';
import { InodeKind } from '../inodes/inode.js';
import { openFileRow } from '../leases/open-file-row.js';
import { expectedStoragesOf } from '../reads/blocks.js';
import { idInRowKey, MAX_ROW_KEY_NAME_BYTES, ROW_KEY_NAME_OFFSET, TablePrefix } from '../rows/keys.js';
import type { BlockRow, FileIdAndRedundancy } from '../rows/records.js';
import { decodeBlockRow, decodeDetachedInode, decodeFileIdAndRedundancy, StoredBlockState } from '../rows/records.js';
import type { BlockMapLoadEntry } from '../snapshots/snapshot-blocks.js';
import { SnapshotOnlyBlockScan } from '../snapshots/snapshot-blocks.js';
import type { InodeTree } from '../tree/tree.js';
import { withBlockRecoveryState } from './imported-recovery.js';

/** Reads the current state of the blocks that a NamespaceBlockScan omits, or that have changed since the scan read them. */
export class CurrentBlockStateReader {
  private readonly tree: InodeTree;
  private readonly store: StoreReader;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly found: FileIdAndRedundancy = { inode: 0, redundancy: 0 };
  private readonly entryKey = Buffer.alloc(ROW_KEY_NAME_OFFSET + MAX_ROW_KEY_NAME_BYTES * 3);
  private readonly kept = new SnapshotOnlyBlockScan();

  constructor(tree: InodeTree, store: StoreReader) {
    this.tree = tree;
    this.store = store;
  }

  /**
   * All blocks of one file. A deleted file has none, unless there are snapshots, which may still reference its blocks.
   */
  ofFile(inode: InodeId): BlockMapLoadEntry[] {
    return this.read(inode, this.redundancyOf(inode, false));
  }

  /** All blocks of a file that is being imported. */
  ofImportedFile(inode: InodeId, importId: number): ImportedBlock[] {
    const open = openFileRow(this.tree, inode);
    const blocks = this.read(inode, this.redundancyOf(inode, true));
    return blocks.flatMap((block) => withBlockRecoveryState({ ...block, importId, replicas: [] }, open));
  }

  /** Passes the next `limit` blocks that only snapshots have to `take`. Returns false when there are no more. */
  stepSnapshotBlocks(limit: number, take: (block: BlockMapLoadEntry) => void): boolean {
    return this.kept.step(this.store, limit, take);
  }

  private read(inode: InodeId, redundancy: Redundancy): BlockMapLoadEntry[] {
    const { reader, store, tree } = this;
    if (redundancy === 0) return [];
    const rows: BlockRow[] = [];
    store.range(tree.keys.from(TablePrefix.BLOCKS, inode), tree.keys.to(TablePrefix.BLOCKS, inode), (_key, value) => {
      reader.reset(value);
      return rows.push(decodeBlockRow(reader)) > 0;
    });
    return rows.map((row) => {
      const expected = row.state === StoredBlockState.COMPLETE ? null : expectedStoragesOf(tree, inode);
      return { ...row, inode, redundancy, expected };
    });
  }

  /** The redundancy of a file; 0 if neither the tree nor a snapshot references the file's blocks. */
  private redundancyOf(inode: InodeId, isHidden: boolean): Redundancy {
    const { tree, store, reader, found, entryKey } = this;
    const place = store.get(tree.keys.ofInode(TablePrefix.INODES, inode));
    const { idle } = tree.snapshots;
    if (place === undefined) return 0;
    // The inode index row equals the entry's key without its first byte, which is the table.
    entryKey[0] = TablePrefix.ENTRIES;
    entryKey.set(place, 1);
    const length = 1 + place.length;
    if (idle && !isHidden && tree.byIdOrRetained(idInRowKey(entryKey))?.kind !== InodeKind.DIRECTORY) return 0;
    const entry = store.get(entryKey.subarray(0, length));
    if (entry !== undefined) {
      reader.reset(entry);
      decodeFileIdAndRedundancy(reader, found);
      if (found.inode === inode && found.redundancy !== 0) return found.redundancy;
    }
    // A deleted file whose blocks are in a snapshot has this row until the purge has stored them.
    const detached = idle ? undefined : store.get(tree.keys.ofInode(TablePrefix.DETACHED, inode));
    return detached === undefined ? 0 : decodeDetachedInode(detached).redundancy;
  }
}
