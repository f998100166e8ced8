import {
  CommandKind,
  type Directory,
  findSnapshottableAncestor,
  pathOf,
  snapshotPathOf,
  snapshottableDirectoriesBelow,
} from '@rfs/namenode/namespace';
import type { EditOp } from '../../apache/edits/index.js';
import { FINDING_KINDS } from '../findings.js';
import { directoryAt, type EditOpHandlers, type EditReplayContext, touchDirectory } from './replay.js';

const NO_LIMIT = 2 ** 32 - 1;

/**
 * The ops about snapshots. With dfs.namenode.snapshot.deletion.ordered, Apache only marks and renames a deleted snapshot while
 * older ones exist, and logs a second deletion later. The import deletes it at the first op and skips the later ones, as Apache
 * does when it replays such a log without that setting (DirectorySnapshottableFeature.removeSnapshot).
 */
export const snapshotOpHandlers: EditOpHandlers<
  'ALLOW_SNAPSHOT' | 'DISALLOW_SNAPSHOT' | 'CREATE_SNAPSHOT' | 'RENAME_SNAPSHOT' | 'DELETE_SNAPSHOT'
> = {
  ALLOW_SNAPSHOT: ({ path }, replay) => replay.loader.allowSnapshots(directoryAt(replay, path)),
  DISALLOW_SNAPSHOT: ({ path }, { loader, translator }) =>
    void loader.run(CommandKind.DISALLOW_SNAPSHOT, { path: translator.path(path) }),
  CREATE_SNAPSHOT: (op, replay) => {
    const { loader, translator, settings } = replay;
    if (!makeSnapshottable(replay, enter(replay, op))) return;
    const limits = { directoryLimit: NO_LIMIT, totalLimit: NO_LIMIT };
    const names = { path: translator.path(op.path), name: translator.checkedName(op.name) };
    loader.run(CommandKind.CREATE_SNAPSHOT, { ...names, ...limits, captureOpenFiles: settings.capturesOpenFiles });
  },
  RENAME_SNAPSHOT: (op, replay) => {
    const { loader, translator } = replay;
    const [path, oldName] = [translator.path(op.path), translator.path(op.name)];
    if (hasSnapshot(replay, enter(replay, op), oldName))
      loader.run(CommandKind.RENAME_SNAPSHOT, { path, oldName, newName: translator.checkedName(op.newName) });
    // A marked snapshot can be renamed to any name, but stays marked (DirectorySnapshottableFeature.renameSnapshot).
    else replay.note(FINDING_KINDS.DELETED_SNAPSHOT, snapshotPathOf(op.path, op.newName));
  },
  DELETE_SNAPSHOT: (op, replay) => {
    const { loader, translator } = replay;
    const [root, name] = [enter(replay, op), translator.path(op.name)];
    if (hasSnapshot(replay, root, name))
      loader.run(CommandKind.DELETE_SNAPSHOT, { path: translator.path(op.path), name });
    else touchDirectory(replay, root, op.timeMs ?? 0);
  },
};

/**
 * Before Hadoop 3.3, a rename can move snapshottable directories without snapshots into another one (HDFS-14925). rfs allows no
 * nesting, so they stop being snapshottable. Call it before the move.
 */
export function unnestSnapshottableOnRename(
  replay: EditReplayContext,
  source: Directory,
  parent: Directory,
  destination: string,
): void {
  const { tree } = replay.loader.view;
  if (!isRoot(replay, parent) && findSnapshottableAncestor(tree, parent) === undefined) return;
  for (const root of snapshottableDirectoriesBelow(tree, source)) {
    replay.note(FINDING_KINDS.NESTED_SNAPSHOTTABLE, destination + pathOf(root).slice(pathOf(source).length));
    replay.loader.disallowSnapshots(root);
  }
}

/** A directory that has lost its flag through nesting gets it back for its first snapshot. False if that is refused. */
function makeSnapshottable(replay: EditReplayContext, root: Directory): boolean {
  if (isRoot(replay, root)) return true;
  const { loader } = replay;
  const others = nestedWith(replay, root);
  if (others.some(({ id }) => loader.view.tree.snapshots.of(id).length > 0)) {
    replay.note(FINDING_KINDS.NESTED_SNAPSHOTS);
    return false;
  }
  for (const other of others) {
    replay.note(FINDING_KINDS.NESTED_SNAPSHOTTABLE, pathOf(other));
    loader.disallowSnapshots(other);
  }
  loader.allowSnapshots(root);
  return true;
}

/** The snapshottable directories above and below a directory that is not snapshottable itself. */
function nestedWith({ loader }: EditReplayContext, directory: Directory): Directory[] {
  const above = findSnapshottableAncestor(loader.view.tree, directory);
  return above === undefined ? snapshottableDirectoriesBelow(loader.view.tree, directory) : [above];
}

function isRoot({ loader }: EditReplayContext, { id }: Directory): boolean {
  return loader.view.tree.snapshots.isRoot(id);
}

function hasSnapshot({ loader }: EditReplayContext, { id }: Directory, name: string): boolean {
  return loader.view.tree.snapshots.find(id, name) !== undefined;
}

/**
 * Sets the loader's time to the op's time, and returns its directory. Before layout -66, snapshot ops have no time, and
 * the directory's modification time is used.
 */
function enter(
  replay: EditReplayContext,
  { path, timeMs }: Pick<EditOp<'CREATE_SNAPSHOT'>, 'path' | 'timeMs'>,
): Directory {
  const root = directoryAt(replay, path);
  replay.loader.timeMs = replay.translator.time(timeMs ?? root.mtimeMs);
  return root;
}
