import { formatAddress } from '@rfs/base/address';
import { pluralizeCount } from '@rfs/base/text';
import { type AdminState, StorageType } from '../../../blocks/index.js';
import type { DatanodeStatusSnapshot, NamenodeStatusSnapshot } from '../../http/index.js';
import type { DatanodeJson } from '../schemas/datanodes.js';
import { isDatanodeFull } from './status-messages.js';

const ADMIN: Readonly<Record<AdminState, DatanodeJson['admin']>> = {
  NORMAL: 'in-service',
  DECOMMISSION_INPROGRESS: 'decommissioning',
  DECOMMISSIONED: 'decommissioned',
  ENTERING_MAINTENANCE: 'entering-maintenance',
  IN_MAINTENANCE: 'in-maintenance',
};
const HEALTH = { NORMAL: 'normal', READ_ONLY: 'read-only', FAILED: 'failed' } as const;
const TYPES = new Map(Object.entries(StorageType).map(([name, type]) => [type, name]));

/** A heartbeat counts as late after this long. Datanodes normally send one every three seconds. */
const LATE_MS = 10_000;
/**
 * A datanode counts as busy when it serves at least BUSY requests, and at least BUSY_TIMES as many as the median
 * datanode.
 */
const BUSY_TIMES = 4;
const BUSY = 32;

/** All datanodes without their volumes, sorted by rack and name, or the datanode named `only` with its volumes. */
export function toDatanodeListJson(
  { nowMs, datanodes, usesKerberos }: NamenodeStatusSnapshot,
  only = '',
): {
  readonly atMs: number;
  readonly datanodes: readonly DatanodeJson[];
} {
  const alive = datanodes.filter((node) => node.alive).map(({ transfers }) => transfers);
  const middle = alive.sort((a, b) => a - b)[alive.length >> 1] ?? 0;
  if (only !== '') {
    const named = datanodes.filter((node) => datanodeName(node) === only);
    return {
      atMs: nowMs,
      datanodes: named.map((node) => ({ ...datanodeOf(node, nowMs, middle, usesKerberos), volumes: volumesOf(node) })),
    };
  }
  const shown = datanodes.map((node) => datanodeOf(node, nowMs, middle, usesKerberos));
  const key = ({ rack, name }: DatanodeJson): string => `${rack} ${name}`;
  return { atMs: nowMs, datanodes: shown.sort((a, b) => (key(a) < key(b) ? -1 : 1)) };
}

/** How the API names a datanode. */
export function datanodeName({ ipAddr, xferPort }: DatanodeStatusSnapshot): string {
  return `${ipAddr}:${xferPort}`;
}

function volumesOf({ storages }: DatanodeStatusSnapshot) {
  return storages.map(({ type, health, ...rest }) => ({
    ...rest,
    type: TYPES.get(type) ?? 'DISK',
    state: HEALTH[health],
  }));
}

function datanodeOf(node: DatanodeStatusSnapshot, nowMs: number, middle: number, usesKerberos: boolean): DatanodeJson {
  const { leaving, maintenanceLeftMs } = node;
  // SPNEGO requests a ticket for HTTP/ and the host of the URL.
  const host = usesKerberos ? node.hostName : node.ipAddr;
  return {
    name: datanodeName(node),
    id: node.uuid,
    hostName: node.hostName,
    url: `${node.infoPort > 0 ? 'http' : 'https'}://${formatAddress({ host, port: node.infoPort || node.infoSecurePort })}`,
    rack: node.rack,
    version: node.softwareVersion,
    state: node.alive ? (node.stale ? 'stale' : 'live') : 'dead',
    admin: ADMIN[node.adminState],
    lastContactAtMs: Math.round(nowMs - node.lastContactMs),
    stopping: node.stops,
    full: isDatanodeFull(node),
    capacityBytes: node.capacityBytes,
    usedBytes: node.usedBytes,
    remainingBytes: node.remainingBytes,
    otherBytes: node.nonDfsUsedBytes,
    blocks: node.blocks,
    transfers: node.transfers,
    bytesReadPerSecond: node.readBytesPerSecond ?? null,
    bytesWrittenPerSecond: node.writtenBytesPerSecond ?? null,
    failedVolumes: node.failedVolumes,
    failedDirectories: node.failures?.directories ?? [],
    slow: slowness(node, middle),
    leavingServiceStatus:
      leaving === undefined
        ? null
        : {
            blocksLeft: leaving.blocks,
            openBlocks: leaving.openBlocks,
            outOfServiceOnlyBlocks: leaving.outOfServiceOnlyBlocks,
            sinceMs: Math.round(nowMs - leaving.forMs),
            leftMs: timeToLeave(node.blocks, leaving),
          },
    maintenanceUntilMs:
      maintenanceLeftMs === undefined || maintenanceLeftMs === Number.POSITIVE_INFINITY
        ? null
        : Math.round(nowMs + maintenanceLeftMs),
  };
}

/**
 * The estimated remaining time in ms for decommissioning or entering maintenance, extrapolated from the finished
 * blocks; null until a block is finished.
 */
function timeToLeave(all: number, { blocks, forMs }: NonNullable<DatanodeStatusSnapshot['leaving']>): number | null {
  return all > blocks ? Math.round((forMs * blocks) / (all - blocks)) : null;
}

/** Why a datanode counts as slow; null when it does not. */
function slowness(node: DatanodeStatusSnapshot, middle: number): string | null {
  const { alive, lastContactMs, transfers, slowReports, slowDisks } = node;
  if (!alive) return null;
  if (lastContactMs > LATE_MS) return `It has sent no heartbeat for ${Math.round(lastContactMs / 1000)} s.`;
  const [disk] = slowDisks;
  if (disk !== undefined) return `Its disk ${disk.directory} needs ${Math.ceil(disk.latencyMs)} ms per operation.`;
  const [report] = slowReports.toSorted((a, b) => b.averageMs - a.averageMs);
  if (report !== undefined) {
    const [average, usual] = [report.averageMs, report.medianMs].map((ms) => Math.ceil(ms));
    if (report.isOwn) return `Its process waits ${average} ms until it runs; ${usual} ms is typical.`;
    return `Its peers wait ${average} ms per packet; ${usual} ms is typical.`;
  }
  if (transfers < BUSY || transfers < BUSY_TIMES * middle) return null;
  return `It serves ${pluralizeCount(transfers, 'request')} at once, others about ${middle}.`;
}
