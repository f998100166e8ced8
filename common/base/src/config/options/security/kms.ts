import { isLoopback } from '../../../address/index.js';
import type { ConfigRule } from '../../config.js';
import { option, optional } from '../../option.js';
import { isSecure } from '../../secure.js';
import { boolean, choice, duration, integer, text } from '../../types.js';
import { httpSecurityRules, httpsOptions } from './http-security.js';
import { ldapIsComplete } from './ldap.js';
import { securityOptions } from './security.js';

/** The settings of `rfs kms`. */
export const kmsOptions = {
  kmsDirectory: optional({
    key: 'rfs.kms.dir',
    type: text(),
    flag: 'dir',
    help: 'Directory for the encrypted keys. If it is lost, all files in encryption zones become unreadable.',
  }),
  kmsSecretFile: optional({
    key: 'rfs.kms.secret.file',
    type: text(),
    flag: 'secret-file',
    help: 'The file with the master secret that encrypts the keys. It is created at the first start. Keep it on another disk.',
  }),
  kmsAclsFile: optional({
    key: 'rfs.kms.acls.file',
    type: text(),
    flag: 'acls',
    help: 'The ACLs, in the format of kms-acls.xml; by default that file in rfs.kms.dir. Changes take effect within seconds.',
  }),
  kmsAuditFile: optional({
    key: 'rfs.kms.audit.file',
    type: text(),
    help: 'The audit log; by default kms-audit.log in rfs.kms.dir.',
  }),
  kmsHost: option({
    key: 'hadoop.kms.http.host',
    type: text(),
    default: '0.0.0.0',
    flag: 'host',
    help: 'The address on which the KMS listens.',
  }),
  kmsPort: option({
    key: 'hadoop.kms.http.port',
    type: integer(0, 65_535),
    default: '9600',
    flag: 'port',
    help: 'The port of the KMS. It uses HTTPS unless dfs.http.policy is HTTP_ONLY.',
  }),
  kmsAuthentication: optional({
    key: 'hadoop.kms.authentication.type',
    type: choice('simple', 'kerberos', 'token'),
    help: 'The KMS follows hadoop.security.authentication, and refuses to start if this key contradicts it.',
  }),
  kmsAcceptsHdfsTokens: optional({
    key: 'rfs.kms.accept-hdfs-tokens',
    type: boolean(),
    help:
      "Whether the KMS accepts the namenode's delegation tokens; by default only without Kerberos. Anyone who can " +
      "obtain a user's token from the namenode can then use that user's keys.",
  }),
  kmsTokenRenewMs: option({
    key: 'hadoop.kms.authentication.delegation-token.renew-interval.sec',
    type: duration('s', 1),
    default: '86400',
    help: 'How long a delegation token of the KMS is valid after it was issued or renewed.',
  }),
  kmsTokenLifetimeMs: option({
    key: 'hadoop.kms.authentication.delegation-token.max-lifetime.sec',
    type: duration('s', 1),
    default: '604800',
    help: 'Maximum lifetime of a KMS delegation token, after which it cannot be renewed.',
  }),
};

const { kmsDirectory, kmsSecretFile, kmsHost } = kmsOptions;

/** Conditions that these settings must meet together. */
export const kmsRules: readonly ConfigRule[] = [
  ...httpSecurityRules,
  ldapIsComplete,
  {
    options: [kmsDirectory, kmsSecretFile],
    check: (config) =>
      config.get(kmsDirectory) !== undefined && config.get(kmsSecretFile) !== undefined
        ? undefined
        : 'the KMS needs a directory for its keys and a file for its master secret: specify --dir and --secret-file',
  },
  {
    options: [httpsOptions.httpPolicy, kmsHost, securityOptions.authentication],
    check: (config) =>
      isSecure(config) && config.get(httpsOptions.httpPolicy) === 'HTTP_ONLY' && !isLoopback(config.get(kmsHost))
        ? 'the keys of files would cross the network in plain text: set the policy to HTTPS_ONLY'
        : undefined,
  },
];
