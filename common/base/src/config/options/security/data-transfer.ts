import type { ConfigRule } from '../../config.js';
import { defineOption, defineOptionalOption } from '../../option.js';
import { booleanSetting, durationSetting, enumSetting, saslQopSetting } from '../../option-types.js';
import { isSecure } from '../../secure.js';

/** Datanodes get every key that a valid token can have. */
const MAX_BLOCK_KEYS = 1000;

/** Settings that protect the data port. Clients and daemons read them. */
export const transferProtectionOptions = {
  dataTransferProtection: defineOptionalOption({
    key: 'dfs.data.transfer.protection',
    type: saslQopSetting(),
    help:
      'Enables SASL with block tokens on the data port. authentication: authentication only. integrity: data is ' +
      'also signed. privacy: data is also encrypted. The strongest level that both sides list is used.',
  }),
  encryptDataTransfer: defineOption({
    key: 'dfs.encrypt.data.transfer',
    type: booleanSetting(),
    default: 'false',
    help:
      'Encrypts all connections to the data port, regardless of dfs.data.transfer.protection. Clients get this ' +
      'setting from the namenode. A client that sets it refuses to use a cluster that does not.',
  }),
  blockTokenProtobuf: defineOption({
    key: 'dfs.block.access.token.protobuf.enable',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether new block tokens use the protobuf format, which Hadoop 2 cannot read. Datanodes accept both formats.',
  }),
  blockTokenFields: defineOption({
    key: 'rfs.block.access.token.fields',
    type: enumSetting('all', 'hadoop-2', 'hadoop-3'),
    default: 'all',
    help:
      'Limits new block tokens to the fields that old Apache datanodes know. hadoop-2: for versions before 2.10. ' +
      'hadoop-3: for 3.0 to 3.1.3, 3.2.0 and 3.2.1. Such tokens allow as much as those of Apache HDFS, and cannot be revoked.',
  }),
};

/** Settings of namenodes and datanodes for block tokens and the ciphers of the data port. */
export const dataPortSecurityOptions = {
  blockTokens: defineOption({
    key: 'dfs.block.access.token.enable',
    type: booleanSetting(),
    default: 'false',
    help:
      'Whether datanodes require a block token from a namenode for access to a block. Datanodes get this setting ' +
      'from their namenodes. A datanode that sets it rejects namenodes that do not.',
  }),
  blockKeyIntervalMs: defineOption({
    key: 'dfs.block.access.key.update.interval',
    type: durationSetting('m', 1000),
    default: '600',
    help: 'Interval at which the signing key for block tokens is rotated. It must be the same on all namenodes.',
  }),
  blockTokenLifetimeMs: defineOption({
    key: 'dfs.block.access.token.lifetime',
    type: durationSetting('m', 1000),
    default: '600',
    help: 'Lifetime of a block token, within which a transfer must start. Clients fetch new tokens automatically.',
  }),
  dataCipherSuite: defineOptionalOption({
    key: 'dfs.encrypt.data.transfer.cipher.suites',
    type: enumSetting('AES/CTR/NoPadding'),
    help:
      'Datanodes always encrypt with AES if the client offers it. With this setting they refuse clients that do not, ' +
      'unless dfs.encrypt.data.transfer.algorithm is set too. 3DES is fifty times slower.',
  }),
  dataCipherBits: defineOption({
    key: 'dfs.encrypt.data.transfer.cipher.key.bitlength',
    type: enumSetting('128', '192', '256'),
    default: '128',
    help: 'The length of the AES keys for the data port.',
  }),
  dataCipherAlgorithm: defineOptionalOption({
    key: 'dfs.encrypt.data.transfer.algorithm',
    type: enumSetting('3des', 'rc4'),
    help: "The cipher with which Hadoop's clients encrypt the AES keys, or the data if they do not offer AES.",
  }),
};

const { dataTransferProtection, encryptDataTransfer, blockTokenFields, blockTokenProtobuf } = transferProtectionOptions;
const { blockTokens, blockKeyIntervalMs, blockTokenLifetimeMs } = dataPortSecurityOptions;

/** Rules of namenodes and datanodes for these settings. */
export const dataPortConfigRules: readonly ConfigRule[] = [
  {
    options: [encryptDataTransfer, dataTransferProtection, blockTokens],
    check: (config) =>
      (config.get(encryptDataTransfer) || config.get(dataTransferProtection)) && !config.get(blockTokens)
        ? `authentication on the data port uses the keys of block tokens; set ${blockTokens.key} to true`
        : undefined,
  },
  {
    options: [dataTransferProtection],
    check: (config) =>
      config.get(dataTransferProtection) && !isSecure(config) && !config.get(encryptDataTransfer)
        ? `Hadoop's clients use this only with Kerberos; set hadoop.security.authentication, or ${encryptDataTransfer.key}`
        : undefined,
  },
  {
    options: [blockTokenFields, blockTokenProtobuf],
    check: (config) =>
      config.get(blockTokenFields) === 'hadoop-2' && config.get(blockTokenProtobuf)
        ? `Hadoop 2 cannot read block tokens in the protobuf format; unset ${blockTokenProtobuf.key}`
        : undefined,
  },
  {
    options: [blockTokenLifetimeMs, blockKeyIntervalMs],
    check: (config) =>
      config.get(blockTokenLifetimeMs) > MAX_BLOCK_KEYS * config.get(blockKeyIntervalMs)
        ? `the lifetime of block tokens must not exceed ${MAX_BLOCK_KEYS} times the key update interval`
        : undefined,
  },
];
