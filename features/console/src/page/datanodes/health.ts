import type { DatanodeStatus } from '../api/index.js';
import { formatCountWithNoun, formatDuration, formatShortTime } from '../shared/index.js';

export type DatanodeHealth = 'fine' | 'slow' | 'dead' | 'leaving' | 'away';

/** A datanode's health: its most severe condition. */
export function datanodeHealthOf({ state, admin, slow, full, failedVolumes }: DatanodeStatus): DatanodeHealth {
  const out = admin === 'decommissioned' || admin === 'in-maintenance';
  if (state === 'dead') return out ? 'away' : 'dead';
  if (out) return 'away';
  if (admin !== 'in-service') return 'leaving';
  return state === 'stale' || slow !== null || full || failedVolumes > 0 ? 'slow' : 'fine';
}

/** A short description of a datanode's state. */
export function formatDatanodeState(node: DatanodeStatus, nowMs: number): string {
  const { state, admin, slow, failedVolumes, leavingServiceStatus: leaving, maintenanceUntilMs: until } = node;
  const words: string[] = [];
  if (admin === 'decommissioned') words.push('decommissioned');
  if (admin === 'in-maintenance')
    words.push(until === null ? 'in maintenance' : `in maintenance until ${formatShortTime(until, nowMs)}`);
  const isLeaving = admin === 'decommissioning' || admin === 'entering-maintenance';
  if (isLeaving) words.push(admin.replace('-', ' '));
  if (isLeaving && leaving !== null) {
    const left = leaving.leftMs === null ? '' : `, about ${formatDuration(leaving.leftMs)}`;
    if (leaving.blocksLeft === 0) words.push('waiting for its blocks to be checked');
    else words.push(`${formatCountWithNoun(leaving.blocksLeft, 'block')} left to re-replicate${left}`);
  }
  if (state === 'dead') words.push(`dead, last contact ${formatDuration(nowMs - node.lastContactAtMs)} ago`);
  else if (state === 'stale') words.push(`stale, last contact ${formatDuration(nowMs - node.lastContactAtMs)} ago`);
  else if (slow !== null) words.push(`slow: ${slow.charAt(0).toLowerCase()}${slow.slice(1).replace(/\.$/, '')}`);
  if (node.full) words.push('full');
  if (failedVolumes > 0) words.push(`${failedVolumes} failed ${failedVolumes === 1 ? 'disk' : 'disks'}`);
  return words.length === 0 ? 'in service' : words.join('; ');
}

/** The share of the capacity that is not available for new replicas, from 0 to 1. It includes non-DFS usage. */
export function usedSpaceRatio({
  capacityBytes,
  remainingBytes,
}: Pick<DatanodeStatus, 'capacityBytes' | 'remainingBytes'>): number {
  return capacityBytes === 0 ? 1 : 1 - remainingBytes / capacityBytes;
}
