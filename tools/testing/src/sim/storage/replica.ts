/** The states of a replica (ReplicaState in the real datanode). Recoveries and copies take no time, so they need none. */
export type SimReplicaState = 'FINALIZED' | 'RBW' | 'RWR';

/** The bytes of a block on a simulated disk. Each character of the text is one byte. */
export interface SimReplica {
  readonly stamp: number;
  readonly text: string;
  state: SimReplicaState;
  /** True if it was finalized, and a power loss has undone that. */
  wasFinalized?: boolean;
  /** The text stays right, because checksums keep damaged bytes from every reader. */
  isDamaged?: boolean;
}

/** True when the replica has the final content of the block with this stamp and length, in whichever directory. */
export function isCompleteReplica(replica: SimReplica, stamp: number, lengthBytes: number): boolean {
  const isFinal = replica.state === 'FINALIZED' || replica.wasFinalized === true;
  return isFinal && replica.stamp === stamp && replica.text.length === lengthBytes;
}

/** The text of an internal block. Only its length matters, because the erasure coder does not run. */
export function internalBlockText(lengthBytes: number): string {
  return '.'.repeat(lengthBytes);
}
