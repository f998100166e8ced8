import { formatJavaDate, formatWithBinaryPrefix } from '@rfs/base/java-text';
import { type Datanode, DEFAULT_RACK } from '../../blocks/index.js';

const STATES = {
  NORMAL: 'IN',
  DECOMMISSION_INPROGRESS: 'DP',
  DECOMMISSIONED: 'DD',
  ENTERING_MAINTENANCE: 'EM',
  IN_MAINTENANCE: 'IM',
} as const;

/** Describes one datanode on one line (DatanodeDescriptor.dumpDatanode). */
export function formatMetaSaveDatanode(datanode: Datanode, wallMinusMonotonicMs: number): string {
  const { rack, capacityBytes, usedBytes, remainingBytes, cacheCapacityBytes, cacheUsedBytes } = datanode;
  const words = [
    datanode.name,
    ...(rack.path === DEFAULT_RACK ? [] : [rack.path]),
    STATES[datanode.adminState],
    size(capacityBytes),
    size(usedBytes),
    usedPercent(usedBytes, capacityBytes),
    size(remainingBytes),
    size(cacheCapacityBytes),
    size(cacheUsedBytes),
    usedPercent(cacheUsedBytes, cacheCapacityBytes),
    size(cacheCapacityBytes - cacheUsedBytes),
    formatJavaDate(datanode.lastUpdateMs + wallMinusMonotonicMs),
  ];
  const waits = [
    ...counted(datanode.queuedRepairCount, 'replicated'),
    ...counted(datanode.invalidates.size, 'invalidated'),
    ...counted(datanode.recoveries.length, 'recovered'),
  ];
  return words.join(' ') + waits.join('');
}

function size(bytes: number): string {
  return `${bytes}(${formatWithBinaryPrefix(bytes, 'B', 2)})`;
}

/** If the capacity is 0, 100% is used (DFSUtilClient.getPercentUsed). */
function usedPercent(used: number, capacity: number): string {
  return `${(capacity <= 0 ? 100 : (used * 100) / capacity).toFixed(2)}%`;
}

function counted(count: number, what: string): string[] {
  return count > 0 ? [` ${count} blocks to be ${what};`] : [];
}
