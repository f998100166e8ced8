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

/** The snapshottable directories that belong to the caller, or all of them for a superuser (SnapshotManager). */
export function listSnapshottable(tree: InodeTree, caller: Caller): SnapshottableDirectory[] {
  const found: SnapshottableDirectory[] = [];
  for (const id of tree.snapshots.roots()) {
    const directory = tree.byId(id);
    if (directory?.kind !== InodeKind.DIRECTORY) continue;
    const status = fileStatusOf(directory, tree, directory.name);
    if (!caller.superuser && status.owner !== caller.user) continue;
    const parent = directory.parent === null ? '' : pathOf(directory.parent);
    found.push({ status, parent, snapshotCount: tree.snapshots.of(id).length, snapshotQuota: SNAPSHOT_QUOTA });
  }
  return found.sort((a, b) => compare(a.parent, b.parent) || compare(a.status.name, b.status.name));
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
  const listed = tree.snapshots.of(directory.id).map(({ name, row, number }) => {
    const root = tree.decodeDetached(name, row) as Directory;
    // Apache reports the current number of entries.
    root.childCount = directory.childCount;
    return { status: fileStatusOf(root, tree, name), parent, id: number - 1 };
  });
  return listed.sort((a, b) => compare(a.status.name, b.status.name));
}

/** Compares the names by their bytes. */
function compare(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
