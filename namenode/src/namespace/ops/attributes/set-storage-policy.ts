import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, SetStoragePolicyCommand } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inheritedAttributesCommandFootprint } from '../../commands/footprint.js';
import { checkStoragePolicyRange } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { InodeKind } from '../../inodes/inode.js';
import { LAZY_PERSIST_POLICY_ID } from '../../inodes/storage-policies.js';
import { FileQuotaUsage } from '../../inodes/usage.js';
import { checkRollbackSupportsStoragePolicy } from '../../migration-trial.js';
import { Access } from '../../permissions/access.js';
import { checkAccess } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';

export const storagePolicyCommands = {
  [CommandKind.SET_STORAGE_POLICY]: defineCommand({
    codec: SetStoragePolicyCommand,
    ranges: (c) => checkStoragePolicyRange(c.policyId),
    footprint: ({ path }) => inheritedAttributesCommandFootprint(path),
    reply: SUCCESS_REPLY_CODEC,
    apply: setStoragePolicy,
  }),
};

/** Sets the storage types for blocks at and below the path (FSDirAttrOp.unprotectedSetStoragePolicy). */
function setStoragePolicy(context: NamespaceOpContext, command: SetStoragePolicyCommand): true | Refusal {
  const { view, caller } = context;
  const verb = command.policyId === 0 ? 'unset' : 'set';
  const refusal =
    checkSafeMode(context, `Cannot ${verb} storage policy for ${command.path}`) ??
    checkRollbackSupportsStoragePolicy(view.writer, command.policyId);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE);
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
  const before = new FileQuotaUsage(inode);
  inode.storagePolicy = command.policyId;
  view.saveFileUsage(inode, before);
  view.feed.storagePolicySet(inode);
  return true;
}

/** A file can get LAZY_PERSIST only when it is created, and cannot change that policy later. */
function checkFilePolicy(before: number, after: number): Refusal | undefined {
  if (after === LAZY_PERSIST_POLICY_ID) {
    return failure(
      'HadoopIllegalArgumentException',
      'Policy BlockStoragePolicy{LAZY_PERSIST:15, storageTypes=[RAM_DISK, DISK], creationFallbacks=[DISK], ' +
        'replicationFallbacks=[DISK]} cannot be set after file creation.',
    );
  }
  if (before === LAZY_PERSIST_POLICY_ID) {
    const text = 'Existing policy LAZY_PERSIST cannot be changed after file creation.';
    return failure('HadoopIllegalArgumentException', text);
  }
  return undefined;
}
