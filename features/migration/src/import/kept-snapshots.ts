import { isSameXAttr, snapshotPathOf } from '@rfs/namenode/namespace';
import { DELETED_SNAPSHOT_XATTR } from '../apache/image/index.js';
import { FINDING_KINDS, type FindingKind } from './findings.js';
import { entriesUpToRoot, pathInImage } from './image-paths.js';
import type { ImageTree, ImportedSnapshot } from './image-tree.js';

/** What the import takes of an image's snapshots. */
export interface SnapshotsToImport {
  /** The oldest first. */
  readonly snapshots: readonly ImportedSnapshot[];
  /** The ids of the snapshottable directories. None is inside another. */
  readonly roots: readonly number[];
}

/**
 * Leaves out the snapshots that a user has deleted, and resolves nested snapshottable directories: a directory with snapshots
 * takes precedence, and otherwise the outer one.
 */
export function selectSnapshotsToImport(
  tree: ImageTree,
  note: (finding: FindingKind, path: string) => void,
): SnapshotsToImport {
  const snapshots = tree.snapshots.filter(({ name, root }) => {
    const isDeleted = root.xattrs?.some((xattr) => isSameXAttr(xattr, DELETED_SNAPSHOT_XATTR)) === true;
    if (isDeleted) note(FINDING_KINDS.DELETED_SNAPSHOT, snapshotPathOf(pathInImage(tree, root.id), name));
    return !isDeleted;
  });
  const withSnapshots = new Set(snapshots.map(({ root }) => root.id));
  const candidates = [...new Set([...withSnapshots, ...tree.image.snapshots().snapshottableDir])]
    .map((id) => ({ id, ancestors: entriesUpToRoot(tree, id).map(({ directory }) => directory) }))
    .sort(
      (a, b) =>
        Number(withSnapshots.has(b.id)) - Number(withSnapshots.has(a.id)) || a.ancestors.length - b.ancestors.length,
    );
  const roots = new Set<number>();
  const aboveRoots = new Set<number>();
  for (const { id, ancestors } of candidates) {
    if (aboveRoots.has(id) || ancestors.some((ancestor) => roots.has(ancestor))) {
      note(
        withSnapshots.has(id) ? FINDING_KINDS.NESTED_SNAPSHOTS : FINDING_KINDS.NESTED_SNAPSHOTTABLE,
        pathInImage(tree, id),
      );
      continue;
    }
    roots.add(id);
    for (const ancestor of ancestors) aboveRoots.add(ancestor);
  }
  return { snapshots: snapshots.filter(({ root }) => roots.has(root.id)), roots: [...roots] };
}
