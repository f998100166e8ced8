import { type Inode, InodeKind, spaceConsumedOf } from '@rfs/namenode/namespace';
import { isStriped } from '@rfs/protocol/erasure-coding';
import { type Column, DictionaryColumn, NumberColumn } from '../formats/column.js';
import { CommonInodeColumns } from './entry-columns.js';
import { defineColumn, type ExportTableBuilder, remainingRowCapacity, type TableSource } from './table.js';

const DOT = 0x2e;

/** One row for each file and symbolic link. */
export class FilesTable implements ExportTableBuilder {
  readonly columns: readonly Column[];
  readonly blockIdsToLocate = undefined;
  private readonly source: TableSource;
  private readonly entry: CommonInodeColumns;
  private readonly extension = new DictionaryColumn(defineColumn('extension', 'word', true));
  private readonly length = new NumberColumn(defineColumn('length', 'long'));
  private readonly space = new NumberColumn(defineColumn('space', 'long'));
  private readonly replication = new NumberColumn(defineColumn('replication', 'integer'));
  private readonly ecPolicy = new DictionaryColumn(defineColumn('ec_policy', 'word', true));
  private readonly blockSize = new NumberColumn(defineColumn('block_size', 'long'));
  private readonly blocks = new NumberColumn(defineColumn('blocks', 'integer'));
  private readonly accessed = new NumberColumn(defineColumn('accessed', 'time'));
  private readonly isOpen = new NumberColumn(defineColumn('open', 'flag'));
  private readonly target = new DictionaryColumn(defineColumn('target', 'word', true));

  /** The most recently seen file extension. */
  private lastBytes = Buffer.alloc(0);
  private lastExtension = '';

  constructor(source: TableSource) {
    this.source = source;
    this.entry = new CommonInodeColumns(source);
    const { path, parent, name, depth, owner, group, mode, modified, policy, acl, attributes, id } = this.entry;
    this.columns = [
      ...[path, parent, name, depth, this.extension, owner, group, mode, this.length, this.space, this.replication],
      ...[this.blockSize, this.blocks, modified, this.accessed, policy, acl, attributes, this.isOpen, this.target, id],
      this.ecPolicy,
    ];
  }

  room(maxTextBytes: number): number {
    return remainingRowCapacity(this.columns, maxTextBytes);
  }

  add(inode: Inode): void {
    if (inode.kind === InodeKind.DIRECTORY) return;
    this.entry.add(inode);
    this.extension.add(this.extensionOf());
    this.accessed.add(inode.atimeMs);
    const file = inode.kind === InodeKind.FILE ? inode : undefined;
    this.length.add(file?.lengthBytes ?? 0);
    this.space.add(file === undefined ? 0 : spaceConsumedOf(file));
    this.replication.add(file?.replication ?? 0);
    this.ecPolicy.add(file !== undefined && isStriped(file.redundancy) ? file.redundancy.name : null);
    this.blockSize.add(file?.blockSizeBytes ?? 0);
    this.blocks.add(file?.blockCount ?? 0);
    this.isOpen.add(file?.underConstruction ? 1 : 0);
    this.target.add(inode.kind === InodeKind.SYMLINK ? inode.target : null);
  }

  place(): void {}

  clear(): void {
    for (const each of this.columns) each.clear();
  }

  /** What follows the last dot of the name, in lower case. A dot at the start of the name does not count. */
  private extensionOf(): string | null {
    const { bytes, nameAt, end } = this.source.walk;
    let dot = end - 1;
    while (dot > nameAt && bytes[dot] !== DOT) dot--;
    if (dot <= nameAt || dot === end - 1) return null;
    // PERF: adjacent files often have the same extension, and comparing bytes is faster than creating a string.
    const { lastBytes } = this;
    const length = end - dot - 1;
    let same = lastBytes.length === length;
    for (let at = 0; same && at < length; at++) same = lastBytes[at] === bytes[dot + 1 + at];
    if (!same) {
      this.lastBytes = Buffer.from(bytes.subarray(dot + 1, end));
      this.lastExtension = this.lastBytes.toString().toLowerCase();
    }
    return this.lastExtension;
  }
}
