import { splitAccessList } from '@rfs/base/text';

/**
 * A list of users and groups in Hadoop's format (AccessControlList): users, then a space, then groups. Names are
 * separated by commas. An asterisk means everybody.
 */
export class UserGroupAccessList {
  readonly allowsEveryone: boolean;
  private readonly users: readonly string[];
  private readonly groups: readonly string[];

  constructor(text: string) {
    const { users, groups, isEveryone } = splitAccessList(text);
    this.users = users;
    this.groups = groups;
    this.allowsEveryone = isEveryone;
  }

  /** @param realUser the proxy user who acts as `user`. `~hive` names all users for whom hive acts */
  names(user: string, realUser?: string): boolean {
    const { allowsEveryone, users } = this;
    return allowsEveryone || users.includes(user) || (realUser !== undefined && users.includes(`~${realUser}`));
  }

  get hasGroups(): boolean {
    return this.groups.length > 0;
  }

  hasGroupOf(groups: readonly string[]): boolean {
    return groups.some((group) => this.groups.includes(group));
  }
}
