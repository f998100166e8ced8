import { ByteWriter } from '@rfs/base/bytes';
import type { NamespaceBatchView } from '../batch/batch-view.js';
import { type Directory, type File, type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../inodes/snapshot-spans.js';
import { adjustAncestorTotals } from '../inodes/usage.js';
import { addToFileTotals } from '../ops/files/file-edit.js';
import { TablePrefix } from '../rows/keys.js';
import { type BlockRow, encodeBlockRow, encodeInode, encodeInodeIndex } from '../rows/records.js';
import { DenseRowWriter } from './dense-row-writer.js';
import { toOpenFileRow } from './files.js';
import { createImportedInode, type ImportedFileState, type ImportedInodeState } from './inode-state.js';

/**
 * Writes a whole tree into a namespace that has no entries and no snapshots. Each row is written once, and none is
 * read. The entries come first, each directory after everything in it. Then `index` writes the rows that are sorted by
 * inode id, and `finish` ends the work.
 */
export class BulkTreeWriter {
  private readonly view: NamespaceBatchView;
  private readonly row = new ByteWriter(1024);
  private readonly rows = new DenseRowWriter();

  constructor(view: NamespaceBatchView) {
    this.view = view;
  }

  /** Creates an inode for `add`. A directory's entries must be added before the directory itself. */
  inode(state: ImportedInodeState): Inode {
    const inode = createImportedInode(this.view, state);
    if (state.kind === InodeKind.FILE) this.addContent(inode as File, state);
    return inode;
  }

  /** Writes the entry of an inode, and adds its totals to the directory. */
  add(parent: Directory, name: string, inode: Inode): void {
    inode.parent = parent;
    adjustAncestorTotals(inode, 1);
    parent.childCount++;
    if (inode.kind === InodeKind.DIRECTORY) {
      parent.levelsBelow = Math.max(parent.levelsBelow, 1 + inode.levelsBelow);
      parent.charsBelow = Math.max(parent.charsBelow, 1 + name.length + inode.charsBelow);
    }
    this.rows.put(this.view.writer, this.view.tree.keys.entry(parent.id, name), this.encoded(inode));
  }

  /** Installs a directory as one of the roots, replacing the empty root. */
  addRoot(name: string, root: Directory): void {
    this.view.flushDirectories();
    this.view.tree.clear();
    this.view.setRow(this.view.tree.keys.entry(0, name), this.encoded(root), NO_SNAPSHOT_SPANS);
  }

  /** Writes an inode's index row and block rows. PERF: the store is fastest if the ids ascend. */
  index(id: number, parentId: number, name: string, blocks: readonly BlockRow[]): void {
    const { row, rows, view } = this;
    const { writer, tree } = view;
    row.reset();
    encodeInodeIndex(row, parentId, name);
    rows.put(writer, tree.keys.ofInode(TablePrefix.INODES, id), row.written());
    for (let at = 0; at < blocks.length; at++) {
      row.reset();
      encodeBlockRow(row, blocks[at] as BlockRow);
      rows.put(writer, tree.keys.block(id, at), row.written());
    }
  }

  /** Flushes the deferred rows, after which the tree can be read. */
  finish(): void {
    this.rows.flush(this.view.writer);
  }

  private addContent(file: File, { blocks, writer }: ImportedFileState): void {
    for (const block of blocks) addToFileTotals(file, block, 1);
    file.blockCount = blocks.length;
    this.view.state.blockCount += blocks.length;
    if (writer === null) return;
    file.flags |= InodeFlag.UNDER_CONSTRUCTION;
    this.view.openFiles.put(file.id, toOpenFileRow(writer));
  }

  private encoded(inode: Inode): Uint8Array {
    this.row.reset();
    encodeInode(this.row, inode);
    return this.row.written();
  }
}
