import { ByteReader } from '@rfs/base/bytes';
import type { InodePageProto, ListedInode } from '../../generated/federation.js';
import { InodeKind } from '../inodes/inode.js';
import { entryNameInRowKey, idInRowKey, TablePrefix, tableKeyBounds } from '../rows/keys.js';
import { decodeBlockRow } from '../rows/records.js';
import type { InodeTree } from '../tree/tree.js';
import { inodeOfRow } from './inode-records.js';

/**
 * Up to `limit` entries in the order of their keys, from the key `from` on, without the roots. Some may be below a
 * deleted or a foreign directory.
 */
export function readInodePage({ store, keys }: InodeTree, from: Uint8Array | undefined, limit: number): InodePageProto {
  const [first, end] = tableKeyBounds(TablePrefix.ENTRIES);
  const inodes: ListedInode[] = [];
  let next: Uint8Array | undefined;
  store.range(from ?? first, end, (key, row) => {
    if (inodes.length === limit) next = Uint8Array.from(key);
    else {
      const [parent, name] = [idInRowKey(key), entryNameInRowKey(key)];
      const { id, kind } = inodeOfRow(row, name);
      inodes.push({ id, parent, name, isDirectory: kind === InodeKind.DIRECTORY });
    }
    return next === undefined;
  });
  const withBlock = (inode: ListedInode): ListedInode => {
    const row = inode.isDirectory ? undefined : store.get(keys.block(inode.id, 0));
    return { ...inode, blockId: row && decodeBlockRow(new ByteReader(row)).id };
  };
  return { inodes: inodes.filter(({ parent }) => parent !== 0).map(withBlock), next };
}
