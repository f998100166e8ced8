import type { Failure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { BlockRef } from '../types.js';
import type { PullItem, ReconstructionItem, Storage, TransferItem } from './datanode.js';

/** One RecoveringBlock: the primary makes the replicas at `locations` agree, and they get `newStamp`. */
export interface RecoveryItem {
  readonly block: BlockRef;
  readonly newStamp: GenerationStamp;
  readonly locations: readonly Storage[];
  /** For a block group: its policy, and the internal block at each location. */
  readonly group: { readonly policy: ErasureCodingPolicy; readonly units: readonly number[] } | undefined;
  /** The block after a truncate. Its length is the new one, and its id may be different (copy on truncate). */
  readonly truncateTo: BlockRef | undefined;
}

/** The commands in the answer to a heartbeat. */
export type DatanodeCommand =
  | { readonly kind: 'register' }
  | { readonly kind: 'transfer'; readonly items: readonly TransferItem[] }
  | { readonly kind: 'pull'; readonly items: readonly PullItem[] }
  | { readonly kind: 'reconstruct'; readonly items: readonly ReconstructionItem[] }
  // With `unknown`, the namespace does not know the blocks. It may be wrong, so the replicas go to the datanode's trash.
  | { readonly kind: 'invalidate'; readonly blocks: readonly BlockRef[]; readonly unknown: boolean }
  | { readonly kind: 'cache' | 'uncache'; readonly blocks: readonly BlockId[] }
  | { readonly kind: 'recover'; readonly items: readonly RecoveryItem[] }
  | { readonly kind: 'balancerBandwidth'; readonly bytesPerSecond: number };

/** Replicas of one datanode whose blocks this nameservice has got from another one, or no longer has. */
export interface CheckBatch {
  readonly id: number;
  readonly taken: BlockId[];
  readonly released: BlockId[];
}

export interface HeartbeatAnswer {
  /** Why the datanode cannot belong to the cluster. It gets this instead of the rest. */
  readonly refusal?: Failure;
  readonly commands: readonly DatanodeCommand[];
  /** 0 means that there is no lease now, and that the datanode should ask again. */
  readonly fullReportLeaseId: number;
  /**
   * Replicas that the datanode must check before all others, because other replicas of the same blocks differ from
   * them.
   */
  readonly verify: readonly BlockRef[];
  /** The datanode should send a full report soon. Until then, the leader deletes no replicas because of what it has. */
  readonly wantsReport: boolean;
}
