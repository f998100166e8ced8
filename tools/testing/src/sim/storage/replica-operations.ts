import type { ReplicaRecoveryInfo } from '@rfs/datanode/store';
import { type BlockReference, newSimReplica, type SimReplica } from './replica.js';

/** Is told about replicas that must be reported to the namenodes. */
export interface ReplicaListener {
  receiving(id: number, replica: SimReplica): void;
  received(id: number, replica: SimReplica): void;
}

/** A datanode’s answer at the beginning of a recovery; null when it has no such replica. */
export type ReplicaRecoveryResponse = ReplicaRecoveryInfo | 'refused' | 'newer recovery' | null;

/**
 * The operations of clients and other datanodes on the replicas of a disk, with the rules of the real store
 * (FsDatasetImpl).
 */
export class SimReplicaOperations {
  private readonly replicas: Map<number, SimReplica>;
  private readonly news: ReplicaListener;

  constructor(replicas: Map<number, SimReplica>, news: ReplicaListener) {
    this.replicas = replicas;
    this.news = news;
  }

  /** Sets up a pipeline for a new block. */
  create({ id, stamp }: BlockReference): boolean {
    if (this.replicas.has(id)) return false;
    const replica = newSimReplica(stamp, '', 'RBW');
    this.replicas.set(id, replica);
    this.news.receiving(id, replica);
    return true;
  }

  /** Sets up a pipeline that appends to a finalized replica. */
  append({ id, stamp }: BlockReference, newStamp: number, length: number): boolean {
    const replica = this.replicas.get(id);
    if (replica?.state !== 'FINALIZED' || replica.stamp !== stamp || replica.text.length !== length) return false;
    return this.reopen(id, replica, newStamp, length);
  }

  /** Continues a pipeline that broke. The client sends everything after `acked` again. */
  recover({ id, stamp }: BlockReference, newStamp: number, acked: number): boolean {
    const replica = this.replicas.get(id);
    if (replica === undefined || !isFit(replica, stamp, newStamp) || replica.text.length < acked) return false;
    // A finalized replica may come from an append whose setup failed. Then it must have exactly the acknowledged
    // length.
    if (replica.state === 'FINALIZED' && replica.text.length !== acked) return false;
    return this.reopen(id, replica, newStamp, acked);
  }

  /** Stores the copy with which this datanode joins a pipeline, unless it has a replica that is as new. */
  join({ id, stamp }: BlockReference, text: string): void {
    const old = this.replicas.get(id);
    if (old !== undefined && !makesWay(old, stamp)) return;
    const copy = newSimReplica(stamp, text, 'RBW');
    this.replicas.set(id, copy);
    this.news.receiving(id, copy);
  }

  /** Bytes from the pipeline. */
  packet({ id, stamp }: BlockReference, offset: number, bytes: string): boolean {
    const replica = this.replicas.get(id);
    if (replica?.state !== 'RBW' || replica.stamp !== stamp || replica.text.length !== offset) return false;
    replica.text += bytes;
    return true;
  }

  /** The block is complete. */
  finish({ id, stamp }: BlockReference, length: number): boolean {
    const replica = this.replicas.get(id);
    if (replica?.state !== 'RBW' || replica.stamp !== stamp || replica.text.length !== length) return false;
    this.finalize(id, replica);
    return true;
  }

  /** Closes the block after its pipeline broke during the close. */
  close({ id, stamp }: BlockReference, newStamp: number, length: number): boolean {
    const replica = this.replicas.get(id);
    if (replica === undefined || !isFit(replica, stamp, newStamp) || replica.text.length !== length) return false;
    replica.stamp = newStamp;
    this.finalize(id, replica);
    return true;
  }

  /** The first `length` bytes of the replica, if its stamp is at least as new. */
  read({ id, stamp }: BlockReference, length: number): string | undefined {
    const replica = this.replicas.get(id);
    if (replica === undefined || replica.state === 'TEMPORARY') return undefined;
    return replica.stamp < stamp || replica.text.length < length ? undefined : replica.text.slice(0, length);
  }

  /** Begins a copy from another datanode. An older replica stays until the end. Returns false when there is a newer one. */
  beginCopy({ id, stamp }: BlockReference): boolean {
    const replica = this.replicas.get(id);
    if (replica !== undefined) return makesWay(replica, stamp);
    this.replicas.set(id, newSimReplica(stamp, '', 'TEMPORARY'));
    return true;
  }

  endCopy({ id, stamp }: BlockReference, text: string): void {
    const replica = this.replicas.get(id);
    if (replica === undefined) return;
    const isOwn = replica.state === 'TEMPORARY' && replica.stamp === stamp;
    if (!isOwn && !makesWay(replica, stamp)) return;
    const copy = newSimReplica(stamp, text, 'RBW');
    this.replicas.set(id, copy);
    this.finalize(id, copy);
  }

  /** Ends a pull. Unlike a copy, it may also replace a finalized replica with the same stamp. */
  replace({ id, stamp }: BlockReference, text: string): boolean {
    const old = this.replicas.get(id);
    if (old !== undefined && !makesWay(old, stamp) && (old.state !== 'FINALIZED' || old.stamp !== stamp)) return false;
    const copy = newSimReplica(stamp, text, 'RBW');
    this.replicas.set(id, copy);
    this.finalize(id, copy);
    return true;
  }

  /** Stops writers and reserves the replica for the recovery. */
  beginRecovery({ id, stamp }: BlockReference, recoveryId: number): ReplicaRecoveryResponse {
    const replica = this.replicas.get(id);
    if (replica === undefined) return null;
    if (replica.stamp < stamp || replica.stamp >= recoveryId) return 'refused';
    if (replica.state === 'RUR' && replica.recoveryId >= recoveryId) return 'newer recovery';
    if (replica.state !== 'RUR') replica.recoveredFrom = replica.state;
    replica.state = 'RUR';
    replica.recoveryId = recoveryId;
    return {
      blockId: id as ReplicaRecoveryInfo['blockId'],
      generationStamp: replica.stamp as ReplicaRecoveryInfo['generationStamp'],
      lengthBytes: replica.text.length,
      originalState: replica.recoveredFrom,
    };
  }

  /**
   * The replica gets the stamp of the recovery and the length on which the datanodes agreed. With another `newId`, a new
   * replica gets them, and the old one stays as it was.
   */
  endRecovery(id: number, recoveryId: number, oldLength: number, newLength: number, newId: number): boolean {
    const replica = this.replicas.get(id);
    if (replica?.state !== 'RUR' || replica.recoveryId !== recoveryId) return false;
    if (replica.text.length !== oldLength || oldLength < newLength) return false;
    const text = replica.text.slice(0, newLength);
    if (newId !== id) {
      const copy = newSimReplica(recoveryId, text, 'RBW');
      this.replicas.set(newId, copy);
      this.finalize(newId, copy);
    } else {
      replica.stamp = recoveryId;
      replica.text = text;
    }
    this.finalize(id, replica);
    return true;
  }

  /** A replica that a power loss has left is finalized if it is the committed block. */
  finalizeIfComplete({ id, stamp }: BlockReference, lengthBytes: number): void {
    const replica = this.replicas.get(id);
    if (replica?.state === 'RWR' && replica.stamp === stamp && replica.text.length === lengthBytes)
      this.finalize(id, replica);
  }

  private reopen(id: number, replica: SimReplica, stamp: number, length: number): boolean {
    replica.state = 'RBW';
    replica.isTorn = false;
    replica.stamp = stamp;
    replica.text = replica.text.slice(0, length);
    this.news.receiving(id, replica);
    return true;
  }

  private finalize(id: number, replica: SimReplica): void {
    replica.state = 'FINALIZED';
    this.news.received(id, replica);
  }
}

function isFit({ state, stamp }: SimReplica, least: number, newStamp: number): boolean {
  return state !== 'RUR' && state !== 'TEMPORARY' && least <= stamp && stamp <= newStamp;
}

/** True when a copy with this stamp may replace the replica. */
function makesWay({ state, stamp, recoveryId }: SimReplica, newStamp: number): boolean {
  return stamp < newStamp && (state !== 'RUR' || recoveryId <= newStamp);
}
