import { unreachable } from '@rfs/base/assert';
import { isFailure } from '@rfs/base/failure';
import { type AclEntry, AclScope, AclType, entriesOf, isMinimalAcl, wholeAcl } from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import { AclChange, ChangeAclCommand, CommandKind, type LoggedAclEntry } from '../../../generated/command.js';
import { putAcl } from '../../batch/attribute-rows.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { FeedFlag } from '../../change-feed/records.js';
import { command } from '../../commands/command.js';
import { attributeBytesOf, attributesAt } from '../../commands/footprint.js';
import { firstOf, range } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { type Inode, InodeKind, pathOf } from '../../inodes/inode.js';
import { splitAcl } from '../../permissions/acl.js';
import { type ChangedAcl, mergeAcl, removeFromAcl, replaceAcl } from '../../permissions/acl-changes.js';
import { checkOwner } from '../../permissions/permissions.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { MAX_NAME_LENGTH } from '../../rows/string-table.js';
import { aclOf } from '../../tree/attributes.js';

/** HDFS's texts for the changes that safe mode refuses. */
const ATTEMPTS: Readonly<Record<AclChange, string>> = {
  [AclChange.MODIFY]: 'Cannot modify ACL entries on ',
  [AclChange.REMOVE_ENTRIES]: 'Cannot remove ACL entries on ',
  [AclChange.REMOVE_DEFAULT]: 'Cannot remove default ACL entries on ',
  [AclChange.REMOVE]: 'Cannot remove ACL on ',
  [AclChange.REPLACE]: 'Cannot set ACL on ',
};

const scopeRange = range('scope of an ACL entry', 0, 1);
const typeRange = range('type of an ACL entry', 0, 3);
const accessRange = range('access of an ACL entry', 0, 7);
const nameRange = range('length of the name in an ACL entry', 0, MAX_NAME_LENGTH);

/** Checks the numbers and the names in the ACL entries of a command. */
export function aclRanges(entries: readonly LoggedAclEntry[]) {
  return firstOf(
    entries,
    ({ scope, type, access, name = '' }) =>
      scopeRange(scope) ?? typeRange(type) ?? accessRange(access) ?? nameRange(name.length),
  );
}

/** The `attributeBytes` of a command that adds these ACL entries. */
export function aclBytesOf(entries: readonly LoggedAclEntry[]): number {
  return entries.reduce((bytes, { name }) => bytes + attributeBytesOf(name), 0);
}

export const aclCommands = {
  [CommandKind.CHANGE_ACL]: command({
    codec: ChangeAclCommand,
    ranges: (c) => aclRanges(c.entries),
    footprint: ({ path, change, entries }) => ({
      ...attributesAt(path),
      attributeBytes: change === AclChange.REMOVE_ENTRIES ? 0 : aclBytesOf(entries),
    }),
    reply: SUCCESS,
    apply: changeAcl,
    alwaysChecksPermissions: true,
  }),
};

/** Changes the access control list of an inode. Only its owner may do this (FSDirAclOp). */
export function changeAcl(context: OpContext, command: ChangeAclCommand): true | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, ATTEMPTS[command.change], command.path);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathUse.CHANGE);
  if (isFailure(path)) return path;
  const denied = checkOwner(view.tree.names, caller, path);
  if (denied !== undefined) return denied;
  const inode = path.last as Inode;
  const stored = aclOf(view.tree, inode).entries;
  const requested = command.entries.map(entryOf);
  const changed = changedAcl(command.change, wholeAcl(inode.mode, stored), requested);
  const entries = isFailure(changed) ? changed : (checkKind(inode, changed) ?? changed);
  if (isFailure(entries)) {
    const reportedPath = command.change === AclChange.REPLACE ? command.path : path.text;
    return failure('AclException', `${entries.message} Path: ${reportedPath}`);
  }

  const split = splitAcl(entries);
  inode.mode = (inode.mode & ~0o777) | split.bits;
  putAcl(view, inode, split.stored);
  view.save(inode);
  view.feed.aclSet(inode, split.stored, command.change === AclChange.REMOVE ? FeedFlag.REMOVED : 0);
  return true;
}

const entryOf = ({ scope, type, access, name = '' }: LoggedAclEntry): AclEntry => ({ scope, type, access, name });

function changedAcl(change: AclChange, existing: readonly AclEntry[], requested: readonly AclEntry[]): ChangedAcl {
  switch (change) {
    case AclChange.MODIFY:
      return mergeAcl(existing, requested);
    case AclChange.REMOVE_ENTRIES:
      return removeFromAcl(existing, requested);
    case AclChange.REMOVE_DEFAULT:
      return entriesOf(existing, AclScope.ACCESS);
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
  const access = entriesOf(existing, AclScope.ACCESS);
  return isMinimalAcl(access) ? access : access.filter(({ type, name }) => name === '' && type !== AclType.MASK);
}

function checkKind(inode: Inode, entries: readonly AclEntry[]): Refusal | undefined {
  if (inode.kind === InodeKind.DIRECTORY || entries.at(-1)?.scope !== AclScope.DEFAULT) return undefined;
  return failure('AclException', `Invalid ACL: only directories may have a default ACL. Path: ${pathOf(inode)}`);
}
