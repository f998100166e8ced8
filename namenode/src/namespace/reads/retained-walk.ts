import { type Inode, InodeFlag, InodeKind } from '../inodes/inode.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import { findRetainedDeletion, type RetainedDeletion } from '../tree/retained-deletions.js';
import type { InodeTree } from '../tree/tree.js';

/** Estimates of what the store needs for an inode without its name and attributes, and for a block. */
const INODE_BYTES = 256;
const BLOCK_BYTES = 64;
const PAGE_ENTRIES = 200;

/** A retained entry, with everything below it. */
export interface RetainedDeletionWithSize {
  readonly inode: Inode;
  /** Identifies the pair of the entry's owner and the user who deleted it. */
  readonly account: string;
  /** The approximate size of the entry's rows in the store. */
  readonly metadataBytes: number;
}

/**
 * Visits the retained entries in small steps, oldest first. The namespace may change between two steps, and a step that
 * throws a RowMiss can be repeated.
 */
export class RetainedDeletionWalk {
  /** The name of the last entry that was begun. */
  private after = '';
  /** The entry that is being measured, and the directories in it that are not fully read yet. */
  private current:
    | {
        readonly id: number;
        readonly account: string;
        bytes: number;
        readonly pending: { id: number; after: string }[];
      }
    | undefined;

  /**
   * Does one step. Returns an entry when it is measured, and `END` when there is no newer one yet.
   * @param isWanted false skips an entry without measuring it
   */
  step(
    tree: InodeTree,
    isWanted: (account: string) => boolean = () => true,
  ): RetainedDeletionWithSize | 'END' | undefined {
    const { current } = this;
    if (current === undefined) return this.begin(tree, isWanted);
    const level = current.pending.at(-1);
    if (level === undefined) {
      const inode = tree.byIdOrRetained(current.id);
      this.current = undefined;
      // The entry may have been undeleted or purged in the meantime.
      return inode !== undefined && inode.parent === tree.retainedRoot()
        ? { inode, account: current.account, metadataBytes: current.bytes }
        : undefined;
    }
    const page = childrenOf(tree, level.id, level.after, PAGE_ENTRIES);
    current.bytes += page.reduce((sum, child) => sum + bytesOf(tree, child), 0);
    if (page.length < PAGE_ENTRIES) current.pending.pop();
    level.after = page.at(-1)?.name ?? '';
    for (const { id, kind } of page) if (kind === InodeKind.DIRECTORY) current.pending.push({ id, after: '' });
    return undefined;
  }

  private begin(tree: InodeTree, isWanted: (account: string) => boolean): 'END' | undefined {
    const root = tree.retainedRoot();
    const [inode] = root === undefined ? [] : childrenOf(tree, root.id, this.after, 1);
    if (inode === undefined) return 'END';
    const { id, kind, name } = inode;
    const { user, path } = (findRetainedDeletion(tree, id) as RetainedDeletion).record;
    const account = `${inode.owner} ${user}`;
    if (isWanted(account)) {
      this.current = {
        id,
        account,
        bytes: bytesOf(tree, inode) + Buffer.byteLength(path),
        pending: kind === InodeKind.DIRECTORY ? [{ id, after: '' }] : [],
      };
    }
    this.after = name;
    return undefined;
  }
}

function childrenOf(tree: InodeTree, directoryId: number, after: string, limit: number): Inode[] {
  const directory = tree.byIdOrRetained(directoryId);
  if (directory?.kind !== InodeKind.DIRECTORY) return [];
  const { keys, store } = tree;
  const children: Inode[] = [];
  const add = (key: Uint8Array, row: Uint8Array): boolean =>
    children.push(tree.peek(directory, entryNameInRowKey(key), row)) < limit;
  store.range(directoryScanStartKey(keys, directoryId, after), keys.to(TablePrefix.ENTRIES, directoryId), add);
  return children;
}

function bytesOf({ store, keys }: InodeTree, inode: Inode): number {
  const rowBytes = (flag: number, table: typeof TablePrefix.ACLS | typeof TablePrefix.XATTRS): number =>
    (inode.flags & flag) === 0 ? 0 : (store.get(keys.ofInode(table, inode.id))?.length ?? 0);
  const ownBytes =
    inode.kind === InodeKind.FILE
      ? inode.blockCount * BLOCK_BYTES
      : inode.kind === InodeKind.SYMLINK
        ? inode.target.length
        : 0;
  const attributeBytes =
    rowBytes(InodeFlag.HAS_ACL, TablePrefix.ACLS) + rowBytes(InodeFlag.HAS_XATTRS, TablePrefix.XATTRS);
  return INODE_BYTES + inode.name.length + ownBytes + attributeBytes;
}
