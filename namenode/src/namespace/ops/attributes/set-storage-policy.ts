import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, SetStoragePolicyCommand } from '../../../generated/command.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { attributesAt } from '../../commands/footprint.js';
import { storagePolicyRange } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { InodeKind } from '../../inodes/inode.js';
import { LAZY_PERSIST_POLICY } from '../../inodes/storage-policies.js';
import { FileUsage } from '../../inodes/usage.js';
import { Access } from '../../permissions/access.js';
import { checkAccess } from '../../permissions/permissions.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { checkTrialStoragePolicy } from '../../trial.js';

export const storagePolicyCommands = {
  [CommandKind.SET_STORAGE_POLICY]: command({
    codec: SetStoragePolicyCommand,
    ranges: (c) => storagePolicyRange(c.policyId),
    footprint: ({ path }) => attributesAt(path),
    reply: SUCCESS,
    apply: setStoragePolicy,
  }),
};

/** Sets the storage types for blocks at and below the path (FSDirAttrOp.unprotectedSetStoragePolicy). */
function setStoragePolicy(context: OpContext, command: SetStoragePolicyCommand): true | Refusal {
  const { view, caller } = context;
  const verb = command.policyId === 0 ? 'unset' : 'set';
  const refusal =
    checkSafeMode(context, `Cannot ${verb} storage policy for ${command.path}`) ??
    checkTrialStoragePolicy(view.writer, command.policyId);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathUse.CHANGE);
  if (isFailure(path)) return path;
  const denied = checkAccess(view.tree, caller, path, Access.WRITE);
  if (denied !== undefined) return denied;
  const inode = path.last;
  if (inode === undefined) return failure('FileNotFoundException', `File/Directory does not exist: ${path.text}`);
  if (inode.kind === InodeKind.SYMLINK) {
    return failure('FileNotFoundException', `${path.text} is not a file or directory`);
  }
  if (inode.kind === InodeKind.DIRECTORY) {
    view.setDirectoryPolicy(inode, command.policyId);
    view.feed.storagePolicySet(inode);
    return true;
  }
  const fixed = checkFilePolicy(inode.storagePolicy, command.policyId);
  if (fixed !== undefined) return fixed;
  const before = new FileUsage(inode);
  inode.storagePolicy = command.policyId;
  view.saveFileUsage(inode, before);
  view.feed.storagePolicySet(inode);
  return true;
}

/** A file can get LAZY_PERSIST only when it is created, and cannot change that policy later. */
function checkFilePolicy(before: number, after: number): Refusal | undefined {
  if (after === LAZY_PERSIST_POLICY) {
    return failure(
      'HadoopIllegalArgumentException',
      'Policy BlockStoragePolicy{LAZY_PERSIST:15, storageTypes=[RAM_DISK, DISK], creationFallbacks=[DISK], ' +
        'replicationFallbacks=[DISK]} cannot be set after file creation.',
    );
  }
  if (before === LAZY_PERSIST_POLICY) {
    const text = 'Existing policy LAZY_PERSIST cannot be changed after file creation.';
    return failure('HadoopIllegalArgumentException', text);
  }
  return undefined;
}
