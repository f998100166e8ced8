import { javaFloat } from '@rfs/base/java-text';
import { type Bean, compactJson, type JmxObject, makeBean, processBeans } from '@rfs/base/jmx';
import { replicatedStats } from '../../blocks/index.js';
import { nameNodeActivity, rpcActivity, rpcDetailedActivity } from './activity.js';
import { countDatanodes, datanodeCountAttributes, maintenanceAttributes } from './counts.js';
import {
  deadNodes,
  decommissioningNodes,
  distinctVersions,
  enteringMaintenanceNodes,
  liveNodes,
  nodeUsage,
  slowPeersReport,
} from './datanode-tables.js';
import { percentRemaining, percentUsed } from './percents.js';
import { type ReadTopReport, topUserOpCounts } from './top-users.js';
import type { DatanodeFacts, NamenodeSnapshot } from './view.js';

const FS_NAMESYSTEM = 'org.apache.hadoop.hdfs.server.namenode.FSNamesystem';
const GIB = 1024 ** 3;
/** The attributes that come from the check of all blocks, which only the leader makes. */
const FROM_CHECK = /Missing|LowRedundancy|UnderReplicated|CorruptFiles/;

/**
 * The namenode's beans, with the names and types of the attributes in Apache 3.4.1. Things that do not exist in
 * rfs (edit log streams, locks of the namespace, provided storage) are left out. The namespace on disk counts as the last checkpoint.
 */
export const namenodeBeans = (
  { rpc, hostName, nowMs, process }: NamenodeSnapshot,
  readTopReport?: ReadTopReport,
): readonly Bean<NamenodeSnapshot>[] => [
  bean('NameNodeStatus', 'org.apache.hadoop.hdfs.server.namenode.NameNode', nameNodeStatus),
  bean('NameNodeInfo', FS_NAMESYSTEM, nameNodeInfo),
  bean('FSNamesystem', 'FSNamesystem', fsNamesystem),
  bean('FSNamesystemState', FS_NAMESYSTEM, async (from) => ({
    ...fsNamesystemState(from),
    ...(readTopReport && { TopUserOpCounts: await topUserOpCounts(readTopReport, nowMs) }),
  })),
  bean('ReplicatedBlocksState', FS_NAMESYSTEM, replicatedBlocksState),
  bean('ECBlockGroupsState', FS_NAMESYSTEM, ecBlockGroupsState),
  bean('NameNodeActivity', 'NameNodeActivity', nameNodeActivity),
  bean(`RpcActivityForPort${rpc.port}`, `RpcActivityForPort${rpc.port}`, rpcActivity),
  bean(`RpcDetailedActivityForPort${rpc.port}`, `RpcDetailedActivityForPort${rpc.port}`, rpcDetailedActivity),
  ...processBeans({ service: 'NameNode', hostName, nowMs: () => nowMs, activity: process }),
];

function bean(
  name: string,
  modelerType: string,
  attributes: Bean<NamenodeSnapshot>['attributes'],
): Bean<NamenodeSnapshot> {
  return makeBean(`Hadoop:service=NameNode,name=${name}`, modelerType, async (from) => {
    const all = await attributes(from);
    // Apache's standby reports 0 for these attributes, which looks like a healthy cluster.
    return from.hasCheckedAllBlocks
      ? all
      : Object.fromEntries(Object.entries(all).filter(([key]) => !FROM_CHECK.test(key)));
  });
}

function nameNodeStatus(from: NamenodeSnapshot): JmxObject {
  return {
    State: from.role,
    NNRole: 'NameNode',
    HostAndPort: from.hostAndPort,
    SecurityEnabled: from.isSecure,
    LastHATransitionTime: from.lastTransitionMs,
    BytesWithFutureGenerationStamps: from.stats.bytesInFuture,
    SlowPeersReport: slowPeersReport(from.datanodes),
  };
}

async function nameNodeInfo(from: NamenodeSnapshot): Promise<JmxObject> {
  const { stats, datanodes } = from;
  const corruptFiles = await from.corruptFiles();
  const replicated = replicatedStats(stats);
  const versions = distinctVersions(datanodes);
  const sum = (of: (node: DatanodeFacts) => number): number =>
    datanodes.reduce((total, node) => (node.alive ? total + of(node) : total), 0);
  return {
    Version: `${from.version}, rfs`,
    BlockPoolId: from.filesystem?.blockPoolId ?? '',
    ClusterId: from.filesystem?.clusterId ?? '',
    UpgradeFinalized: from.isUpgradeFinalized,
    HighestPriorityLowRedundancyReplicatedBlocks: replicated.highestPriorityLowRedundancyBlocks,
    HighestPriorityLowRedundancyECBlocks: stats.groups.highestPriorityLowRedundancyBlocks,
    Used: stats.usedBytes,
    Free: stats.remainingBytes,
    Total: stats.capacityBytes,
    Safemode: from.safeMode === undefined ? '' : `Safe mode is ON. ${from.safeMode}`,
    NonDfsUsedSpace: stats.nonDfsUsedBytes,
    PercentUsed: javaFloat(percentUsed(stats.usedBytes, stats.capacityBytes)),
    BlockPoolUsedSpace: stats.blockPoolUsedBytes,
    PercentBlockPoolUsed: javaFloat(percentUsed(stats.blockPoolUsedBytes, stats.capacityBytes)),
    PercentRemaining: javaFloat(percentRemaining(stats.remainingBytes, stats.capacityBytes)),
    CacheCapacity: sum((node) => node.cacheCapacityBytes),
    CacheUsed: sum((node) => node.cacheUsedBytes),
    TotalBlocks: stats.blocks,
    NumberOfMissingBlocks: stats.missingBlocks,
    NumberOfMissingBlocksWithReplicationFactorOne: stats.missingBlocksReplicationOne,
    LiveNodes: liveNodes(datanodes),
    DeadNodes: deadNodes(datanodes),
    DecomNodes: decommissioningNodes(datanodes),
    EnteringMaintenanceNodes: enteringMaintenanceNodes(datanodes),
    JournalTransactionInfo: compactJson({
      LastAppliedOrWrittenTxId: String(from.appliedIndex),
      MostRecentCheckpointTxId: String(from.journal.storedIndex),
    }),
    NameDirStatuses: compactJson({
      active: storageTypes(from.nameDirs.active),
      failed: storageTypes(from.nameDirs.failed),
    }),
    ...(corruptFiles && { CorruptFiles: compactJson(corruptFiles), CorruptFilesCount: corruptFiles.length }),
    NodeUsage: nodeUsage(datanodes),
    NNStartedTimeInMillis: from.startedMs,
    NumberOfSnapshottableDirs: from.snapshottableDirectories,
    DistinctVersionCount: versions.length,
    DistinctVersions: versions,
    SoftwareVersion: from.version,
  };
}

function fsNamesystem(from: NamenodeSnapshot): JmxObject {
  const { stats } = from;
  const counts = countDatanodes(from.datanodes);
  const wholeGib = (bytes: number) => javaFloat(Math.round(bytes / GIB));
  return {
    'tag.Context': 'dfs',
    'tag.HAState': from.role,
    'tag.Hostname': from.hostName,
    MissingBlocks: stats.missingBlocks,
    MissingReplOneBlocks: stats.missingBlocksReplicationOne,
    ExpiredHeartbeats: stats.expiredHeartbeats,
    TotalSyncCount: from.journal.syncs,
    TransactionsSinceLastCheckpoint: from.appliedIndex - from.journal.storedIndex,
    LastWrittenTransactionId: from.appliedIndex,
    LastCheckpointTime: from.journal.storedMs,
    CapacityTotal: stats.capacityBytes,
    CapacityTotalGB: wholeGib(stats.capacityBytes),
    CapacityUsed: stats.usedBytes,
    CapacityUsedGB: wholeGib(stats.usedBytes),
    CapacityRemaining: stats.remainingBytes,
    CapacityRemainingGB: wholeGib(stats.remainingBytes),
    CapacityUsedNonDFS: stats.nonDfsUsedBytes,
    TotalLoad: stats.xceiverCount,
    SnapshottableDirectories: from.snapshottableDirectories,
    Snapshots: from.snapshots,
    NumEncryptionZones: from.encryptionZones,
    CurrentTokensCount: from.tokens,
    BlocksTotal: stats.blocks,
    NumFilesUnderConstruction: from.openFiles,
    NumActiveClients: from.writers,
    FilesTotal: from.inodes,
    PendingReplicationBlocks: stats.pendingReconstructionBlocks,
    PendingReconstructionBlocks: stats.pendingReconstructionBlocks,
    UnderReplicatedBlocks: stats.lowRedundancyBlocks,
    LowRedundancyBlocks: stats.lowRedundancyBlocks,
    CorruptBlocks: stats.corruptReplicaBlocks,
    ScheduledReplicationBlocks: stats.pendingReconstructionBlocks,
    PendingDeletionBlocks: stats.pendingDeletionBlocks,
    ...replicatedBlocksState(from),
    ...ecBlockGroupsState(from),
    HighestPriorityLowRedundancyReplicatedBlocks: replicatedStats(stats).highestPriorityLowRedundancyBlocks,
    HighestPriorityLowRedundancyECBlocks: stats.groups.highestPriorityLowRedundancyBlocks,
    NumTimedOutPendingReconstructions: stats.timedOutReconstructions,
    ExcessBlocks: stats.excessReplicas,
    PostponedMisreplicatedBlocks: stats.postponedBlocks,
    PendingDataNodeMessageCount: stats.queuedMessages,
    ...datanodeCountAttributes(counts, 'StaleDataNodes'),
    ...maintenanceAttributes(counts),
  };
}

function fsNamesystemState(from: NamenodeSnapshot): JmxObject {
  const { stats } = from;
  const counts = countDatanodes(from.datanodes);
  return {
    CapacityTotal: stats.capacityBytes,
    CapacityUsed: stats.usedBytes,
    CapacityRemaining: stats.remainingBytes,
    TotalLoad: stats.xceiverCount,
    SnapshotStats: compactJson({
      SnapshottableDirectories: from.snapshottableDirectories,
      Snapshots: from.snapshots,
    }),
    NumEncryptionZones: from.encryptionZones,
    CurrentTokensCount: from.tokens,
    BlocksTotal: stats.blocks,
    MaxObjects: from.maxObjects,
    FilesTotal: from.inodes,
    PendingReplicationBlocks: stats.pendingReconstructionBlocks,
    PendingReconstructionBlocks: stats.pendingReconstructionBlocks,
    UnderReplicatedBlocks: stats.lowRedundancyBlocks,
    LowRedundancyBlocks: stats.lowRedundancyBlocks,
    ScheduledReplicationBlocks: stats.pendingReconstructionBlocks,
    PendingDeletionBlocks: stats.pendingDeletionBlocks,
    BlockDeletionStartTime: from.deletesFromMs,
    FSState: from.safeMode === undefined ? 'Operational' : 'safeMode',
    ...datanodeCountAttributes(counts, 'NumStaleDataNodes'),
    ...maintenanceAttributes(counts),
  };
}

function replicatedBlocksState({ stats }: NamenodeSnapshot): JmxObject {
  const replicated = replicatedStats(stats);
  return {
    LowRedundancyReplicatedBlocks: replicated.lowRedundancyBlocks,
    CorruptReplicatedBlocks: replicated.corruptReplicaBlocks,
    MissingReplicatedBlocks: replicated.missingBlocks,
    MissingReplicationOneBlocks: stats.missingBlocksReplicationOne,
    BytesInFutureReplicatedBlocks: replicated.bytesInFuture,
    PendingDeletionReplicatedBlocks: replicated.pendingDeletionBlocks,
    TotalReplicatedBlocks: replicated.blocks,
  };
}

function ecBlockGroupsState({ stats: { groups } }: NamenodeSnapshot): JmxObject {
  return {
    LowRedundancyECBlockGroups: groups.lowRedundancyBlocks,
    CorruptECBlockGroups: groups.corruptReplicaBlocks,
    MissingECBlockGroups: groups.missingBlocks,
    BytesInFutureECBlockGroups: groups.bytesInFuture,
    PendingDeletionECBlocks: groups.pendingDeletionBlocks,
    TotalECBlockGroups: groups.blocks,
  };
}

/** Each name directory has the journal and the namespace (NNStorage.NameNodeDirType). */
function storageTypes(directories: readonly string[]): Record<string, string> {
  return Object.fromEntries(directories.map((directory) => [directory, 'IMAGE_AND_EDITS']));
}
