import { CallerReadableUsage, type Inode, InodeKind } from '@rfs/namenode/namespace';
import { type Column, NumberColumn } from '../formats/column.js';
import { CommonInodeColumns } from './entry-columns.js';
import {
  defineColumn,
  type ExportTableBuilder,
  ROWS_PER_ROW_GROUP,
  remainingRowCapacity,
  type TableSource,
} from './table.js';

/** One row for each directory, with the usage of everything below it that the caller may list. */
export class DirectoriesTable implements ExportTableBuilder {
  readonly columns: readonly Column[];
  readonly blockIdsToLocate = undefined;
  private readonly source: TableSource;
  private sums: CallerReadableUsage | undefined;
  private readonly entry: CommonInodeColumns;
  private readonly entries = new NumberColumn(defineColumn('entries', 'integer'));
  private readonly files = new NumberColumn(defineColumn('files', 'long', true));
  private readonly directories = new NumberColumn(defineColumn('directories', 'long', true));
  private readonly length = new NumberColumn(defineColumn('length', 'long', true));
  private readonly space = new NumberColumn(defineColumn('space', 'long', true));
  private readonly nameQuota = new NumberColumn(defineColumn('name_quota', 'long', true));
  private readonly spaceQuota = new NumberColumn(defineColumn('space_quota', 'long', true));

  constructor(source: TableSource) {
    this.source = source;
    this.entry = new CommonInodeColumns(source);
    const { path, parent, name, depth, owner, group, mode, modified, policy, acl, attributes, id } = this.entry;
    this.columns = [
      ...[path, parent, name, depth, owner, group, mode, this.entries, this.files, this.directories, this.length],
      ...[this.space, modified, policy, this.nameQuota, this.spaceQuota, acl, attributes, id],
    ];
  }

  room(maxTextBytes: number): number {
    return remainingRowCapacity(this.columns, maxTextBytes);
  }

  add(inode: Inode): void {
    if (inode.kind !== InodeKind.DIRECTORY) return;
    this.entry.add(inode);
    // The first directory is the top of the export.
    this.sums ??= this.sumsBelow(inode);
    const copies = this.sums.sharedIn(inode).filter(({ id }) => this.source.tree.federation?.isCopy(id));
    this.entries.add(inode.childCount - copies.length);
    const sums = this.sums.of(inode);
    this.files.add(sums?.files ?? Number.NaN);
    this.directories.add(sums?.directories ?? Number.NaN);
    this.length.add(sums?.lengthBytes ?? Number.NaN);
    this.space.add(sums?.spaceBytes ?? Number.NaN);
    this.nameQuota.add(sums === undefined || inode.namespaceQuota < 0 ? Number.NaN : inode.namespaceQuota);
    this.spaceQuota.add(sums === undefined || inode.spaceQuota < 0 ? Number.NaN : inode.spaceQuota);
  }

  place(): void {}

  clear(): void {
    for (const each of this.columns) each.clear();
  }

  private sumsBelow(top: Inode): CallerReadableUsage {
    const sums = new CallerReadableUsage(this.source.tree, this.source.caller, top);
    while (!sums.step(ROWS_PER_ROW_GROUP));
    return sums;
  }
}
