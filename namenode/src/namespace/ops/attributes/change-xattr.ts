import { isFailure } from '@rfs/base/failure';
import {
  adminTableOfXAttr,
  formatXAttrName,
  LIFECYCLE_XATTR,
  parseLifecycle,
  parseStorageSettings,
  parseTieringRule,
  S3_PUBLIC_XATTR,
  STORAGE_SETTINGS_XATTR,
  TIERING_RULE_XATTR,
} from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import {
  AclChange,
  CommandKind,
  RemoveXAttrCommand,
  SetXAttrCommand,
  type UserXAttr,
} from '../../../generated/command.js';
import { putXAttrs } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { attributeRowOverheadBytes, inheritedAttributesCommandFootprint } from '../../commands/footprint.js';
import { createRangeCheck, findFirstRefusal } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type Inode, InodeKind, STICKY_BIT } from '../../inodes/inode.js';
import { LAZY_PERSIST_POLICY_ID, storagePolicyByName } from '../../inodes/storage-policies.js';
import {
  isSameXAttr,
  MAX_TOTAL_XATTR_BYTES,
  MAX_XATTR_BYTES,
  totalXAttrSize,
  UNREADABLE_BY_SUPERUSER,
  type XAttr,
  type XAttrId,
  XAttrNamespace,
  xattrSize,
} from '../../inodes/xattr.js';
import {
  checkNoMigrationTrial,
  checkRollbackSupportsEc,
  checkRollbackSupportsStoragePolicy,
} from '../../migration-trial.js';
import { Access } from '../../permissions/access.js';
import { checkAccess, checkOwner } from '../../permissions/permissions.js';
import { checkContentOrXAttrVersion } from '../../permissions/readable-xattrs.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import { checkXAttrVisible } from '../../permissions/xattr-filter.js';
import type { Refusal } from '../../refusal.js';
import { xattrsOf } from '../../tree/attributes.js';
import { enabledEcPolicy } from '../../tree/ec-policies.js';
import { EDEK_XATTR, findEdekInXAttrs, ZONE_XATTR, zoneRootedAt } from '../../tree/encryption.js';
import { type ResolvedPath, resolvedPathOf } from '../../tree/resolved-path.js';
import { checkEdekXAttr, setZoneXAttr } from '../encryption/zones.js';
import { changeAcl, checkAclEntryLimits, estimateAclRowBytes } from './change-acl.js';

/** XAttrSetFlagProto */
export const XAttrSetFlag = { CREATE: 1, REPLACE: 2 } as const;

const NO_VALUE = new Uint8Array(0);

const namespaceRange = createRangeCheck('namespace of an extended attribute', 0, 4);
const batchNamespaceRange = createRangeCheck(
  'namespace of a batch of extended attributes',
  XAttrNamespace.USER,
  XAttrNamespace.USER,
);
const sizeRange = createRangeCheck('size of an extended attribute', 0, MAX_XATTR_BYTES);
const countRange = createRangeCheck('number of extended attributes', 0, 32);

/** Checks the number and the sizes of the attributes of one command. */
export function checkXAttrLimits(xattrs: readonly UserXAttr[]) {
  return countRange(xattrs.length) ?? findFirstRefusal(xattrs, ({ name, value }) => sizeRange(xattrSize(name, value)));
}

/** All attributes that a command sets or removes. */
const changesOf = (command: SetXAttrCommand): UserXAttr[] => [command, ...(command.batch?.xattrs ?? [])];

export const xattrCommands = {
  [CommandKind.SET_XATTR]: defineCommand({
    codec: SetXAttrCommand,
    ranges: (c) =>
      (c.batch ? batchNamespaceRange : namespaceRange)(c.namespace) ??
      checkXAttrLimits(changesOf(c)) ??
      checkAclEntryLimits(c.batch?.acl ?? []),
    footprint: (c) => ({
      ...inheritedAttributesCommandFootprint(c.path),
      attributeBytes: changesOf(c).reduce(
        (sum, { name, value }) => sum + attributeRowOverheadBytes(name) + (value?.length ?? 0),
        estimateAclRowBytes(c.batch?.acl ?? []),
      ),
      // A raw attribute can make its directory an encryption zone.
      whenShared: c.namespace === XAttrNamespace.RAW ? 'REFUSED' : undefined,
    }),
    reply: SUCCESS_REPLY_CODEC,
    apply: setXAttr,
  }),
  [CommandKind.REMOVE_XATTR]: defineCommand({
    codec: RemoveXAttrCommand,
    ranges: (c) => namespaceRange(c.namespace),
    footprint: ({ path }) => inheritedAttributesCommandFootprint(path),
    reply: SUCCESS_REPLY_CODEC,
    apply: removeXAttr,
  }),
};

/** Adds an extended attribute to an inode, or changes its value (FSDirXAttrOp.setXAttr). */
export function setXAttr(context: NamespaceOpContext, command: SetXAttrCommand): true | Refusal {
  const { view, caller } = context;
  const { namespace, name, value } = command;
  const refusal =
    checkSafeMode(context, 'Cannot set XAttr on ', command.path) ??
    checkXAttrVisible(caller, command.path, command, value);
  if (refusal !== undefined) return refusal;
  const inode = changeable(context, command.path, command);
  if (isFailure(inode)) return inode;
  if (isSameXAttr(command, ZONE_XATTR)) {
    return (
      checkFlags(command, zoneRootedAt(view.tree, inode) !== undefined) ?? setZoneXAttr(view, inode, value ?? NO_VALUE)
    );
  }
  const existing = xattrsOf(view.tree, inode);
  const changes = new Map(command.batch?.xattrs.map((each) => [each.name, each.value])).set(name, value ?? NO_VALUE);
  const isChanged = (each: XAttr): boolean => each.namespace === namespace && changes.has(each.name);
  const written = [...changes].flatMap(([name, value]) => (value === undefined ? [] : [{ namespace, name, value }]));
  const removed = existing.filter((each) => isChanged(each) && changes.get(each.name) === undefined);
  const xattrs = [...written, ...existing.filter((each) => !isChanged(each))];
  const exists = existing.some((each) => isSameXAttr(each, command));
  const denied =
    checkMayMarkPublic(context, inode, written) ??
    (command.batch && checkContentOrXAttrVersion(view.tree, caller, resolvedPathOf(inode), command.batch.ifVersion)) ??
    checkFlags(command, exists) ??
    checkXAttrCount(xattrs, command.limit) ??
    checkTotalSize(xattrs) ??
    findFirstRefusal(written, (each) => checkMeaning(view, inode, each));
  if (denied !== undefined) return denied;
  const entries = command.batch?.acl ?? [];
  const aclChanged =
    entries.length === 0 || changeAcl(context, { path: command.path, change: AclChange.REPLACE, entries });
  if (aclChanged !== true) return aclChanged;
  putXAttrs(view, inode, xattrs);
  view.save(inode);
  for (const each of removed) view.feed.xattrSet(inode, { ...each, value: NO_VALUE }, true);
  for (const each of written) view.feed.xattrSet(inode, each, false);
  return true;
}

/** Removes an extended attribute (FSDirXAttrOp.removeXAttr). */
function removeXAttr(context: NamespaceOpContext, command: RemoveXAttrCommand): true | Refusal {
  const { view, caller } = context;
  const refusal =
    checkSafeMode(context, 'Cannot remove XAttr entry on ', command.path) ??
    checkXAttrVisible(caller, command.path, command);
  if (refusal !== undefined) return refusal;
  const inode = changeable(context, command.path, command);
  if (isFailure(inode)) return inode;
  if (isSameXAttr(command, ZONE_XATTR) && zoneRootedAt(view.tree, inode) !== undefined) {
    return failure('IllegalArgumentException', 'The encryption zone xattr should never be deleted.');
  }
  const existing = xattrsOf(view.tree, inode);
  if (isSameXAttr(command, EDEK_XATTR) && findEdekInXAttrs(existing) !== undefined) {
    return failure('IllegalArgumentException', 'The key of an encrypted file cannot be deleted without the file.');
  }
  if (existing.length > 0 && formatXAttrName(command) === UNREADABLE_BY_SUPERUSER) {
    return failure('AccessControlException', `The xattr '${UNREADABLE_BY_SUPERUSER}' can not be deleted.`);
  }
  const others = existing.filter((xattr) => !isSameXAttr(xattr, command));
  if (others.length === existing.length) {
    return failure('IOException', 'No matching attributes found for remove operation');
  }
  putXAttrs(view, inode, others);
  view.save(inode);
  view.feed.xattrSet(inode, { ...command, value: NO_VALUE }, true);
  return true;
}

/** The inode at the path, if the caller may change this attribute. */
function changeable({ view, caller }: NamespaceOpContext, path: string, xattr: XAttrId): Inode | Refusal {
  const resolved = resolvePath(view.tree, caller, path, PathResolutionMode.CHANGE);
  if (isFailure(resolved)) return resolved;
  const denied = xattr.namespace === XAttrNamespace.USER ? checkWriter(view.tree, caller, resolved) : undefined;
  const notOwner = isSameXAttr(xattr, LIFECYCLE_XATTR) ? checkLifecycleOwner(view.tree, caller, resolved) : undefined;
  return denied ?? notOwner ?? resolved.last ?? failure('FileNotFoundException', `cannot find ${resolved.text}`);
}

/**
 * Attributes in the user namespace can be changed by callers with write access; in a sticky directory, only by its
 * owner (checkXAttrChangeAccess).
 */
function checkWriter(
  tree: NamespaceOpContext['view']['tree'],
  caller: NamespaceOpContext['caller'],
  path: ResolvedPath,
) {
  const { last } = path;
  const sticky = last?.kind === InodeKind.DIRECTORY && (last.mode & STICKY_BIT) !== 0;
  return sticky ? checkOwner(tree.names, caller, path) : checkAccess(tree, caller, path, Access.WRITE);
}

/** Anybody can read a public S3 object without a signature, so only a user who may read an object may mark it. */
function checkMayMarkPublic(
  { view, caller }: NamespaceOpContext,
  inode: Inode,
  written: readonly XAttr[],
): Refusal | undefined {
  const isMarked = written.some(({ namespace, name }) => namespace === XAttrNamespace.USER && name === S3_PUBLIC_XATTR);
  return isMarked ? checkAccess(view.tree, caller, resolvedPathOf(inode), Access.READ) : undefined;
}

/**
 * Only the owner may change lifecycle rules, because the rules run as the owner. The check applies even while
 * permissions are disabled, because they may be enabled again.
 */
function checkLifecycleOwner(
  tree: NamespaceOpContext['view']['tree'],
  caller: NamespaceOpContext['caller'],
  { last, text }: ResolvedPath,
) {
  if (last === undefined || caller.superuserByRight || tree.names.text(last.owner) === caller.user) return undefined;
  return failure('AccessControlException', `Only the owner of ${text} and superusers may change its lifecycle rules`);
}

/** XAttrSetFlag.validate */
function checkFlags({ name, flags }: SetXAttrCommand, exists: boolean): Refusal | undefined {
  if ((flags & (XAttrSetFlag.CREATE | XAttrSetFlag.REPLACE)) === 0) {
    return failure('HadoopIllegalArgumentException', 'A flag must be specified.');
  }
  if ((flags & (exists ? XAttrSetFlag.REPLACE : XAttrSetFlag.CREATE)) !== 0) return undefined;
  const why = exists ? 'already exists. The REPLACE' : 'does not exist. The CREATE';
  return failure('IOException', `XAttr: ${name} ${why} flag must be specified.`);
}

/** Only attributes that users can see are counted (FSDirXAttrOp.isUserVisible). */
export function checkXAttrCount(xattrs: readonly XAttr[], limit: number): Refusal | undefined {
  const seen = xattrs.filter(({ namespace }) => namespace <= XAttrNamespace.TRUSTED);
  if (seen.length <= limit) return undefined;
  return failure('IOException', `Cannot add additional XAttr to inode, would exceed limit of ${limit}`);
}

function checkTotalSize(xattrs: readonly XAttr[]): Refusal | undefined {
  if (totalXAttrSize(xattrs) <= MAX_TOTAL_XATTR_BYTES) return undefined;
  return failure(
    'IOException',
    `Cannot add additional XAttr to inode, would exceed limit of ${MAX_TOTAL_XATTR_BYTES} bytes`,
  );
}

/** Checks attributes that have a meaning for HDFS itself (FSDirXAttrOp.unprotectedSetXAttrs). */
function checkMeaning(view: NamespaceBatchView, inode: Inode, xattr: XAttr): Refusal | undefined {
  if (isSameXAttr(xattr, EDEK_XATTR)) return checkEdekXAttr(view.tree, inode, xattr.value);
  if (adminTableOfXAttr(xattr) !== undefined) return checkAdminState(inode, xattr);
  if (isSameXAttr(xattr, TIERING_RULE_XATTR)) return checkRule(view, inode, xattr.value);
  if (isSameXAttr(xattr, LIFECYCLE_XATTR)) return checkLifecycle(view, inode, xattr.value);
  if (isSameXAttr(xattr, STORAGE_SETTINGS_XATTR)) return checkStorageSettings(view, xattr.value);
  if (formatXAttrName(xattr) !== UNREADABLE_BY_SUPERUSER || inode.kind === InodeKind.FILE) return undefined;
  return failure('IOException', `Can only set '${UNREADABLE_BY_SUPERUSER}' on a file.`);
}

const illegal = (text: string): Refusal => failure('HadoopIllegalArgumentException', text);

function checkAdminState({ parent }: Inode, xattr: XAttr): Refusal | undefined {
  if (parent === null && adminTableOfXAttr(xattr)?.entriesIn([xattr]).size === 1) return undefined;
  return illegal(
    `${formatXAttrName(xattr)} must be an attribute of / with a valid value. "rfs throttle" and the console set it.`,
  );
}

function checkStorageSettings({ writer }: NamespaceBatchView, value: Uint8Array): Refusal | undefined {
  const settings = parseStorageSettings(value);
  if (settings === undefined) return illegal('Invalid storage settings. Set them with "rfs storage set".');
  const isPlain = (settings.compression ?? 'none') === 'none' && !settings.dedup;
  return isPlain ? undefined : checkNoMigrationTrial(writer, 'compressed or deduplicated replicas');
}

function checkLifecycle({ tree }: NamespaceBatchView, inode: Inode, value: Uint8Array): Refusal | undefined {
  if (inode.kind !== InodeKind.DIRECTORY) return illegal('Only a directory can have lifecycle rules.');
  const lifecycle = parseLifecycle(value);
  if (lifecycle === undefined) return illegal('Invalid lifecycle rules. Set them with "rfs lifecycle -set".');
  const owner = tree.names.text(inode.owner);
  return lifecycle.owner === owner ? undefined : illegal(`The rules must act as ${owner}, who owns the directory.`);
}

function checkRule(view: NamespaceBatchView, inode: Inode, value: Uint8Array): Refusal | undefined {
  if (inode.kind !== InodeKind.DIRECTORY) return illegal('Only a directory can have a tiering rule.');
  const rule = parseTieringRule(value);
  if (rule === undefined) return illegal('Invalid tiering rule. Set it with "rfs storagepolicies -setRule".');
  const { storagePolicy, ecPolicy } = rule;
  if (
    storagePolicy !== undefined &&
    (storagePolicyByName(storagePolicy)?.id ?? LAZY_PERSIST_POLICY_ID) === LAZY_PERSIST_POLICY_ID
  ) {
    return illegal(`Existing files cannot get a storage policy with the name ${storagePolicy}`);
  }
  const policy = ecPolicy === undefined ? undefined : enabledEcPolicy(view, ecPolicy);
  if (isFailure(policy)) return policy;
  const onTrial = policy === undefined ? undefined : checkRollbackSupportsEc(view.writer);
  return onTrial ?? checkRollbackSupportsStoragePolicy(view.writer, storagePolicyByName(storagePolicy ?? '')?.id ?? 0);
}
