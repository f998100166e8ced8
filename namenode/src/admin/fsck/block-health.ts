import { idToText } from '@rfs/base/ids';
import { countNonEmptyDataBlocks, isStriped, type Redundancy, survivesRackLoss } from '@rfs/protocol/erasure-coding';
import { storageTypeName } from '@rfs/protocol/messages';
import type {
  AdminState,
  BlockInspection,
  BlockManager,
  DatanodeStorageInfo,
  InspectedReplica,
} from '../../blocks/index.js';
import type { FsckOptions } from './options.js';

/** The numbers of a block's replicas by condition, as in NumberReplicas. */
interface ReplicaNumbers {
  readonly live: number;
  readonly excess: number;
  readonly corrupt: number;
  /** Replicas on storages whose content may have changed since the last report. */
  readonly stale: number;
  readonly decommissioned: number;
  readonly decommissioning: number;
  readonly enteringMaintenance: number;
  readonly inMaintenance: number;
}

/** An internal block with several good replicas counts once, with the first of these states that one of them has. */
const ADMIN_STATE_PRECEDENCE: readonly AdminState[] = [
  'NORMAL',
  'DECOMMISSION_INPROGRESS',
  'ENTERING_MAINTENANCE',
  'IN_MAINTENANCE',
  'DECOMMISSIONED',
];

/** The counter for the good replicas on datanodes in each admin state. */
const COUNTER_BY_ADMIN_STATE: Readonly<Record<AdminState, keyof ReplicaNumbers>> = {
  NORMAL: 'live',
  DECOMMISSION_INPROGRESS: 'decommissioning',
  ENTERING_MAINTENANCE: 'enteringMaintenance',
  IN_MAINTENANCE: 'inMaintenance',
  DECOMMISSIONED: 'decommissioned',
};

/** The good replicas, but only one for each internal block. */
export function distinctGoodReplicas(replicas: readonly InspectedReplica[]): InspectedReplica[] {
  const rank = ({ storage }: InspectedReplica): number => ADMIN_STATE_PRECEDENCE.indexOf(storage.datanode.adminState);
  const good = replicas.filter(({ good }) => good);
  if (good[0]?.blockIndex === undefined) return good;
  good.sort((a, b) => rank(a) - rank(b));
  return good.filter((one) => good.find(({ blockIndex }) => blockIndex === one.blockIndex) === one);
}

/** Counts the replicas. All counts are 0 for a block that is not in the block map. */
function countReplicas(replicas: readonly InspectedReplica[], distinct: readonly InspectedReplica[]): ReplicaNumbers {
  const numbers = {
    live: 0,
    excess: 0,
    corrupt: 0,
    stale: 0,
    decommissioned: 0,
    decommissioning: 0,
    enteringMaintenance: 0,
    inMaintenance: 0,
  };
  for (const { excess, corrupt, storage } of replicas) {
    if (corrupt) numbers.corrupt++;
    else if (excess) numbers.excess++;
    if (storage.contentsStale) numbers.stale++;
  }
  for (const { storage } of distinct) numbers[COUNTER_BY_ADMIN_STATE[storage.datanode.adminState]]++;
  return numbers;
}

/**
 * The required and the actual redundancy of a complete block. For a block group, the numbers count distinct internal
 * blocks.
 */
export interface BlockHealth {
  readonly redundancy: Redundancy;
  /** The target number of replicas. */
  readonly wanted: number;
  /** The minimum number of replicas needed to read the block. */
  readonly minimum: number;
  readonly numbers: ReplicaNumbers;
  /** The good replicas, in service or not. */
  readonly total: number;
  /** True if the block is unreadable because of corrupt replicas. */
  readonly isCorrupt: boolean;
  /** The storages that a reader would get. */
  readonly storages: readonly DatanodeStorageInfo[];
  readonly missingRacks: number;
  /** True if the cluster has several racks and the block group would not survive the loss of one of them. */
  readonly dependsOnRack: boolean;
}

/** `replicas` is empty for a block that is not in the block map. */
export function computeBlockHealth(
  { placement, topology }: BlockManager,
  redundancy: Redundancy,
  lengthBytes: number,
  replicas: readonly InspectedReplica[],
): BlockHealth {
  const distinct = distinctGoodReplicas(replicas);
  const numbers = countReplicas(replicas, distinct);
  const total = distinct.length;
  // Corrupt replicas are only included when there are no others (BlockManager.createLocatedBlock).
  const sound = isStriped(redundancy) ? distinct : replicas.filter(({ corrupt }) => !corrupt);
  const storages = (sound.length > 0 ? sound : replicas)
    .map(({ storage }) => storage)
    .filter(({ datanode }) => datanode.adminState !== 'IN_MAINTENANCE');
  const missingRacks = placement.missingRacks(storages, redundancy);
  // PERF: spreading the common fields is slow, and this runs for each block.
  if (!isStriped(redundancy)) {
    const isCorrupt = replicas.length > 0 && sound.length === 0;
    return {
      redundancy,
      numbers,
      total,
      storages,
      missingRacks,
      wanted: redundancy,
      minimum: 1,
      isCorrupt,
      dependsOnRack: false,
    };
  }
  const minimum = countNonEmptyDataBlocks(redundancy, lengthBytes);
  const wanted = minimum === 0 ? 0 : minimum + redundancy.parityUnits;
  const racks = sound.map(({ storage }) => storage.datanode.rack);
  const dependsOnRack = topology.rackCount > 1 && !survivesRackLoss(redundancy, racks);
  return {
    redundancy,
    numbers,
    total,
    storages,
    missingRacks,
    wanted,
    minimum,
    isCorrupt: numbers.corrupt > 0 && total < minimum,
    dependsOnRack,
  };
}

/** How old a datanode's last heartbeat may be before the datanode counts as stale. */
export interface StaleDatanodeThreshold {
  readonly nowMs: number;
  readonly staleIntervalMs: number;
}

/**
 * The list of replicas that is printed after a block. For a block that is being written, it contains the expected
 * storages. Empty when no such details were requested (NamenodeFsck.getReplicaInfo).
 */
export function formatReplicaList(
  options: FsckOptions,
  block: BlockInspection | undefined,
  expected: readonly DatanodeStorageInfo[] | undefined,
  rule: StaleDatanodeThreshold,
): string {
  const { locations, racks, replicaDetails, upgradeDomains } = options;
  if (!(locations || racks || replicaDetails || upgradeDomains)) return '';
  const known = (block?.replicas ?? []).toSorted((a, b) => (a.blockIndex ?? 0) - (b.blockIndex ?? 0));
  const items = (expected ?? known.map(({ storage }) => storage)).map((storage, i) => {
    const replica = expected === undefined ? known[i] : known.find((one) => one.storage === storage);
    const blockIndex =
      expected === undefined && replica?.blockIndex !== undefined ? `blk_${idToText(replica.id)}:` : '';
    const place = racks ? formatRackLocation(storage) : formatStorage(storage);
    const domain = upgradeDomains ? '(ud=undefined)' : '';
    return `${blockIndex}${place}${domain}${replicaDetails ? `(${formatReplicaDetail(storage, replica, options, rule)})` : ''}`;
  });
  return `  [${items.join(', ')}]`;
}

function formatRackLocation({ datanode }: DatanodeStorageInfo): string {
  return `${datanode.rack.path}/${datanode.name}`;
}

function formatStorage({ datanode, id, type }: DatanodeStorageInfo): string {
  const { ipAddr, xferPort } = datanode.registration;
  return `DatanodeInfoWithStorage[${ipAddr}:${xferPort},${id},${storageTypeName(type)}]`;
}

function formatReplicaDetail(
  storage: DatanodeStorageInfo,
  replica: InspectedReplica | undefined,
  { maintenance }: FsckOptions,
  { nowMs, staleIntervalMs }: StaleDatanodeThreshold,
): string {
  const { datanode } = storage;
  const state = datanode.adminState;
  if (state === 'DECOMMISSIONED') return 'DECOMMISSIONED';
  if (state === 'DECOMMISSION_INPROGRESS') return 'DECOMMISSIONING';
  if (maintenance && state === 'ENTERING_MAINTENANCE') return 'ENTERING MAINTENANCE';
  if (maintenance && state === 'IN_MAINTENANCE') return 'IN MAINTENANCE';
  if (replica?.corrupt === true) return 'CORRUPT';
  if (replica?.excess === true) return 'EXCESS';
  if (datanode.isStale(nowMs, staleIntervalMs)) return 'STALE_NODE';
  return storage.contentsStale ? 'STALE_BLOCK_CONTENT' : 'LIVE';
}
