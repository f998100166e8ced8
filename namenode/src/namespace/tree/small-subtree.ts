import { type Directory, type Inode, InodeKind } from '../inodes/inode.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import type { InodeTree } from './tree.js';

/**
 * A directory and all directories below it, parents first. The walk is one step, so the subtree must be small.
 * @param visitOther gets each file and link. Without it, directories that have only those are not read
 */
export function walkSmallSubtree(tree: InodeTree, top: Directory, visitOther?: (inode: Inode) => void): Directory[] {
  const { store, keys } = tree;
  const directories = [top];
  for (const parent of directories) {
    if (parent.directoryCount === 0 && visitOther === undefined) continue;
    // A directory that the running batch has moved here has no row yet.
    for (const child of parent.children.values()) directories.push(child);
    store.range(keys.from(TablePrefix.ENTRIES, parent.id), keys.to(TablePrefix.ENTRIES, parent.id), (key, row) => {
      if (row[0] !== InodeKind.DIRECTORY) {
        visitOther?.(tree.peek(parent, entryNameInRowKey(key), row));
        return true;
      }
      const name = entryNameInRowKey(key);
      if (!parent.children.has(name)) directories.push(tree.peek(parent, name, row) as Directory);
      return true;
    });
  }
  return directories;
}
