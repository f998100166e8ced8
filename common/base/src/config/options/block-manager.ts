import { defineOption, defineOptionalOption } from '../option.js';
import {
  booleanSetting,
  byteSizeSetting,
  decimalSetting,
  durationSetting,
  enumSetting,
  integerSetting,
} from '../option-types.js';
import { commonOptions } from './common.js';

const PLACEMENT_PACKAGE = 'org.apache.hadoop.hdfs.server.blockmanagement';
const PLACEMENT_CLASSES = [
  'BlockPlacementPolicyDefault',
  'AvailableSpaceBlockPlacementPolicy',
  'BlockPlacementPolicyRackFaultTolerant',
  'AvailableSpaceRackFaultTolerantBlockPlacementPolicy',
];

/** Settings of the namenode's block manager, which reads them by these names. */
export const blockManagerOptions = {
  replication: commonOptions.replication,
  minReplication: defineOption({
    key: 'dfs.namenode.replication.min',
    type: integerSetting(1, 32_767),
    default: '1',
    help: 'Minimum number of replicas for a block to be complete. Also the minimum replication factor of a file.',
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
  maxReplicationStreams: defineOptionalOption({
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
  pendingTimeoutMs: defineOption({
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
  staleIntervalMs: defineOption({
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
  maxReportLeases: defineOption({
    key: 'dfs.namenode.max.full.block.report.leases',
    type: integerSetting(1),
    default: '6',
    help: 'Maximum number of datanodes that send full block reports concurrently. Unless it is set, 48 rfs datanodes may.',
  }),
  reportLeaseMs: defineOption({
    key: 'dfs.namenode.full.block.report.lease.length.ms',
    type: durationSetting('ms', 1),
    default: '300000',
    help: 'Duration of the lease for sending a full block report.',
  }),
  safeModeThreshold: defineOption({
    key: 'dfs.namenode.safemode.threshold-pct',
    type: decimalSetting(),
    default: '0.999f',
    help:
      'Fraction of blocks that must have enough replicas before the namenode leaves safe mode. With 0 or less it ' +
      'does not wait; above 1 it stays in safe mode.',
  }),
  safeModeMinDatanodes: defineOption({
    key: 'dfs.namenode.safemode.min.datanodes',
    type: integerSetting(0),
    default: '0',
    help: 'The number of live datanodes that safe mode waits for.',
  }),
  safeModeMinReplication: defineOptionalOption({
    key: 'dfs.namenode.safemode.replication.min',
    type: integerSetting(1, 32_767),
    help: 'The number of replicas of a block that safe mode waits for; by default dfs.namenode.replication.min.',
  }),
  safeModeExtensionMs: defineOption({
    key: 'dfs.namenode.safemode.extension',
    type: durationSetting('ms'),
    default: '30000',
    help:
      'How long safe mode continues after the threshold is reached. A namenode that is or has been a follower does not wait once it ' +
      'knows the locations of all blocks. Unless it is set, neither does a namenode to which all storages have reported after a clean stop.',
  }),
  decommissionIntervalMs: defineOption({
    key: 'dfs.namenode.decommission.interval',
    type: durationSetting('s', 1),
    default: '30',
    help: 'Interval between checks of decommissioning progress.',
  }),
  maintenanceMinReplication: defineOption({
    key: 'dfs.namenode.maintenance.replication.min',
    type: integerSetting(0, 32_767),
    default: '1',
    help: 'Minimum number of replicas of a block that must stay in service while other replicas are on datanodes in maintenance.',
  }),
};
