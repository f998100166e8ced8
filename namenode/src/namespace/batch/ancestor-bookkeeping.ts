// The bookkeeping that a change of the tree does in its ancestor directories, apart from their byte totals.
import type { Directory } from '../inodes/inode.js';

/** The subset of the running batch that these functions need. */
interface AncestorHost {
  readonly state: { readonly appliedIndex: number };
  touch(directory: Directory): void;
  addUsage(from: Directory, files: number, directories: number, lengthBytes: number, spaceBytes: number): void;
}

/**
 * Adds a chain of `count` new, nested directories to the totals of their ancestors. The innermost is `name` in
 * `parent`.
 * PERF: counting them one by one would take quadratic time.
 */
export function addDirectoriesToAncestorTotals(
  view: AncestorHost,
  parent: Directory,
  name: string,
  count: number,
): void {
  recordDescendantPathDepth(view, parent, 1, 1 + name.length);
  let at = parent;
  for (let below = 1; below < count; below++) {
    at.directoryCount += below;
    view.touch(at);
    at = at.parent as Directory;
  }
  view.addUsage(at, 0, count, 0, 0);
}

/**
 * Records a change that may revoke a user's permission to delete `from` or one of its ancestors. That permission
 * depends on the permissions of all non-empty directories below, and on the owners of the entries in sticky
 * directories.
 */
export function invalidateSubtreePermissionChecks(view: AncestorHost, from: Directory): void {
  for (let at: Directory | null = from; at !== null; at = at.parent) {
    at.accessChangedIndex = view.state.appliedIndex;
    view.touch(at);
    // PERF: this log entry has already marked all further ancestors. Without this check, a deep mkdirs takes quadratic
    // time.
    if (at.parent?.accessChangedIndex === view.state.appliedIndex) return;
  }
}

/**
 * Records that `from` has a descendant directory whose relative path has `levelsBelow` levels and `charsBelow`
 * characters.
 */
export function recordDescendantPathDepth(
  view: AncestorHost,
  from: Directory,
  levelsBelow: number,
  charsBelow: number,
): void {
  let levels = levelsBelow;
  let chars = charsBelow;
  for (let at: Directory | null = from; at !== null; at = at.parent) {
    if (at.levelsBelow >= levels && at.charsBelow >= chars) return;
    at.levelsBelow = Math.max(at.levelsBelow, levels);
    at.charsBelow = Math.max(at.charsBelow, chars);
    view.touch(at);
    levels++;
    chars += 1 + at.name.length;
  }
}
