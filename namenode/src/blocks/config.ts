import { blockManagerOptions, type Config, loadConfig } from '@rfs/base/config/options';

/** A slow peer report stays valid for this many intervals (SlowPeerTracker). */
const SLOW_REPORT_INTERVALS = 3;
/** An rfs datanode holds its lease mostly to compute hashes, which costs the namenode nothing. */
const RFS_REPORT_LEASES = 48;

/** All settings of the block manager. The table `blockManagerOptions` has their keys, defaults and meaning. */
export type BlockManagerConfig = Readonly<ReturnType<typeof blockManagerConfig>>;

/**
 * The values of `blockManagerOptions`, the values that follow from them, and the constants that tests vary.
 * @param startedMs the start of this namenode, in monotonic ms
 */
export function blockManagerConfig(config: Config, startedMs: number) {
  const { considerLoad, deletionDelayMs, placementClass, replication, slowReportIntervalMs, ...values } =
    config.getAll(blockManagerOptions);
  const isSet = (name: keyof typeof values): boolean => config.sourceOf(blockManagerOptions[name]) !== 'default';
  return {
    ...values,
    /** `staleIntervalMs` if the operator has set it. See `DatanodeLiveness`. */
    explicitSilenceMs: isSet('staleIntervalMs') ? values.staleIntervalMs : undefined,
    /** How long a datanode counts as slow after the last report. */
    slowReportMs: SLOW_REPORT_INTERVALS * slowReportIntervalMs,
    /** A block with this many replicas elsewhere does not prevent a datanode from being decommissioned. */
    defaultReplication: replication,
    /** No deletions are sent before this time, in monotonic ms. */
    deletesFromMs: startedMs + deletionDelayMs,
    /** Replaces `maxReportLeases` for the requests of rfs datanodes. */
    maxRfsReportLeases: isSet('maxReportLeases') ? undefined : RFS_REPORT_LEASES,
    /** With 0, the load is ignored. */
    considerLoadFactor: considerLoad ? values.considerLoadFactor : 0,
    /** True if the replicas of a block belong on as many racks as possible. */
    rackFaultTolerant: placementClass.includes('RackFaultTolerant'),
    safeModeMinReplication: values.safeModeMinReplication ?? values.minReplication,
    /** True if the extension applies even after all storages of a saved block map have reported. */
    alwaysExtendsSafeMode: isSet('safeModeExtensionMs'),
    /** A shorter block is copied from a single datanode, which is cheaper than pulling ranges from all replicas. */
    minPulledCopyBytes: 4 * 1024 * 1024,
    /**
     * The maximum number of queued reports about blocks that the applied log does not contain yet. Additional reports are
     * dropped, and their storage is marked stale.
     */
    pendingMessageLimit: 1_000_000,
    /** Ranges of 2^this block ids share a bucket in block reports. */
    bucketRangeBits: 10,
  };
}

/** The settings of a namenode with an empty configuration that started long ago. */
export const DEFAULT_BLOCK_MANAGER_CONFIG: BlockManagerConfig = blockManagerConfig(
  loadConfig(blockManagerOptions, {}),
  Number.NEGATIVE_INFINITY,
);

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
