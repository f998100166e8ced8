// What a change of the tree records in the directories above it, besides their totals of bytes.
import type { Directory } from '../inodes/inode.js';

/** What these functions need of the batch that is being applied. */
interface AncestorHost {
  readonly state: { readonly appliedIndex: number };
  touch(directory: Directory): void;
  addUsage(from: Directory, files: number, directories: number, lengthBytes: number, spaceBytes: number): void;
}

/**
 * Adds `count` new directories to the totals above them. Each is in the one before, and the last is `name` in `parent`.
 * PERF: counting them one by one would take quadratic time.
 */
export function countDirectories(view: AncestorHost, parent: Directory, name: string, count: number): void {
  raiseHeight(view, parent, 1, 1 + name.length);
  let at = parent;
  for (let below = 1; below < count; below++) {
    at.directoryCount += below;
    view.touch(at);
    at = at.parent as Directory;
  }
  view.addUsage(at, 0, count, 0, 0);
}

/**
 * Records a change that can take away somebody's right to delete `from` or a directory above it. That right depends on
 * the permissions of all directories that have entries, and on the owners of the entries in sticky directories.
 */
export function accessChanged(view: AncestorHost, from: Directory): void {
  for (let at: Directory | null = from; at !== null; at = at.parent) {
    at.accessChangedIndex = view.state.appliedIndex;
    view.touch(at);
    // PERF: this entry has been there before, and has marked all above. Otherwise a deep mkdirs takes quadratic time.
    if (at.parent?.accessChangedIndex === view.state.appliedIndex) return;
  }
}

/** `from` now has a directory below it whose relative path has so many levels and characters. */
export function raiseHeight(view: AncestorHost, from: Directory, levelsBelow: number, charsBelow: number): void {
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
