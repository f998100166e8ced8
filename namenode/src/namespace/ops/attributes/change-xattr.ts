import { isFailure } from '@rfs/base/failure';
import {
  adminTableOf,
  LIFECYCLE_XATTR,
  PUBLIC_ATTRIBUTE,
  parseLifecycle,
  parseStorageSettings,
  parseTieringRule,
  RULE_XATTR,
  STORAGE_XATTR,
  xattrText,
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
import type { BatchView } from '../../batch/batch-view.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { attributeBytesOf, attributesAt } from '../../commands/footprint.js';
import { firstOf, range } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { type Inode, InodeKind, STICKY_BIT } from '../../inodes/inode.js';
import { LAZY_PERSIST_POLICY, storagePolicyByName } from '../../inodes/storage-policies.js';
import {
  isSameXAttr,
  MAX_XATTR_BYTES,
  MAX_XATTRS_BYTES,
  totalXAttrSize,
  UNREADABLE_BY_SUPERUSER,
  type XAttr,
  type XAttrId,
  XAttrNamespace,
  xattrSize,
} from '../../inodes/xattr.js';
import { Access } from '../../permissions/access.js';
import { checkAccess, checkOwner } from '../../permissions/permissions.js';
import { checkEitherVersion } from '../../permissions/readable-xattrs.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import { checkVisible } from '../../permissions/xattr-filter.js';
import type { Refusal } from '../../refusal.js';
import { xattrsOf } from '../../tree/attributes.js';
import { enabledEcPolicy } from '../../tree/ec-policies.js';
import { EDEK_XATTR, edekIn, ZONE_XATTR, zoneAt } from '../../tree/encryption.js';
import { type ResolvedPath, resolvedOf } from '../../tree/resolved-path.js';
import { checkNoTrial, checkTrialErasureCoding, checkTrialStoragePolicy } from '../../trial.js';
import { checkEdekXAttr, setZoneXAttr } from '../encryption/zones.js';
import { aclBytesOf, aclRanges, changeAcl } from './change-acl.js';

/** XAttrSetFlagProto */
export const SetFlag = { CREATE: 1, REPLACE: 2 } as const;

const NO_VALUE = new Uint8Array(0);

const namespaceRange = range('namespace of an extended attribute', 0, 4);
const batchNamespaceRange = range(
  'namespace of a batch of extended attributes',
  XAttrNamespace.USER,
  XAttrNamespace.USER,
);
const sizeRange = range('size of an extended attribute', 0, MAX_XATTR_BYTES);
const countRange = range('number of extended attributes', 0, 32);

/** Checks the number and the sizes of the attributes of one command. */
export function xattrRanges(xattrs: readonly UserXAttr[]) {
  return countRange(xattrs.length) ?? firstOf(xattrs, ({ name, value }) => sizeRange(xattrSize(name, value)));
}

/** All attributes that a command sets or removes. */
const changesOf = (command: SetXAttrCommand): UserXAttr[] => [command, ...(command.batch?.xattrs ?? [])];

export const xattrCommands = {
  [CommandKind.SET_XATTR]: command({
    codec: SetXAttrCommand,
    ranges: (c) =>
      (c.batch ? batchNamespaceRange : namespaceRange)(c.namespace) ??
      xattrRanges(changesOf(c)) ??
      aclRanges(c.batch?.acl ?? []),
    footprint: (c) => ({
      ...attributesAt(c.path),
      attributeBytes: changesOf(c).reduce(
        (sum, { name, value }) => sum + attributeBytesOf(name) + (value?.length ?? 0),
        aclBytesOf(c.batch?.acl ?? []),
      ),
      // A raw attribute can make its directory an encryption zone.
      whenShared: c.namespace === XAttrNamespace.RAW ? 'REFUSED' : undefined,
    }),
    reply: SUCCESS,
    apply: setXAttr,
  }),
  [CommandKind.REMOVE_XATTR]: command({
    codec: RemoveXAttrCommand,
    ranges: (c) => namespaceRange(c.namespace),
    footprint: ({ path }) => attributesAt(path),
    reply: SUCCESS,
    apply: removeXAttr,
  }),
};

/** Adds an extended attribute to an inode, or changes its value (FSDirXAttrOp.setXAttr). */
export function setXAttr(context: OpContext, command: SetXAttrCommand): true | Refusal {
  const { view, caller } = context;
  const { namespace, name, value } = command;
  const refusal =
    checkSafeMode(context, 'Cannot set XAttr on ', command.path) ?? checkVisible(caller, command.path, command, value);
  if (refusal !== undefined) return refusal;
  const inode = changeable(context, command.path, command);
  if (isFailure(inode)) return inode;
  if (isSameXAttr(command, ZONE_XATTR)) {
    return checkFlags(command, zoneAt(view.tree, inode) !== undefined) ?? setZoneXAttr(view, inode, value ?? NO_VALUE);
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
    (command.batch && checkEitherVersion(view.tree, caller, resolvedOf(inode), command.batch.ifVersion)) ??
    checkFlags(command, exists) ??
    checkCount(xattrs, command.limit) ??
    checkTotalSize(xattrs) ??
    firstOf(written, (each) => checkMeaning(view, inode, each));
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
function removeXAttr(context: OpContext, command: RemoveXAttrCommand): true | Refusal {
  const { view, caller } = context;
  const refusal =
    checkSafeMode(context, 'Cannot remove XAttr entry on ', command.path) ??
    checkVisible(caller, command.path, command);
  if (refusal !== undefined) return refusal;
  const inode = changeable(context, command.path, command);
  if (isFailure(inode)) return inode;
  if (isSameXAttr(command, ZONE_XATTR) && zoneAt(view.tree, inode) !== undefined) {
    return failure('IllegalArgumentException', 'The encryption zone xattr should never be deleted.');
  }
  const existing = xattrsOf(view.tree, inode);
  if (isSameXAttr(command, EDEK_XATTR) && edekIn(existing) !== undefined) {
    return failure('IllegalArgumentException', 'The key of an encrypted file cannot be deleted without the file.');
  }
  if (existing.length > 0 && xattrText(command) === UNREADABLE_BY_SUPERUSER) {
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
function changeable({ view, caller }: OpContext, path: string, xattr: XAttrId): Inode | Refusal {
  const resolved = resolvePath(view.tree, caller, path, PathUse.CHANGE);
  if (isFailure(resolved)) return resolved;
  const denied = xattr.namespace === XAttrNamespace.USER ? checkWriter(view.tree, caller, resolved) : undefined;
  const notOwner = isSameXAttr(xattr, LIFECYCLE_XATTR) ? checkLifecycleOwner(view.tree, caller, resolved) : undefined;
  return denied ?? notOwner ?? resolved.last ?? failure('FileNotFoundException', `cannot find ${resolved.text}`);
}

/**
 * Attributes in the user namespace can be changed by callers with write access; in a sticky directory, only by its
 * owner (checkXAttrChangeAccess).
 */
function checkWriter(tree: OpContext['view']['tree'], caller: OpContext['caller'], path: ResolvedPath) {
  const { last } = path;
  const sticky = last?.kind === InodeKind.DIRECTORY && (last.mode & STICKY_BIT) !== 0;
  return sticky ? checkOwner(tree.names, caller, path) : checkAccess(tree, caller, path, Access.WRITE);
}

/** Anybody can read a public S3 object without a signature, so only a user who may read an object may mark it. */
function checkMayMarkPublic({ view, caller }: OpContext, inode: Inode, written: readonly XAttr[]): Refusal | undefined {
  const isMarked = written.some(
    ({ namespace, name }) => namespace === XAttrNamespace.USER && name === PUBLIC_ATTRIBUTE,
  );
  return isMarked ? checkAccess(view.tree, caller, resolvedOf(inode), Access.READ) : undefined;
}

/**
 * Only the owner may change lifecycle rules, because the rules run as the owner. The check applies even while
 * permissions are disabled, because they may be enabled again.
 */
function checkLifecycleOwner(
  tree: OpContext['view']['tree'],
  caller: OpContext['caller'],
  { last, text }: ResolvedPath,
) {
  if (last === undefined || caller.superuserByRight || tree.names.text(last.owner) === caller.user) return undefined;
  return failure('AccessControlException', `Only the owner of ${text} and superusers may change its lifecycle rules`);
}

/** XAttrSetFlag.validate */
function checkFlags({ name, flags }: SetXAttrCommand, exists: boolean): Refusal | undefined {
  if ((flags & (SetFlag.CREATE | SetFlag.REPLACE)) === 0) {
    return failure('HadoopIllegalArgumentException', 'A flag must be specified.');
  }
  if ((flags & (exists ? SetFlag.REPLACE : SetFlag.CREATE)) !== 0) return undefined;
  const why = exists ? 'already exists. The REPLACE' : 'does not exist. The CREATE';
  return failure('IOException', `XAttr: ${name} ${why} flag must be specified.`);
}

/** Only attributes that users can see are counted (FSDirXAttrOp.isUserVisible). */
function checkCount(xattrs: readonly XAttr[], limit: number): Refusal | undefined {
  const seen = xattrs.filter(({ namespace }) => namespace <= XAttrNamespace.TRUSTED);
  if (seen.length <= limit) return undefined;
  return failure('IOException', `Cannot add additional XAttr to inode, would exceed limit of ${limit}`);
}

function checkTotalSize(xattrs: readonly XAttr[]): Refusal | undefined {
  if (totalXAttrSize(xattrs) <= MAX_XATTRS_BYTES) return undefined;
  return failure(
    'IOException',
    `Cannot add additional XAttr to inode, would exceed limit of ${MAX_XATTRS_BYTES} bytes`,
  );
}

/** Checks attributes that have a meaning for HDFS itself (FSDirXAttrOp.unprotectedSetXAttrs). */
function checkMeaning(view: BatchView, inode: Inode, xattr: XAttr): Refusal | undefined {
  if (isSameXAttr(xattr, EDEK_XATTR)) return checkEdekXAttr(view.tree, inode, xattr.value);
  if (adminTableOf(xattr) !== undefined) return checkAdminState(inode, xattr);
  if (isSameXAttr(xattr, RULE_XATTR)) return checkRule(view, inode, xattr.value);
  if (isSameXAttr(xattr, LIFECYCLE_XATTR)) return checkLifecycle(view, inode, xattr.value);
  if (isSameXAttr(xattr, STORAGE_XATTR)) return checkStorageSettings(view, xattr.value);
  if (xattrText(xattr) !== UNREADABLE_BY_SUPERUSER || inode.kind === InodeKind.FILE) return undefined;
  return failure('IOException', `Can only set '${UNREADABLE_BY_SUPERUSER}' on a file.`);
}

const illegal = (text: string): Refusal => failure('HadoopIllegalArgumentException', text);

function checkAdminState({ parent }: Inode, xattr: XAttr): Refusal | undefined {
  if (parent === null && adminTableOf(xattr)?.entriesIn([xattr]).size === 1) return undefined;
  return illegal(
    `${xattrText(xattr)} must be an attribute of / with a valid value. "rfs throttle" and the console set it.`,
  );
}

function checkStorageSettings({ writer }: BatchView, value: Uint8Array): Refusal | undefined {
  const settings = parseStorageSettings(value);
  if (settings === undefined) return illegal('Invalid storage settings. Set them with "rfs storage set".');
  const isPlain = (settings.compression ?? 'none') === 'none' && !settings.dedup;
  return isPlain ? undefined : checkNoTrial(writer, 'compressed or deduplicated replicas');
}

function checkLifecycle({ tree }: BatchView, inode: Inode, value: Uint8Array): Refusal | undefined {
  if (inode.kind !== InodeKind.DIRECTORY) return illegal('Only a directory can have lifecycle rules.');
  const lifecycle = parseLifecycle(value);
  if (lifecycle === undefined) return illegal('Invalid lifecycle rules. Set them with "rfs lifecycle -set".');
  const owner = tree.names.text(inode.owner);
  return lifecycle.owner === owner ? undefined : illegal(`The rules must act as ${owner}, who owns the directory.`);
}

function checkRule(view: BatchView, inode: Inode, value: Uint8Array): Refusal | undefined {
  if (inode.kind !== InodeKind.DIRECTORY) return illegal('Only a directory can have a tiering rule.');
  const rule = parseTieringRule(value);
  if (rule === undefined) return illegal('Invalid tiering rule. Set it with "rfs storagepolicies -setRule".');
  const { storagePolicy, ecPolicy } = rule;
  if (
    storagePolicy !== undefined &&
    (storagePolicyByName(storagePolicy)?.id ?? LAZY_PERSIST_POLICY) === LAZY_PERSIST_POLICY
  ) {
    return illegal(`Existing files cannot get a storage policy with the name ${storagePolicy}`);
  }
  const policy = ecPolicy === undefined ? undefined : enabledEcPolicy(view, ecPolicy);
  if (isFailure(policy)) return policy;
  const onTrial = policy === undefined ? undefined : checkTrialErasureCoding(view.writer);
  return onTrial ?? checkTrialStoragePolicy(view.writer, storagePolicyByName(storagePolicy ?? '')?.id ?? 0);
}
