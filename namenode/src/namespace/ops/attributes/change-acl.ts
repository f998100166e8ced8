import { unreachable } from '@rfs/base/assert';
import { isFailure } from '@rfs/base/failure';
import {
  type AclEntry,
  AclScope,
  AclType,
  aclEntriesInScope,
  aclFromModeAndEntries,
  isMinimalAcl,
} from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import { AclChange, ChangeAclCommand, CommandKind, type LoggedAclEntry } from '../../../generated/command.js';
import { putAcl } from '../../batch/attribute-rows.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { FeedEventFlag } from '../../change-feed/records.js';
import { defineCommand } from '../../commands/command.js';
import { attributeRowOverheadBytes, inheritedAttributesCommandFootprint } from '../../commands/footprint.js';
import { createRangeCheck, findFirstRefusal } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type Inode, InodeKind, pathOf } from '../../inodes/inode.js';
import { splitAclIntoModeAndEntries } from '../../permissions/acl.js';
import { type AclChangeResult, mergeAcl, removeFromAcl, replaceAcl } from '../../permissions/acl-changes.js';
import { checkOwner } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { MAX_PRINCIPAL_NAME_LENGTH } from '../../rows/string-table.js';
import { aclOf } from '../../tree/attributes.js';

/** HDFS's texts for the changes that safe mode refuses. */
const ATTEMPTS: Readonly<Record<AclChange, string>> = {
  [AclChange.MODIFY]: 'Cannot modify ACL entries on ',
  [AclChange.REMOVE_ENTRIES]: 'Cannot remove ACL entries on ',
  [AclChange.REMOVE_DEFAULT]: 'Cannot remove default ACL entries on ',
  [AclChange.REMOVE]: 'Cannot remove ACL on ',
  [AclChange.REPLACE]: 'Cannot set ACL on ',
};

const scopeRange = createRangeCheck('scope of an ACL entry', 0, 1);
const typeRange = createRangeCheck('type of an ACL entry', 0, 3);
const accessRange = createRangeCheck('access of an ACL entry', 0, 7);
const nameRange = createRangeCheck('length of the name in an ACL entry', 0, MAX_PRINCIPAL_NAME_LENGTH);

/** Checks the numbers and the names in the ACL entries of a command. */
export function checkAclEntryLimits(entries: readonly LoggedAclEntry[]) {
  return findFirstRefusal(
    entries,
    ({ scope, type, access, name = '' }) =>
      scopeRange(scope) ?? typeRange(type) ?? accessRange(access) ?? nameRange(name.length),
  );
}

/** The `attributeBytes` of a command that adds these ACL entries. */
export function estimateAclRowBytes(entries: readonly LoggedAclEntry[]): number {
  return entries.reduce((bytes, { name }) => bytes + attributeRowOverheadBytes(name), 0);
}

export const aclCommands = {
  [CommandKind.CHANGE_ACL]: defineCommand({
    codec: ChangeAclCommand,
    ranges: (c) => checkAclEntryLimits(c.entries),
    footprint: ({ path, change, entries }) => ({
      ...inheritedAttributesCommandFootprint(path),
      attributeBytes: change === AclChange.REMOVE_ENTRIES ? 0 : estimateAclRowBytes(entries),
    }),
    reply: SUCCESS_REPLY_CODEC,
    apply: changeAcl,
    alwaysChecksPermissions: true,
  }),
};

/** Changes the access control list of an inode. Only its owner may do this (FSDirAclOp). */
export function changeAcl(context: NamespaceOpContext, command: ChangeAclCommand): true | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, ATTEMPTS[command.change], command.path);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE);
  if (isFailure(path)) return path;
  const denied = checkOwner(view.tree.names, caller, path);
  if (denied !== undefined) return denied;
  const inode = path.last as Inode;
  const stored = aclOf(view.tree, inode).entries;
  const requested = command.entries.map(entryOf);
  const changed = changedAcl(command.change, aclFromModeAndEntries(inode.mode, stored), requested);
  const entries = isFailure(changed) ? changed : (checkKind(inode, changed) ?? changed);
  if (isFailure(entries)) {
    const reportedPath = command.change === AclChange.REPLACE ? command.path : path.text;
    return failure('AclException', `${entries.message} Path: ${reportedPath}`);
  }

  const split = splitAclIntoModeAndEntries(entries);
  inode.mode = (inode.mode & ~0o777) | split.bits;
  putAcl(view, inode, split.stored);
  view.save(inode);
  view.feed.aclSet(inode, split.stored, command.change === AclChange.REMOVE ? FeedEventFlag.REMOVED : 0);
  return true;
}

const entryOf = ({ scope, type, access, name = '' }: LoggedAclEntry): AclEntry => ({ scope, type, access, name });

function changedAcl(change: AclChange, existing: readonly AclEntry[], requested: readonly AclEntry[]): AclChangeResult {
  switch (change) {
    case AclChange.MODIFY:
      return mergeAcl(existing, requested);
    case AclChange.REMOVE_ENTRIES:
      return removeFromAcl(existing, requested);
    case AclChange.REMOVE_DEFAULT:
      return aclEntriesInScope(existing, AclScope.ACCESS);
    case AclChange.REMOVE:
      return withoutNames(existing);
    case AclChange.REPLACE:
      return requested.length === 0 ? withoutNames(existing) : replaceAcl(existing, requested);
    default:
      return unreachable(change);
  }
}

/** The base entries of an ACL: those of the owner, the group and others. */
function withoutNames(existing: readonly AclEntry[]): AclEntry[] {
  const access = aclEntriesInScope(existing, AclScope.ACCESS);
  return isMinimalAcl(access) ? access : access.filter(({ type, name }) => name === '' && type !== AclType.MASK);
}

function checkKind(inode: Inode, entries: readonly AclEntry[]): Refusal | undefined {
  if (inode.kind === InodeKind.DIRECTORY || entries.at(-1)?.scope !== AclScope.DEFAULT) return undefined;
  return failure('AclException', `Invalid ACL: only directories may have a default ACL. Path: ${pathOf(inode)}`);
}
