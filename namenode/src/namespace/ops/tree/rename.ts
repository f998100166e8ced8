import { isFailure } from '@rfs/base/failure';
import { CommandKind, RenameCommand } from '../../../generated/command.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { subtreeAt } from '../../commands/footprint.js';
import { NO_RANGES } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { type Directory, type Inode, InodeKind } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import { checkKeepsDenials } from '../../permissions/authorization.js';
import { checkAncestor, checkTraverse } from '../../permissions/permissions.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { ResolvedPath } from '../../tree/resolved-path.js';
import { checkMoveNests, checkNoSnapshots } from '../../tree/snapshottable.js';
import type { Tree } from '../../tree/tree.js';
import { checkMoveInZones } from '../encryption/zones.js';
import { checkDestination, checkMayLeave, checkQuotaForRename } from './renaming.js';

export const renameCommands = {
  [CommandKind.RENAME]: command({
    codec: RenameCommand,
    ranges: NO_RANGES,
    footprint: ({ source, destination }) => ({
      ...subtreeAt(source),
      unlinks: true,
      destination: { path: destination, movesInto: true, overwrite: false },
    }),
    reply: SUCCESS,
    apply: rename,
  }),
};

/**
 * The legacy rename call. If the destination is a directory, the source is moved into it. The call never overwrites
 * anything. For most errors it returns false, where rename2 throws an exception (FSDirRenameOp.renameToInt without
 * options).
 */
function rename(context: OpContext, command: RenameCommand): boolean | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot rename ', command.source);
  if (refusal !== undefined) return refusal;
  const source = resolvePath(view.tree, caller, command.source, PathUse.CHANGE_LINK);
  if (isFailure(source)) return source;
  const destination = planRename(context, source, command);
  if (typeof destination === 'boolean' || isFailure(destination)) return destination;
  view.move(source.last as Inode, destination.parent as Directory, destination.name);
  return true;
}

/**
 * Runs all checks of a rename after its source was resolved. Returns the new path, or the call's result if nothing
 * changes.
 */
export function planRename(
  context: OpContext,
  source: ResolvedPath,
  command: RenameCommand,
): ResolvedPath | boolean | Refusal {
  const { caller } = context;
  const { tree } = context.view;
  const named = resolvePath(tree, caller, command.destination, PathUse.CREATE_LINK);
  if (isFailure(named)) return named;
  const destination = intoDirectory(tree, source, named);
  const denied =
    checkMayLeave(context, source) ??
    // Check traversal again: if the destination is a directory, the new path now passes through it.
    checkTraverse(tree, caller, destination) ??
    checkAncestor(tree, caller, destination, Access.WRITE) ??
    checkKeepsDenials(tree, caller, source.last, source.text, destination);
  if (denied !== undefined) return denied;

  const { last } = source;
  if (last === undefined || last.parent === null) return false;
  const fixed = checkNoSnapshots(tree, last);
  if (fixed !== undefined) return fixed;
  if (destination.name === source.name && destination.text === source.text) return true;
  const misplaced = checkDestination(source, destination);
  if (misplaced !== undefined) return misplaced.code === 'InvalidPathException' ? misplaced : false;
  const { parent } = destination;
  if (destination.last !== undefined || parent === undefined) return false;
  return (
    checkMoveInZones(tree, source, destination) ??
    checkMoveNests(tree, source, destination) ??
    checkQuotaForRename(context, last, destination, parent) ??
    destination
  );
}

/** If the destination is a directory, the real destination is the source's name in it. */
function intoDirectory(tree: Tree, source: ResolvedPath, destination: ResolvedPath): ResolvedPath {
  const { last } = destination;
  if (last?.kind !== InodeKind.DIRECTORY || source.depth === 0) return destination;
  const { name } = source;
  return new ResolvedPath([...destination.components, name], [...destination.dirs, last], tree.child(last, name));
}
