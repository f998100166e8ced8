import { type Directory, type Inode, InodeKind } from '../inodes/inode.js';
import { totalLengthBytes, totalSpaceConsumed } from '../inodes/length-and-space-totals.js';
import { spaceConsumedOf } from '../inodes/usage.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import type { InodeTree } from '../tree/tree.js';

/** The space of an entry with everything below it. A directory does not count itself. */
export interface SubtreeSpaceUsage {
  readonly lengthBytes: number;
  /** The length multiplied by the number of replicas. */
  readonly spaceBytes: number;
  readonly files: number;
  readonly directories: number;
}

/** The value by which the largest entries are chosen. */
export type SpaceUsageSortKey = 'bytes' | 'files';

interface Ranked {
  readonly inode: Inode;
  readonly size: number;
}

export function spaceOfInode(inode: Inode): SubtreeSpaceUsage {
  switch (inode.kind) {
    case InodeKind.DIRECTORY:
      return {
        lengthBytes: totalLengthBytes(inode),
        spaceBytes: totalSpaceConsumed(inode),
        files: inode.fileCount,
        directories: inode.directoryCount,
      };
    case InodeKind.FILE:
      return { lengthBytes: inode.lengthBytes, spaceBytes: spaceConsumedOf(inode), files: 1, directories: 0 };
    case InodeKind.SYMLINK:
      return { lengthBytes: 0, spaceBytes: 0, files: 1, directories: 0 };
  }
}

/**
 * Finds the largest entries of a directory, a limited number at a time. Each entry has the totals of everything below
 * it.
 */
export class LargestEntriesScan {
  private readonly tree: InodeTree;
  private readonly directory: Directory;
  private readonly order: SpaceUsageSortKey;
  private readonly top: number;
  private readonly sumsOf: (inode: Inode) => SubtreeSpaceUsage | undefined;
  private found: Ranked[] = [];
  /** Entries with a smaller value cannot be among the largest. */
  private least = -1;
  private after = '';

  /**
   * @param sumsOf returns undefined for an entry whose size is hidden. Such an entry sorts last, because its rank would
   * reveal its size
   */
  constructor(
    tree: InodeTree,
    directory: Directory,
    order: SpaceUsageSortKey,
    top: number,
    sumsOf: LargestEntriesScan['sumsOf'],
  ) {
    this.sumsOf = sumsOf;
    this.tree = tree;
    this.directory = directory;
    this.order = order;
    this.top = top;
  }

  /** Reads `budget` entries. Returns true when there are no more. */
  step(budget: number): boolean {
    const { tree, directory } = this;
    let seen = 0;
    tree.store.range(
      directoryScanStartKey(tree.keys, directory.id, this.after),
      tree.keys.to(TablePrefix.ENTRIES, directory.id),
      (key, value) => {
        // PERF: most entries are files that are not among the largest, so their names are not needed.
        const isDirectory = value[0] === InodeKind.DIRECTORY;
        const inode = tree.peek(directory, isDirectory ? entryNameInRowKey(key) : '', value);
        if (this.keepLarge(inode)) inode.name = entryNameInRowKey(key);
        if (++seen < budget) return true;
        this.after = entryNameInRowKey(key);
        return false;
      },
    );
    return seen < budget;
  }

  /** The largest entries, in descending order. */
  get largest(): readonly Inode[] {
    this.thin();
    return this.found.map(({ inode }) => inode);
  }

  /** Keeps an entry that may be among the largest. Returns false for the others. */
  private keepLarge(inode: Inode): boolean {
    const { spaceBytes = 0, files = 0, directories = 0 } = this.sumsOf(inode) ?? {};
    const size = this.order === 'bytes' ? spaceBytes : files + directories;
    if (size <= this.least) return false;
    this.found.push({ inode, size });
    if (this.found.length >= 2 * this.top) this.thin();
    return true;
  }

  private thin(): void {
    this.found.sort((a, b) => b.size - a.size);
    if (this.found.length < this.top) return;
    this.found.length = this.top;
    this.least = this.found.at(-1)?.size ?? -1;
  }
}
