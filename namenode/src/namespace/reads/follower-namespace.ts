import { ROOT_INODE_ID } from '@rfs/base/ids';
import { RowMiss, type StoreReader } from '@rfs/base/store';
import { rangerPoliciesOf } from '../access-policies/stored-policies.js';
import { type Directory, InodeKind, RETAINED_DELETIONS_ROOT_ID } from '../inodes/inode.js';
import { entryNameInRowKey, idInRowKey, MetaRowId, TablePrefix } from '../rows/keys.js';
import type { InodeTree } from '../tree/tree.js';
import { openReadOnlyNamespace, type ReadOnlyNamespace } from './read-only-namespace.js';

/**
 * The tables that reads need, and of which the tree keeps nothing in memory. It does load STORAGES, but only rows of
 * OPEN_FILES refer to them.
 */
const UNCACHED_TABLES = [
  TablePrefix.STORAGES,
  TablePrefix.INODES,
  TablePrefix.BLOCKS,
  TablePrefix.XATTRS,
  TablePrefix.VERSIONS,
  TablePrefix.ENCRYPTION_ZONES,
];
/** The tables that reads need, and that the tree caches. */
const CACHED_TABLES = [
  TablePrefix.META,
  TablePrefix.NAMES,
  TablePrefix.ENTRIES,
  TablePrefix.ACLS,
  TablePrefix.SNAPSHOTS,
  TablePrefix.SNAPSHOTTABLE,
  TablePrefix.ACCESS_POLICIES,
  TablePrefix.EC_POLICIES,
];
const IS_UNCACHED = tableSet(...UNCACHED_TABLES);
/** A follower gets no changes of any other table. Reading one is a RowMiss, so a new table is safe. */
const IS_FOLLOWED = tableSet(...UNCACHED_TABLES, ...CACHED_TABLES);

/** PERF: one object serves for all misses, because capturing a stack takes longer than a read. */
const OMITTED_ROW = new RowMiss();

function tableSet(...tables: number[]): Uint8Array {
  const set = new Uint8Array(256);
  for (const table of tables) set[table] = 1;
  return set;
}

/** True if a `FollowerNamespace` must learn of each change of this row. */
export function isRowForFollowers(key: Uint8Array): boolean {
  return IS_FOLLOWED[key[0] as number] === 1;
}

/**
 * A read-only namespace over rows that change without the commands being applied here. It keeps its caches valid from
 * the keys of the changed rows. A change of a rarely changed table makes it load everything again.
 */
export class FollowerNamespace {
  private readonly rows: StoreReader;
  private readonly maxDirectories: number;
  private opened: ReadOnlyNamespace | undefined;
  private isOutdated = true;
  /** The cached directories whose rows have changed. PERF: those near the root change in nearly every batch. */
  private readonly changed = new Set<Directory>();

  /** @param maxDirectories the number of directories that stay in memory */
  constructor(store: StoreReader, maxDirectories: number) {
    const checked = (key: Uint8Array): Uint8Array => {
      if (isRowForFollowers(key)) return key;
      throw OMITTED_ROW;
    };
    this.rows = {
      get: (key) => store.get(checked(key)),
      range: (from, to, visit, reverse) => store.range(checked(from), to, visit, reverse),
    };
    this.maxDirectories = maxDirectories;
  }

  /** True if the next `current` loads the names, snapshots and policies, which can take long. */
  get mustReopen(): boolean {
    return this.isOutdated;
  }

  /** Must be called with the key of each row that has changed, unless `isRowForFollowers` is false for it. */
  readonly rowChanged = (key: Uint8Array): void => {
    const table = key[0] as number;
    if (this.isOutdated || IS_UNCACHED[table] === 1) return;
    const { tree } = this.opened as ReadOnlyNamespace;
    if (table === TablePrefix.ENTRIES) this.entryChanged(tree, key);
    else if (table === TablePrefix.ACLS) {
      const directory = tree.cached(idInRowKey(key));
      if (directory !== undefined) directory.acl = null;
    } else this.isOutdated = table !== TablePrefix.META || key[1] !== MetaRowId.STATE;
  };

  /**
   * The namespace, valid until the next row changes. Its `state` may be older. Undefined while the store has no file
   * system. Throws like a read.
   */
  current(): ReadOnlyNamespace | undefined {
    if (this.isOutdated) {
      this.changed.clear();
      this.opened = openReadOnlyNamespace(
        this.rows,
        this.maxDirectories,
        this.opened && rangerPoliciesOf(this.opened.tree),
      );
      this.isOutdated = this.opened === undefined;
      return this.opened;
    }
    const { tree } = this.opened as ReadOnlyNamespace;
    if (this.changed.size > 0) {
      for (const directory of this.changed) reread(tree, directory);
      this.changed.clear();
    }
    tree.trim();
    return this.opened;
  }

  private entryChanged(tree: InodeTree, key: Uint8Array): void {
    const parentId = idInRowKey(key);
    const parent = tree.cached(parentId);
    let directory: Directory | undefined;
    if (parent !== undefined) {
      parent.pages = null;
      if (parent.children.size > 0) directory = parent.children.get(entryNameInRowKey(key));
    } else if (parentId === 0)
      directory = tree.cached(entryNameInRowKey(key) === '' ? ROOT_INODE_ID : RETAINED_DELETIONS_ROOT_ID);
    if (directory !== undefined) this.changed.add(directory);
  }
}

/** Updates a cached directory from its row, or drops it if its entry is no longer its own. */
function reread(tree: InodeTree, directory: Directory): void {
  const { parent, name, children, cacheSlot, recent, acl, pages } = directory;
  const row = tree.store.get(tree.keys.entry(parent?.id ?? 0, name));
  const now = row && tree.decodeDetached(name, row);
  if (now?.kind !== InodeKind.DIRECTORY || now.id !== directory.id) tree.drop(directory);
  else Object.assign(directory, now, { parent, children, cacheSlot, recent, acl, pages });
}
