import type { ConfigRule } from '../config.js';
import { unsupportedSecurityRules } from '../hadoop/unsupported-security.js';
import { defineOption, defineOptionalOption } from '../option.js';
import {
  addressSetting,
  booleanSetting,
  byteSizeSetting,
  decimalSetting,
  durationSetting,
  enumSetting,
  integerSetting,
  stringSetting,
} from '../option-types.js';
import { auditOptions } from './audit.js';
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

const PLACEMENT_PACKAGE = 'org.apache.hadoop.hdfs.server.blockmanagement';
const PLACEMENT_CLASSES = [
  'BlockPlacementPolicyDefault',
  'AvailableSpaceBlockPlacementPolicy',
  'BlockPlacementPolicyRackFaultTolerant',
  'AvailableSpaceRackFaultTolerantBlockPlacementPolicy',
];

/** Settings of the namenode and the journal node. */
export const namenodeOptions = {
  ...inodeAttributeOptions,
  ...auditOptions,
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
    type: stringSetting(),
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
    help: 'Maximum number of blocks in a file.',
  }),
  maximumObjects: defineOption({
    key: 'dfs.namenode.max.objects',
    type: integerSetting(0),
    default: '0',
    help: 'Maximum total number of files, directories and blocks; 0 means no limit.',
  }),
  replicationMinimum: defineOption({
    key: 'dfs.namenode.replication.min',
    type: integerSetting(1, 32_767),
    default: '1',
    help: 'Minimum number of replicas for a block to be complete. Also the minimum replication factor of a file.',
  }),
  replicationMaximum: defineOption({
    key: 'dfs.replication.max',
    type: integerSetting(1, 32_767),
    default: '512',
    help: 'Maximum replication factor of a file.',
  }),
  parityScanBytesPerSecond: defineOption({
    key: 'rfs.namenode.parity-scan.bytes-per-second',
    type: byteSizeSetting(0),
    default: '1m',
    help:
      'Average read bandwidth per datanode for checking the parity of block groups, in bytes per second; 0 disables ' +
      'the check. Raise it if a scan takes longer than its period.',
  }),
  parityScanPeriodMs: defineOption({
    key: 'rfs.namenode.parity-scan.period',
    type: durationSetting('h'),
    default: '504',
    help:
      'Minimum interval between the starts of two parity scans of all block groups. Shorten it to find wrong parity ' +
      'sooner.',
  }),
  replicationStreams: defineOptionalOption({
    key: 'dfs.namenode.replication.max-streams',
    type: integerSetting(0),
    help: "Maximum number of concurrent replication streams per datanode. If unset, rfs datanodes are paced by their throughput, and Apache's have 2.",
    reconfigurable: true,
  }),
  replicationStreamsHardLimit: defineOptionalOption({
    key: 'dfs.namenode.replication.max-streams-hard-limit',
    type: integerSetting(0),
    help: 'The limit of streams for blocks of the highest priority and for decommissioning. If unset, it is max-streams, but at least 4.',
    reconfigurable: true,
  }),
  replicationWorkMultiplier: defineOptionalOption({
    key: 'dfs.namenode.replication.work.multiplier.per.iteration',
    type: integerSetting(1),
    help: "Number of replications per live datanode that are scheduled in one redundancy interval. If unset, only Apache's datanodes have a limit, of 2.",
    reconfigurable: true,
  }),
  redundancyIntervalMs: defineOption({
    key: 'dfs.namenode.redundancy.interval.seconds',
    type: durationSetting('s', 1),
    default: '3',
    help: 'Interval between passes over under-replicated and over-replicated blocks.',
  }),
  pendingReconstructionTimeoutMs: defineOption({
    key: 'dfs.namenode.reconstruction.pending.timeout-sec',
    type: durationSetting('s', 1),
    default: '300',
    help: 'Timeout after which a pending replication is scheduled again.',
    reconfigurable: true,
  }),
  invalidateLimit: defineOption({
    key: 'dfs.block.invalidate.limit',
    type: integerSetting(1),
    default: '1000',
    help: 'Maximum number of replica deletions in one heartbeat response.',
    reconfigurable: true,
  }),
  deletionDelayMs: defineOption({
    key: 'dfs.namenode.startup.delay.block.deletion.sec',
    type: durationSetting('s'),
    default: '0',
    help: 'Delay after startup before a namenode schedules replica deletions.',
  }),
  considerLoad: defineOption({
    key: 'dfs.namenode.redundancy.considerLoad',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether new replicas and reads prefer datanodes with fewer transfers.',
  }),
  considerLoadFactor: defineOption({
    key: 'dfs.namenode.redundancy.considerLoad.factor',
    type: decimalSetting(0),
    default: '2.0',
    help: 'The weight of a datanode is halved when its number of transfers exceeds the average by this factor.',
  }),
  placementPolicy: defineOption({
    key: 'rfs.namenode.placement.policy',
    type: enumSetting('default', 'ring'),
    default: 'default',
    help: "Block placement policy: HDFS's default rule, or consistent hashing. Use the same value on all namenodes.",
    reconfigurable: true,
  }),
  placementClass: defineOption({
    key: 'dfs.block.replicator.classname',
    type: {
      expects:
        `one of ${PLACEMENT_CLASSES.join(', ')} in ${PLACEMENT_PACKAGE} ` +
        '(rfs does not support upgrade domains or node groups)',
      parse: (value) => PLACEMENT_CLASSES.find((name) => value === `${PLACEMENT_PACKAGE}.${name}`),
    },
    default: `${PLACEMENT_PACKAGE}.BlockPlacementPolicyDefault`,
    help:
      'The rack-fault-tolerant classes spread the replicas of a block over as many racks as possible, and the others ' +
      'over two. All of them prefer datanodes with more free space.',
  }),
  minBlocksForWrite: defineOption({
    key: 'dfs.namenode.block-placement.min-blocks-for.write',
    type: integerSetting(1),
    default: '1',
    help: 'A disk receives a new replica only if it has space for this many blocks of that size.',
    reconfigurable: true,
  }),
  preferLocalNode: defineOption({
    key: 'dfs.namenode.block-placement-policy.default.prefer-local-node',
    type: booleanSetting(),
    default: 'true',
    help: "Whether the first replica is placed on the writer's own host.",
  }),
  heartbeatIntervalMs: defineOption({
    key: 'dfs.heartbeat.interval',
    type: durationSetting('s', 1),
    default: '3',
    help: 'Interval between datanode heartbeats.',
    reconfigurable: true,
  }),
  slowReportIntervalMs: defineOption({
    key: 'dfs.datanode.outliers.report.interval',
    type: durationSetting('ms', 1),
    default: '30m',
    help: 'A datanode is considered slow for three times this interval after a peer last reported it.',
    reconfigurable: true,
  }),
  heartbeatRecheckMs: defineOption({
    key: 'dfs.namenode.heartbeat.recheck-interval',
    type: durationSetting('ms', 1),
    default: '300000',
    help: 'A datanode is declared dead after twice this time plus ten heartbeat intervals without a heartbeat.',
    reconfigurable: true,
  }),
  staleDatanodeMs: defineOption({
    key: 'dfs.namenode.stale.datanode.interval',
    type: durationSetting('ms', 1),
    default: '30000',
    help: 'Time without a heartbeat after which a datanode is reported as stale. If set, it also replaces two missed heartbeats as the time after which a datanode is silent.',
  }),
  avoidStaleForRead: defineOption({
    key: 'dfs.namenode.avoid.read.stale.datanode',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether readers are sent to silent datanodes last. The default of HDFS is false.',
  }),
  avoidStaleForWrite: defineOption({
    key: 'dfs.namenode.avoid.write.stale.datanode',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether writes avoid silent datanodes. The default of HDFS is false.',
  }),
  staleRatioForWrite: defineOption({
    key: 'dfs.namenode.write.stale.datanode.ratio',
    type: decimalSetting(0, 1),
    default: '0.5f',
    help: 'If more than this fraction of the live datanodes is silent, writes no longer avoid them.',
  }),
  fullReportLeases: defineOption({
    key: 'dfs.namenode.max.full.block.report.leases',
    type: integerSetting(1),
    default: '6',
    help: 'Maximum number of datanodes that send full block reports concurrently. Unless it is set, 48 rfs datanodes may.',
  }),
  fullReportLeaseMs: defineOption({
    key: 'dfs.namenode.full.block.report.lease.length.ms',
    type: durationSetting('ms', 1),
    default: '300000',
    help: 'Duration of the lease for sending a full block report.',
  }),
  safemodeThreshold: defineOption({
    key: 'dfs.namenode.safemode.threshold-pct',
    type: decimalSetting(),
    default: '0.999f',
    help:
      'Fraction of blocks that must have enough replicas before the namenode leaves safe mode. With 0 or less it ' +
      'does not wait; above 1 it stays in safe mode.',
  }),
  safemodeMinimumDatanodes: defineOption({
    key: 'dfs.namenode.safemode.min.datanodes',
    type: integerSetting(0),
    default: '0',
    help: 'The number of live datanodes that safe mode waits for.',
  }),
  safemodeReplicationMinimum: defineOptionalOption({
    key: 'dfs.namenode.safemode.replication.min',
    type: integerSetting(1, 32_767),
    help: 'The number of replicas of a block that safe mode waits for; by default dfs.namenode.replication.min.',
  }),
  safemodeExtensionMs: defineOption({
    key: 'dfs.namenode.safemode.extension',
    type: durationSetting('ms'),
    default: '30000',
    help:
      'How long safe mode continues after the threshold is reached. A follower that knows the locations of all ' +
      'blocks does not wait. Unless it is set, neither does a namenode to which all storages have reported after a clean stop.',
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
  decommissionIntervalMs: defineOption({
    key: 'dfs.namenode.decommission.interval',
    type: durationSetting('s', 1),
    default: '30',
    help: 'Interval between checks of decommissioning progress.',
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
  maintenanceReplicationMinimum: defineOption({
    key: 'dfs.namenode.maintenance.replication.min',
    type: integerSetting(0, 32_767),
    default: '1',
    help: 'Minimum number of replicas of a block that must stay in service while other replicas are on datanodes in maintenance.',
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
    options: [namenodeOptions.replicationMinimum, namenodeOptions.replication, namenodeOptions.replicationMaximum],
    check: (config) => {
      const minimum = config.get(namenodeOptions.replicationMinimum);
      const wanted = config.get(namenodeOptions.replication);
      const maximum = config.get(namenodeOptions.replicationMaximum);
      return minimum <= wanted && wanted <= maximum
        ? undefined
        : 'each value must be at least as large as the one before it';
    },
  },
  {
    options: [namenodeOptions.maintenanceReplicationMinimum, namenodeOptions.replication],
    check: (config) =>
      config.get(namenodeOptions.maintenanceReplicationMinimum) <= config.get(namenodeOptions.replication)
        ? undefined
        : 'the minimum during maintenance must not exceed the number of replicas of new files',
  },
  {
    options: [namenodeOptions.replicationStreams, namenodeOptions.replicationStreamsHardLimit],
    check: (config) =>
      (config.get(namenodeOptions.replicationStreams) ?? 0) <=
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
