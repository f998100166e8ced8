import { compareUtf8 } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { type Directory, InodeKind, pathOf } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import type { Caller } from '../../permissions/caller.js';
import { checkAccess, checkTraverse } from '../../permissions/permissions.js';
import { resolveInodes } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { type FileStatus, fileStatusOf } from '../../tree/file-status.js';
import { asDirectory, notSnapshottableRefusal, SNAPSHOT_QUOTA } from '../../tree/snapshottable.js';
import type { InodeTree } from '../../tree/tree.js';
import { sortInSteps } from './sort-in-steps.js';

const DIRECTORIES_PER_STEP = 200;

/** A snapshottable directory (SnapshottableDirectoryStatus). */
export interface SnapshottableDirectory {
  readonly status: FileStatus;
  /** The path of the directory that contains it; empty for the root. */
  readonly parent: string;
  readonly snapshotCount: number;
  readonly snapshotQuota: number;
}

/** A snapshot in the list of its directory (SnapshotStatus). */
export interface ListedSnapshot {
  readonly status: FileStatus;
  /** The path of the directory that the snapshot belongs to. */
  readonly parent: string;
  readonly id: number;
}

/**
 * The snapshottable directories that belong to the caller, or all of them for a superuser (SnapshotManager). Each
 * `yield` ends a step, and the namespace may change in between.
 */
export function* listSnapshottableInSteps(tree: InodeTree, caller: Caller): Generator<void, SnapshottableDirectory[]> {
  const found: SnapshottableDirectory[] = [];
  for (const [at, id] of [...tree.snapshots.roots()].entries()) {
    if (at % DIRECTORIES_PER_STEP === DIRECTORIES_PER_STEP - 1) yield;
    const directory = tree.snapshots.isRoot(id) ? tree.byId(id) : undefined;
    if (directory?.kind !== InodeKind.DIRECTORY) continue;
    const status = fileStatusOf(directory, tree, directory.name);
    if (!caller.superuser && status.owner !== caller.user) continue;
    const parent = directory.parent === null ? '' : pathOf(directory.parent);
    found.push({ status, parent, snapshotCount: tree.snapshots.of(id).length, snapshotQuota: SNAPSHOT_QUOTA });
  }
  return yield* sortInSteps(
    found,
    (a, b) => compareUtf8(a.parent, b.parent) || compareUtf8(a.status.name, b.status.name),
  );
}

/** Like `listSnapshottableInSteps`, in one step. */
export function listSnapshottable(tree: InodeTree, caller: Caller): SnapshottableDirectory[] {
  const steps = listSnapshottableInSteps(tree, caller);
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

/** The snapshots of the directory at a path, sorted by their names. */
export function listSnapshots(tree: InodeTree, caller: Caller, path: string): ListedSnapshot[] | Refusal {
  const resolved = resolveInodes(tree, path);
  if (isFailure(resolved)) return resolved;
  const denied = checkTraverse(tree, caller, resolved) ?? checkAccess(tree, caller, resolved, Access.READ);
  if (denied !== undefined) return denied;
  const directory = asDirectory(resolved.last, path);
  if (isFailure(directory)) return directory;
  if (directory.parent !== null && !tree.snapshots.isRoot(directory.id)) return notSnapshottableRefusal(path);
  const parent = pathOf(directory);
  return tree.snapshots.sortedByName(directory.id).map(({ name, row, number }) => {
    const root = tree.decodeDetached(name, row) as Directory;
    // Apache reports the current number of entries.
    root.childCount = directory.childCount;
    return { status: fileStatusOf(root, tree, name), parent, id: number - 1 };
  });
}
