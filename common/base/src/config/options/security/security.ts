import { defineOption, defineOptionalOption } from '../../option.js';
import { booleanSetting, durationSetting, enumSetting, integerSetting, stringSetting } from '../../option-types.js';

/** Settings that secure a cluster. Clients and daemons read them. */
export const securityOptions = {
  authentication: defineOption({
    key: 'hadoop.security.authentication',
    type: enumSetting('simple', 'kerberos', 'token'),
    default: 'simple',
    variable: 'RFS_AUTHENTICATION',
    help:
      'Authentication method. simple: none. kerberos: a Kerberos ticket or a delegation token. token: a delegation ' +
      'token, which needs no KDC; set this value on daemons only, and keep simple on Hadoop clients.',
  }),
  tlsDirectory: defineOptionalOption({
    key: 'rfs.tls.directory',
    type: stringSetting(),
    variable: 'RFS_TLS_DIRECTORY',
    help:
      'A directory with ca.crt, tls.crt and tls.key: a certificate from a CA that only this cluster uses. The ' +
      'holder of such a certificate is a daemon or an administrator, and can act as any user. New files are loaded ' +
      'without a restart.',
  }),
};

/** Settings of namenodes for delegation tokens (DelegationTokenSecretManager). */
export const delegationTokenOptions = {
  tokensAlways: defineOption({
    key: 'dfs.namenode.delegation.token.always-use',
    type: booleanSetting(),
    default: 'false',
    help: 'Issues delegation tokens even in an insecure cluster, for testing programs that use them. It provides no security.',
  }),
  tokenKeyIntervalMs: defineOption({
    key: 'dfs.namenode.delegation.key.update-interval',
    type: durationSetting('ms', 1),
    default: '86400000',
    help: 'Interval at which the signing key for delegation tokens is rotated.',
  }),
  tokenRenewIntervalMs: defineOption({
    key: 'dfs.namenode.delegation.token.renew-interval',
    type: durationSetting('ms', 1),
    default: '86400000',
    help: 'How long a delegation token is valid after it was issued or renewed.',
  }),
  tokenMaxLifetimeMs: defineOption({
    key: 'dfs.namenode.delegation.token.max-lifetime',
    type: durationSetting('ms', 1),
    default: '604800000',
    help: 'Maximum lifetime of a delegation token, after which it cannot be renewed.',
  }),
  maxTokensPerUser: defineOption({
    key: 'rfs.namenode.delegation.token.max-per-user',
    type: integerSetting(1, 2 ** 31 - 1),
    default: '100000',
    help: 'Maximum number of delegation tokens per user. Raise it for a service that runs more jobs as one user.',
  }),
};
