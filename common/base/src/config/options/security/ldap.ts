import type { ConfigRule } from '../../config.js';
import { defineOption, defineOptionalOption } from '../../option.js';
import {
  booleanSetting,
  enumSetting,
  integerSetting,
  listSetting,
  stringSetting,
  timeoutSetting,
} from '../../option-types.js';
import { credentialProviderOptions } from './credential-providers.js';

/** The value of hadoop.security.group.mapping for groups from LDAP. */
export const LDAP_GROUP_MAPPING_CLASS = 'org.apache.hadoop.security.LdapGroupsMapping';
const PREFIX = 'hadoop.security.group.mapping.ldap';

/** Settings for where the groups of users come from (LdapGroupsMapping). */
export const ldapOptions = {
  groupMapping: defineOption({
    key: 'hadoop.security.group.mapping',
    type: enumSetting(
      'org.apache.hadoop.security.JniBasedUnixGroupsMappingWithFallback',
      'org.apache.hadoop.security.JniBasedUnixGroupsMapping',
      'org.apache.hadoop.security.ShellBasedUnixGroupsMapping',
      LDAP_GROUP_MAPPING_CLASS,
    ),
    default: 'org.apache.hadoop.security.JniBasedUnixGroupsMappingWithFallback',
    help: "With LdapGroupsMapping, groups come from an LDAP server. Otherwise they come from the 'id' command.",
  }),
  ldapUrls: defineOptionalOption({
    key: `${PREFIX}.url`,
    type: listSetting(),
    help: 'The LDAP servers, as ldap://host:port or ldaps://host:port. If one fails, the next is tried.',
  }),
  ldapSsl: defineOption({
    key: `${PREFIX}.ssl`,
    type: booleanSetting(),
    default: 'false',
    help: 'Uses TLS also for URLs that begin with ldap://.',
  }),
  ldapTrustStore: defineOptionalOption({
    key: `${PREFIX}.ssl.truststore`,
    type: stringSetting(),
    help: 'The CAs of the LDAP servers, as PEM, JKS or PKCS12. If unset, the CAs of Node.js are trusted.',
  }),
  ldapTrustStorePasswordFile: defineOptionalOption({
    key: `${PREFIX}.ssl.truststore.password.file`,
    type: stringSetting(),
    help: 'A file with the password of the LDAP truststore. Only PKCS12 needs it.',
  }),
  ldapBindUser: defineOptionalOption({
    key: `${PREFIX}.bind.user`,
    type: stringSetting(),
    help: 'The distinguished name with which rfs binds. If unset, searches are anonymous.',
  }),
  ldapBindPassword: defineOptionalOption({
    key: `${PREFIX}.bind.password`,
    type: stringSetting(),
    help: 'The password of the bind user.',
  }),
  ldapBindPasswordAlias: defineOptionalOption({
    key: `${PREFIX}.bind.password.alias`,
    type: stringSetting(),
    help: "The alias of the bind user's password in the credential providers.",
  }),
  ldapBindPasswordFile: defineOptionalOption({
    key: `${PREFIX}.bind.password.file`,
    type: stringSetting(),
    help: 'A file with the password of the bind user. A new password is used without a restart.',
  }),
  ldapBase: defineOptionalOption({
    key: `${PREFIX}.base`,
    type: stringSetting(),
    help: 'The search base for users and groups.',
  }),
  ldapUserBase: defineOptionalOption({
    key: `${PREFIX}.userbase`,
    type: stringSetting(),
    help: 'The search base for users, if it differs from the common base.',
  }),
  ldapGroupBase: defineOptionalOption({
    key: `${PREFIX}.groupbase`,
    type: stringSetting(),
    help: 'The search base for groups, if it differs from the common base.',
  }),
  ldapUserFilter: defineOption({
    key: `${PREFIX}.search.filter.user`,
    type: stringSetting(),
    default: '(&(objectClass=user)(sAMAccountName={0}))',
    help: 'Finds the entry of a user. {0} stands for the name.',
  }),
  ldapGroupFilter: defineOption({
    key: `${PREFIX}.search.filter.group`,
    type: stringSetting(),
    default: '(objectClass=group)',
    help: 'The search filter for groups. If it contains posixGroup and the user filter contains posixAccount, RFC 2307 groups are used.',
  }),
  ldapGroupFilterArguments: defineOptionalOption({
    key: `${PREFIX}.group.search.filter.pattern`,
    type: listSetting(),
    help: 'Attributes of the user, or userDN, for {0}, {1} and so on in the filter for groups, which then is the whole filter.',
  }),
  ldapMemberAttribute: defineOption({
    key: `${PREFIX}.search.attr.member`,
    type: stringSetting(),
    default: 'member',
    help: 'The attribute of a group that lists its members.',
  }),
  ldapMemberOfAttribute: defineOptionalOption({
    key: `${PREFIX}.search.attr.memberof`,
    type: stringSetting(),
    help: 'The attribute of a user that lists their groups. It avoids a separate group search.',
  }),
  ldapGroupNameAttribute: defineOption({
    key: `${PREFIX}.search.attr.group.name`,
    type: stringSetting(),
    default: 'cn',
    help: "The attribute that holds a group's name.",
  }),
  ldapHierarchyLevels: defineOption({
    key: `${PREFIX}.search.group.hierarchy.levels`,
    type: integerSetting(0, 100),
    default: '0',
    help: 'Number of levels of nested groups to resolve.',
  }),
  ldapPosixUidAttribute: defineOption({
    key: `${PREFIX}.posix.attr.uid.name`,
    type: stringSetting(),
    default: 'uidNumber',
    help: 'The attribute of a posixAccount by which groups list it. For memberUid this is uid.',
  }),
  ldapPosixGidAttribute: defineOption({
    key: `${PREFIX}.posix.attr.gid.name`,
    type: stringSetting(),
    default: 'gidNumber',
    help: 'The attribute with the primary group of a posixAccount.',
  }),
  ldapConnectTimeoutMs: defineOption({
    key: `${PREFIX}.connection.timeout.ms`,
    type: timeoutSetting('ms'),
    default: '60000',
    help: 'Timeout for connecting to an LDAP server.',
  }),
  ldapReadTimeoutMs: defineOption({
    key: `${PREFIX}.read.timeout.ms`,
    type: timeoutSetting('ms'),
    default: '60000',
    help: 'Timeout for a response from an LDAP server.',
  }),
  ldapSearchTimeoutMs: defineOption({
    key: `${PREFIX}.directory.search.timeout`,
    type: integerSetting(0, 2 ** 31 - 1),
    default: '10000',
    help: 'The milliseconds that an LDAP server may spend on a search. 0 sets no limit.',
  }),
  ldapAttempts: defineOption({
    key: `${PREFIX}.num.attempts`,
    type: integerSetting(1, 100),
    default: '3',
    help: 'Number of attempts for a lookup. Every server is tried at least once.',
  }),
};

const { groupMapping, ldapUrls, ldapBindUser, ldapBindPassword, ldapBindPasswordFile } = ldapOptions;
/** If these were ignored, searches would be anonymous, and might find no groups. */
const OTHER_LOGINS = ['bind.users', 'ssl.keystore'].map((name) => `${PREFIX}.${name}`);

/** The LDAP mapping needs a server and a login method that rfs supports. */
export const ldapConfigRule: ConfigRule = {
  options: [groupMapping],
  check: (config) => {
    if (config.get(groupMapping) !== LDAP_GROUP_MAPPING_CLASS) return undefined;
    if (!config.get(ldapUrls)?.every((url) => /^ldaps?:\/\/[^/]+\/?$/i.test(url))) {
      return `set ${ldapUrls.key} to ldap://host:port or ldaps://host:port`;
    }
    const other = OTHER_LOGINS.find((key) => config.raw(key)?.trim());
    if (other !== undefined)
      return `rfs does not support ${other}; use ${ldapBindUser.key} and ${ldapBindPasswordFile.key}`;
    const hasPassword =
      config.get(ldapBindPassword) ??
      config.get(ldapBindPasswordFile) ??
      config.get(credentialProviderOptions.credentialProviders);
    return config.get(ldapBindUser) && !hasPassword ? `set ${ldapBindPasswordFile.key} too` : undefined;
  },
};
