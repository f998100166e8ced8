import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, CreateSymlinkCommand } from '../../../generated/command.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { entryAt } from '../../commands/footprint.js';
import { NO_RANGES } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import type { Directory } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import { checkAncestor } from '../../permissions/permissions.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import { checkQuota } from '../../quotas/quota.js';
import type { Refusal } from '../../refusal.js';
import { invalidPath, isReserved, isValidName, splitPath } from '../../tree/path.js';
import { checkNewEntries, checkParentDirectory, makeAncestors, ownersOf } from './new-entries.js';

/** A link has all permissions, because the permissions of its target apply. */
const LINK_MODE = 0o777;

export const symlinkCommands = {
  [CommandKind.CREATE_SYMLINK]: command({
    codec: CreateSymlinkCommand,
    ranges: NO_RANGES,
    footprint: ({ path }) => entryAt(path),
    reply: SUCCESS,
    apply: createSymlink,
  }),
};

/** Creates a symbolic link. Its target does not have to exist (FSDirSymlinkOp.createSymlinkInt). */
function createSymlink(context: OpContext, command: CreateSymlinkCommand): true | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot create symlink ', command.path) ?? checkNames(command);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathUse.CHANGE_LINK);
  if (isFailure(path)) return path;
  const missing = command.createParent === false ? checkParentDirectory(path) : undefined;
  if (missing !== undefined) return missing;
  if (path.last !== undefined || command.path.endsWith('/')) {
    const why = 'either because the filename is invalid or the file exists';
    return failure('IOException', `failed to create link ${path.text} ${why}`);
  }
  const denied =
    checkAncestor(view.tree, caller, path, Access.WRITE) ??
    checkNewEntries(context, path) ??
    checkQuota(path.dirs.at(-1) as Directory, path.depth - path.dirs.length + 1, 0);
  if (denied !== undefined) return denied;

  const parent = makeAncestors(context, path, (path.dirs.at(-1) as Directory).mode);
  const { owner, group } = ownersOf(context, parent);
  view.makeSymlink(parent, path.name, LINK_MODE, owner, group, command.target);
  return true;
}

function checkNames({ path, target }: CreateSymlinkCommand): Refusal | undefined {
  if (!isValidName(path)) return invalidPath(`Invalid link name: ${path}`);
  if (target !== '' && !(target.startsWith('/') && isReserved(splitPath(target)))) return undefined;
  return invalidPath(`Invalid target name: ${target}`);
}
