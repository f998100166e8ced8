import { ByteReader } from '@rfs/base/bytes';
import type { InodePageProto, ListedInode } from '../../generated/federation.js';
import { InodeKind } from '../inodes/inode.js';
import { idInKey, nameInKey, Table, tableBounds } from '../rows/keys.js';
import { decodeBlock } from '../rows/records.js';
import type { Tree } from '../tree/tree.js';
import { inodeOfRow } from './inode-records.js';

/**
 * Up to `limit` entries in the order of their keys, from the key `from` on, without the roots. Some may be below a
 * deleted or a foreign directory.
 */
export function inodePage({ store, keys }: Tree, from: Uint8Array | undefined, limit: number): InodePageProto {
  const [first, end] = tableBounds(Table.ENTRIES);
  const inodes: ListedInode[] = [];
  let next: Uint8Array | undefined;
  store.range(from ?? first, end, (key, row) => {
    if (inodes.length === limit) next = Uint8Array.from(key);
    else {
      const [parent, name] = [idInKey(key), nameInKey(key)];
      const { id, kind } = inodeOfRow(row, name);
      inodes.push({ id, parent, name, isDirectory: kind === InodeKind.DIRECTORY });
    }
    return next === undefined;
  });
  const withBlock = (inode: ListedInode): ListedInode => {
    const row = inode.isDirectory ? undefined : store.get(keys.block(inode.id, 0));
    return { ...inode, blockId: row && decodeBlock(new ByteReader(row)).id };
  };
  return { inodes: inodes.filter(({ parent }) => parent !== 0).map(withBlock), next };
}
