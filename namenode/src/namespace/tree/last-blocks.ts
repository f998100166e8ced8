import { ByteReader } from '@rfs/base/bytes';
import type { File } from '../inodes/inode.js';
import { type BlockRow, decodeBlockRow } from '../rows/records.js';
import type { InodeTree } from './tree.js';

/** The block at a position that is counted from the end. 1 is the last one. */
export function blockFromEnd({ store, keys }: InodeTree, file: File, place: number): BlockRow | undefined {
  const row = file.blockCount < place ? undefined : store.get(keys.block(file.id, file.blockCount - place));
  return row && decodeBlockRow(new ByteReader(row));
}
