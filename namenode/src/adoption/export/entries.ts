import {
  type Directory,
  type Inode,
  InodeKind,
  idInKey,
  nameInKey,
  Table,
  type Tree,
  tableBounds,
} from '../../namespace/index.js';

/** So many entries of each directory on a path are in memory. */
const PAGE_ENTRIES = 1000;

/** The present rows of a directory's entries. The inodes have their names, but no parents. */
export function* entriesOf(tree: Tree, directory: number): Generator<Inode, void> {
  const { store, keys } = tree;
  for (let from: Uint8Array | undefined = keys.from(Table.ENTRIES, directory); from !== undefined; ) {
    const page: Inode[] = [];
    const start = from;
    from = undefined;
    store.range(start, keys.to(Table.ENTRIES, directory), (key, row) => {
      if (page.length < PAGE_ENTRIES) page.push(tree.decodeDetached(nameInKey(key), row));
      else from = Uint8Array.from(key);
      return from === undefined;
    });
    yield* page;
  }
}

/** Visits the root and all inodes below it, each directory before its entries. A tree may have any depth. */
export function visitTree(tree: Tree, visit: (inode: Inode) => void): void {
  const open: Iterator<Inode, void>[] = [[tree.root() as Directory].values()];
  for (let entries = open.at(-1); entries !== undefined; entries = open.at(-1)) {
    const { done, value: inode } = entries.next();
    if (done) open.pop();
    else {
      visit(inode);
      if (inode.kind === InodeKind.DIRECTORY && inode.childCount > 0) open.push(entriesOf(tree, inode.id));
    }
  }
}

/** The files below the root that are open. */
export function openFiles(tree: Tree): Inode[] {
  const ids: number[] = [];
  tree.store.range(...tableBounds(Table.OPEN_FILES), (key) => ids.push(idInKey(key)) > 0);
  return ids.flatMap((id) => tree.byId(id) ?? []);
}

/**
 * Sorts as Apache does, by signed bytes (DFSUtilClient.compareBytes). It takes the lists of an image as they are, and does
 * not find a name that is out of order.
 */
export function sortedByName<T extends { readonly name: string }>(items: readonly T[]): T[] {
  const keyed = items.map((item) => ({ item, key: Buffer.from(item.name).map((byte) => byte ^ 0x80) }));
  return keyed.sort((a, b) => Buffer.compare(a.key, b.key)).map(({ item }) => item);
}
