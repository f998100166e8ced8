import { failure } from '@rfs/protocol/exceptions';
import { type Directory, type Inode, InodeKind, pathOf } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import type { ResolvedPath } from './resolved-path.js';
import { walkSmallSubtree } from './small-subtree.js';
import type { InodeTree } from './tree.js';

/**
 * The maximum number of snapshots of a snapshottable directory (DirectorySnapshottableFeature.SNAPSHOT_QUOTA_DEFAULT).
 */
export const SNAPSHOT_QUOTA = 65_536;

export function directoryNotFoundRefusal(path: string): Refusal {
  return failure('FileNotFoundException', `Directory does not exist: ${path}`);
}

/** The inode that was found at a path, if it is a directory (INodeDirectory.valueOf). */
export function asDirectory(found: Inode | undefined, path: string): Directory | Refusal {
  if (found === undefined) return directoryNotFoundRefusal(path);
  if (found.kind === InodeKind.DIRECTORY) return found;
  return failure('PathIsNotDirectoryException', `\`${path}': Is not a directory`);
}

export function notSnapshottableRefusal(path: string): Refusal {
  return failure('SnapshotException', `Directory is not a snapshottable directory: ${path}`);
}

/** A snapshottable directory may not contain another one (SnapshotManager.checkNestedSnapshottable). */
export function checkNotNestedSnapshottable(tree: InodeTree, directory: Directory, path: string): Refusal | undefined {
  const rule = `Nested snapshottable directories not allowed: path=${path}`;
  const below = snapshottableDirectoriesBelow(tree, directory)[0];
  if (below !== undefined) {
    const text = `${rule}, the subdirectory ${pathOf(below)} is already a snapshottable directory.`;
    return failure('SnapshotException', text);
  }
  const above = findSnapshottableAncestor(tree, directory);
  if (above === undefined) return undefined;
  return failure('SnapshotException', `${rule}, the ancestor ${pathOf(above)} is already a snapshottable directory.`);
}

/**
 * A directory with snapshots cannot be deleted or moved, and neither can the directories above it
 * (FSDirSnapshotOp.checkSnapshot).
 */
export function checkNoSnapshots(tree: InodeTree, inode: Inode | undefined): Refusal | undefined {
  if (!tree.snapshots.allowed || inode?.kind !== InodeKind.DIRECTORY) return undefined;
  for (const root of snapshottableDirectoriesBelow(tree, inode)) {
    if (tree.snapshots.of(root.id).length === 0) continue;
    const path = pathOf(root);
    return failure(
      'SnapshotException',
      `The directory ${path} cannot be deleted since ${path} is snapshottable and already has snapshots`,
    );
  }
  return undefined;
}

/** A move must not put a snapshottable directory into another one (FSDirRenameOp.validateNestSnapshot). */
export function checkRenameSnapshottableNesting(
  tree: InodeTree,
  source: ResolvedPath,
  destination: ResolvedPath,
): Refusal | undefined {
  const { last } = source;
  if (!tree.snapshots.allowed || last?.kind !== InodeKind.DIRECTORY) return undefined;
  const parent = destination.parent as Directory;
  const into = tree.snapshots.isRoot(parent.id) || findSnapshottableAncestor(tree, parent) !== undefined;
  if (!into || snapshottableDirectoriesBelow(tree, last).length === 0) return undefined;
  return failure(
    'SnapshotException',
    `Unable to rename because ${source.text} has snapshottable descendant directories and ${destination.parentText} is a descent of ` +
      'a snapshottable directory, and HDFS does not support nested snapshottable directory.',
  );
}

/**
 * The snapshottable directories at and below a directory, ordered by id. It searches the subtree or the list of all
 * snapshottable directories, whichever is smaller.
 */
export function snapshottableDirectoriesBelow(tree: InodeTree, top: Directory): Directory[] {
  const { snapshots } = tree;
  const isSmall = top.directoryCount === 0 || top.fileCount + top.directoryCount < snapshots.rootCount;
  const found: Directory[] = [];
  for (const id of isSmall ? walkSmallSubtree(tree, top).map((directory) => directory.id) : snapshots.roots()) {
    const root = snapshots.isRoot(id) ? tree.byId(id) : undefined;
    if (root?.kind === InodeKind.DIRECTORY && (root === top || tree.isBelow(id, top.id))) found.push(root);
  }
  return found.sort((a, b) => a.id - b.id);
}

/** The nearest snapshottable directory above. */
export function findSnapshottableAncestor(tree: InodeTree, directory: Directory): Directory | undefined {
  for (let at = directory.parent; at !== null; at = at.parent) if (tree.snapshots.isRoot(at.id)) return at;
  return undefined;
}
