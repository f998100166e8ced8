import type { BlockId } from '@rfs/base/ids';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { StoragePolicy } from '../../namespace/index.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { ReaderLocation } from '../datanodes/topology.js';
import type { StorageType } from '../types.js';

/** A request to place replicas. */
export interface PlacementRequest {
  /** The block or block group. For a new one, this is the id that it will probably get. */
  readonly blockId: BlockId;
  /** The number of storages that are wanted in addition to `chosen`. */
  readonly replicas: number;
  /** The location of the client, if it is known. For a host without a datanode only the rack counts. */
  readonly writer: ReaderLocation | undefined;
  /** The storages that already have the block or will have it. They are not included in the result. */
  readonly chosen: readonly DatanodeStorageInfo[];
  readonly excluded: readonly Datanode[];
  /** The datanodes that the client prefers. They are tried first. */
  readonly favored: readonly Datanode[];
  readonly blockSizeBytes: number;
  readonly policy: StoragePolicy;
  /**
   * True for a new block, false for a copy of an existing one. New blocks have other fallback types, and their third
   * replica goes to the second one's rack.
   */
  readonly newBlock: boolean;
  /** AddBlockFlag.NO_LOCAL_WRITE: avoid the writer's own datanode if there are others. */
  readonly avoidLocalNode: boolean;
  /** AddBlockFlag.NO_LOCAL_RACK. */
  readonly avoidLocalRack: boolean;
  /**
   * True if the storages are for the internal blocks of a block group. They are spread evenly over the racks, and do
   * not form a pipeline.
   */
  readonly striped?: boolean;
  /** True if the limit per rack is lifted when it leaves too few datanodes, because the other racks may be unreachable. */
  readonly mayExceedRackLimit?: boolean;
  /**
   * False for a datanode that cannot take the replica now, but soon. It is not chosen, and no other rack, storage type
   * or ring position takes its place: the result is shorter instead. The search gives up after a fixed number of
   * unavailable datanodes, so it can miss an available one in a large cluster.
   */
  readonly isAvailable?: (datanode: Datanode) => boolean;
}

/** The request fields for a placement without a writer, hints or existing replicas. */
export const DEFAULT_PLACEMENT_REQUEST = {
  writer: undefined,
  chosen: [],
  excluded: [],
  favored: [],
  newBlock: false,
  avoidLocalNode: false,
  avoidLocalRack: false,
} as const satisfies Partial<PlacementRequest>;

/** A request to choose replicas of a block for deletion. */
export interface ExcessReplicaChoiceRequest {
  readonly blockId: BlockId;
  /** The good replicas on storages without stale contents. */
  readonly candidates: readonly DatanodeStorageInfo[];
  /** The number of candidates to keep. */
  readonly keep: number;
  /**
   * The storage types that may be deleted, with one entry for each excess replica (BlockStoragePolicy.chooseExcess).
   */
  readonly excessTypes: readonly StorageType[];
  /** The datanode that has just reported the block. */
  readonly added: Datanode | undefined;
  /** The datanode whose replica should be deleted, because the replica was moved away from it. */
  readonly hint: Datanode | undefined;
}

/** A complete block or block group, and where it is now. */
export interface PlacedBlock extends Pick<PlacementRequest, 'blockId' | 'blockSizeBytes' | 'policy'> {
  readonly redundancy: Redundancy;
  readonly storages: readonly DatanodeStorageInfo[];
}

/** A move of a replica from one storage to another of the same type. */
export interface ReplicaMove {
  readonly source: DatanodeStorageInfo;
  readonly target: DatanodeStorageInfo;
}

/**
 * Decides where replicas are placed and which ones are deleted. The result only depends on the arguments and the given
 * RandomSource.
 */
export interface PlacementPolicy {
  /** Called after each registration, so that the first placement need not prepare all datanodes at once. */
  datanodeAdded?(): void;
  /** Returns storages of different datanodes in pipeline order; fewer than requested when there are no more. */
  chooseTargets(request: PlacementRequest, nowMs: number): DatanodeStorageInfo[];
  /**
   * The number of additional racks that a block on these storages needs; 0 if the block is well placed. A block group
   * needs one rack per storage, up to the number of racks.
   */
  missingRacks(storages: readonly DatanodeStorageInfo[], redundancy: Redundancy): number;
  chooseToDelete(request: ExcessReplicaChoiceRequest, nowMs: number): DatanodeStorageInfo[];
  /**
   * The next move that brings a block closer to its ideal location; undefined when there is none. Only a policy that
   * defines an ideal location for each block has this method.
   */
  nextMove?(block: PlacedBlock, nowMs: number): ReplicaMove | undefined;
}
