import { javaFloat } from '@rfs/base/java-text';
import {
  type Bean,
  compactJson,
  createProcessJmxBeans,
  type JmxObject,
  makeBean,
  UNKNOWN_JMX_NUMBER,
} from '@rfs/base/jmx';
import { replicatedBlockStats } from '../../blocks/index.js';
import { nameNodeActivityBean, rpcActivityBean, rpcDetailedActivityBean } from './activity-beans.js';
import { countDatanodes, datanodeCountJmxAttributes, maintenanceJmxAttributes } from './datanode-counts.js';
import {
  deadNodesJmxAttribute,
  decomNodesJmxAttribute,
  distinctVersionsJmxAttribute,
  enteringMaintenanceJmxAttribute,
  liveNodesJmxAttribute,
  nodeUsageJmxAttribute,
  slowPeersReport,
} from './datanode-tables.js';
import type { DatanodeStatusSnapshot, NamenodeStatusSnapshot } from './namenode-view.js';
import { percentRemaining, percentUsed } from './percents.js';
import { type TopCallsReportReader, topUserOpCounts } from './top-users.js';

const FS_NAMESYSTEM = 'org.apache.hadoop.hdfs.server.namenode.FSNamesystem';
const GIB = 1024 ** 3;
/** The attributes that come from the check of all blocks, which only the leader makes. */
const FROM_CHECK = /Missing|LowRedundancy|UnderReplicated|Corrupt/;
/** The attributes about repairs and deletions, which only the leader schedules. */
const FROM_REPAIRS = /Pending(Replication|Reconstruction|Deletion)|ScheduledReplication|Excess|Postponed/;

/**
 * The namenode's beans, with the names and types of the attributes in Apache 3.4.1. Things that do not exist in
 * rfs (edit log streams, locks of the namespace, provided storage) are left out. The namespace on disk counts as the last checkpoint.
 */
export const namenodeBeans = (
  { rpc, hostName, nowMs, process }: NamenodeStatusSnapshot,
  readTopReport?: TopCallsReportReader,
): readonly Bean<NamenodeStatusSnapshot>[] => [
  bean('NameNodeStatus', 'org.apache.hadoop.hdfs.server.namenode.NameNode', nameNodeStatus),
  bean('NameNodeInfo', FS_NAMESYSTEM, nameNodeInfo),
  bean('FSNamesystem', 'FSNamesystem', fsNamesystem),
  bean('FSNamesystemState', FS_NAMESYSTEM, async (from) => ({
    ...(await fsNamesystemState(from)),
    ...(readTopReport && { TopUserOpCounts: await topUserOpCounts(readTopReport, nowMs) }),
  })),
  bean('ReplicatedBlocksState', FS_NAMESYSTEM, replicatedBlocksState),
  bean('ECBlockGroupsState', FS_NAMESYSTEM, ecBlockGroupsState),
  bean('NameNodeActivity', 'NameNodeActivity', nameNodeActivityBean),
  bean(`RpcActivityForPort${rpc.port}`, `RpcActivityForPort${rpc.port}`, rpcActivityBean),
  bean(`RpcDetailedActivityForPort${rpc.port}`, `RpcDetailedActivityForPort${rpc.port}`, rpcDetailedActivityBean),
  ...createProcessJmxBeans({ service: 'NameNode', hostName, nowMs: () => nowMs, activity: process }),
];

function bean(
  name: string,
  modelerType: string,
  attributes: Bean<NamenodeStatusSnapshot>['attributes'],
): Bean<NamenodeStatusSnapshot> {
  return makeBean(`Hadoop:service=NameNode,name=${name}`, modelerType, async (from) => {
    // Apache's standby reports 0 for these attributes, which looks like a healthy cluster.
    const isUnknown = (key: string): boolean =>
      (!from.hasCheckedAllBlocks && FROM_CHECK.test(key)) || (from.role !== 'active' && FROM_REPAIRS.test(key));
    return Object.fromEntries(
      Object.entries(await attributes(from)).map(([key, value]) =>
        isUnknown(key) ? [key, typeof value === 'number' ? UNKNOWN_JMX_NUMBER : null] : [key, value],
      ),
    );
  });
}

function nameNodeStatus(from: NamenodeStatusSnapshot): JmxObject {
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

async function nameNodeInfo(from: NamenodeStatusSnapshot): Promise<JmxObject> {
  const { stats, datanodes } = from;
  const corruptFiles = await from.corruptFiles();
  const replicated = replicatedBlockStats(stats);
  const versions = distinctVersionsJmxAttribute(datanodes);
  const sum = (of: (node: DatanodeStatusSnapshot) => number): number =>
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
    LiveNodes: await liveNodesJmxAttribute(datanodes),
    DeadNodes: await deadNodesJmxAttribute(datanodes),
    DecomNodes: await decomNodesJmxAttribute(datanodes),
    EnteringMaintenanceNodes: await enteringMaintenanceJmxAttribute(datanodes),
    JournalTransactionInfo: compactJson({
      LastAppliedOrWrittenTxId: String(from.appliedIndex),
      MostRecentCheckpointTxId: String(from.journal.storedIndex),
    }),
    NameDirStatuses: compactJson({
      active: storageTypes(from.nameDirs.active),
      failed: storageTypes(from.nameDirs.failed),
    }),
    CorruptFiles: corruptFiles === undefined ? null : compactJson(corruptFiles),
    CorruptFilesCount: corruptFiles?.length ?? UNKNOWN_JMX_NUMBER,
    NodeUsage: nodeUsageJmxAttribute(datanodes),
    NNStartedTimeInMillis: from.startedMs,
    NumberOfSnapshottableDirs: from.snapshottableDirectories,
    DistinctVersionCount: versions.length,
    DistinctVersions: versions,
    SoftwareVersion: from.version,
  };
}

async function fsNamesystem(from: NamenodeStatusSnapshot): Promise<JmxObject> {
  const { stats } = from;
  const counts = await countDatanodes(from.datanodes);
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
    HighestPriorityLowRedundancyReplicatedBlocks: replicatedBlockStats(stats).highestPriorityLowRedundancyBlocks,
    HighestPriorityLowRedundancyECBlocks: stats.groups.highestPriorityLowRedundancyBlocks,
    NumTimedOutPendingReconstructions: stats.timedOutReconstructions,
    ExcessBlocks: stats.excessReplicas,
    PostponedMisreplicatedBlocks: stats.postponedBlocks,
    PendingDataNodeMessageCount: stats.queuedMessages,
    ...datanodeCountJmxAttributes(counts, 'StaleDataNodes'),
    ...maintenanceJmxAttributes(counts),
  };
}

async function fsNamesystemState(from: NamenodeStatusSnapshot): Promise<JmxObject> {
  const { stats } = from;
  const counts = await countDatanodes(from.datanodes);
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
    ...datanodeCountJmxAttributes(counts, 'NumStaleDataNodes'),
    ...maintenanceJmxAttributes(counts),
  };
}

function replicatedBlocksState({ stats }: NamenodeStatusSnapshot): JmxObject {
  const replicated = replicatedBlockStats(stats);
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

function ecBlockGroupsState({ stats: { groups } }: NamenodeStatusSnapshot): JmxObject {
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
