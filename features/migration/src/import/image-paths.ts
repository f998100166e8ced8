import { ROOT_INODE_ID } from '@rfs/base/ids';
import type { ImageTree } from './image-tree.js';

/** An inode's entry in a directory. */
interface Entry {
  readonly directory: number;
  readonly name: string;
}

/**
 * The entries from an inode up to the root. For an inode that only snapshots have, they are the last ones that it had. The list
 * does not reach the root if the inode is unreachable.
 */
export function entriesUpToRoot(tree: ImageTree, id: number): Entry[] {
  const entries: Entry[] = [];
  const seen = new Set<number>();
  for (let at = id; at !== ROOT_INODE_ID && !seen.has(at);) {
    seen.add(at);
    const position = tree.positionOf(at);
    const placed = tree.placements.get(at)?.reduce((a, b) => (a.upTo > b.upTo ? a : b));
    const directory = placed?.directory ?? tree.parentOf(position);
    if (directory === undefined) break;
    const name = placed?.name ?? Buffer.from(tree.image.inodes.inodeAt(position).name ?? []).toString();
    entries.push({ directory, name: tree.translator.originalNames.get(name) ?? name });
    at = directory;
  }
  return entries;
}

/** The path of `entriesUpToRoot`, for messages. */
export function pathInImage(tree: ImageTree, id: number): string {
  const entries = entriesUpToRoot(tree, id).reverse();
  if ((entries[0]?.directory ?? id) !== ROOT_INODE_ID) return `inode ${id}`;
  return `/${entries.map(({ name }) => name).join('/')}`;
}
