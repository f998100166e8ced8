import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { BlockContext } from '../context.js';
import type { Storage } from '../datanodes/datanode.js';
import { ALIVE, MAINTENANCE } from '../datanodes/storage-table.js';
import type { DigestDispute } from '../digests.js';
import type { ParityMismatch } from '../groups/parity-mismatches.js';
import { CORRUPT, EXCESS, MISMATCHED, RBW } from '../map/block-map.js';
import type { ReplicaIncident } from '../redundancy/incident-history.js';

/** One replica of a block, on a storage that is alive or expected back from maintenance. */
export interface InspectedReplica {
  readonly storage: Storage;
  /** The internal block that it is a copy of; undefined for a replicated block. */
  readonly unit: number | undefined;
  /** Its id on its datanode. */
  readonly id: BlockId;
  readonly corrupt: boolean;
  /** Why it is corrupt, with the names of CorruptReplicasMap.Reason. */
  readonly reason: 'NONE' | 'GENSTAMP_MISMATCH' | 'SIZE_MISMATCH' | 'CORRUPTION_REPORTED';
  /** Chosen for deletion. */
  readonly excess: boolean;
  /** The replica is finalized, not corrupt, and not chosen for deletion. Its datanode may still be leaving. */
  readonly good: boolean;
}

/** The information about a block for operators. */
export interface BlockInspection {
  readonly owner: InodeId;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  /**
   * Set when good replicas have different digests: either it is still being checked which one is wrong, or that cannot
   * be decided.
   */
  readonly dispute: DigestDispute | undefined;
  readonly parityMismatch: Pick<ParityMismatch, 'suspect'> | undefined;
  readonly redundancy: Redundancy;
  /** The storages that are about to receive copies. */
  readonly ordered: readonly Storage[];
  /** What happened to its replicas, oldest first, as far as this namenode has seen and still remembers it. */
  readonly incidents: readonly ReplicaIncident[];
  /** In the order of the block map. */
  readonly replicas: readonly InspectedReplica[];
}

/** Collects everything that is known about one block. */
export function inspect(context: BlockContext, block: BlockId): BlockInspection | undefined {
  const { map, table, replicas, digests } = context;
  const slot = map.slotOf(block);
  if (slot < 0) return undefined;
  const stamp = map.stampOf(slot);
  const found: InspectedReplica[] = [];
  for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
    const index = map.storageAt(slot, ref);
    const storage = table.get(index);
    if (storage === undefined || ((table.bits[index] as number) & (ALIVE | MAINTENANCE)) === 0) continue;
    const flags = map.flagsAt(slot, ref);
    const corrupt = (flags & CORRUPT) !== 0;
    // A replica that is still being written does not count yet.
    if ((flags & RBW) !== 0 && !corrupt) continue;
    const excess = (flags & EXCESS) !== 0;
    const odd = (flags & MISMATCHED) !== 0;
    const otherStamp = odd && replicas.stampAt(slot, ref) !== stamp;
    const unit = map.isGroup(slot) ? map.unitAt(slot, ref) : undefined;
    const isEmptyUnit = unit !== undefined && map.unitLength(slot, unit) === 0;
    found.push({
      storage,
      unit,
      id: map.replicaIdAt(slot, ref),
      corrupt,
      reason: reasonOf(corrupt, odd, otherStamp),
      excess,
      good: !corrupt && !excess && !odd && !isEmptyUnit,
    });
  }
  return {
    owner: map.inodeOf(slot),
    stamp,
    lengthBytes: map.lengthOf(slot),
    dispute: digests.disputeOf(slot),
    parityMismatch: context.parity.bySlot.get(slot),
    ordered: context.pending.targetsOf(slot),
    incidents: context.history.of(block),
    redundancy: map.codingOf(slot) ?? map.replicationOf(slot),
    replicas: found,
  };
}

function reasonOf(corrupt: boolean, odd: boolean, otherStamp: boolean): InspectedReplica['reason'] {
  if (!corrupt) return 'NONE';
  if (!odd) return 'CORRUPTION_REPORTED';
  return otherStamp ? 'GENSTAMP_MISMATCH' : 'SIZE_MISMATCH';
}
