import type { SnapshotDiffEntry } from '@rfs/client/dfs';
import { baseName, isPathIncludedInMirror, joinPath, parentOf } from './paths.js';

/**
 * The entries that a round must compare. A snapshot diff cannot be replayed, so it only selects entries and identifies
 * renames. An old path refers to the current target, and a new path to the source snapshot that the target will equal.
 */
export class ComparisonScope {
  /** By each old path whose entry leaves it: the new path, or undefined for a deleted entry. */
  readonly vacated = new Map<string, string | undefined>();
  /** The old path of each moved entry, by its new path. */
  readonly movedFrom = new Map<string, string>();
  private readonly names = new Map<string, Set<string>>();
  private readonly trees = new Set<string>();

  /** Compares everything. */
  static whole(): ComparisonScope {
    const scope = new ComparisonScope();
    scope.addTree('');
    return scope;
  }

  /** For a target that equals the earlier state of the diff. */
  static ofDiff(diff: readonly SnapshotDiffEntry[]): ComparisonScope {
    const scope = new ComparisonScope();
    for (const entry of diff) {
      if (entry.kind === 'deleted') scope.vacate(entry.path, undefined);
      if (entry.kind === 'renamed') scope.vacate(entry.path, entry.to);
    }
    for (const entry of diff) {
      if (entry.kind === 'modified') scope.addEntry(scope.newPathOf(entry.path));
      else if (entry.kind === 'created') scope.addTree(scope.newPlaceOf(entry.path));
      // The parent is compared too, which restores its modification time.
      else scope.addEntry(scope.newPlaceOf(entry.path));
      if (entry.kind === 'renamed') scope.addEntry(entry.to);
    }
    return scope;
  }

  /**
   * For two sides that have both changed since a common snapshot, from the diffs of both. Nothing moves: a renamed tree is
   * compared under both names.
   */
  static ofDivergence(diffs: readonly SnapshotDiffEntry[]): ComparisonScope {
    const scope = new ComparisonScope();
    for (const entry of diffs) {
      if (entry.kind === 'modified') scope.addEntry(entry.path);
      else scope.addTree(entry.path);
      if (entry.kind === 'renamed') scope.addTree(entry.to);
    }
    return scope;
  }

  /** Records that an entry leaves its old path: it is moved to `newPath`, or deleted if that is undefined. */
  vacate(oldPath: string, newPath: string | undefined): void {
    if (!isPathIncludedInMirror(oldPath)) return;
    const to = newPath !== undefined && isPathIncludedInMirror(newPath) ? newPath : undefined;
    this.vacated.set(oldPath, to);
    if (to !== undefined) this.movedFrom.set(to, oldPath);
  }

  /** Marks the entry at a new path, and its ancestors, for comparison. */
  addEntry(newPath: string | undefined): void {
    if (newPath === undefined || !isPathIncludedInMirror(newPath)) return;
    for (let path = newPath; path !== ''; path = parentOf(path)) {
      const parent = parentOf(path);
      this.names.set(parent, (this.names.get(parent) ?? new Set<string>()).add(baseName(path)));
    }
  }

  /** The entries of a directory that are compared in any case. */
  namesIn(newPath: string): ReadonlySet<string> {
    return this.names.get(newPath) ?? new Set();
  }

  /** True if everything below this path is compared. */
  hasTree(newPath: string): boolean {
    return this.trees.has(newPath);
  }

  /** Where an entry will be. Undefined if it is deleted. */
  newPathOf(oldPath: string): string | undefined {
    return this.vacated.has(oldPath) ? this.vacated.get(oldPath) : this.newPlaceOf(oldPath);
  }

  /** The new path of an entry's parent, joined with the entry's old name. */
  newPlaceOf(oldPath: string): string | undefined {
    if (oldPath === '') return '';
    const parent = this.newPathOf(parentOf(oldPath));
    return parent === undefined ? undefined : joinPath(parent, baseName(oldPath));
  }

  /** The old path of what the target will have at `newPath` if nothing is copied. */
  oldPathOf(newPath: string, oldParent: string): string | undefined {
    const beside = joinPath(oldParent, baseName(newPath));
    return this.movedFrom.get(newPath) ?? (this.vacated.has(beside) ? undefined : beside);
  }

  /** Like `addEntry`, but also marks all descendants. */
  addTree(newPath: string | undefined): void {
    this.addEntry(newPath);
    if (newPath !== undefined) this.trees.add(newPath);
  }
}
