import { AclScope, AclType } from '@rfs/protocol/attributes';
import { type Inode, InodeFlag } from '../inodes/inode.js';
import type { StoredAcl } from '../inodes/stored-acl.js';
import type { StringTable } from '../rows/string-table.js';
import { aclOf } from '../tree/attributes.js';
import type { InodeTree } from '../tree/tree.js';
import type { Access } from './access.js';
import { type AuthorizerCallInfo, UNKNOWN_AUTHORIZER_CALL_INFO } from './access-decisions.js';

/** The user who makes a call. The leader decides who is a superuser; for reads, the serving namenode does. */
export class Caller {
  readonly user: string;
  readonly groups: readonly string[];
  readonly superuser: boolean;
  /** False for users who count as superusers only because permissions are not checked. */
  readonly superuserByRight: boolean;
  readonly call: AuthorizerCallInfo;
  private userNumber = -1;
  private groupNumbers: number[] = [];
  private namesSeen = -1;

  constructor(
    user: string,
    groups: readonly string[],
    superuser: boolean,
    superuserByRight = superuser,
    call = UNKNOWN_AUTHORIZER_CALL_INFO,
  ) {
    this.user = user;
    this.groups = groups;
    this.superuser = superuser;
    this.superuserByRight = superuserByRight;
    this.call = call;
  }

  /** This caller with the facts of one call, which only an authorizer needs. */
  inCall(call: AuthorizerCallInfo): Caller {
    return new Caller(this.user, this.groups, this.superuser, this.superuserByRight, call);
  }

  /** This caller for a check that only filters a response. Its denials do not fail the call, and are not audited. */
  unaudited(): Caller {
    return this.call.observe === undefined ? this : this.inCall({ ...this.call, observe: undefined });
  }

  /** Refreshes the string table ids of the caller's user and groups, if names were added to the table. */
  private bind(names: StringTable): void {
    if (this.namesSeen === names.count) return;
    this.namesSeen = names.count;
    this.userNumber = names.find(this.user);
    this.groupNumbers = [];
    for (const group of this.groups) {
      const number = names.find(group);
      if (number >= 0) this.groupNumbers.push(number);
    }
  }

  owns(inode: Inode, names: StringTable): boolean {
    this.bind(names);
    return inode.owner === this.userNumber;
  }

  /**
   * FSPermissionChecker.hasPermission: without access entries, only the first class that matches decides. This method
   * ignores the authorizer, so code outside this directory calls `mayAccess`.
   */
  mayByMode(inode: Inode, access: Access, tree: InodeTree): boolean {
    this.bind(tree.names);
    const { mode } = inode;
    if ((inode.flags & InodeFlag.HAS_ACL) !== 0) {
      const acl = aclOf(tree, inode);
      if (acl.hasAccessEntries) return this.mayByAcl(inode, access, acl);
    }
    let bits = mode;
    if (inode.owner === this.userNumber) bits = mode >> 6;
    else if (this.groupNumbers.includes(inode.group)) bits = mode >> 3;
    return (bits & access) === access;
  }

  /**
   * FSPermissionChecker.hasAclPermission: if there is an entry for the user, only that one decides. For groups, one
   * entry that allows the access is enough. The group bits of the mode are the mask.
   */
  private mayByAcl(inode: Inode, access: Access, { entries }: StoredAcl): boolean {
    const { mode } = inode;
    if (inode.owner === this.userNumber) return ((mode >> 6) & access) === access;
    const mask = mode >> 3;
    let found = false;
    for (const entry of entries) {
      if (entry.scope === AclScope.DEFAULT) break;
      const allows = (entry.access & mask & access) === access;
      if (entry.type === AclType.USER) {
        if (entry.name === this.user) return allows;
      } else if (entry.name === '' ? this.groupNumbers.includes(inode.group) : this.groups.includes(entry.name)) {
        if (allows) return true;
        found = true;
      }
    }
    return !found && (mode & access) === access;
  }
}

/** Used for operations of the filesystem itself, which need no permissions. */
export const INTERNAL_CALLER = new Caller('', [], true);
