import { ByteReader } from '@rfs/base/bytes';
import { Table } from '../rows/keys.js';
import { decodeOpenFile, type StoredOpenFile } from '../rows/records.js';
import type { Tree } from '../tree/tree.js';

/** The row of an open file. */
export function openFileRow(tree: Tree, id: number): StoredOpenFile | undefined {
  const value = tree.store.get(tree.keys.ofInode(Table.OPEN_FILES, id));
  return value === undefined ? undefined : decodeOpenFile(new ByteReader(value));
}
