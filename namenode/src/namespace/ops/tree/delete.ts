import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, DeleteCommand } from '../../../generated/command.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { subtreeAt } from '../../commands/footprint.js';
import { NO_RANGES } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { type Inode, InodeKind } from '../../inodes/inode.js';
import { checkParentForRemoval } from '../../permissions/permissions.js';
import { checkProtected } from '../../permissions/protected.js';
import { checkEitherVersion } from '../../permissions/readable-xattrs.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { checkUnchanged } from '../../tree/content-version.js';
import { invalidPath, isExactReserved, isReservedText, splitPath } from '../../tree/path.js';
import { checkNoSnapshots } from '../../tree/snapshottable.js';
import { purgeNow } from './purge.js';
import { checkSubtreeRemoval } from './removal.js';
import { deleteInode } from './retention.js';

export const deleteCommands = {
  [CommandKind.DELETE]: command({
    codec: DeleteCommand,
    ranges: NO_RANGES,
    footprint: ({ path }) => ({ ...subtreeAt(path), unlinks: true }),
    reply: SUCCESS,
    apply: remove,
  }),
};

/** Deletes a file or a tree. Returns false when it does not exist, or when it is the root (FSDirDeleteOp.delete). */
function remove(context: OpContext, command: DeleteCommand): boolean | Refusal {
  const { view, caller } = context;
  const last = planRemoval(context, command);
  if (last === false || isFailure(last)) return last;
  view.feed.deleted(last);
  deleteInode(view, last, { user: caller.user, isReplaced: false });
  purgeNow(context, last.id);
  return true;
}

/** Runs all checks of a delete. Returns the inode to remove. */
export function planRemoval(context: OpContext, command: DeleteCommand): Inode | false | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot delete ', command.path);
  if (refusal !== undefined) return refusal;
  if (isReservedText(command.path) && isExactReserved(splitPath(command.path))) return invalidPath(command.path);
  const path = resolvePath(view.tree, caller, command.path, PathUse.CHANGE_LINK);
  if (isFailure(path)) return path;
  const { last } = path;
  const denied =
    checkParentForRemoval(view.tree, caller, path) ??
    checkSubtreeRemoval(context, last, path.text, command.subtreeCheck) ??
    checkEitherVersion(view.tree, caller, path, command.ifVersion) ??
    checkUnchanged(view.tree, path, command.ifUnchanged);
  if (denied !== undefined) return denied;
  if (last?.kind === InodeKind.DIRECTORY && last.childCount > 0 && !command.recursive) {
    return failure('PathIsNotEmptyDirectoryException', `\`${path.text} is non empty': Directory is not empty`);
  }
  const kept = checkProtected(view, path);
  if (kept !== undefined) return kept;
  if (last === undefined || path.depth === 0) return false;
  return checkNoSnapshots(view.tree, last) ?? last;
}
