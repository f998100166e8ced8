import { MAX_QUOTA } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, SetQuotaCommand } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { subtreeCommandFootprint } from '../../commands/footprint.js';
import { createRangeCheck } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type Directory, InodeKind } from '../../inodes/inode.js';
import { checkRollbackSupportsLayout, minLayoutForStorageType } from '../../migration-trial.js';
import type { Caller } from '../../permissions/caller.js';
import { checkSuperuser } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import type { NamespaceLimits } from '../../rows/limits.js';
import type { StringTable } from '../../rows/string-table.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';

/** -1 removes a quota. Above 2^53 not every number is exact, but a quota is always stored exactly as it is written. */
const quotaRange = createRangeCheck('quota', -1, MAX_QUOTA, 'IllegalArgumentException');
const typeRange = createRangeCheck('storage type', 0, 6);

export const quotaCommands = {
  [CommandKind.SET_QUOTA]: defineCommand({
    codec: SetQuotaCommand,
    ranges: (c) =>
      quotaRange(c.namespaceQuota ?? 0) ?? quotaRange(c.spaceQuotaBytes ?? 0) ?? typeRange(c.storageType ?? 0),
    footprint: ({ path }) => ({ ...subtreeCommandFootprint(path), whenShared: 'IF_UNDIVIDED' }),
    reply: SUCCESS_REPLY_CODEC,
    apply: setQuota,
  }),
};

/**
 * Limits the number of inodes, or the bytes (multiplied by the replicas), of a tree. A quota below the current usage is
 * allowed, and prevents growth (FSDirAttrOp.unprotectedSetQuota).
 */
function setQuota(context: NamespaceOpContext, command: SetQuotaCommand): true | Refusal {
  const { view, caller } = context;
  const refusal =
    checkMaySetQuota(view.limits, caller, command) ?? checkSafeMode(context, 'Cannot set quota on ', command.path);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE);
  if (isFailure(path)) return path;
  const denied = caller.superuserByRight ? undefined : checkParentOwner(view.tree.names, caller, path);
  if (denied !== undefined) return denied;
  const directory = path.last;
  if (directory === undefined) return failure('FileNotFoundException', `Directory does not exist: ${path.text}`);
  if (directory.kind !== InodeKind.DIRECTORY) {
    return failure('PathIsNotDirectoryException', `\`${path.text}': Is not a directory`);
  }
  const { namespaceQuota, spaceQuotaBytes, storageType = 0 } = command;
  const onTrial = checkRollbackSupportsLayout(
    view.writer,
    minLayoutForStorageType(storageType),
    'a quota for this storage type',
  );
  if (onTrial !== undefined) return onTrial;
  if (namespaceQuota !== undefined) directory.namespaceQuota = quotaOf(namespaceQuota);
  if (spaceQuotaBytes !== undefined) {
    if (storageType !== 0) setTypeQuota(directory, storageType, quotaOf(spaceQuotaBytes));
    else directory.spaceQuota = quotaOf(spaceQuotaBytes);
  }
  view.save(directory);
  const ofType = directory.typeQuotas.find(({ type }) => type === storageType)?.bytes ?? -1;
  view.feed.quotaSet(directory, storageType === 0 ? directory.spaceQuota : ofType, storageType);
  return true;
}

/** Checks whether the caller may set quotas at all. This check precedes the range checks. */
export function checkMaySetQuota(
  limits: NamespaceLimits,
  caller: Caller,
  command: SetQuotaCommand,
): Refusal | undefined {
  return limits.ownersSetQuota ? undefined : checkSuperuser(caller, operationOf(command));
}

/** HDFS's name of the operation in refusals (FSNamesystem.getQuotaCommand). */
function operationOf({ namespaceQuota, spaceQuotaBytes }: SetQuotaCommand): string {
  if (spaceQuotaBytes === undefined) return namespaceQuota === -1 ? 'clearQuota' : 'setQuota';
  return namespaceQuota === undefined && spaceQuotaBytes === -1 ? 'clearSpaceQuota' : 'setSpaceQuota';
}

/**
 * If the configuration allows it, the owner of a directory may set quotas on the directories in it
 * (FSDirAttrOp.setQuota).
 */
function checkParentOwner(names: StringTable, caller: Caller, path: ResolvedPath): Refusal | undefined {
  const { parent } = path;
  if (parent === undefined && path.depth > 0) {
    return failure('FileNotFoundException', `Directory/File does not exist ${path.parentText}`);
  }
  if (parent !== undefined && caller.owns(parent, names)) return undefined;
  const text = `Access denied for user ${caller.user}. Superuser or owner of parent directory privilege is required`;
  return failure('AccessControlException', text);
}

function setTypeQuota(directory: Directory, type: number, bytes: number): void {
  const others = directory.typeQuotas.filter((quota) => quota.type !== type);
  const quotas = bytes < 0 ? others : [...others, { type, bytes }];
  directory.typeQuotas = quotas.sort((a, b) => a.type - b.type);
}

/** Rounds up the one quota value whose row encoding equals that of the next higher value. */
function quotaOf(requested: number): number {
  return requested === Number.MAX_SAFE_INTEGER ? requested + 1 : requested;
}
