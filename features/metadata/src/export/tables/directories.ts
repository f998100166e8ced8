import { type Inode, InodeKind, ReadableUsage } from '@rfs/namenode/namespace';
import { type Column, NumberColumn } from '../formats/column.js';
import { EntryColumns } from './entry-columns.js';
import { column, GROUP_ROWS, roomIn, type Table, type TableSource } from './table.js';

/** One row for each directory, with the usage of everything below it that the caller may list. */
export class DirectoriesTable implements Table {
  readonly columns: readonly Column[];
  readonly asks = undefined;
  private readonly source: TableSource;
  private sums: ReadableUsage | undefined;
  private readonly entry: EntryColumns;
  private readonly entries = new NumberColumn(column('entries', 'integer'));
  private readonly files = new NumberColumn(column('files', 'long', true));
  private readonly directories = new NumberColumn(column('directories', 'long', true));
  private readonly length = new NumberColumn(column('length', 'long', true));
  private readonly space = new NumberColumn(column('space', 'long', true));
  private readonly nameQuota = new NumberColumn(column('name_quota', 'long', true));
  private readonly spaceQuota = new NumberColumn(column('space_quota', 'long', true));

  constructor(source: TableSource) {
    this.source = source;
    this.entry = new EntryColumns(source);
    const { path, parent, name, depth, owner, group, mode, modified, policy, acl, attributes, id } = this.entry;
    this.columns = [
      ...[path, parent, name, depth, owner, group, mode, this.entries, this.files, this.directories, this.length],
      ...[this.space, modified, policy, this.nameQuota, this.spaceQuota, acl, attributes, id],
    ];
  }

  room(maxTextBytes: number): number {
    return roomIn(this.columns, maxTextBytes);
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

  private sumsBelow(top: Inode): ReadableUsage {
    const sums = new ReadableUsage(this.source.tree, this.source.caller, top);
    while (!sums.step(GROUP_ROWS));
    return sums;
  }
}
