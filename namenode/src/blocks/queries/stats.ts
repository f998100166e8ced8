import type { BlockManagerContext } from '../context.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import type { RedundancyMonitor } from '../redundancy/redundancy-monitor.js';
import { ReconstructionPriority } from '../repair/low-redundancy-blocks.js';
import { BlockState, type BlockStats, type ClusterStats } from '../types.js';

/** Totals over the live datanodes, and the redundancy counters. Sizes include only datanodes in service. */
export function clusterStats(
  context: BlockManagerContext,
  datanodes: DatanodeManager,
  redundancy: RedundancyMonitor,
  queuedMessages: number,
  nowMs: number,
): ClusterStats {
  let capacityBytes = 0;
  let restartingCapacityBytes = 0;
  let usedBytes = 0;
  let remainingBytes = 0;
  let blockPoolUsedBytes = 0;
  let nonDfsUsedBytes = 0;
  let compressionSavedBytes = 0;
  let sharingSavedBytes = 0;
  let xceiverCount = 0;
  let readBytesPerSecond = 0;
  let writtenBytesPerSecond = 0;
  let deadDatanodes = 0;
  let pendingDeletionBlocks = 0;
  let pendingDeletionInternalBlocks = 0;
  for (const datanode of datanodes.all()) {
    if (!datanode.alive) {
      deadDatanodes++;
      continue;
    }
    xceiverCount += datanode.xceiverCount;
    readBytesPerSecond += datanode.traffic.readBytesPerSecond ?? 0;
    writtenBytesPerSecond += datanode.traffic.writtenBytesPerSecond ?? 0;
    pendingDeletionBlocks += datanode.invalidates.size;
    pendingDeletionInternalBlocks += datanode.invalidates.internalBlockCount;
    // Space on datanodes that are not in service, and so accept no writes, does not count (DatanodeStats.add).
    if (datanode.adminState !== 'NORMAL') continue;
    capacityBytes += datanode.capacityBytes;
    if (datanode.isShuttingDown || !datanode.heartbeatSinceRegistration)
      restartingCapacityBytes += datanode.capacityBytes;
    usedBytes += datanode.usedBytes;
    remainingBytes += datanode.remainingBytes;
    blockPoolUsedBytes += datanode.blockPoolUsedBytes;
    nonDfsUsedBytes += datanode.nonDfsUsedBytes;
    compressionSavedBytes += datanode.compressionSavedBytes;
    sharingSavedBytes += datanode.sharingSavedBytes;
  }
  const { low } = context;
  let tolerance: ClusterStats['tolerance'];
  return {
    capacityBytes,
    restartingCapacityBytes,
    usedBytes,
    remainingBytes,
    blockPoolUsedBytes,
    nonDfsUsedBytes,
    compressionSavedBytes,
    sharingSavedBytes,
    xceiverCount,
    readBytesPerSecond,
    writtenBytesPerSecond,
    liveDatanodes: datanodes.liveCount,
    deadDatanodes,
    staleDatanodes: datanodes.staleCount(nowMs),
    expiredHeartbeats: datanodes.expiredHeartbeats,
    blocks: context.map.size - context.map.importedCount,
    completeBlocks: context.map.count(BlockState.COMPLETE),
    safeBlocks: redundancy.safeBlocks,
    lowRedundancyBlocks: low.lowCount,
    corruptReplicaBlocks: redundancy.corruptReplicaBlocks,
    missingBlocks: low.missingCount,
    missingBlocksReplicationOne: low.counts[ReconstructionPriority.MISSING_REPLICATION_ONE] as number,
    highestPriorityLowRedundancyBlocks: low.counts[ReconstructionPriority.HIGHEST] as number,
    pendingReconstructionBlocks: context.pending.size,
    timedOutReconstructions: context.pending.timedOut,
    repairRemainingBytes: context.backlog.remainingBytes,
    repairBytesPerSecond: context.backlog.bytesPerSecond(nowMs),
    pendingDeletionBlocks,
    postponedBlocks: redundancy.postponed.size,
    excessReplicas: context.replicas.excessCount,
    queuedMessages,
    bytesInFuture: context.future.bytes,
    disputedBlocks: context.digests.disputedCount,
    parityMismatches: context.parity.size,
    rackDependentGroups: context.rackDependent.size,
    // PERF: most callers do not read the tolerance, and computing it visits all open blocks.
    get tolerance() {
      tolerance ??= redundancy.tolerance.withOpenBlocks();
      return tolerance;
    },
    groups: {
      blocks: context.map.groupCount,
      lowRedundancyBlocks: low.groupCounts
        .subarray(0, ReconstructionPriority.MISSING)
        .reduce((sum, count) => sum + count),
      highestPriorityLowRedundancyBlocks: low.groupCounts[ReconstructionPriority.HIGHEST] as number,
      corruptReplicaBlocks: redundancy.corruptReplicaGroups,
      missingBlocks: low.groupCounts[ReconstructionPriority.MISSING] as number,
      pendingDeletionBlocks: pendingDeletionInternalBlocks,
      bytesInFuture: context.future.internalBlockBytes,
    },
  };
}

/** The counters of replicated blocks: the totals minus those of block groups. */
export function replicatedBlockStats(stats: ClusterStats): BlockStats {
  const rest = (name: keyof BlockStats): number => stats[name] - stats.groups[name];
  return {
    blocks: rest('blocks'),
    lowRedundancyBlocks: rest('lowRedundancyBlocks'),
    highestPriorityLowRedundancyBlocks: rest('highestPriorityLowRedundancyBlocks'),
    corruptReplicaBlocks: rest('corruptReplicaBlocks'),
    missingBlocks: rest('missingBlocks'),
    pendingDeletionBlocks: rest('pendingDeletionBlocks'),
    bytesInFuture: rest('bytesInFuture'),
  };
}
