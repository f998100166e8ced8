import {
  clientConfigRules,
  clientOptions,
  datanodeConfigRules,
  datanodeOptions,
  httpSecurityOptions,
  httpSecurityRules,
  kmsConfigRules,
  kmsOptions,
  namenodeConfigRules,
  namenodeOptions,
  s3Options,
  userAndGroupOptions,
  webOptions,
} from '@rfs/base/config';
import type { Feature } from '../contract/index.js';
import { settingsOfFeatures } from '../contract/index.js';
import type { DaemonCommandSpec } from './configure.js';
import { namenodeConfigScope } from './namenode-scope.js';

/** A datanode is also a DFS client: for WebHDFS it reads and writes whole files. */
export const DATANODE_COMMAND_SPEC = {
  name: 'datanode',
  table: { ...clientOptions, ...datanodeOptions },
  rules: datanodeConfigRules,
  switches: {},
} satisfies DaemonCommandSpec;

/** The KMS shares the settings for logins, TLS, groups and the log with the namenodes, and is their client. */
export const KMS_COMMAND_SPEC = {
  name: 'kms',
  table: { ...clientOptions, ...httpSecurityOptions, ...userAndGroupOptions, ...webOptions, ...kmsOptions },
  rules: kmsConfigRules,
  switches: {},
} satisfies DaemonCommandSpec;

/** The S3 gateway is a client of the namenodes. Its admin port has their settings for logins and TLS. */
export const S3_COMMAND_SPEC = {
  name: 's3',
  table: { ...clientOptions, ...httpSecurityOptions, ...userAndGroupOptions, ...webOptions, ...s3Options },
  rules: [...clientConfigRules, ...httpSecurityRules],
  switches: {},
  epilogue: `Keys and tenants, each with its own --help:
  rfs s3 key create [USER] | list [USER] | revoke ACCESS_KEY
  rfs s3 tenant NAME`,
} satisfies DaemonCommandSpec;

/** The settings of a namenode with these features. It is also a client of its own file system, for `fsck -move`. */
export function namenodeSettings(features: readonly Feature[]) {
  return {
    table: { ...clientOptions, ...namenodeOptions, ...settingsOfFeatures(features) },
    rules: [...namenodeConfigRules, ...features.flatMap(({ rules = [] }) => rules)],
    scope: namenodeConfigScope,
  } satisfies Partial<DaemonCommandSpec>;
}
