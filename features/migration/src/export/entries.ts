import type { StoreReader } from '@rfs/base/store';
import {
  type Directory,
  entryNameInRowKey,
  type Inode,
  InodeKind,
  type InodeTree,
  idInRowKey,
  pathOf,
  TablePrefix,
  tableKeyBounds,
} from '@rfs/namenode/namespace';

/** The number of rows that a scan holds in memory. */
const PAGE_ROWS = 1000;

/** Copies of the rows from `from` up to, but not including, `to`. */
export function* storeRowsInRange(
  store: StoreReader,
  from: Uint8Array,
  to: Uint8Array,
): Generator<{ key: Buffer; value: Buffer }, void> {
  const end = Buffer.from(to);
  for (let next: Uint8Array | undefined = Buffer.from(from); next !== undefined;) {
    const page: { key: Buffer; value: Buffer }[] = [];
    const start = next;
    next = undefined;
    store.range(start, end, (key, value) => {
      if (page.length < PAGE_ROWS) page.push({ key: Buffer.from(key), value: Buffer.from(value) });
      else next = Buffer.from(key);
      return next === undefined;
    });
    yield* page;
  }
}

/** The present rows of a directory's entries. The inodes have their names, but no parents. */
export function* directoryEntriesOf(tree: InodeTree, directory: number): Generator<Inode, void> {
  const { store, keys } = tree;
  for (const { key, value } of storeRowsInRange(
    store,
    keys.from(TablePrefix.ENTRIES, directory),
    keys.to(TablePrefix.ENTRIES, directory),
  ))
    yield tree.decodeDetached(entryNameInRowKey(key), value);
}

/** Visits `top` and all inodes below it, each directory before its entries. A tree may have any depth. */
export function visitTree(
  tree: InodeTree,
  visit: (inode: Inode, path: () => string) => void,
  top: Inode = tree.root() as Directory,
): void {
  const open: Iterator<Inode, void>[] = [[top].values()];
  const names: string[] = [];
  const path = (): string => [pathOf(top).replace(/\/$/, ''), ...names.slice(1, open.length)].join('/') || '/';
  for (let entries = open.at(-1); entries !== undefined; entries = open.at(-1)) {
    const { done, value: inode } = entries.next();
    if (done) open.pop();
    else {
      names[open.length - 1] = inode.name;
      visit(inode, path);
      if (inode.kind === InodeKind.DIRECTORY && inode.childCount > 0) open.push(directoryEntriesOf(tree, inode.id));
    }
  }
}

/** The files below the root that are open. */
export function findOpenFilesInTree(tree: InodeTree): Inode[] {
  const ids: number[] = [];
  tree.store.range(...tableKeyBounds(TablePrefix.OPEN_FILES), (key) => ids.push(idInRowKey(key)) > 0);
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
