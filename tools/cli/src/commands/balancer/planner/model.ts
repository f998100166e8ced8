import type { DatanodeInfoProto, StorageTypeProto } from '@rfs/protocol/messages';

/** A live datanode in the plan. */
export interface BalancerDatanode {
  readonly uuid: string;
  readonly rack: string;
  readonly info: DatanodeInfoProto;
}

/** All storages of one type on one datanode. These groups are balanced with each other (Dispatcher.StorageGroup). */
export class StorageGroup {
  readonly node: BalancerDatanode;
  readonly type: StorageTypeProto;
  /** In percent. */
  readonly utilization: number;
  /** The maximum number of bytes that the group may send or receive in this iteration. */
  readonly maxBytes: number;
  /** How many of `maxBytes` are already planned. */
  plannedBytes = 0;

  constructor(node: BalancerDatanode, type: StorageTypeProto, utilization: number, maxBytes: number) {
    this.node = node;
    this.type = type;
    this.utilization = utilization;
    this.maxBytes = maxBytes;
  }

  get leftBytes(): number {
    return this.maxBytes - this.plannedBytes;
  }
}

/** The groups by their usage, compared with the average of their storage type. */
export interface UtilizationClasses {
  readonly over: readonly StorageGroup[];
  readonly above: readonly StorageGroup[];
  readonly below: readonly StorageGroup[];
  readonly under: readonly StorageGroup[];
}

/** A number of bytes that must move from one group to another. */
export interface BalancingTask {
  readonly source: StorageGroup;
  readonly target: StorageGroup;
  /** The bytes still to move. Decreases as moves are chosen. */
  leftBytes: number;
}

/** The place of a replica. */
export interface ReplicaLocation {
  readonly node: BalancerDatanode;
  readonly type: StorageTypeProto;
}

/** A block, or an internal block of a block group, that may be moved off a source. */
export interface MovableBlock {
  readonly id: number;
  readonly stamp: number;
  readonly bytes: number;
  readonly locations: readonly ReplicaLocation[];
  /** For an internal block: where the other internal blocks of its group are. */
  readonly siblings?: readonly ReplicaLocation[];
  /** With ring placement: the target datanode that the namenode has chosen for the block. */
  readonly target?: BalancerDatanode;
}

/** The move of one replica: the target copies it from the proxy, and then the source deletes its replica. */
export interface ReplicaMove {
  readonly block: MovableBlock;
  readonly source: StorageGroup;
  readonly target: StorageGroup;
  readonly proxy: BalancerDatanode;
}
