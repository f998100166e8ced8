import type { DatanodeStatus, DatanodeVolume } from '../../page/api/index.js';
import { createSeededRandom, DAY_MS, HOUR_MS, MINUTE_MS, TIB } from './numbers.js';

const NODES_OF_A_RACK = 20;
const DISKS = 6;
const NO_WORK = { transfers: 0, bytesReadPerSecond: null, bytesWrittenPerSecond: null };
const DISK_BYTES = 14.5 * TIB;

/** Mock datanodes of a busy cluster. In a large one, some are dead, slow, decommissioning or in maintenance. */
export function mockDatanodes(count: number, nowMs: number): readonly DatanodeStatus[] {
  const next = createSeededRandom(count);
  return Array.from({ length: count }, (_value, index) => {
    const node = healthy(index, nowMs, next);
    if (count <= NODES_OF_A_RACK) return node;
    if (index === 47) return { ...node, state: 'dead', lastContactAtMs: nowMs - 74 * MINUTE_MS, ...NO_WORK };
    if (index === 131) return { ...node, slow: 'Its peers wait 84 ms per packet; 3 ms is typical.' };
    if (index === 202) return withFailedDisk(node);
    if (index === 88 || index === 89) return leaving(node, index, nowMs);
    if (index === 260) return { ...node, admin: 'in-maintenance', maintenanceUntilMs: nowMs + 3 * HOUR_MS };
    return node;
  });
}

function healthy(index: number, nowMs: number, next: () => number): DatanodeStatus {
  const rack = 1 + Math.floor(index / NODES_OF_A_RACK);
  const hostName = `r${two(rack)}-node${two(1 + (index % NODES_OF_A_RACK))}`;
  const full = 0.58 + 0.1 * next() + (rack % 5 === 0 ? 0.12 : 0);
  const volumes = Array.from({ length: DISKS }, (_value, disk): DatanodeVolume => {
    const usedBytes = Math.round(DISK_BYTES * (full + 0.04 * (next() - 0.5)));
    return {
      id: `DS-${String(index * DISKS + disk).padStart(8, '0')}`,
      type: 'DISK',
      state: 'normal',
      capacityBytes: DISK_BYTES,
      usedBytes,
      remainingBytes: DISK_BYTES - usedBytes,
      blocks: Math.round(usedBytes / 90e6),
    };
  });
  const usedBytes = volumes.reduce((sum, volume) => sum + volume.usedBytes, 0);
  return {
    name: `10.0.${rack}.${10 + (index % NODES_OF_A_RACK)}:9866`,
    id: `node-${index}`,
    hostName,
    url: `http://${hostName}:9864`,
    rack: `/rack${two(rack)}`,
    version: '3.4.1',
    state: 'live',
    admin: 'in-service',
    lastContactAtMs: nowMs - Math.round(3000 * next()),
    capacityBytes: DISKS * DISK_BYTES,
    usedBytes,
    remainingBytes: DISKS * DISK_BYTES - usedBytes,
    otherBytes: 0,
    blocks: Math.round(usedBytes / 90e6),
    transfers: Math.round(40 * next()),
    bytesReadPerSecond: 380e6 * next(),
    bytesWrittenPerSecond: 120e6 * next(),
    stopping: false,
    full: false,
    failedVolumes: 0,
    failedDirectories: [],
    volumes,
    slow: null,
    leavingServiceStatus: null,
    maintenanceUntilMs: null,
  };
}

function withFailedDisk(node: DatanodeStatus): DatanodeStatus {
  const [first, ...others] = node.volumes ?? [];
  if (first === undefined) return node;
  return {
    ...node,
    failedVolumes: 1,
    failedDirectories: ['/data/1/rfs'],
    volumes: [{ ...first, state: 'failed' }, ...others],
  };
}

function leaving(node: DatanodeStatus, index: number, nowMs: number): DatanodeStatus {
  const blocksLeft = 41_200 + 1_870 * (index % 10);
  return {
    ...node,
    admin: 'decommissioning',
    leavingServiceStatus: {
      blocksLeft,
      openBlocks: 2,
      outOfServiceOnlyBlocks: 0,
      sinceMs: nowMs - DAY_MS / 8,
      leftMs: 95 * MINUTE_MS,
    },
  };
}

function two(value: number): string {
  return String(value).padStart(2, '0');
}
