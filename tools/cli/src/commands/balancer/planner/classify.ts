import type { DatanodeStorageReportProto, StorageReportProto } from '@rfs/protocol/messages';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { type BalancerDatanode, StorageGroup, type UtilizationClasses } from './model.js';

/** Which usage counts (BalancingPolicy): that of the datanode's disks, or that of the block pool on them. */
export type BalancingPolicy = 'datanode' | 'blockpool';

export interface UtilizationOptions {
  readonly policy: BalancingPolicy;
  /** Datanodes within this many percentage points of the average count as balanced. */
  readonly threshold: number;
  /** Whether blocks may be moved away from a datanode. */
  readonly isSource: (node: BalancerDatanode) => boolean;
  /** Storages with less free space than this count as full. */
  readonly blockBytes: number;
  /** The maximum number of bytes that a group sends or receives in one iteration. */
  readonly maxMovedBytes: number;
}

/**
 * StorageType.getMovableTypes: not memory, which is emptied automatically, and not provided storage, which is
 * elsewhere.
 */
const MOVABLE: readonly StorageTypeProto[] = [
  StorageTypeProto.DISK,
  StorageTypeProto.SSD,
  StorageTypeProto.ARCHIVE,
  StorageTypeProto.NVDIMM,
];

interface Space {
  readonly capacityBytes: number;
  readonly usedBytes: number;
}

/**
 * Groups the storages by their usage, and calculates how many bytes would have to move for a perfect balance
 * (Balancer.init).
 */
export function classifyByUtilization(
  reports: readonly { readonly node: BalancerDatanode; readonly report: DatanodeStorageReportProto }[],
  options: UtilizationOptions,
): UtilizationClasses & { readonly bytesLeft: number } {
  const over: StorageGroup[] = [];
  const above: StorageGroup[] = [];
  const below: StorageGroup[] = [];
  const under: StorageGroup[] = [];
  let overBytes = 0;
  let underBytes = 0;
  for (const type of MOVABLE) {
    const average = percentOf(sum(reports.flatMap(({ report }) => spaces(report, type, options.policy)))) ?? 0;
    for (const { node, report } of reports) {
      const utilization = percentOf(sum(spaces(report, type, options.policy)));
      if (utilization === undefined) continue;
      if (utilization >= average && !options.isSource(node)) continue;
      const storages = storagesOf(report, type);
      const difference = utilization - average;
      const capacityBytes = storages.reduce((all, { capacity = 0 }) => all + capacity, 0);
      const group = new StorageGroup(node, type, utilization, limit(storages, capacityBytes, difference, options));
      const beyond = Math.abs(difference) - options.threshold;
      const beyondBytes = beyond > 0 ? bytesOf(beyond, capacityBytes) : 0;
      if (difference > 0) {
        overBytes += beyondBytes;
        (beyond > 0 ? over : above).push(group);
      } else {
        underBytes += beyondBytes;
        (beyond > 0 ? under : below).push(group);
      }
    }
  }
  return { over, above, below, under, bytesLeft: Math.max(overBytes, underBytes) };
}

/** Balancer.computeMaxSize2Move: moves up to the average, but not more than there is space for. */
function limit(
  storages: readonly StorageReportProto[],
  capacityBytes: number,
  difference: number,
  { blockBytes, maxMovedBytes }: UtilizationOptions,
): number {
  const wanted = Math.min(maxMovedBytes, bytesOf(Math.abs(difference), capacityBytes));
  if (difference >= 0) return wanted;
  const room = storages.reduce((all, { remaining = 0 }) => all + (remaining >= blockBytes ? remaining : 0), 0);
  return Math.min(wanted, room);
}

function storagesOf({ storageReports }: DatanodeStorageReportProto, type: StorageTypeProto): StorageReportProto[] {
  return storageReports.filter(({ storage }) => (storage?.storageType ?? StorageTypeProto.DISK) === type);
}

function spaces(report: DatanodeStorageReportProto, type: StorageTypeProto, policy: BalancingPolicy): Space[] {
  return storagesOf(report, type).map(({ capacity = 0, remaining = 0, blockPoolUsed = 0 }) =>
    policy === 'datanode'
      ? { capacityBytes: capacity, usedBytes: capacity - remaining }
      : { capacityBytes: remaining + blockPoolUsed, usedBytes: blockPoolUsed },
  );
}

function sum(all: readonly Space[]): Space {
  let capacityBytes = 0;
  let usedBytes = 0;
  for (const space of all) {
    capacityBytes += space.capacityBytes;
    usedBytes += space.usedBytes;
  }
  return { capacityBytes, usedBytes };
}

/** Undefined when there is no such storage. */
function percentOf({ capacityBytes, usedBytes }: Space): number | undefined {
  return capacityBytes === 0 ? undefined : (usedBytes * 100) / capacityBytes;
}

function bytesOf(percent: number, capacityBytes: number): number {
  return Math.trunc((percent * capacityBytes) / 100);
}
