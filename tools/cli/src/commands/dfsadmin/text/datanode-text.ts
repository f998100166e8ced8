import { DatanodeInfoProto_AdminState as AdminState, type DatanodeInfoProto } from '@rfs/protocol/messages';
import { formatJavaDate, formatWithBinaryPrefix } from '../../../text/index.js';

const DEFAULT_RACK = '/default-rack';

const STATUS: Readonly<Record<AdminState, string>> = {
  [AdminState.NORMAL]: 'Normal',
  [AdminState.DECOMMISSION_INPROGRESS]: 'Decommission in progress',
  [AdminState.DECOMMISSIONED]: 'Decommissioned',
  [AdminState.ENTERING_MAINTENANCE]: 'Entering maintenance',
  [AdminState.IN_MAINTENANCE]: 'In maintenance',
};

/**
 * One datanode in HDFS's format, line by line (`DatanodeInfo.getDatanodeReport`). `lookedUp` is the host name of its
 * address.
 */
export function formatDatanodeReport(info: DatanodeInfoProto, lookedUp: string): string {
  const { id, location = '', upgradeDomain, adminState = AdminState.NORMAL } = info;
  const { capacity = 0, dfsUsed = 0, remaining = 0, cacheCapacity = 0, cacheUsed = 0 } = info;
  const nonDfsUsed = info.nonDfsUsed ?? Math.max(0, capacity - dfsUsed - remaining);
  const cacheRemaining = cacheCapacity - cacheUsed;
  const lines = [
    `Name: ${id.ipAddr}:${id.xferPort} (${lookedUp})`,
    `Hostname: ${id.hostName}`,
    ...(location === DEFAULT_RACK ? [] : [`Rack: ${location}`]),
    ...(upgradeDomain === undefined ? [] : [`Upgrade domain: ${upgradeDomain}`]),
    `Decommission Status : ${STATUS[adminState]}`,
    `Configured Capacity: ${formatBytesWithUnit(capacity)}`,
    `DFS Used: ${formatBytesWithUnit(dfsUsed)}`,
    `Non DFS Used: ${formatBytesWithUnit(nonDfsUsed)}`,
    `DFS Remaining: ${formatBytesWithUnit(remaining)}`,
    `DFS Used%: ${usedPercent(dfsUsed, capacity)}`,
    `DFS Remaining%: ${remainingPercent(remaining, capacity)}`,
    `Configured Cache Capacity: ${formatBytesWithUnit(cacheCapacity)}`,
    `Cache Used: ${formatBytesWithUnit(cacheUsed)}`,
    `Cache Remaining: ${formatBytesWithUnit(cacheRemaining)}`,
    `Cache Used%: ${usedPercent(cacheUsed, cacheCapacity)}`,
    `Cache Remaining%: ${remainingPercent(cacheRemaining, cacheCapacity)}`,
    `Xceivers: ${info.xceiverCount ?? 0}`,
    `Last contact: ${formatJavaDate(info.lastUpdate ?? 0)}`,
    `Last Block Report: ${(info.lastBlockReportTime ?? 0) === 0 ? 'Never' : formatJavaDate(info.lastBlockReportTime ?? 0)}`,
    `Num of Blocks: ${info.numBlocks ?? 0}`,
  ];
  return `${lines.join('\n')}\n`;
}

/** A number of bytes, in digits and with a unit. */
export function formatBytesWithUnit(count: number): string {
  return `${count} (${formatWithBinaryPrefix(count, 'B', 2)})`;
}

/** If the capacity is 0, 100% is used (`DFSUtilClient.getPercentUsed`). */
function usedPercent(used: number, capacity: number): string {
  return percent(capacity <= 0 ? 100 : (used * 100) / capacity);
}

function remainingPercent(remaining: number, capacity: number): string {
  return percent(capacity <= 0 ? 0 : (remaining * 100) / capacity);
}

function percent(value: number): string {
  return `${value.toFixed(2)}%`;
}
