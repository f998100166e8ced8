/** All settings of the block manager, with the names of the HDFS keys. */
export interface BlockManagerConfig {
  /** dfs.heartbeat.interval */
  readonly heartbeatIntervalMs: number;
  /** dfs.namenode.heartbeat.recheck-interval */
  readonly heartbeatRecheckMs: number;
  /** dfs.namenode.stale.datanode.interval */
  readonly staleIntervalMs: number;
  /** The same setting if the operator has set it. See `DatanodeLiveness`. */
  readonly explicitSilenceMs?: number | undefined;
  /** Three times dfs.datanode.outliers.report.interval: how long a datanode counts as slow after the last report. */
  readonly slowReportMs: number;
  /** dfs.namenode.avoid.read.stale.datanode */
  readonly avoidStaleForRead: boolean;
  /** dfs.namenode.avoid.write.stale.datanode */
  readonly avoidStaleForWrite: boolean;
  /**
   * dfs.namenode.write.stale.datanode.ratio: if the fraction of silent datanodes is larger, silent datanodes are not
   * avoided.
   */
  readonly staleRatioForWrite: number;
  /** dfs.namenode.replication.min */
  readonly minReplication: number;
  /** dfs.namenode.safemode.replication.min: the safe mode counts a block when it has this many replicas. */
  readonly safeModeMinReplication: number;
  /** dfs.namenode.replication.max-streams. This and the next two are undefined unless set: see {@link datanodeRepairLimits}. */
  readonly maxReplicationStreams: number | undefined;
  /** dfs.namenode.replication.max-streams-hard-limit */
  readonly replicationStreamsHardLimit: number | undefined;
  /** dfs.namenode.replication.work.multiplier.per.iteration */
  readonly replicationWorkMultiplier: number | undefined;
  /** A shorter block is copied from a single datanode, which is cheaper than pulling ranges from all replicas. */
  readonly minPulledCopyBytes: number;
  /** dfs.namenode.redundancy.interval.seconds */
  readonly redundancyIntervalMs: number;
  /** dfs.namenode.reconstruction.pending.timeout-sec */
  readonly pendingTimeoutMs: number;
  /** rfs.namenode.parity-scan.bytes-per-second, for each datanode; 0 means no scan. */
  readonly parityScanBytesPerSecond: number;
  /** rfs.namenode.parity-scan.period */
  readonly parityScanPeriodMs: number;
  /**
   * dfs.namenode.decommission.interval: the time between two passes that check the progress of decommissioning
   * datanodes.
   */
  readonly decommissionIntervalMs: number;
  /**
   * dfs.namenode.maintenance.replication.min: the replicas of a block that must be available while others are in
   * maintenance.
   */
  readonly maintenanceMinReplication: number;
  /**
   * dfs.replication: a block with this many replicas elsewhere does not prevent a datanode from being decommissioned.
   */
  readonly defaultReplication: number;
  /** dfs.block.invalidate.limit: the maximum number of blocks in one invalidate command. */
  readonly invalidateLimit: number;
  /** No deletions are sent before this time, in monotonic ms (dfs.namenode.startup.delay.block.deletion.sec). */
  readonly deletesFromMs: number;
  /** dfs.namenode.max.full.block.report.leases */
  readonly maxReportLeases: number;
  /** Replaces `maxReportLeases` for the requests of rfs datanodes, which mostly send hashes. */
  readonly maxRfsReportLeases?: number | undefined;
  /** dfs.namenode.full.block.report.lease.length.ms */
  readonly reportLeaseMs: number;
  /** dfs.namenode.redundancy.considerLoad and .factor; with a factor of 0 the load is ignored. */
  readonly considerLoadFactor: number;
  /** rfs.namenode.placement.policy */
  readonly placementPolicy: 'default' | 'ring';
  /** dfs.block.replicator.classname: true if the replicas of a block belong on as many racks as possible. */
  readonly rackFaultTolerant: boolean;
  /** dfs.namenode.block-placement-policy.default.prefer-local-node */
  readonly preferLocalNode: boolean;
  /** dfs.namenode.block-placement.min-blocks-for.write */
  readonly minBlocksForWrite: number;
  /** dfs.namenode.safemode.threshold-pct */
  readonly safeModeThreshold: number;
  /** dfs.namenode.safemode.min.datanodes */
  readonly safeModeMinDatanodes: number;
  /** dfs.namenode.safemode.extension */
  readonly safeModeExtensionMs: number;
  /** True if the extension applies even after all storages of a saved block map have reported. */
  readonly alwaysExtendsSafeMode: boolean;
  /**
   * The maximum number of queued reports about blocks that the applied log does not contain yet. Additional reports are
   * dropped, and their storage is marked stale.
   */
  readonly pendingMessageLimit: number;
  /** Ranges of 2^this block ids share a bucket in block reports. */
  readonly bucketRangeBits: number;
}

/** HDFS's defaults (DFSConfigKeys of 3.4.1). */
export const DEFAULT_BLOCK_MANAGER_CONFIG: BlockManagerConfig = {
  heartbeatIntervalMs: 3000,
  heartbeatRecheckMs: 300_000,
  staleIntervalMs: 30_000,
  slowReportMs: 5_400_000,
  avoidStaleForRead: true,
  avoidStaleForWrite: true,
  staleRatioForWrite: 0.5,
  minReplication: 1,
  safeModeMinReplication: 1,
  maxReplicationStreams: undefined,
  replicationStreamsHardLimit: undefined,
  replicationWorkMultiplier: undefined,
  minPulledCopyBytes: 4 * 1024 * 1024,
  redundancyIntervalMs: 3000,
  pendingTimeoutMs: 300_000,
  parityScanBytesPerSecond: 0,
  parityScanPeriodMs: 0,
  decommissionIntervalMs: 30_000,
  maintenanceMinReplication: 1,
  defaultReplication: 3,
  invalidateLimit: 1000,
  deletesFromMs: Number.NEGATIVE_INFINITY,
  maxReportLeases: 6,
  reportLeaseMs: 300_000,
  considerLoadFactor: 2,
  placementPolicy: 'default',
  rackFaultTolerant: false,
  preferLocalNode: true,
  minBlocksForWrite: 1,
  safeModeThreshold: 0.999,
  safeModeMinDatanodes: 0,
  alwaysExtendsSafeMode: false,
  safeModeExtensionMs: 0,
  pendingMessageLimit: 1_000_000,
  bucketRangeBits: 10,
};

/** HDFS's defaults for its limits on repair. */
const HDFS_REPAIR_LIMITS = { streams: 2, hardStreams: 4, workMultiplier: 2 };
const NO_REPAIR_LIMITS = { streams: Number.POSITIVE_INFINITY, workMultiplier: Number.POSITIVE_INFINITY };

/**
 * HDFS's limits on the repair tasks of a datanode. Their defaults apply only to Apache's datanodes. For an rfs datanode,
 * a limit that the operator has not set is infinite.
 */
export function datanodeRepairLimits(config: BlockManagerConfig, isRfsDatanode: boolean): typeof HDFS_REPAIR_LIMITS {
  const { maxReplicationStreams, replicationStreamsHardLimit: hardStreams, replicationWorkMultiplier } = config;
  const defaults = isRfsDatanode ? NO_REPAIR_LIMITS : HDFS_REPAIR_LIMITS;
  const streams = maxReplicationStreams ?? Math.min(defaults.streams, hardStreams ?? defaults.streams);
  return {
    streams,
    hardStreams: hardStreams ?? Math.max(HDFS_REPAIR_LIMITS.hardStreams, streams),
    workMultiplier: replicationWorkMultiplier ?? defaults.workMultiplier,
  };
}

/** A datanode without a heartbeat for this long is dead (DatanodeManager.setHeartbeatInterval). */
export function heartbeatExpiryMs(config: BlockManagerConfig): number {
  return 2 * config.heartbeatRecheckMs + 10 * config.heartbeatIntervalMs;
}
