import type { ConfigRule } from '../../config.js';
import { option, optional } from '../../option.js';
import { isSecure } from '../../secure.js';
import { boolean, choice, duration, protections } from '../../types.js';

/** Datanodes get every key that a valid token can have. */
const MAX_BLOCK_KEYS = 1000;

/** Settings that protect the data port. Clients and daemons read them. */
export const dataTransferOptions = {
  dataTransferProtection: optional({
    key: 'dfs.data.transfer.protection',
    type: protections(),
    help:
      'With this, connections to the data port begin with a login by block token. authentication: nothing more. ' +
      'integrity: data is signed. privacy: data is encrypted. The strongest level that both sides list is used.',
  }),
  encryptDataTransfer: option({
    key: 'dfs.encrypt.data.transfer',
    type: boolean(),
    default: 'false',
    help:
      'Encrypts all connections to the data port, whatever dfs.data.transfer.protection says. Clients learn this from ' +
      'the namenode. A client that has this setting refuses a cluster without it.',
  }),
  blockTokenProtobuf: option({
    key: 'dfs.block.access.token.protobuf.enable',
    type: boolean(),
    default: 'false',
    help: 'New block tokens have the protobuf format, which Hadoop 2 cannot read. Datanodes accept both formats.',
  }),
};

/** Settings of namenodes and datanodes for block tokens and the ciphers of the data port. */
export const dataPortOptions = {
  blockTokens: option({
    key: 'dfs.block.access.token.enable',
    type: boolean(),
    default: 'false',
    help:
      'Datanodes serve a block only to those who have a token for it from a namenode. They follow their namenodes in ' +
      'this. A datanode that has this setting refuses namenodes without it.',
  }),
  blockKeyIntervalMs: option({
    key: 'dfs.block.access.key.update.interval',
    type: duration('m', 1000),
    default: '600',
    help: 'How long new block tokens are signed with the same key. It must be the same on all namenodes.',
  }),
  blockTokenLifetimeMs: option({
    key: 'dfs.block.access.token.lifetime',
    type: duration('m', 1000),
    default: '600',
    help: 'How long a block token can be used to begin a transfer. Clients fetch a new one by themselves.',
  }),
  dataCipherSuite: optional({
    key: 'dfs.encrypt.data.transfer.cipher.suites',
    type: choice('AES/CTR/NoPadding'),
    help:
      'Datanodes always encrypt with AES if the client offers it. With this setting they refuse clients that do not, ' +
      'unless dfs.encrypt.data.transfer.algorithm is set too. 3DES is fifty times slower.',
  }),
  dataCipherBits: option({
    key: 'dfs.encrypt.data.transfer.cipher.key.bitlength',
    type: choice('128', '192', '256'),
    default: '128',
    help: 'The length of the AES keys for the data port.',
  }),
  dataCipherAlgorithm: optional({
    key: 'dfs.encrypt.data.transfer.algorithm',
    type: choice('3des', 'rc4'),
    help: "The cipher with which Hadoop's clients encrypt the AES keys, or the data if they do not offer AES.",
  }),
};

const { dataTransferProtection, encryptDataTransfer } = dataTransferOptions;
const { blockTokens, blockKeyIntervalMs, blockTokenLifetimeMs } = dataPortOptions;

/** Rules of namenodes and datanodes for these settings. */
export const dataPortRules: readonly ConfigRule[] = [
  {
    options: [encryptDataTransfer, dataTransferProtection, blockTokens],
    check: (config) =>
      (config.get(encryptDataTransfer) || config.get(dataTransferProtection)) && !config.get(blockTokens)
        ? `logins at the data port use the keys of block tokens; set ${blockTokens.key} to true`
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
    options: [blockTokenLifetimeMs, blockKeyIntervalMs],
    check: (config) =>
      config.get(blockTokenLifetimeMs) > MAX_BLOCK_KEYS * config.get(blockKeyIntervalMs)
        ? `the lifetime of block tokens may be at most ${MAX_BLOCK_KEYS} times the interval of their keys`
        : undefined,
  },
];
