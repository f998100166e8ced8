import type { Failure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { BlockRef } from '../types.js';
import type { BlockPullItem, BlockTransferItem, DatanodeStorageInfo, ReconstructionItem } from './datanode.js';

/** One RecoveringBlock: the primary datanode synchronizes the replicas at `locations` and gives them `newStamp`. */
export interface BlockRecoveryItem {
  readonly block: BlockRef;
  readonly newStamp: GenerationStamp;
  readonly locations: readonly DatanodeStorageInfo[];
  /** See `ExpectedLocations`. */
  readonly unregistered: number;
  /** True for a truncate of a block with fewer locations than its replication. */
  readonly lacksReplicas: boolean;
  /** For a block group: its policy, and the internal block at each location. */
  readonly group: { readonly policy: ErasureCodingPolicy; readonly blockIndices: readonly number[] } | undefined;
  /** The block after a truncate. Its length is the new one, and its id may be different (copy on truncate). */
  readonly truncateTo: BlockRef | undefined;
}

/** The commands in a heartbeat response. */
export type DatanodeCommand =
  | { readonly kind: 'register' }
  | { readonly kind: 'transfer'; readonly items: readonly BlockTransferItem[] }
  | { readonly kind: 'pull'; readonly items: readonly BlockPullItem[] }
  | { readonly kind: 'reconstruct'; readonly items: readonly ReconstructionItem[] }
  | { readonly kind: 'cancelRepairs'; readonly blocks: readonly BlockId[] }
  // `toTrash` is set where the deletion may be a mistake: the namespace does not know the blocks, or fsck removed them.
  | { readonly kind: 'invalidate'; readonly blocks: readonly BlockRef[]; readonly toTrash: boolean }
  | { readonly kind: 'cache' | 'uncache'; readonly blocks: readonly BlockId[] }
  | { readonly kind: 'recover'; readonly items: readonly BlockRecoveryItem[] }
  | { readonly kind: 'balancerBandwidth'; readonly bytesPerSecond: number };

/** One datanode's replicas whose blocks this nameservice has imported (`taken`) or no longer has (`released`). */
export interface MovedReplicaCheckBatch {
  readonly id: number;
  readonly taken: BlockId[];
  readonly released: BlockId[];
}

export interface HeartbeatResult {
  /** The reason why the datanode is not allowed in the cluster. If set, it is sent instead of the other fields. */
  readonly refusal?: Failure;
  readonly commands: readonly DatanodeCommand[];
  /** 0 means that no lease is available, and that the datanode should request one again. */
  readonly fullReportLeaseId: number;
  /** Replicas that the datanode must verify first, because they differ from other replicas of the same blocks. */
  readonly verify: readonly BlockRef[];
  /**
   * True if the datanode should send a full block report soon. Until then, its replicas do not justify deleting any
   * others.
   */
  readonly wantsReport: boolean;
  /** The delay (ms) before the next heartbeat, if it should come early. */
  readonly nextHeartbeatMs?: number | undefined;
}
