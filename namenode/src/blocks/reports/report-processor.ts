import { type BlockId, type GenerationStamp, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import {
  blockGroupNumberOf,
  internalBlockId,
  isStripedId,
  MAX_BLOCK_GROUP_NUMBER,
  owningBlockId,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { BlockManagerContext } from '../context.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { repeatReplicaDeletion, scheduleOrphanDeletion } from '../deletion/replica-deleter.js';
import { isSuspectReplica } from '../health/suspect-replicas.js';
import {
  internalBlockIndexOf,
  LOCATIONS_CONFIRMED_BIT,
  LOCATIONS_UNCONFIRMED_BIT,
  REPLICA_CORRUPT,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
  REPLICA_RBW,
  REPORT_EPOCH_MASK,
} from '../map/block-map.js';
import { MAX_IDS_PER_LOOKUP } from '../map/id-index.js';
import type { RedundancyMonitor } from '../redundancy/redundancy-monitor.js';
import type { BlockRef, IncrementalReportEntry, ReplicaFingerprint } from '../types.js';
import { BlockState, isBlockCommitted, ReplicaState } from '../types.js';
import { DeferredCorruptionReports } from './deferred-corruption-reports.js';
import { MAX_STAMP_GAP } from './future-replicas.js';
import { type PendingDatanodeMessage, PendingDatanodeMessages } from './pending-messages.js';
import type { ReplicaReportWatchers } from './replica-watchers.js';
import type { BlockReportEntries } from './report-cursor.js';

/**
 * Updates the map with the reports of storages about single replicas. It follows HDFS's rules for each combination of
 * states.
 */
export class ReplicaReportProcessor {
  readonly messages: PendingDatanodeMessages;
  private readonly context: BlockManagerContext;
  private readonly redundancy: RedundancyMonitor;
  private readonly watchers: ReplicaReportWatchers;
  readonly deferredCorruption = new DeferredCorruptionReports();
  /** Positions in the entries of `addPlainReplicas`. */
  private readonly picked = new Int32Array(MAX_IDS_PER_LOOKUP);

  constructor(context: BlockManagerContext, redundancy: RedundancyMonitor, watchers: ReplicaReportWatchers) {
    this.context = context;
    this.redundancy = redundancy;
    this.watchers = watchers;
    this.messages = new PendingDatanodeMessages(context.config.pendingMessageLimit);
  }

  /**
   * Processes a storage's report of a replica of the block in `slot`, which is -1 for an unknown block. `epoch` is that
   * of the full report that contains the replica, or else the storage's. `hint` is the datanode whose replica is
   * deleted first if there are too many now. `fingerprint` is the digest of a finalized replica, if it was reported.
   */
  processReplica(
    slot: number,
    storage: DatanodeStorageInfo,
    id: BlockId,
    stamp: GenerationStamp,
    lengthBytes: number,
    state: ReplicaState,
    epoch: number,
    hint?: Datanode,
    fingerprint?: ReplicaFingerprint,
  ): void {
    const { map, replicas } = this.context;
    if (slot < 0) {
      this.unknown(storage, id, stamp, lengthBytes, state, fingerprint);
      return;
    }
    const blockIndex = internalBlockIndexOf(id);
    const ref = map.find(slot, storage.index, blockIndex);
    if (this.isAhead(stamp)) {
      if (ref >= 0) replicas.touch(slot, ref, storage, map.flagsAt(slot, ref), epoch);
      this.enqueue(storage, id, stamp, lengthBytes, state, fingerprint);
      return;
    }
    this.messages.supersede(id, storage, stamp);
    const policy = map.codingOf(slot);
    const verdict =
      policy !== undefined && blockIndex >= requiredDatanodeCount(policy)
        ? 'corrupt'
        : checkReplica(
            map.stateOf(slot),
            map.stampOf(slot),
            map.internalLength(slot, blockIndex),
            state,
            stamp,
            lengthBytes,
          );
    if (verdict !== 'finalized' && !this.context.populating && map.stateOf(slot) === BlockState.COMPLETE) {
      const hasAllBytes = stamp >= map.stampOf(slot) && lengthBytes >= map.internalLength(slot, blockIndex);
      if (hasAllBytes) this.redundancy.replicaReopened(slot);
    }
    switch (verdict) {
      case 'ignore':
        if (ref >= 0) replicas.touch(slot, ref, storage, map.flagsAt(slot, ref), epoch);
        return;
      case 'corrupt':
      case 'unfinalized':
        if (!this.context.leader) {
          storage.needsList ||= ref >= 0 && replicas.isSettled(slot, ref);
          if (ref >= 0) replicas.touch(slot, ref, storage, map.flagsAt(slot, ref), epoch);
          this.enqueue(storage, id, stamp, lengthBytes, state, fingerprint);
          return;
        }
        if (verdict === 'corrupt') this.corrupt(slot, storage, blockIndex, ref, stamp, lengthBytes, epoch);
        else this.unfinalized(slot, storage, blockIndex, ref, epoch);
        return;
      case 'writing':
        this.writing(slot, storage, blockIndex, ref, stamp, lengthBytes, epoch);
        return;
      case 'finalized':
        this.finalized(slot, storage, blockIndex, ref, stamp, lengthBytes, epoch, hint, fingerprint);
    }
  }

  /**
   * Does the work of `processReplica` for the entries of a full report that only add a good replica to an ordinary
   * block, and sets their ids to NaN. PERF: after a start that is nearly every entry, and this is several times faster.
   */
  addPlainReplicas(
    storage: DatanodeStorageInfo,
    entries: BlockReportEntries,
    slots: Int32Array,
    count: number,
    epoch: number,
  ): void {
    const { replicas, pending, config } = this.context;
    const { ids, stamps, states } = entries;
    if (config.safeModeMinReplication !== 1) return;
    const fromSlot = this.redundancy.fastPathFrom(storage);
    const isAwaited = this.messages.count + pending.size > 0 || !this.watchers.isEmpty;
    const { picked } = this;
    let pickedCount = 0;
    for (let at = 0; at < count; at++) {
      if (Number.isNaN(ids[at]) || slots[at]! < fromSlot || states[at] !== ReplicaState.FINALIZED) continue;
      if (!this.isAhead(stamps[at] as GenerationStamp)) picked[pickedCount++] = at;
    }
    if (pickedCount === 0) return;
    const addedCount = replicas.addPlain(storage, entries, slots, picked.subarray(0, pickedCount), epoch);
    for (let i = 0; i < addedCount; i++) {
      const at = picked[i]!;
      const id = ids[at] as BlockId;
      const slot = slots[at]!;
      ids[at] = Number.NaN;
      this.redundancy.markSafe(slot);
      if (!isAwaited) continue;
      this.messages.supersede(id, storage, stamps[at] as GenerationStamp);
      pending.arrived(slot, storage.datanode);
      this.watchers.wake(id);
    }
  }

  /** Processes one entry of an incremental report. `hint` is the datanode that the entry's delete hint names. */
  incremental(storage: DatanodeStorageInfo, entry: IncrementalReportEntry, hint: Datanode | undefined): void {
    const { id, stamp, lengthBytes } = entry.block;
    if (this.context.federation !== undefined) this.context.recent.add(storage, entry);
    if (entry.status === 'DELETED') {
      this.deleted(storage, id, stamp);
      return;
    }
    storage.deletedSinceMark?.delete(id);
    const slot = this.context.map.slotOf(owningBlockId(id));
    if (entry.status === 'RECEIVING') {
      this.processReplica(slot, storage, id, stamp, lengthBytes, ReplicaState.RBW, storage.epoch);
      return;
    }
    if (!entry.verified) storage.datanode.dropScheduled(storage.type);
    this.processReplica(
      slot,
      storage,
      id,
      stamp,
      lengthBytes,
      ReplicaState.FINALIZED,
      storage.epoch,
      hint,
      entry.fingerprint,
    );
    if (entry.verified) this.verified(storage, id, stamp);
  }

  /** Processes the report that the storage has deleted its replica. */
  deleted(storage: DatanodeStorageInfo, id: BlockId, stamp: GenerationStamp): void {
    const { map } = this.context;
    storage.deletedSinceMark?.add(id);
    this.deferredCorruption.remove(storage, id);
    const slot = map.slotOf(owningBlockId(id));
    if (slot < 0) {
      if (this.mayBeFutureStamp(stamp)) this.enqueue(storage, id, stamp, 0, undefined, undefined);
      else this.messages.supersede(id, storage, stamp);
      return;
    }
    this.messages.supersede(id, storage, stamp);
    const ref = map.find(slot, storage.index, internalBlockIndexOf(id));
    if (ref >= 0) this.removeReplica(slot, ref, storage);
  }

  /** Removes a replica from the map. */
  removeReplica(slot: number, ref: number, storage: DatanodeStorageInfo | undefined): void {
    const { history, map, open, replicas, nowMs } = this.context;
    if (storage !== undefined) {
      open.get(slot)?.forget(storage, map.blockIndexAt(slot, ref));
      this.deferredCorruption.remove(storage, map.replicaIdAt(slot, ref));
    }
    replicas.drop(slot, ref);
    this.redundancy.refresh(slot);
    if (storage !== undefined && this.redundancy.hasNone(slot))
      history.record(map.idOf(slot), 'GONE', storage.datanode, nowMs);
  }

  /**
   * Marks a replica that a reader or datanode reported as corrupt (reportBadBlocks). Unknown replicas and other stamps
   * are ignored. A follower defers the report.
   */
  markCorrupt(storage: DatanodeStorageInfo, block: BlockRef, by: string): void {
    const { map, replicas, history, suspects, nowMs, leader } = this.context;
    if (!leader) {
      this.deferredCorruption.add({ storage, block, reporter: by });
      return;
    }
    const slot = map.slotOf(owningBlockId(block.id));
    if (slot < 0) return;
    const ref = map.find(slot, storage.index, internalBlockIndexOf(block.id));
    if (ref < 0 || replicas.stampAt(slot, ref) !== block.stamp) return;
    const flags = map.flagsAt(slot, ref);
    replicas.setFlags(slot, ref, flags | REPLICA_CORRUPT);
    history.record(map.idOf(slot), 'REPORTED_CORRUPT', storage.datanode, nowMs, by);
    if (isSuspectReplica(flags)) suspects.addIfAbsent(slot);
    else suspects.add(slot);
    this.redundancy.refresh(slot);
  }

  /**
   * Like `markCorrupt`, for a report that names no storage. It applies only where the replica is now, because a report
   * that is deferred for another storage would outlive the replica and mark its replacement.
   */
  markCorruptOnDatanode(datanode: Datanode, block: BlockRef, by: string): void {
    const { map } = this.context;
    const slot = map.slotOf(owningBlockId(block.id));
    if (slot < 0) return;
    for (const storage of datanode.storages)
      if (map.find(slot, storage.index, internalBlockIndexOf(block.id)) >= 0) this.markCorrupt(storage, block, by);
  }

  /** Applies the reports that this node has received as a follower. */
  markDeferredCorrupt(): void {
    for (const { storage, block, reporter } of this.deferredCorruption.drain())
      if (this.context.table.get(storage.index) === storage) this.markCorrupt(storage, block, reporter);
  }

  /** Records that the datanode has successfully verified the replica that it just reported. */
  private verified(storage: DatanodeStorageInfo, id: BlockId, stamp: GenerationStamp): void {
    const { map, digests, pending, suspects } = this.context;
    this.deferredCorruption.remove(storage, id);
    const slot = map.slotOf(owningBlockId(id));
    if (slot < 0 || map.stampOf(slot) !== stamp) return;
    digests.verified(slot, storage);
    const ref = map.find(slot, storage.index, internalBlockIndexOf(id));
    if (ref < 0 || !suspects.clearSuspicion(slot, ref)) return;
    pending.arrived(slot, storage.datanode);
    this.redundancy.refresh(slot);
    this.watchers.wake(map.idOf(slot));
  }

  /** Processes the messages that are queued for a block, after the log has added or changed it. */
  reprocess(block: BlockId): void {
    const queue = this.messages.poll(block);
    if (queue !== undefined) this.replay(block, queue);
  }

  /** Processes messages about a block that have arrived earlier. */
  replay(block: BlockId, queue: readonly PendingDatanodeMessage[]): void {
    const { map, table } = this.context;
    for (const message of queue) {
      if (table.get(message.storageIndex) !== message.storage) continue;
      const { id, storage, stamp, lengthBytes, state, fingerprint } = message;
      if (state === undefined) this.deleted(storage, id, stamp);
      else
        this.processReplica(
          map.slotOf(block),
          storage,
          id,
          stamp,
          lengthBytes,
          state,
          storage.epoch,
          undefined,
          fingerprint,
        );
    }
  }

  /**
   * Adds a reported replica. For an imported block the datanode must confirm the replica: the report may predate the
   * import, and the source nameservice may have deleted the replica since.
   */
  private add(
    slot: number,
    storage: DatanodeStorageInfo,
    blockIndex: number,
    flags: number,
    epoch: number,
    hint?: Datanode,
  ): void {
    const { map, replicas, checks } = this.context;
    replicas.add(slot, storage, blockIndex, flags, epoch);
    if ((map.marksOf(slot) & (LOCATIONS_UNCONFIRMED_BIT | LOCATIONS_CONFIRMED_BIT)) !== 0)
      checks.request(slot, storage.datanode, internalBlockId(map.idOf(slot), blockIndex), hint);
  }

  private writing(
    slot: number,
    storage: DatanodeStorageInfo,
    blockIndex: number,
    ref: number,
    stamp: GenerationStamp,
    lengthBytes: number,
    epoch: number,
  ): void {
    const { map, open, replicas } = this.context;
    const construction = open.get(slot);
    const before = construction?.of(storage, blockIndex);
    const late = before?.finalized === true && before.stamp >= stamp;
    if (ref >= 0 && late) {
      replicas.touch(slot, ref, storage, map.flagsAt(slot, ref), epoch);
      return;
    }
    construction?.addReported(storage, blockIndex, stamp, lengthBytes, false);
    if (ref < 0) this.add(slot, storage, blockIndex, REPLICA_RBW, epoch);
    else replicas.touch(slot, ref, storage, REPLICA_RBW, epoch);
  }

  private finalized(
    slot: number,
    storage: DatanodeStorageInfo,
    blockIndex: number,
    ref: number,
    stamp: GenerationStamp,
    lengthBytes: number,
    epoch: number,
    hint: Datanode | undefined,
    fingerprint: ReplicaFingerprint | undefined,
  ): void {
    const { map, open, pending, replicas, digests, suspects } = this.context;
    if (open.size > 0) open.get(slot)?.addReported(storage, blockIndex, stamp, lengthBytes, true);
    const before = ref < 0 ? 0 : map.flagsAt(slot, ref);
    // A corrupt replica is reported like a good one, so its repair is complete only when it is reported as verified.
    if (pending.size > 0 && (!isSuspectReplica(before) || (before & REPLICA_RBW) !== 0))
      pending.arrived(slot, storage.datanode);
    if (ref < 0) {
      this.add(slot, storage, blockIndex, 0, epoch, hint);
      if (fingerprint !== undefined)
        digests.record(slot, map.find(slot, storage.index, blockIndex), fingerprint.high, fingerprint.low);
      this.redundancy.replicaAdded(slot, storage, hint);
    } else {
      // A delete command for the replica may be in flight, and still applies if a repair has kept the stamp.
      const outdated =
        REPLICA_RBW |
        REPLICA_MISMATCHED |
        REPLICA_CORRUPT |
        (replicas.stampAt(slot, ref) === stamp ? 0 : REPLICA_EXCESS);
      const healed = before & ~((before & REPLICA_MISMATCHED) !== 0 ? outdated : REPLICA_RBW);
      replicas.touch(slot, ref, storage, healed, epoch);
      if (fingerprint !== undefined) digests.record(slot, ref, fingerprint.high, fingerprint.low);
      // Corruption that was reported while the replica was being written can be verified now.
      if ((before & REPLICA_RBW) !== 0 && isSuspectReplica(healed)) suspects.add(slot);
      if ((healed & ~REPORT_EPOCH_MASK) === (before & ~REPORT_EPOCH_MASK)) {
        if ((healed & REPLICA_EXCESS) !== 0 && this.context.populating)
          repeatReplicaDeletion(this.context, slot, ref, stamp, storage.datanode);
        digests.compare(slot);
        return;
      }
      this.redundancy.refresh(slot, storage.datanode, hint);
    }
    this.watchers.wake(map.idOf(slot));
  }

  private corrupt(
    slot: number,
    storage: DatanodeStorageInfo,
    blockIndex: number,
    ref: number,
    stamp: GenerationStamp,
    lengthBytes: number,
    epoch: number,
  ): void {
    const { open, replicas, history, map, pending, nowMs } = this.context;
    history.record(map.idOf(slot), 'ODD', storage.datanode, nowMs);
    open.get(slot)?.forget(storage, blockIndex);
    // A power loss has cut the awaited replica. While it counted as pending, it would not be replaced.
    const isNews = ref < 0 || (map.flagsAt(slot, ref) & REPLICA_CORRUPT) === 0;
    if (isNews && stamp === map.stampOf(slot)) pending.arrived(slot, storage.datanode);
    if (ref < 0) this.add(slot, storage, blockIndex, REPLICA_CORRUPT | REPLICA_MISMATCHED, epoch);
    else replicas.touch(slot, ref, storage, REPLICA_CORRUPT | REPLICA_MISMATCHED, epoch);
    replicas.setMismatch(slot, map.find(slot, storage.index, blockIndex), stamp, lengthBytes);
    this.redundancy.refresh(slot);
  }

  /**
   * Marks an unfinalized replica as suspect, so that its datanode verifies it. Verification also finalizes the replica.
   */
  private unfinalized(
    slot: number,
    storage: DatanodeStorageInfo,
    blockIndex: number,
    ref: number,
    epoch: number,
  ): void {
    const { map, replicas, suspects } = this.context;
    if (ref < 0) this.add(slot, storage, blockIndex, REPLICA_CORRUPT, epoch);
    else replicas.touch(slot, ref, storage, REPLICA_CORRUPT | (map.flagsAt(slot, ref) & REPLICA_EXCESS), epoch);
    suspects.add(slot);
    this.redundancy.refresh(slot);
  }

  private unknown(
    storage: DatanodeStorageInfo,
    id: BlockId,
    stamp: GenerationStamp,
    lengthBytes: number,
    state: ReplicaState,
    fingerprint: ReplicaFingerprint | undefined,
  ): void {
    if (this.mayBeFutureStamp(stamp)) {
      this.enqueue(storage, id, stamp, lengthBytes, state, fingerprint);
      return;
    }
    this.messages.supersede(id, storage, stamp);
    if (!this.context.populating) return;
    if (this.context.federation === undefined) scheduleOrphanDeletion(this.context, id, stamp, storage.datanode);
    else this.context.orphans.nominate(storage.datanode, id, stamp);
  }

  private mayBeFutureStamp(stamp: GenerationStamp): boolean {
    return this.context.rebuilding || (this.isAhead(stamp) && this.context.isOwnStamp(stamp));
  }

  /**
   * True if the applied log has not issued this stamp yet. The reported version of the block is then still to be
   * applied, and the replica must not be compared with the current version. This also holds for a node that considers
   * itself the leader, because it may have been deposed without knowing.
   */
  private isAhead(stamp: GenerationStamp): boolean {
    return this.context.isUnissued(stamp);
  }

  private enqueue(
    storage: DatanodeStorageInfo,
    id: BlockId,
    stamp: GenerationStamp,
    lengthBytes: number,
    state: ReplicaState | undefined,
    fingerprint: ReplicaFingerprint | undefined,
  ): void {
    if (this.context.isOwnStamp(stamp)) this.raiseHighest(id, stamp);
    const message = { id, storage, storageIndex: storage.index, stamp, lengthBytes, state, fingerprint };
    if (this.messages.add(message)) return;
    storage.contentsStale = true;
    this.context.table.refresh(storage);
  }

  private raiseHighest(id: BlockId, stamp: GenerationStamp): void {
    const { highest } = this.messages;
    if (stamp > highest.stamp && stamp < this.context.maxStamp + MAX_STAMP_GAP) highest.stamp = stamp;
    // Block groups take their numbers from the counter of block ids.
    const counted = isStripedId(id) ? LAST_RESERVED_BLOCK_ID + blockGroupNumberOf(id) : id;
    // Forged replicas must not be able to use up more than half of these numbers.
    if (counted > highest.id && counted < MAX_BLOCK_GROUP_NUMBER / 2) highest.id = counted;
  }
}

/**
 * The result of checking a reported replica (BlockManager.checkReplicaCorrupt and isBlockUnderConstruction): it is good
 * and finalized, it is being written, it can be ignored, or it is corrupt. An `unfinalized` replica has all bytes of a
 * committed block, but a power loss has undone its move out of `rbw`. HDFS counts it as corrupt.
 */
type Verdict = 'finalized' | 'unfinalized' | 'writing' | 'ignore' | 'corrupt';

/** `stamp` and `lengthBytes` belong to the block, and the other values to the replica. */
function checkReplica(
  block: BlockState,
  stamp: number,
  lengthBytes: number,
  replica: ReplicaState,
  replicaStamp: number,
  replicaLengthBytes: number,
): Verdict {
  switch (replica) {
    case ReplicaState.FINALIZED:
      if (block === BlockState.UNDER_CONSTRUCTION) return stamp > replicaStamp ? 'corrupt' : 'finalized';
      return stamp === replicaStamp && lengthBytes === replicaLengthBytes ? 'finalized' : 'corrupt';
    case ReplicaState.RBW:
    case ReplicaState.RWR:
      if (
        replica === ReplicaState.RWR &&
        isBlockCommitted(block) &&
        stamp === replicaStamp &&
        lengthBytes === replicaLengthBytes
      )
        return 'unfinalized';
      if (block !== BlockState.COMPLETE) return stamp > replicaStamp ? 'corrupt' : 'writing';
      if (stamp !== replicaStamp) return 'corrupt';
      return replica === ReplicaState.RBW ? 'ignore' : 'corrupt';
    case ReplicaState.RUR:
    case ReplicaState.TEMPORARY:
      return 'corrupt';
  }
}
