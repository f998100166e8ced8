import type { ConfigRule } from '../../config.js';
import { defineOption, defineOptionalOption } from '../../option.js';
import { booleanSetting, decimalSetting, durationSetting, integerSetting, stringSetting } from '../../option-types.js';

/** How clients and namenodes reach the KMS that has the keys of encryption zones. */
export const keyProviderOptions = {
  keyProviderPath: defineOptionalOption({
    key: 'hadoop.security.key.provider.path',
    type: stringSetting(),
    help:
      'The KMS with the keys of encryption zones, such as kms://https@kms1;kms2:9600/kms. Clients get it from the ' +
      'namenode.',
  }),
  kmsTimeoutMs: defineOption({
    key: 'hadoop.security.kms.client.timeout',
    type: durationSetting('s', 1),
    default: '60',
    help: 'Timeout of a request to one KMS host, in seconds. After it, the next host is tried.',
  }),
  ignoresNamenodeKms: defineOption({
    key: 'dfs.client.ignore.namenode.default.kms.uri',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether a client uses its own hadoop.security.key.provider.path instead of that of the namenode.',
  }),
};

/** The settings of a namenode for encryption zones. */
export const encryptionZoneOptions = {
  edekCacheSize: defineOption({
    key: 'hadoop.security.kms.client.encrypted.key.cache.size',
    type: integerSetting(1, 10_000),
    default: '500',
    help: 'Number of encrypted keys for new files that the leader prefetches from the KMS, per zone key.',
  }),
  edekCacheLowWatermark: defineOption({
    key: 'hadoop.security.kms.client.encrypted.key.cache.low-watermark',
    type: decimalSetting(0, 1),
    default: '0.3',
    help: 'The leader fetches more encrypted keys when only this fraction remains.',
  }),
  edekCacheExpiryMs: defineOption({
    key: 'hadoop.security.kms.client.encrypted.key.cache.expiry',
    type: durationSetting('ms'),
    default: '43200000',
    help: 'How long prefetched keys are cached. For this long after a key is rolled, new files can still get the old version.',
  }),
  zonesPerPage: defineOption({
    key: 'dfs.namenode.list.encryption.zones.num.responses',
    type: integerSetting(1, 10_000),
    default: '100',
    help: 'Maximum number of encryption zones in one response.',
  }),
  reencryptionsPerPage: defineOption({
    key: 'dfs.namenode.list.reencryption.status.num.responses',
    type: integerSetting(1, 10_000),
    default: '100',
    help: 'Maximum number of re-encryption statuses in one response.',
  }),
  reencryptionBatch: defineOption({
    key: 'dfs.namenode.reencrypt.batch.size',
    type: integerSetting(1),
    default: '1000',
    help: 'Number of files that are re-encrypted per KMS request and log entry; at most 1000.',
  }),
};

/** The parts of the address of a KMS: the scheme, the hosts between semicolons, the port and the path. */
export const KMS_URI_PATTERN = /^kms:\/\/(https?)@((?:[\w.;-]|\[[\da-f:]+\])+)(?::(\d{1,5}))?(\/[\w./-]*)?$/i;

/** Hadoop can also take keys from a Java key store. Then every client could read all keys. */
export const keyProviderIsKmsRule: ConfigRule = {
  options: [keyProviderOptions.keyProviderPath],
  check: (config) => {
    const uri = config.get(keyProviderOptions.keyProviderPath);
    if (uri === undefined || KMS_URI_PATTERN.test(uri)) return undefined;
    return 'expected the address of a KMS, such as kms://https@host:9600/kms; "rfs kms" runs one';
  },
};
