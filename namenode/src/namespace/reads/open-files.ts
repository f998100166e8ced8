import { InodeKind, pathOf } from '../inodes/inode.js';
import { openFileRow } from '../leases/open-file-row.js';
import { countDescendants } from '../permissions/subtree-check.js';
import { idInRowKey, TablePrefix, tableKeyBounds } from '../rows/keys.js';
import { visitRowsInSteps } from '../rows/table-walk.js';
import { walkSmallSubtree } from '../tree/small-subtree.js';
import type { InodeTree } from '../tree/tree.js';

const FILES_PER_STEP = 200;
/** A subtree with at most this many inodes can be walked in one step. */
const INODES_PER_STEP = 500;

/** A file that is open for writing. */
export interface OpenFile {
  readonly id: number;
  readonly path: string;
  readonly holder: string;
  readonly clientMachine: string;
}

/** The open file with this id; undefined when it is closed or deleted. */
export function findOpenFile(tree: InodeTree, id: number): OpenFile | undefined {
  const row = openFileRow(tree, id);
  if (row === undefined) return undefined;
  const inode = tree.byId(id);
  if (inode === undefined) return undefined;
  return { id, path: pathOf(inode), holder: row.holder, clientMachine: row.clientMachine };
}

/**
 * The inode ids of the open files after `afterId`, in ascending order and in lists that are short enough for one step.
 * They include deleted files. The namespace may change between two lists, and `afterId` need not be validated.
 */
function* openFileIdsAfter(tree: InodeTree, afterId: number): Generator<number[], void> {
  if (!(afterId < Number.MAX_SAFE_INTEGER)) return;
  const from = tree.keys.to(TablePrefix.OPEN_FILES, Math.max(0, afterId));
  const [, to] = tableKeyBounds(TablePrefix.OPEN_FILES);
  const ids: number[] = [];
  for (const _ of visitRowsInSteps(tree.store, from, to, (key) => ids.push(idInRowKey(key)), FILES_PER_STEP))
    yield ids.splice(0);
}

/**
 * The inode ids of the open files below a directory, in lists that are short enough for one step. A small subtree is
 * walked. For a larger one all open files are checked, because a walk in several steps would miss files that move.
 */
export function* openFileIdsBelow(tree: InodeTree, directoryId: number): Generator<number[], void> {
  const top = tree.byId(directoryId);
  if (top?.kind !== InodeKind.DIRECTORY) return;
  if (countDescendants(top) > INODES_PER_STEP) {
    for (const ids of openFileIdsAfter(tree, 0)) yield ids.filter((id) => tree.isBelow(id, directoryId));
    return;
  }
  const openIds: number[] = [];
  walkSmallSubtree(tree, top, (inode) => {
    if (inode.kind === InodeKind.FILE && inode.underConstruction) openIds.push(inode.id);
  });
  yield openIds;
}

/** The first `most` open files after the inode id `afterId` that are `wanted` and not deleted. Each `yield` ends a step. */
export function* openFilesAfter(
  tree: InodeTree,
  afterId: number,
  most: number,
  wanted: (file: OpenFile) => boolean,
): Generator<void, OpenFile[]> {
  const files: OpenFile[] = [];
  for (const ids of openFileIdsAfter(tree, afterId)) {
    for (const id of ids) {
      const file = findOpenFile(tree, id);
      if (file !== undefined && wanted(file) && files.push(file) === most) return files;
    }
    if (ids.length === FILES_PER_STEP) yield;
  }
  return files;
}
