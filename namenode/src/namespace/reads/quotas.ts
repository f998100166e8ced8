import { Directory, InodeKind, NO_QUOTA } from '../inodes/inode.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { mayAccess } from '../permissions/permissions.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import type { InodeTree } from '../tree/tree.js';

/**
 * Finds the directories at and below a path that have a quota for names or space. Each step reads a limited number of
 * entries. Directories that the caller may not list are skipped.
 */
export class QuotaScan {
  readonly found: Directory[] = [];
  private readonly tree: InodeTree;
  private readonly caller: Caller;
  private readonly waiting: Directory[] = [];
  private current: Directory | undefined;
  private after = '';

  constructor(tree: InodeTree, caller: Caller, top: Directory) {
    this.tree = tree;
    this.caller = caller;
    this.visit(top);
  }

  /** Reads about `budget` entries. Returns true when there are no more. */
  step(budget: number): boolean {
    for (let left = budget; left > 0;) {
      this.current ??= this.waiting.pop();
      if (this.current === undefined) return true;
      const seen = this.scanInto(this.current, left);
      if (seen < left) {
        this.current = undefined;
        this.after = '';
      }
      left -= Math.max(1, seen);
    }
    return false;
  }

  /** Reads up to `budget` more entries of a directory. Returns how many it has read. */
  private scanInto(directory: Directory, budget: number): number {
    const { tree } = this;
    let seen = 0;
    tree.store.range(
      directoryScanStartKey(tree.keys, directory.id, this.after),
      tree.keys.to(TablePrefix.ENTRIES, directory.id),
      (key, value) => {
        seen++;
        const isDirectory = value[0] === InodeKind.DIRECTORY;
        if (!isDirectory && seen < budget) return true;
        this.after = entryNameInRowKey(key);
        const child = isDirectory ? tree.peek(directory, this.after, value) : undefined;
        if (child instanceof Directory) this.visit(child);
        return seen < budget;
      },
    );
    return seen;
  }

  private visit(directory: Directory): void {
    const { caller, tree } = this;
    if (!mayAccess(tree, caller, directory, Access.READ_EXECUTE)) return;
    if (directory.namespaceQuota !== NO_QUOTA || directory.spaceQuota !== NO_QUOTA) this.found.push(directory);
    // A directory without child directories cannot contain more quotas.
    if (directory.directoryCount > 0) this.waiting.push(directory);
  }
}
