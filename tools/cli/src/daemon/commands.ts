import {
  clientOptions,
  clientRules,
  datanodeOptions,
  datanodeRules,
  httpSecurityOptions,
  httpSecurityRules,
  kmsOptions,
  kmsRules,
  namenodeOptions,
  namenodeRules,
  s3Options,
  userOptions,
  webOptions,
} from '@rfs/base/config';
import type { Feature } from '../contract/index.js';
import { settingsOfFeatures } from '../contract/index.js';
import type { DaemonCommand } from './configure.js';
import { scopeOf } from './namenode-scope.js';

/** A datanode is also a DFS client: for WebHDFS it reads and writes whole files. */
export const DATANODE = {
  name: 'datanode',
  table: { ...clientOptions, ...datanodeOptions },
  rules: datanodeRules,
  switches: {},
} satisfies DaemonCommand;

/** The KMS shares the settings for logins, TLS, groups and the log with the namenodes, and is their client. */
export const KMS = {
  name: 'kms',
  table: { ...clientOptions, ...httpSecurityOptions, ...userOptions, ...webOptions, ...kmsOptions },
  rules: kmsRules,
  switches: {},
} satisfies DaemonCommand;

/** The S3 gateway is a client of the namenodes. Its admin port has their settings for logins and TLS. */
export const S3 = {
  name: 's3',
  table: { ...clientOptions, ...httpSecurityOptions, ...userOptions, ...webOptions, ...s3Options },
  rules: [...clientRules, ...httpSecurityRules],
  switches: {},
  epilogue: `Keys and tenants, each with its own --help:
  rfs s3 key create [USER] | list [USER] | revoke ACCESS_KEY
  rfs s3 tenant NAME`,
} satisfies DaemonCommand;

/** The settings of a namenode with these features. It is also a client of its own file system, for `fsck -move`. */
export function namenodeSettings(features: readonly Feature[]) {
  return {
    table: { ...clientOptions, ...namenodeOptions, ...settingsOfFeatures(features) },
    rules: [...namenodeRules, ...features.flatMap(({ rules = [] }) => rules)],
    scope: scopeOf,
  } satisfies Partial<DaemonCommand>;
}
