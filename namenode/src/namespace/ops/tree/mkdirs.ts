import { isFailure } from '@rfs/base/failure';
import { IMPLICIT_XATTR } from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, MkdirsCommand } from '../../../generated/command.js';
import { countDirectories } from '../../batch/ancestors.js';
import { putXAttrs } from '../../batch/attribute-rows.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { entryAt } from '../../commands/footprint.js';
import { NO_RANGES } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { type Directory, InodeKind } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import { checkAncestor } from '../../permissions/permissions.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import { checkNewInodes } from '../../quotas/quota.js';
import type { Refusal } from '../../refusal.js';
import { checkNewEntries, checkParentDirectory, makeAncestors, makeDirectory, ownersOf } from './new-entries.js';

export const mkdirsCommands = {
  [CommandKind.MKDIRS]: command({
    codec: MkdirsCommand,
    ranges: NO_RANGES,
    footprint: ({ path }) => entryAt(path),
    reply: SUCCESS,
    apply: mkdirs,
  }),
};

/**
 * Creates a directory and the missing ones above it. Returns true also when it already existed (FSDirMkdirOp.mkdirs).
 */
function mkdirs(context: OpContext, command: MkdirsCommand): true | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot create directory ', command.path);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathUse.CREATE);
  if (isFailure(path)) return path;
  if (path.last !== undefined) {
    if (path.last.kind === InodeKind.DIRECTORY) return true;
    return failure('FileAlreadyExistsException', `Path is not a directory: ${command.path}`);
  }
  const denied =
    checkAncestor(view.tree, caller, path, Access.WRITE) ??
    (command.createParent === false ? checkParentDirectory(path) : undefined) ??
    checkNewEntries(context, path) ??
    checkNewInodes(path.dirs.at(-1) as Directory, path.depth - path.dirs.length + 1);
  if (denied !== undefined) return denied;

  const { mode, unmaskedMode } = command;
  const parent = makeAncestors(context, path, mode, unmaskedMode);
  makeDirectory(context, parent, path.name, mode & 0o1777, unmaskedMode, ownersOf(context, parent));
  countDirectories(view, parent, path.name, 1);
  if (command.isImplicit) {
    const directory = view.tree.child(parent, path.name) as Directory;
    putXAttrs(view, directory, [IMPLICIT_XATTR]);
    view.save(directory);
    view.feed.xattrSet(directory, IMPLICIT_XATTR, false);
  }
  return true;
}
