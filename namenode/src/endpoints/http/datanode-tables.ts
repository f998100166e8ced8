import { javaDouble, javaFloat } from '@rfs/base/java-text';
import { compactJson, type JmxObject, type JmxValue } from '@rfs/base/jmx';
import type { AdminState, VolumeFailures } from '../../blocks/index.js';
import { mapInSlices } from './in-slices.js';
import type { DatanodeStatusSnapshot } from './namenode-view.js';
import { percentUsed, standardDeviation } from './percents.js';

/** HDFS's display names of the states (DatanodeInfo.AdminStates.toString). */
export const adminStateNames: Record<AdminState, string> = {
  NORMAL: 'In Service',
  DECOMMISSION_INPROGRESS: 'Decommission In Progress',
  DECOMMISSIONED: 'Decommissioned',
  ENTERING_MAINTENANCE: 'Entering Maintenance',
  IN_MAINTENANCE: 'In Maintenance',
};

/** The bean's LiveNodes. */
export function liveNodesJmxAttribute(datanodes: readonly DatanodeStatusSnapshot[]): Promise<string> {
  return table(
    datanodes.filter((node) => node.alive),
    (node) => ({
      infoAddr: `${node.ipAddr}:${node.infoPort}`,
      infoSecureAddr: `${node.ipAddr}:${node.infoSecurePort}`,
      xferaddr: `${node.ipAddr}:${node.xferPort}`,
      location: node.rack,
      lastContact: Math.trunc(node.lastContactMs / 1000),
      usedSpace: node.usedBytes,
      adminState: adminStateNames[node.adminState],
      nonDfsUsedSpace: node.nonDfsUsedBytes,
      capacity: node.capacityBytes,
      numBlocks: node.blocks,
      version: node.softwareVersion,
      used: node.usedBytes,
      remaining: node.remainingBytes,
      blockScheduled: node.scheduledBlocks,
      blockPoolUsed: node.blockPoolUsedBytes,
      blockPoolUsedPercent: javaFloat(percentUsed(node.blockPoolUsedBytes, node.capacityBytes)),
      volfails: node.failedVolumes,
      ...(node.failures === undefined ? {} : failedVolumes(node.failures)),
      lastBlockReport: Math.trunc(node.lastReportMs / 60_000),
      blockPoolUsedPercentStdDev: javaFloat(standardDeviation(node.storagePercents)),
    }),
  );
}

/** The slow datanodes, with the latencies that their peers have measured (SlowPeerJsonReport). */
export function slowPeersReport(datanodes: readonly DatanodeStatusSnapshot[]): string {
  const slow = datanodes.filter(({ slowReports }) => slowReports.length > 0);
  return compactJson(
    slow.map(({ ipAddr, infoPort, infoSecurePort, slowReports }) => ({
      SlowNode: `${ipAddr}:${infoSecurePort || infoPort}`,
      SlowPeerLatencyWithReportingNodes: slowReports.map(({ reporter, averageMs, medianMs, madMs, limitMs }) => ({
        ReportingNode: reporter,
        ReportedLatency: javaDouble(averageMs),
        MedianLatency: javaDouble(medianMs),
        MadLatency: javaDouble(madMs),
        UpperLimitLatency: javaDouble(limitMs),
      })),
    })),
  );
}

function failedVolumes({ directories, lastMs, lostBytes }: VolumeFailures): JmxObject {
  return { failedStorageIDs: directories, lastVolumeFailureDate: lastMs, estimatedCapacityLostTotal: lostBytes };
}

/** The bean's DeadNodes. */
export function deadNodesJmxAttribute(datanodes: readonly DatanodeStatusSnapshot[]): Promise<string> {
  return table(
    datanodes.filter((node) => !node.alive),
    (node) => ({
      lastContact: Math.trunc(node.lastContactMs / 1000),
      decommissioned: node.adminState === 'DECOMMISSIONED',
      adminState: adminStateNames[node.adminState],
      xferaddr: `${node.ipAddr}:${node.xferPort}`,
      location: node.rack,
    }),
  );
}

/** The bean's DecomNodes: the datanodes that are being decommissioned, and their progress. */
export function decomNodesJmxAttribute(datanodes: readonly DatanodeStatusSnapshot[]): Promise<string> {
  return table(
    datanodes.filter((node) => node.alive && node.adminState === 'DECOMMISSION_INPROGRESS'),
    (node) => ({
      xferaddr: `${node.ipAddr}:${node.xferPort}`,
      location: node.rack,
      underReplicatedBlocks: node.leaving?.blocks ?? 0,
      decommissionOnlyReplicas: node.leaving?.outOfServiceOnlyBlocks ?? 0,
      underReplicateInOpenFiles: node.leaving?.openBlocks ?? 0,
      decommissionDuration: node.leaving?.forMs ?? 0,
    }),
  );
}

/** The bean's EnteringMaintenanceNodes: the datanodes that are entering maintenance, and their progress. */
export function enteringMaintenanceJmxAttribute(datanodes: readonly DatanodeStatusSnapshot[]): Promise<string> {
  return table(
    datanodes.filter((node) => node.alive && node.adminState === 'ENTERING_MAINTENANCE'),
    (node) => ({
      xferaddr: `${node.ipAddr}:${node.xferPort}`,
      location: node.rack,
      underReplicatedBlocks: node.leaving?.blocks ?? 0,
      maintenanceOnlyReplicas: node.leaving?.outOfServiceOnlyBlocks ?? 0,
      underReplicateInOpenFiles: node.leaving?.openBlocks ?? 0,
    }),
  );
}

/** The bean's NodeUsage: the usage of the live datanodes in service. */
export function nodeUsageJmxAttribute(datanodes: readonly DatanodeStatusSnapshot[]): string {
  const usages = datanodes
    .filter((node) => node.alive && node.adminState === 'NORMAL')
    .map((node) => percentUsed(node.usedBytes, node.capacityBytes))
    .sort((a, b) => a - b);
  const percent = (value: number | undefined): string => `${(value ?? 0).toFixed(2)}%`;
  return compactJson({
    nodeUsage: {
      min: percent(usages[0]),
      median: percent(usages[Math.trunc(usages.length / 2)]),
      max: percent(usages.at(-1)),
      stdDev: percent(standardDeviation(usages)),
    },
  });
}

/** The bean's DistinctVersions: how many live datanodes run which version. */
export function distinctVersionsJmxAttribute(datanodes: readonly DatanodeStatusSnapshot[]): JmxValue[] {
  const counts = new Map<string, number>();
  for (const { alive, softwareVersion } of datanodes) {
    if (alive) counts.set(softwareVersion, (counts.get(softwareVersion) ?? 0) + 1);
  }
  return [...counts].map(([key, value]) => ({ key, value }));
}

async function table(
  datanodes: readonly DatanodeStatusSnapshot[],
  row: (node: DatanodeStatusSnapshot) => JmxObject,
): Promise<string> {
  const byName = new Map(datanodes.map((node) => [nameOf(node), node]));
  const fields = await mapInSlices(
    [...byName.values()],
    (node) => `${compactJson(nameOf(node))}:${compactJson(row(node))}`,
  );
  return `{${fields.join(',')}}`;
}

function nameOf({ hostName, xferPort }: DatanodeStatusSnapshot): string {
  return `${hostName}:${xferPort}`;
}
