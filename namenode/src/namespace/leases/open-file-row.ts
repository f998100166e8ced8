import { ByteReader } from '@rfs/base/bytes';
import { TablePrefix } from '../rows/keys.js';
import { decodeOpenFile, type StoredOpenFile } from '../rows/records.js';
import type { InodeTree } from '../tree/tree.js';

/** The row of an open file. */
export function openFileRow(tree: InodeTree, id: number): StoredOpenFile | undefined {
  const value = tree.store.get(tree.keys.ofInode(TablePrefix.OPEN_FILES, id));
  return value === undefined ? undefined : decodeOpenFile(new ByteReader(value));
}
