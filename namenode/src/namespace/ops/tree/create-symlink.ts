import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, CreateSymlinkCommand } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { skipFieldRangeChecks } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import type { Directory } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import { checkAncestorAccess } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import { checkQuota } from '../../quotas/quota.js';
import type { Refusal } from '../../refusal.js';
import { hasReservedPrefix, invalidPathRefusal, isValidPathName, splitPath } from '../../tree/path.js';
import { checkNewPathComponents, checkParentDirectory, makeAncestors, newInodeOwnerAndGroup } from './new-entries.js';

/** A link has all permissions, because the permissions of its target apply. */
const LINK_MODE = 0o777;

export const symlinkCommands = {
  [CommandKind.CREATE_SYMLINK]: defineCommand({
    codec: CreateSymlinkCommand,
    ranges: skipFieldRangeChecks,
    footprint: ({ path }) => inodeCommandFootprint(path),
    reply: SUCCESS_REPLY_CODEC,
    apply: createSymlink,
  }),
};

/** Creates a symbolic link. Its target does not have to exist (FSDirSymlinkOp.createSymlinkInt). */
function createSymlink(context: NamespaceOpContext, command: CreateSymlinkCommand): true | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot create symlink ', command.path) ?? checkNames(command);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE_LINK);
  if (isFailure(path)) return path;
  const missing = command.createParent === false ? checkParentDirectory(path) : undefined;
  if (missing !== undefined) return missing;
  if (path.last !== undefined || command.path.endsWith('/')) {
    const why = 'either because the filename is invalid or the file exists';
    return failure('IOException', `failed to create link ${path.text} ${why}`);
  }
  const denied =
    checkAncestorAccess(view.tree, caller, path, Access.WRITE) ??
    checkNewPathComponents(context, path) ??
    checkQuota(path.dirs.at(-1) as Directory, path.depth - path.dirs.length + 1, 0);
  if (denied !== undefined) return denied;

  const parent = makeAncestors(context, path, (path.dirs.at(-1) as Directory).mode);
  const { owner, group } = newInodeOwnerAndGroup(context, parent);
  view.makeSymlink(parent, path.name, LINK_MODE, owner, group, command.target);
  return true;
}

function checkNames({ path, target }: CreateSymlinkCommand): Refusal | undefined {
  if (!isValidPathName(path)) return invalidPathRefusal(`Invalid link name: ${path}`);
  if (target !== '' && !(target.startsWith('/') && hasReservedPrefix(splitPath(target)))) return undefined;
  return invalidPathRefusal(`Invalid target name: ${target}`);
}
