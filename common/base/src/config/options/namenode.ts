import type { ConfigRule } from '../config.js';
import { unsupportedSecurityRules } from '../hadoop/unsupported-security.js';
import { defineOption, defineOptionalOption } from '../option.js';
import {
  accessListSetting,
  addressSetting,
  booleanSetting,
  byteSizeSetting,
  durationSetting,
  enumSetting,
  integerSetting,
  stringSetting,
} from '../option-types.js';
import { auditOptions } from './audit.js';
import { blockManagerOptions } from './block-manager.js';
import { callQueueOptions } from './call-queue.js';
import { commonOptions } from './common.js';
import { flightOptions } from './flight.js';
import { inodeAttributeOptions } from './namespace/attributes.js';
import { cachingOptions } from './namespace/caching.js';
import { namespaceEventOptions } from './namespace/events.js';
import { nameDirectoryOptions } from './namespace/name-directories.js';
import { namespaceRestrictionOptions } from './namespace/restrictions.js';
import { snapshotOptions } from './namespace/snapshots.js';
import { remoteStoreOptions } from './namespace/store.js';
import { undeleteOptions } from './namespace/undelete.js';
import { raftOptions } from './raft.js';
import { distinctDirectoriesRule } from './rules.js';
import { accessPolicyOptions, cdhAuthorizerRule } from './security/access-policies.js';
import { dataPortConfigRules, dataPortSecurityOptions } from './security/data-transfer.js';
import { encryptionZoneOptions, keyProviderIsKmsRule } from './security/encryption.js';
import { httpSecurityOptions, httpSecurityRules } from './security/http-security.js';
import { ldapConfigRule } from './security/ldap.js';
import { auxiliaryPortOptions, auxiliaryPortRules, portProtectionOptions } from './security/port-protection.js';
import { delegationTokenOptions } from './security/security.js';
import { securityConsistencyRules } from './security/security-consistency.js';
import { userAndGroupOptions } from './security/users.js';
import { topologyOptions } from './topology.js';
import { webOptions } from './web.js';

/** Settings of the namenode and the journal node. */
export const namenodeOptions = {
  ...inodeAttributeOptions,
  ...auditOptions,
  ...blockManagerOptions,
  ...callQueueOptions,
  ...commonOptions,
  ...encryptionZoneOptions,
  ...dataPortSecurityOptions,
  ...portProtectionOptions,
  ...auxiliaryPortOptions,
  ...namespaceEventOptions,
  ...delegationTokenOptions,
  ...topologyOptions,
  ...namespaceRestrictionOptions,
  ...cachingOptions,
  ...undeleteOptions,
  ...raftOptions,
  ...remoteStoreOptions,
  ...nameDirectoryOptions,
  ...userAndGroupOptions,
  ...accessPolicyOptions,
  ...webOptions,
  ...httpSecurityOptions,
  ...flightOptions,
  ...snapshotOptions,
  namenodeRpcAddress: { ...commonOptions.namenodeRpcAddress, flag: 'rpc-address' },
  namenodeHttpAddress: { ...commonOptions.namenodeHttpAddress, flag: 'http-address' },
  namenodeId: defineOptionalOption({
    key: 'dfs.ha.namenode.id',
    type: stringSetting(),
    help: 'The name of this namenode in its nameservice.',
    flag: 'id',
  }),
  datanodeAccess: defineOption({
    key: 'security.datanode.protocol.acl',
    type: accessListSetting(),
    default: '',
    help:
      'Users and groups, besides superusers, that can run datanodes: comma-separated users, a space, then ' +
      'comma-separated groups; * allows everyone.',
  }),
  serviceAddress: defineOptionalOption({
    key: 'dfs.namenode.servicerpc-address',
    type: addressSetting(),
    scoped: true,
    help: "An additional RPC address with the same protocols. Apache's datanodes and haadmin use it if it is set.",
  }),
  serviceBindHost: defineOptionalOption({
    key: 'dfs.namenode.servicerpc-bind-host',
    type: stringSetting(),
    scoped: true,
    help: 'The local address for the service RPC port, if it differs from the address that clients use.',
  }),
  rpcBindHost: defineOptionalOption({
    key: 'dfs.namenode.rpc-bind-host',
    type: stringSetting(),
    help: 'The local address for the RPC port, if it differs from the address that clients use.',
    scoped: true,
  }),
  httpBindHost: defineOptionalOption({
    key: 'dfs.namenode.http-bind-host',
    type: stringSetting(),
    help: 'The local address for the HTTP port, if it differs from the address that clients use.',
    scoped: true,
  }),
  httpsBindHost: defineOptionalOption({
    key: 'dfs.namenode.https-bind-host',
    type: stringSetting(),
    help: 'The local address for the HTTPS port, if it differs from the address that clients use.',
    scoped: true,
  }),
  maximumComponentBytes: defineOption({
    key: 'dfs.namenode.fs-limits.max-component-length',
    type: integerSetting(0),
    default: '255',
    help: 'Maximum length of a path component, in UTF-8 bytes; 0 means no limit.',
  }),
  maximumDirectoryItems: defineOption({
    key: 'dfs.namenode.fs-limits.max-directory-items',
    type: integerSetting(1, 6_400_000),
    default: '1048576',
    help: 'Maximum number of entries in a directory.',
  }),
  minimumBlockBytes: defineOption({
    key: 'dfs.namenode.fs-limits.min-block-size',
    type: byteSizeSetting(0),
    default: '1048576',
    help: 'Minimum block size of a file.',
  }),
  maximumBlocksPerFile: defineOption({
    key: 'dfs.namenode.fs-limits.max-blocks-per-file',
    type: integerSetting(1),
    default: '10000',
    help: 'Maximum number of blocks in a file, also after `concat`.',
  }),
  maximumObjects: defineOption({
    key: 'dfs.namenode.max.objects',
    type: integerSetting(0),
    default: '0',
    help: 'Maximum total number of files, directories and blocks; 0 means no limit.',
  }),
  replicationMaximum: defineOption({
    key: 'dfs.replication.max',
    type: integerSetting(1, 32_767),
    default: '512',
    help: 'Maximum replication factor of a file.',
  }),
  accessTimePrecisionMs: defineOption({
    key: 'dfs.namenode.accesstime.precision',
    type: durationSetting('ms'),
    default: '3600000',
    help: 'Precision of access times: a read updates the access time only if it is older than this. 0 disables access times.',
  }),
  leaseHardLimitMs: defineOption({
    key: 'dfs.namenode.lease-hard-limit-sec',
    type: durationSetting('s', 60_000),
    default: '1200',
    help: 'Hard lease limit: the namenode closes a file whose writer has not renewed its lease for this long.',
  }),
  slowCallThresholdMs: defineOption({
    key: 'ipc.server.log.slow.rpc.threshold.ms',
    type: integerSetting(0),
    default: '0',
    help: 'A call is logged as slow if it takes longer than this, in ms, and a journal write from half of it on. 0 means 1000.',
  }),
  leaseRecheckMs: defineOption({
    key: 'dfs.namenode.lease-recheck-interval-ms',
    type: durationSetting('ms', 1),
    default: '2000',
    help: 'Interval between checks for expired leases.',
  }),
  listingLimit: defineOption({
    key: 'dfs.ls.limit',
    type: integerSetting(1, 100_000),
    default: '1000',
    help: 'Maximum number of entries in one listing response.',
  }),
  batchedListingLimit: defineOption({
    key: 'dfs.batched.ls.limit',
    type: integerSetting(1, 100_000),
    default: '100',
    help: 'Maximum number of paths in one batched listing request.',
  }),
  corruptFilesLimit: defineOption({
    key: 'dfs.namenode.max-corrupt-file-blocks-returned',
    type: integerSetting(1, 100_000),
    default: '100',
    help: 'Maximum number of entries in one response that lists corrupt file blocks.',
  }),
  hostsFile: defineOptionalOption({
    key: 'dfs.hosts',
    type: stringSetting(),
    help: 'A file that lists the hosts allowed to run datanodes. If unset, all hosts are allowed.',
  }),
  excludedHostsFile: defineOptionalOption({
    key: 'dfs.hosts.exclude',
    type: stringSetting(),
    help: 'A file that lists the hosts whose datanodes are to be decommissioned.',
  }),
  hostsProvider: defineOption({
    key: 'dfs.namenode.hosts.provider.classname',
    type: enumSetting(
      'org.apache.hadoop.hdfs.server.blockmanagement.HostFileManager',
      'org.apache.hadoop.hdfs.server.blockmanagement.CombinedHostFileManager',
    ),
    default: 'org.apache.hadoop.hdfs.server.blockmanagement.HostFileManager',
    help:
      'The format of the host lists: two files with names, or dfs.hosts as a JSON file, which also supports ' +
      'maintenance.',
  }),
  role: defineOption({
    key: 'rfs.namenode.role',
    type: enumSetting('namenode', 'journal'),
    default: 'namenode',
    help: 'A journal node votes and stores the journal, but has no namespace.',
    flag: 'role',
  }),
  isSpare: defineOption({
    key: 'rfs.federation.spare',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether this namenode is a spare, which waits until the controller at rfs.federation.root assigns it to a nameservice.',
  }),
  conversionGraceMs: defineOption({
    key: 'rfs.conversion.grace',
    type: durationSetting('ms'),
    default: '1h',
    help:
      'How long the former blocks of a converted file are kept for readers that opened it before. Raise it if jobs ' +
      'keep files open for longer.',
  }),
};

/** Conditions that these settings must meet together. */
export const namenodeConfigRules: readonly ConfigRule[] = [
  ...unsupportedSecurityRules('namenode'),
  ...httpSecurityRules,
  keyProviderIsKmsRule,
  ...securityConsistencyRules,
  cdhAuthorizerRule,
  ...dataPortConfigRules,
  ...auxiliaryPortRules,
  ldapConfigRule,
  {
    options: [namenodeOptions.nameDirs],
    check: (config) => distinctDirectoriesRule(config.get(namenodeOptions.nameDirs)),
  },
  {
    options: [namenodeOptions.minReplication, namenodeOptions.replication, namenodeOptions.replicationMaximum],
    check: (config) => {
      const minimum = config.get(namenodeOptions.minReplication);
      const wanted = config.get(namenodeOptions.replication);
      const maximum = config.get(namenodeOptions.replicationMaximum);
      return minimum <= wanted && wanted <= maximum
        ? undefined
        : 'each value must be at least as large as the one before it';
    },
  },
  {
    options: [namenodeOptions.maintenanceMinReplication, namenodeOptions.replication],
    check: (config) =>
      config.get(namenodeOptions.maintenanceMinReplication) <= config.get(namenodeOptions.replication)
        ? undefined
        : 'the minimum during maintenance must not exceed the number of replicas of new files',
  },
  {
    options: [namenodeOptions.maxReplicationStreams, namenodeOptions.replicationStreamsHardLimit],
    check: (config) =>
      (config.get(namenodeOptions.maxReplicationStreams) ?? 0) <=
      (config.get(namenodeOptions.replicationStreamsHardLimit) ?? Number.POSITIVE_INFINITY)
        ? undefined
        : 'the limit must not exceed the hard limit',
  },
  {
    options: [namenodeOptions.electionTimeoutMs, namenodeOptions.peerHeartbeatMs],
    check: (config) =>
      config.get(namenodeOptions.electionTimeoutMs) >= 3 * config.get(namenodeOptions.peerHeartbeatMs)
        ? undefined
        : 'the election timeout must be at least three heartbeat intervals',
  },
];
