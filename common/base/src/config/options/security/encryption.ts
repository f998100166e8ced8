import type { ConfigRule } from '../../config.js';
import { option, optional } from '../../option.js';
import { boolean, decimal, duration, integer, text } from '../../types.js';

/** How clients and namenodes reach the KMS that has the keys of encryption zones. */
export const keyProviderOptions = {
  keyProviderPath: optional({
    key: 'hadoop.security.key.provider.path',
    type: text(),
    help:
      'The KMS with the keys of encryption zones, such as kms://https@kms1;kms2:9600/kms. Clients get it from the ' +
      'namenode.',
  }),
  kmsTimeoutMs: option({
    key: 'hadoop.security.kms.client.timeout',
    type: duration('s', 1),
    default: '60',
    help: 'How long a call waits for one host of the KMS, in seconds. Then the next host is tried.',
  }),
  ignoresNamenodeKms: option({
    key: 'dfs.client.ignore.namenode.default.kms.uri',
    type: boolean(),
    default: 'false',
    help: 'Whether a client uses its own hadoop.security.key.provider.path instead of that of the namenode.',
  }),
};

/** The settings of a namenode for encryption zones. */
export const encryptionZoneOptions = {
  edekCacheSize: option({
    key: 'hadoop.security.kms.client.encrypted.key.cache.size',
    type: integer(1, 10_000),
    default: '500',
    help: 'How many encrypted keys for new files the leader fetches from the KMS at once, for each key of a zone.',
  }),
  edekCacheLowWatermark: option({
    key: 'hadoop.security.kms.client.encrypted.key.cache.low-watermark',
    type: decimal(0, 1),
    default: '0.3',
    help: 'The leader fetches more encrypted keys when this share of them is left.',
  }),
  edekCacheExpiryMs: option({
    key: 'hadoop.security.kms.client.encrypted.key.cache.expiry',
    type: duration('ms'),
    default: '43200000',
    help: 'How long fetched keys are used. For so long after a key was rolled, new files may get its old version.',
  }),
  zonesPerPage: option({
    key: 'dfs.namenode.list.encryption.zones.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'The number of encryption zones in one answer.',
  }),
  reencryptionsPerPage: option({
    key: 'dfs.namenode.list.reencryption.status.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'The number of statuses of re-encryptions in one answer.',
  }),
  reencryptionBatch: option({
    key: 'dfs.namenode.reencrypt.batch.size',
    type: integer(1),
    default: '1000',
    help: 'The number of files that are re-encrypted with one call of the KMS and one log entry; 1000 at most.',
  }),
};

/** The parts of the address of a KMS: the scheme, the hosts between semicolons, the port and the path. */
export const KMS_URI = /^kms:\/\/(https?)@((?:[\w.;-]|\[[\da-f:]+\])+)(?::(\d{1,5}))?(\/[\w./-]*)?$/i;

/** Hadoop can also take keys from a Java key store. Then every client could read all keys. */
export const keyProviderIsKms: ConfigRule = {
  options: [keyProviderOptions.keyProviderPath],
  check: (config) => {
    const uri = config.get(keyProviderOptions.keyProviderPath);
    if (uri === undefined || KMS_URI.test(uri)) return undefined;
    return 'the address of a KMS is expected, such as kms://https@host:9600/kms; "rfs kms" runs one';
  },
};
