import type { ReplicaRecoveryInfo } from '@rfs/datanode/store';
import type { DatanodeIDProto } from '@rfs/protocol/messages';

/** The states of a replica (ReplicaState in the real datanode). */
export type SimReplicaState = 'FINALIZED' | 'RBW' | 'RWR' | 'RUR' | 'TEMPORARY';

/** The bytes of a block on a simulated disk. Each character of the text is one byte. */
export interface SimReplica {
  stamp: number;
  text: string;
  state: SimReplicaState;
  /** During a recovery: its id, and the state before it. */
  recoveryId: number;
  recoveredFrom: ReplicaRecoveryInfo['originalState'];
  /** The stamp with which it was finalized, if a power loss has undone that. */
  formerStamp?: number;
  /** True if a power loss may have cut off acknowledged bytes. */
  isTorn?: boolean;
}

/** A block as in orders and calls. */
export interface BlockReference {
  readonly id: number;
  readonly stamp: number;
}

export function newSimReplica(stamp: number, text: string, state: SimReplicaState): SimReplica {
  return { stamp, text, state, recoveryId: 0, recoveredFrom: 'RBW' };
}

/** The state that counts: an unfinished recovery does not change it. */
export function replicaStateBeforeRecovery({ state, recoveredFrom }: SimReplica): SimReplicaState {
  return state === 'RUR' ? recoveredFrom : state;
}

/** True when the replica has the final content of the block with this stamp and length, in whichever directory. */
export function isCompleteReplica(replica: SimReplica, stamp: number, lengthBytes: number): boolean {
  const isFinal = replicaStateBeforeRecovery(replica) === 'FINALIZED' || replica.formerStamp === stamp;
  return isFinal && replica.stamp === stamp && replica.text.length === lengthBytes;
}

/** Changes the replicas as a restart of the datanode does: their writers are gone. */
export function applyDatanodeRestart(replicas: Map<number, SimReplica>): void {
  for (const [id, replica] of replicas) {
    const was = replicaStateBeforeRecovery(replica);
    if (was === 'TEMPORARY') replicas.delete(id);
    else replica.state = was === 'FINALIZED' ? 'FINALIZED' : 'RWR';
  }
}

/** The contents of a new replica, and the datanode that must store it. */
export interface ReplicaCopy {
  readonly block: BlockReference;
  readonly text: string;
  readonly target: DatanodeIDProto;
}
