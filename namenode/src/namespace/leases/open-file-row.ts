import { ByteReader } from '@rfs/base/bytes';
import { Table } from '../rows/keys.js';
import { decodeOpenFile, type OpenFileRow } from '../rows/records.js';
import type { Tree } from '../tree/tree.js';

/** The row of an open file. */
export function openFileRow(tree: Tree, id: number): OpenFileRow | undefined {
  const value = tree.store.get(tree.keys.ofInode(Table.OPEN_FILES, id));
  return value === undefined ? undefined : decodeOpenFile(new ByteReader(value));
}
