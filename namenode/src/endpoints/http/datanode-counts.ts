import type { JmxObject } from '@rfs/base/jmx';
import { mapInSlices } from './in-slices.js';
import type { DatanodeStatusSnapshot } from './namenode-view.js';

/** The numbers of datanodes and volumes by condition. Several beans contain them. */
export type DatanodeCounts = Readonly<Awaited<ReturnType<typeof countDatanodes>>>;

export async function countDatanodes(datanodes: readonly DatanodeStatusSnapshot[]) {
  const live = datanodes.filter((node) => node.alive);
  const dead = datanodes.filter((node) => !node.alive);
  const among = (nodes: readonly DatanodeStatusSnapshot[], state: DatanodeStatusSnapshot['adminState']): number =>
    nodes.filter((node) => node.adminState === state).length;
  return {
    live: live.length,
    dead: dead.length,
    inService: among(live, 'NORMAL'),
    decommissionedLive: among(live, 'DECOMMISSIONED'),
    decommissionedDead: among(dead, 'DECOMMISSIONED'),
    decommissioning: among(live, 'DECOMMISSION_INPROGRESS'),
    maintenanceLive: among(live, 'IN_MAINTENANCE'),
    maintenanceDead: among(dead, 'IN_MAINTENANCE'),
    enteringMaintenance: among(live, 'ENTERING_MAINTENANCE'),
    stale: live.filter((node) => node.stale).length,
    staleStorages: (await mapInSlices(live, (node) => node.staleStorages)).reduce((sum, count) => sum + count, 0),
    failedVolumes: live.reduce((sum, node) => sum + node.failedVolumes, 0),
    lostBytes: live.reduce((sum, { failures }) => sum + (failures?.lostBytes ?? 0), 0),
  };
}

/** @param staleName the attribute for stale datanodes, which has different names in two beans */
export function datanodeCountJmxAttributes(counts: DatanodeCounts, staleName: string): JmxObject {
  return {
    NumLiveDataNodes: counts.live,
    NumDeadDataNodes: counts.dead,
    NumDecomLiveDataNodes: counts.decommissionedLive,
    NumDecomDeadDataNodes: counts.decommissionedDead,
    NumInServiceLiveDataNodes: counts.inService,
    VolumeFailuresTotal: counts.failedVolumes,
    EstimatedCapacityLostTotal: counts.lostBytes,
    NumDecommissioningDataNodes: counts.decommissioning,
    [staleName]: counts.stale,
    NumStaleStorages: counts.staleStorages,
  };
}

export function maintenanceJmxAttributes(counts: DatanodeCounts): JmxObject {
  return {
    NumInMaintenanceLiveDataNodes: counts.maintenanceLive,
    NumInMaintenanceDeadDataNodes: counts.maintenanceDead,
    NumEnteringMaintenanceDataNodes: counts.enteringMaintenance,
  };
}
