import type { ConfigRule } from '../../config.js';
import { option, optional } from '../../option.js';
import { boolean, choice, integer, list, text, timeout } from '../../types.js';

/** The value of hadoop.security.group.mapping for groups from LDAP. */
export const LDAP_MAPPING = 'org.apache.hadoop.security.LdapGroupsMapping';
const PREFIX = 'hadoop.security.group.mapping.ldap';

/** Settings for where the groups of users come from (LdapGroupsMapping). */
export const ldapOptions = {
  groupMapping: option({
    key: 'hadoop.security.group.mapping',
    type: choice(
      'org.apache.hadoop.security.JniBasedUnixGroupsMappingWithFallback',
      'org.apache.hadoop.security.JniBasedUnixGroupsMapping',
      'org.apache.hadoop.security.ShellBasedUnixGroupsMapping',
      LDAP_MAPPING,
    ),
    default: 'org.apache.hadoop.security.JniBasedUnixGroupsMappingWithFallback',
    help: "With LdapGroupsMapping, groups come from an LDAP server. Otherwise they come from the 'id' command.",
  }),
  ldapUrls: optional({
    key: `${PREFIX}.url`,
    type: list(),
    help: 'The LDAP servers, as ldap://host:port or ldaps://host:port. If one fails, the next is tried.',
  }),
  ldapSsl: option({
    key: `${PREFIX}.ssl`,
    type: boolean(),
    default: 'false',
    help: 'Uses TLS also for URLs that begin with ldap://.',
  }),
  ldapTrustStore: optional({
    key: `${PREFIX}.ssl.truststore`,
    type: text(),
    help: 'The CAs of the LDAP servers, as PEM, JKS or PKCS12. If unset, the CAs of Node.js are trusted.',
  }),
  ldapTrustStorePasswordFile: optional({
    key: `${PREFIX}.ssl.truststore.password.file`,
    type: text(),
    help: 'A file with the password of the LDAP truststore. Only PKCS12 needs it.',
  }),
  ldapBindUser: optional({
    key: `${PREFIX}.bind.user`,
    type: text(),
    help: 'The distinguished name with which rfs binds. If unset, searches are anonymous.',
  }),
  ldapBindPassword: optional({ key: `${PREFIX}.bind.password`, type: text(), help: 'The password of the bind user.' }),
  ldapBindPasswordFile: optional({
    key: `${PREFIX}.bind.password.file`,
    type: text(),
    help: 'A file with the password of the bind user. A new password is used without a restart.',
  }),
  ldapBase: optional({ key: `${PREFIX}.base`, type: text(), help: 'The search base for users and groups.' }),
  ldapUserBase: optional({
    key: `${PREFIX}.userbase`,
    type: text(),
    help: 'The search base for users, if it differs from the common base.',
  }),
  ldapGroupBase: optional({
    key: `${PREFIX}.groupbase`,
    type: text(),
    help: 'The search base for groups, if it differs from the common base.',
  }),
  ldapUserFilter: option({
    key: `${PREFIX}.search.filter.user`,
    type: text(),
    default: '(&(objectClass=user)(sAMAccountName={0}))',
    help: 'Finds the entry of a user. {0} stands for the name.',
  }),
  ldapGroupFilter: option({
    key: `${PREFIX}.search.filter.group`,
    type: text(),
    default: '(objectClass=group)',
    help: 'The search filter for groups. If it contains posixGroup and the user filter contains posixAccount, RFC 2307 groups are used.',
  }),
  ldapGroupFilterArguments: optional({
    key: `${PREFIX}.group.search.filter.pattern`,
    type: list(),
    help: 'Attributes of the user, or userDN, for {0}, {1} and so on in the filter for groups, which then is the whole filter.',
  }),
  ldapMemberAttribute: option({
    key: `${PREFIX}.search.attr.member`,
    type: text(),
    default: 'member',
    help: 'The attribute of a group that lists its members.',
  }),
  ldapMemberOfAttribute: optional({
    key: `${PREFIX}.search.attr.memberof`,
    type: text(),
    help: 'The attribute of a user that lists their groups. It avoids a separate group search.',
  }),
  ldapGroupNameAttribute: option({
    key: `${PREFIX}.search.attr.group.name`,
    type: text(),
    default: 'cn',
    help: "The attribute that holds a group's name.",
  }),
  ldapHierarchyLevels: option({
    key: `${PREFIX}.search.group.hierarchy.levels`,
    type: integer(0, 100),
    default: '0',
    help: 'Number of levels of nested groups to resolve.',
  }),
  ldapPosixUidAttribute: option({
    key: `${PREFIX}.posix.attr.uid.name`,
    type: text(),
    default: 'uidNumber',
    help: 'The attribute of a posixAccount by which groups list it. For memberUid this is uid.',
  }),
  ldapPosixGidAttribute: option({
    key: `${PREFIX}.posix.attr.gid.name`,
    type: text(),
    default: 'gidNumber',
    help: 'The attribute with the primary group of a posixAccount.',
  }),
  ldapConnectTimeoutMs: option({
    key: `${PREFIX}.connection.timeout.ms`,
    type: timeout('ms'),
    default: '60000',
    help: 'Timeout for connecting to an LDAP server.',
  }),
  ldapReadTimeoutMs: option({
    key: `${PREFIX}.read.timeout.ms`,
    type: timeout('ms'),
    default: '60000',
    help: 'Timeout for a response from an LDAP server.',
  }),
  ldapAttempts: option({
    key: `${PREFIX}.num.attempts`,
    type: integer(1, 100),
    default: '3',
    help: 'Number of attempts for a lookup. Every server is tried at least once.',
  }),
};

const { groupMapping, ldapUrls, ldapBindUser, ldapBindPassword, ldapBindPasswordFile } = ldapOptions;
/** If these were ignored, searches would be anonymous, and might find no groups. */
const OTHER_LOGINS = ['bind.users', 'bind.password.alias', 'ssl.keystore'].map((name) => `${PREFIX}.${name}`);

/** The LDAP mapping needs a server and a login method that rfs supports. */
export const ldapIsComplete: ConfigRule = {
  options: [groupMapping],
  check: (config) => {
    if (config.get(groupMapping) !== LDAP_MAPPING) return undefined;
    if (!config.get(ldapUrls)?.every((url) => /^ldaps?:\/\/[^/]+\/?$/i.test(url))) {
      return `set ${ldapUrls.key} to ldap://host:port or ldaps://host:port`;
    }
    const other = OTHER_LOGINS.find((key) => config.raw(key)?.trim());
    if (other !== undefined)
      return `rfs does not support ${other}; use ${ldapBindUser.key} and ${ldapBindPasswordFile.key}`;
    const hasPassword = config.get(ldapBindPassword) ?? config.get(ldapBindPasswordFile);
    return config.get(ldapBindUser) && !hasPassword ? `set ${ldapBindPasswordFile.key} too` : undefined;
  },
};
