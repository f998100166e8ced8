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
    help: 'Timeout of a request to one KMS host, in seconds. After it, the next host is tried.',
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
    help: 'Number of encrypted keys for new files that the leader prefetches from the KMS, per zone key.',
  }),
  edekCacheLowWatermark: option({
    key: 'hadoop.security.kms.client.encrypted.key.cache.low-watermark',
    type: decimal(0, 1),
    default: '0.3',
    help: 'The leader fetches more encrypted keys when only this fraction remains.',
  }),
  edekCacheExpiryMs: option({
    key: 'hadoop.security.kms.client.encrypted.key.cache.expiry',
    type: duration('ms'),
    default: '43200000',
    help: 'How long prefetched keys are cached. For this long after a key is rolled, new files can still get the old version.',
  }),
  zonesPerPage: option({
    key: 'dfs.namenode.list.encryption.zones.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'Maximum number of encryption zones in one response.',
  }),
  reencryptionsPerPage: option({
    key: 'dfs.namenode.list.reencryption.status.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'Maximum number of re-encryption statuses in one response.',
  }),
  reencryptionBatch: option({
    key: 'dfs.namenode.reencrypt.batch.size',
    type: integer(1),
    default: '1000',
    help: 'Number of files that are re-encrypted per KMS request and log entry; at most 1000.',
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
    return 'expected the address of a KMS, such as kms://https@host:9600/kms; "rfs kms" runs one';
  },
};
