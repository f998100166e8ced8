import { type Config, userAndGroupOptions as options } from '@rfs/base/config';

/**
 * Defines who is a superuser (FSPermissionChecker): the user that runs the daemon and the members of the supergroup.
 */
export interface SuperuserRule {
  readonly owner: string;
  readonly supergroup: string;
  /** False means that the permissions of files are not checked (dfs.permissions.enabled). It makes nobody a superuser. */
  readonly permissionsEnabled: boolean;
}

/** @param owner the user that runs the daemon */
export function superuserRule(config: Config, owner: string): SuperuserRule {
  return {
    owner,
    supergroup: config.get(options.supergroup),
    permissionsEnabled: config.get(options.permissionsEnabled),
  };
}

export function isSuperuser(rule: SuperuserRule, user: string, groups: readonly string[]): boolean {
  return user === rule.owner || groups.includes(rule.supergroup);
}
