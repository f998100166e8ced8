import { isFailure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { type Directory, type Inode, InodeKind, pathOf } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import { type Caller, INTERNAL_CALLER } from '../../permissions/caller.js';
import { checkAccess } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import { SubtreeAccessScan } from '../../permissions/subtree-scan.js';
import type { Refusal } from '../../refusal.js';
import type { Snapshot } from '../../snapshots/snapshot-manager.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { asDirectory, directoryNotFoundRefusal } from '../../tree/snapshottable.js';
import type { InodeTree } from '../../tree/tree.js';
import { type DiffModifiedEntry, SnapshotDiffComputation } from './snapshot-diff.js';
import { DOT_SNAPSHOT, liveOrSnapshotTreeAt } from './snapshot-tree.js';
import { pathInSnapshot, type RelativePathComponents, TreeAtSnapshot } from './tree-version.js';

/** A requested comparison, whose steps have not run yet. */
export interface PendingSnapshotDiff {
  /** Identifies the directory and the two snapshots, regardless of their names. */
  readonly key: string;
  /** True if one side is the current state, so that the result changes with the namespace. */
  readonly hasCurrentState: boolean;
  /** The path of the directory that the snapshots belong to. */
  readonly root: string;
  /** Undefined when there is nothing to compare. */
  readonly difference: SnapshotDiffComputation | undefined;
  /** False when the first of the two states is the later one. Then entries that were created count as deleted. */
  readonly forwards: boolean;
}

/**
 * Compares two snapshots of a directory, or a snapshot and the current state (an empty name). `path` may also be a
 * directory below it (SnapshotManager.diff). `store` must not change until all steps are done.
 */
export function compareSnapshots(
  tree: InodeTree,
  store: StoreReader,
  caller: Caller,
  path: string,
  fromName: string,
  toName: string,
): PendingSnapshotDiff | Refusal {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  // The path continues in a snapshot. Scans check whether the caller may read the snapshot.
  const denied = checkTraverse(tree, caller, resolved);
  if (denied !== undefined) return denied;
  // First the snapshottable directory is searched. If the directory itself does not exist, the search starts at its
  // parent.
  const nearest = resolved.last?.kind === InodeKind.DIRECTORY ? resolved.last : resolved.parent;
  if (nearest === undefined) return directoryNotFoundRefusal(resolved.parentText);
  const root = nearest.parent === null ? nearest : rootOf(tree, nearest);
  if (root === undefined) {
    return failure(
      'SnapshotException',
      `The path ${resolved.text} is neither snapshottable nor under a snapshot root!`,
    );
  }
  const top = asDirectory(resolved.last, path);
  if (isFailure(top)) return top;
  const from = snapshotOf(tree, root, fromName);
  if (isFailure(from)) return from;
  const to = snapshotOf(tree, root, toName);
  if (isFailure(to)) return to;
  const fromNumber = from?.number ?? tree.snapshots.last + 1;
  const toNumber = to?.number ?? tree.snapshots.last + 1;
  const forwards = fromNumber < toNumber;
  const key = `${top.id} ${from?.number} ${to?.number}`;
  const hasCurrentState = from === undefined || to === undefined;
  if (fromNumber === toNumber) return { key, hasCurrentState, root: pathOf(root), difference: undefined, forwards };
  const earlier = new TreeAtSnapshot(store, top.id, forwards ? from : to);
  const later = new TreeAtSnapshot(store, top.id, forwards ? to : from);
  const numbers = [Math.min(fromNumber, toNumber), Math.max(fromNumber, toNumber)] as const;
  return {
    key,
    hasCurrentState,
    root: pathOf(root),
    difference: new SnapshotDiffComputation(store, top.id, earlier, later, ...numbers),
    forwards,
  };
}

/**
 * Scans that check whether the caller may read every directory of the compared tree in these snapshots
 * (FSDirSnapshotOp.checkSubtreeReadPermission). A diff shows names from both states. So unlike in HDFS, the current
 * state, whose name is empty, is scanned too, and so is a directory below the snapshottable one.
 */
export function snapshotReadPermissionScans(
  tree: InodeTree,
  store: StoreReader,
  caller: Caller,
  path: string,
  names: readonly string[],
): SubtreeAccessScan[] {
  if (caller.superuser) return [];
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  const compared = isFailure(resolved) ? undefined : resolved.last;
  const root = compared?.kind === InodeKind.DIRECTORY && rootOf(tree, compared);
  // compareSnapshots refuses such a call.
  if (!root) return [];
  return names.flatMap((name) => {
    const text = name === '' ? pathOf(compared) : snapshotPathOf(tree, root, name, compared);
    if (text === undefined) return [];
    const seen = liveOrSnapshotTreeAt(tree, text);
    const top = resolvePath(seen, INTERNAL_CALLER, text, PathResolutionMode.USE);
    if (isFailure(top) || top.last?.kind !== InodeKind.DIRECTORY) return [];
    const rows = seen.isSnapshot ? seen.store : store;
    // Policies match the text of paths, so they get the resolved one. Otherwise a refusal has the caller's, as in HDFS.
    return tree.authorizer === undefined
      ? new SubtreeAccessScan(seen, rows, caller, top.last, path, Access.READ, 'diff')
      : new SubtreeAccessScan(seen, rows, caller, top.last, top.text, Access.READ_EXECUTE, 'diff');
  });
}

/** The path of `directory` in a snapshot of `root`, where it may have another name. Undefined if it is not there. */
function snapshotPathOf(tree: InodeTree, root: Directory, name: string, directory: Directory): string | undefined {
  const snapshot = tree.snapshots.find(root.id, name);
  const below = snapshot && pathInSnapshot(tree, snapshot, directory.id);
  return below === undefined
    ? undefined
    : `${root.parent === null ? '' : pathOf(root)}/${DOT_SNAPSHOT}/${name}${below}`;
}

/**
 * Removes the entries of other users' uploads from a diff. A move out of an upload becomes a creation, and a move into
 * one a deletion.
 * @param scans the result of `snapshotReadPermissionScans`, after the last step
 */
export function filterVisibleDiffEntries(
  changes: readonly DiffModifiedEntry[],
  scans: readonly SubtreeAccessScan[],
): readonly DiffModifiedEntry[] {
  const paths = new Set(scans.flatMap((scan) => [...scan.privateDirectories.values()]));
  if (paths.size === 0) return changes;
  const isPrivate = (names: RelativePathComponents): boolean => paths.has(['', ...names.slice(0, -1)].join('/'));
  const isHidden = ({ id, path }: DiffModifiedEntry): boolean =>
    isPrivate(path) || scans.some((scan) => scan.privateDirectories.has(id));
  const movedOut = new Set(changes.filter(isHidden).flatMap(({ deleted }) => deleted.map(({ id }) => id)));
  return changes
    .filter((change) => !isHidden(change))
    .map((change) => ({
      ...change,
      created: change.created.map((entry) => (movedOut.has(entry.id) ? { ...entry, moved: false } : entry)),
      deleted: change.deleted.map((entry) =>
        entry.target && isPrivate(entry.target) ? { ...entry, target: undefined } : entry,
      ),
    }));
}

function checkTraverse(tree: InodeTree, caller: Caller, path: ResolvedPath): Refusal | undefined {
  if (path.last === undefined || path.last.kind === InodeKind.DIRECTORY) {
    return checkAccess(tree, caller, path, Access.EXECUTE);
  }
  return failure('AccessControlException', `${path.text} (is not a directory)`, 'NOT_A_DIRECTORY');
}

/** The nearest snapshottable directory: this one or one above it. */
function rootOf(tree: InodeTree, directory: Directory): Directory | undefined {
  for (let at: Inode | null = directory; at !== null; at = at.parent) {
    if (at.parent === null || tree.snapshots.isRoot(at.id)) return tree.snapshots.isRoot(at.id) ? at : undefined;
  }
  return undefined;
}

function snapshotOf(tree: InodeTree, root: Directory, name: string): Snapshot | undefined | Refusal {
  if (name === '') return undefined;
  const text = `Cannot find the snapshot of directory ${pathOf(root)} with name ${name}`;
  return tree.snapshots.find(root.id, name) ?? failure('SnapshotException', text);
}
