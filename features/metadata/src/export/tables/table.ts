import type { ReplicaLocations } from '@rfs/namenode/blocks';
import type { Caller, Inode, InodeTree, StoragePolicy, TreeWalk } from '@rfs/namenode/namespace';
import type { Column, ColumnDefinition } from '../formats/column.js';

/** The tables of the namespace. */
export const TABLE_NAMES = ['files', 'directories', 'blocks', 'replicas'] as const;
export type TableName = (typeof TABLE_NAMES)[number];

/** What the rows of a table are made from. */
export interface TableSource {
  readonly tree: InodeTree;
  readonly caller: Caller;
  readonly walk: TreeWalk;
  /** The policy of files for which none is set. */
  readonly defaultPolicy: StoragePolicy;
}

/** A table that is filled while the namespace is visited. */
export interface ExportTableBuilder {
  readonly columns: readonly Column[];
  /** How many more entries may be visited before the columns must be written. At most 0: they are full. */
  room(maxTextBytes: number): number;
  /** Adds the rows of the inode that the walk has reached. */
  add(inode: Inode): void;
  /** The ids of the blocks whose replica locations are needed before the columns can be written. */
  readonly blockIdsToLocate: Float64Array | undefined;
  /** Supplies the replica locations of the blocks in `blockIdsToLocate`. */
  place(places: ReplicaLocations): void;
  clear(): void;
}

/** The number of rows in a row group. Readers skip or read a row group as a whole. */
export const ROWS_PER_ROW_GROUP = 100_000;

/** How many more rows fit into the group that these columns hold. */
export function remainingRowCapacity(columns: readonly Column[], maxTextBytes: number): number {
  let textBytes = 0;
  for (const each of columns) textBytes += each.textBytes;
  return textBytes < maxTextBytes ? ROWS_PER_ROW_GROUP - (columns[0] as Column).rows : 0;
}

export const defineColumn = (name: string, kind: ColumnDefinition['kind'], optional = false): ColumnDefinition => ({
  name,
  kind,
  optional,
});
