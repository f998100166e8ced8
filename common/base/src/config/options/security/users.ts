import { defineOption, defineOptionalOption } from '../../option.js';
import { booleanSetting, durationSetting, listSetting, machineListSetting, stringSetting } from '../../option-types.js';
import { serviceAclOptions } from './kerberos.js';
import { ldapOptions } from './ldap.js';

/**
 * Settings for the groups of users, their permissions, and who may act for others (Groups, ProxyUsers,
 * DefaultImpersonationProvider).
 */
export const userAndGroupOptions = {
  ...serviceAclOptions,
  ...ldapOptions,
  permissionsEnabled: defineOption({
    key: 'dfs.permissions.enabled',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether file permissions are checked. Administrative operations always require a superuser.',
  }),
  supergroup: defineOption({
    key: 'dfs.permissions.superusergroup',
    type: stringSetting(),
    default: 'supergroup',
    help: 'The group of superusers. The user that runs the daemon is also a superuser.',
  }),
  staticGroups: defineOption({
    key: 'hadoop.user.group.static.mapping.overrides',
    type: stringSetting(),
    default: 'dr.who=;',
    help: "Static user-to-group mappings that override the operating system's: user=group,group;user=...",
  }),
  groupsCacheMs: defineOption({
    key: 'hadoop.security.groups.cache.secs',
    type: durationSetting('s'),
    default: '300',
    help: "How long a user's groups are cached.",
  }),
  proxyUserHosts: defineOptionalOption({
    key: 'hadoop.proxyuser.<user>.hosts',
    type: machineListSetting(),
    help: 'Hosts from which this proxy user can impersonate others. By default none; a single * means all hosts.',
  }),
  proxyUserUsers: defineOptionalOption({
    key: 'hadoop.proxyuser.<user>.users',
    type: listSetting(),
    help: 'Users that this proxy user can impersonate. A single * means all users.',
  }),
  proxyUserGroups: defineOptionalOption({
    key: 'hadoop.proxyuser.<user>.groups',
    type: listSetting(),
    help: 'Groups whose members this proxy user can impersonate. A single * means all groups.',
  }),
};
