import { option, optional } from '../../option.js';
import { boolean, duration, list, machines, text } from '../../types.js';
import { serviceAclOptions } from './kerberos.js';
import { ldapOptions } from './ldap.js';

/**
 * Settings for the groups of users, their permissions, and who may act for others (Groups, ProxyUsers,
 * DefaultImpersonationProvider).
 */
export const userOptions = {
  ...serviceAclOptions,
  ...ldapOptions,
  permissionsEnabled: option({
    key: 'dfs.permissions.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether file permissions are checked. Administrative operations always require a superuser.',
  }),
  supergroup: option({
    key: 'dfs.permissions.superusergroup',
    type: text(),
    default: 'supergroup',
    help: 'The group of superusers. The user that runs the daemon is also a superuser.',
  }),
  staticGroups: option({
    key: 'hadoop.user.group.static.mapping.overrides',
    type: text(),
    default: 'dr.who=;',
    help: "Static user-to-group mappings that override the operating system's: user=group,group;user=...",
  }),
  groupsCacheMs: option({
    key: 'hadoop.security.groups.cache.secs',
    type: duration('s'),
    default: '300',
    help: "How long a user's groups are cached.",
  }),
  proxyUserHosts: optional({
    key: 'hadoop.proxyuser.<user>.hosts',
    type: machines(),
    help: 'Hosts from which this proxy user can impersonate others. By default none; a single * means all hosts.',
  }),
  proxyUserUsers: optional({
    key: 'hadoop.proxyuser.<user>.users',
    type: list(),
    help: 'Users that this proxy user can impersonate. A single * means all users.',
  }),
  proxyUserGroups: optional({
    key: 'hadoop.proxyuser.<user>.groups',
    type: list(),
    help: 'Groups whose members this proxy user can impersonate. A single * means all groups.',
  }),
};
