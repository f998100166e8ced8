import { option, optional } from '../../option.js';
import { boolean, choice, duration, integer, text } from '../../types.js';

/** Settings that secure a cluster. Clients and daemons read them. */
export const securityOptions = {
  authentication: option({
    key: 'hadoop.security.authentication',
    type: choice('simple', 'kerberos', 'token'),
    default: 'simple',
    variable: 'RFS_AUTHENTICATION',
    help:
      'Authentication method. simple: none. kerberos: a Kerberos ticket or a delegation token. token: a delegation ' +
      'token, which needs no KDC; set this value on daemons only, and keep simple on Hadoop clients.',
  }),
  tlsDirectory: optional({
    key: 'rfs.tls.directory',
    type: text(),
    variable: 'RFS_TLS_DIRECTORY',
    help:
      'A directory with ca.crt, tls.crt and tls.key: a certificate from a CA that only this cluster uses. The ' +
      'holder of such a certificate is a daemon or an administrator, and can act as any user. New files are loaded ' +
      'without a restart.',
  }),
};

/** Settings of namenodes for delegation tokens (DelegationTokenSecretManager). */
export const tokenOptions = {
  tokensAlways: option({
    key: 'dfs.namenode.delegation.token.always-use',
    type: boolean(),
    default: 'false',
    help: 'Issues delegation tokens even in an insecure cluster, for testing programs that use them. It provides no security.',
  }),
  tokenKeyIntervalMs: option({
    key: 'dfs.namenode.delegation.key.update-interval',
    type: duration('ms', 1),
    default: '86400000',
    help: 'Interval at which the signing key for delegation tokens is rotated.',
  }),
  tokenRenewIntervalMs: option({
    key: 'dfs.namenode.delegation.token.renew-interval',
    type: duration('ms', 1),
    default: '86400000',
    help: 'How long a delegation token is valid after it was issued or renewed.',
  }),
  tokenMaxLifetimeMs: option({
    key: 'dfs.namenode.delegation.token.max-lifetime',
    type: duration('ms', 1),
    default: '604800000',
    help: 'Maximum lifetime of a delegation token, after which it cannot be renewed.',
  }),
  redirectTokenLifetimeMs: option({
    key: 'rfs.webhdfs.redirect-token.lifetime',
    type: duration('ms', 1),
    default: '1h',
    help: 'How long the token in a WebHDFS redirect is valid. A transfer that takes longer does not survive a failover.',
  }),
  maxTokensPerUser: option({
    key: 'rfs.namenode.delegation.token.max-per-user',
    type: integer(1, 2 ** 31 - 1),
    default: '100000',
    help: 'Maximum number of delegation tokens per user.',
  }),
};
