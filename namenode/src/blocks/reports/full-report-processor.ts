import { MalformedBytes } from '@rfs/base/bytes';
import { RingBuffer } from '@rfs/base/collections';
import { Failure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import { type BlockManagerConfig, heartbeatExpiryMs } from '../config.js';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import { MAX_STORAGES } from '../datanodes/storage-table.js';
import { type BlockMap, internalBlockIndexOf, REPLICA_RBW, REPORT_EPOCH_MASK } from '../map/block-map.js';
import { MAX_IDS_PER_LOOKUP } from '../map/id-index.js';
import type { IssuedStamps } from '../map/issued-stamps.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { NamenodeStatus } from '../namenode-status.js';
import { type DatanodeRegistration, type FullBlockReport, ReplicaState } from '../types.js';
import type { FutureStampReplicas } from './future-replicas.js';
import { BlockReportHashComparisons } from './hash-comparisons.js';
import type { MovedReplicaChecks } from './moved-replica-checks.js';
import { BlockReportCursor, BlockReportEntries } from './report-cursor.js';
import type { ReplicaReportProcessor } from './report-processor.js';
import type { SavedReplicaLocations, SavedReplicaReader } from './saved-locations.js';

/** Called once a storage's report has been processed, or was found malformed or outdated. */
export type BlockReportCallback = (failure: Failure | undefined) => void;

/**
 * No block report lease is granted while the reports in memory reach this size, which is about nine million replicas.
 */
const MAX_HELD_BYTES = 128 << 20;
/**
 * A list is about this many times larger than the same saved replicas. These count like a list, because a datanode
 * sends no heartbeats while its report is queued.
 */
const LIST_BYTES_PER_SAVED_BYTE = 5;
/** The cost of examining a block, in budget entries. */
const SCAN_COST = 0.25;

interface Job {
  readonly storage: DatanodeStorageInfo;
  /** The storage's index when the report arrived. If the index has changed since, the report is outdated. */
  readonly index: number;
  readonly epoch: number;
  cursor: BlockReportCursor;
  /** The saved replicas that the report has confirmed. They follow the listed ones. */
  readSaved: SavedReplicaReader | undefined;
  onReplica: FullBlockReport['onReplica'];
  sizeBytes: number;
  done: BlockReportCallback;
  /**
   * True if the storage sent a heartbeat after this node became the leader, so that the report postdates the change of
   * leader.
   */
  fresh: boolean;
  /** The datanode's registration when the report arrived. After another one, the report may be of an earlier process. */
  registration: DatanodeRegistration;
  isUnverified: boolean;
  /** True once the report has had an effect, so that a newer one cannot replace it. */
  started: boolean;
}

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly stamps: IssuedStamps;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly saved: SavedReplicaLocations;
  readonly future: FutureStampReplicas;
  readonly checks: MovedReplicaChecks;
  readonly reportProcessor: ReplicaReportProcessor;
}

/**
 * Processes full reports, one after another, in time slices.
 *
 * When a report arrives, the storage's epoch is increased. Every replica has the epoch of its last report, in two bits.
 * Incremental reports that arrive later set the new epoch, and have priority over the older entries of the full report.
 * The entries of the full report set the report's own epoch. Replicas that still have an earlier epoch at the end were
 * not reported, and are removed from the map. For each storage, at most one report is being processed and one is
 * waiting. So the two newest epochs are never mistaken for old ones.
 *
 * A report may list only the buckets whose hashes have differed. The other replicas get its epoch when it arrives, or
 * are read from the saved locations.
 *
 * Finding the replicas that were not reported takes a pass over the whole map, so several reports share one pass. The
 * pass begins when no other report waits, or when the other reports have taken as long as the pass will.
 */
export class FullReportProcessor {
  readonly comparisons: BlockReportHashComparisons;
  private readonly deps: Deps;
  private readonly queue = new RingBuffer<Job>();
  /** The newest unfinished report of each storage. */
  private readonly newest = new Map<DatanodeStorageInfo, Job>();
  /** The reports that omit known replicas, by storage index. `isIncomplete` is 1 at the same indexes. */
  private readonly incomplete = new Map<number, Job>();
  private readonly isIncomplete = new Uint8Array(MAX_STORAGES);
  /** The number of entries that were processed while `incomplete` had reports. */
  private entriesWhileIncomplete = 0;
  /** The next slot of the pass; 0 while none runs. */
  private sweep = 0;
  private heldBytes = 0;
  /** When the saved locations of storages that have not reported are dropped, in monotonic ms. */
  private savedExpiryMs: number | undefined;
  private readonly entries = new BlockReportEntries(MAX_IDS_PER_LOOKUP);
  /**
   * The block of each entry, and its slot. Only the log adds and removes blocks, so the slots stay valid during a step.
   */
  private readonly blockIds = new Float64Array(MAX_IDS_PER_LOOKUP);
  private readonly slots = new Int32Array(MAX_IDS_PER_LOOKUP);

  constructor(deps: Deps) {
    this.deps = deps;
    this.comparisons = new BlockReportHashComparisons(deps);
  }

  /** The number of storage reports that are waiting or being processed. */
  get waiting(): number {
    return this.queue.length + this.incomplete.size;
  }

  /**
   * True while datanodes should delay their reports. Otherwise all reports would accumulate in memory while the map is
   * rebuilt.
   */
  get isFull(): boolean {
    return this.heldBytes >= MAX_HELD_BYTES;
  }

  /**
   * Queues the report of a storage. The buffers must not change until `done`. A list of buckets must complete a
   * comparison.
   */
  submit(storage: DatanodeStorageInfo, report: FullBlockReport, done: BlockReportCallback): void {
    const { saved, reportProcessor, replicas } = this.deps;
    const { buckets } = report;
    const comparison = this.comparisons.take(storage);
    const readSaved = buckets && comparison?.saved && saved.readerOf(comparison.saved, buckets);
    const isPartial = buckets !== undefined && readSaved === undefined;
    storage.hasUnknownReplicas = false;
    reportProcessor.beginFullReport(storage, isPartial);
    const savedBytes = readSaved ? LIST_BYTES_PER_SAVED_BYTE * comparison!.saved!.replicas.length : 0;
    const received = {
      cursor: new BlockReportCursor(report),
      readSaved,
      onReplica: report.onReplica,
      sizeBytes: savedBytes + report.buffers.reduce((sum, { length }) => sum + length, 8 * report.longs.length),
      done,
      fresh: buckets === undefined ? storage.heartbeatSinceTakeover : comparison!.isFresh,
      registration: storage.datanode.registration,
      isUnverified: report.isUnverified === true,
    };
    this.heldBytes += received.sizeBytes;
    const waiting = this.newest.get(storage);
    if (waiting?.started === false && waiting.index === storage.index) {
      waiting.done(undefined);
      this.heldBytes -= waiting.sizeBytes;
      Object.assign(waiting, received);
      return;
    }
    storage.epoch = (storage.epoch + 1) & REPORT_EPOCH_MASK;
    const { index, epoch } = storage;
    const job = { storage, index, epoch, ...received, started: isPartial };
    if (isPartial) replicas.touchUnlisted(storage, buckets);
    this.queue.push(job);
    this.newest.set(storage, job);
  }

  /** Marks the reports received so far as outdated, so that they do not clear the stale flag of their storages. */
  outdate(): void {
    this.comparisons.outdate();
    for (let at = 0; at < this.queue.length; at++) this.queue.at(at)!.fresh = false;
    for (const job of this.incomplete.values()) job.fresh = false;
  }

  /** Processes up to `budget` entries. Returns the remaining budget. Does nothing while the map is being rebuilt. */
  step(budget: number): number {
    const { status, map } = this.deps;
    let left = budget;
    while (left > 0 && this.waiting > 0 && !status.rebuilding) {
      const job = this.queue.peek();
      const isPassDue = this.sweep > 0 || this.entriesWhileIncomplete > SCAN_COST * map.highSlot;
      if (job === undefined || isPassDue || this.incomplete.has(job.index)) left = this.sweepUnreported(left);
      else if (this.isOutdated(job)) this.finish(job, undefined);
      else left = this.processEntries(job, left);
    }
    map.changes.flush();
    if (this.waiting === 0) this.releaseSavedLocations();
    return left;
  }

  private releaseSavedLocations(): void {
    const { saved, status, config } = this.deps;
    if (saved.blockCount === 0 || status.rebuilding) return;
    this.savedExpiryMs ??= status.nowMs + heartbeatExpiryMs(config);
    if (saved.storages.size === 0 || status.nowMs >= this.savedExpiryMs) saved.release();
  }

  private isOutdated({ index, storage }: Job): boolean {
    return this.deps.map.table.get(index) !== storage;
  }

  private processEntries(job: Job, budget: number): number {
    let count: number;
    job.started = true;
    try {
      count = job.cursor.read(this.entries, Math.ceil(budget));
      if (count > 0) this.findSlots(count);
      else count = job.readSaved?.(this.entries, this.slots, Math.ceil(budget)) ?? 0;
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.finish(job, new Failure('IO', `block report of ${job.storage.id}: ${error.message}`));
      return budget;
    }
    const { entries, slots } = this;
    this.admitEntries(job, count);
    this.deps.reportProcessor.addPlainReplicas(job.storage, entries, slots, count, job.epoch);
    for (let at = 0; at < count; at++) if (!Number.isNaN(entries.ids[at])) this.processEntry(job, at);
    if (this.incomplete.size > 0) this.entriesWhileIncomplete += count;
    if (count > 0) return Math.max(budget - count, 0);
    if (unreported(job) === 0) this.succeed(job);
    else {
      this.queue.shift();
      this.incomplete.set(job.index, job);
      this.isIncomplete[job.index] = 1;
    }
    return Math.max(budget - 1, 0);
  }

  private findSlots(count: number): void {
    const { blockIds, entries } = this;
    for (let at = 0; at < count; at++) blockIds[at] = owningBlockId(entries.ids[at] as BlockId);
    this.deps.map.slotsOf(blockIds, count, this.slots);
  }

  /** Sets the ids of the replicas that were deleted after the report to NaN, and passes the others to `onReplica`. */
  private admitEntries({ storage: { deletedSinceMark: deleted }, onReplica }: Job, count: number): void {
    const { ids } = this.entries;
    if (!deleted?.size && onReplica === undefined) return;
    for (let at = 0; at < count; at++) {
      if (deleted?.has(ids[at]!)) ids[at] = Number.NaN;
      else if (!Number.isNaN(ids[at])) onReplica?.(ids[at] as BlockId);
    }
  }

  private processEntry(job: Job, at: number): void {
    const { ids, stamps, lengths, states } = this.entries;
    const id = ids[at] as BlockId;
    const stamp = stamps[at] as GenerationStamp;
    const lengthBytes = lengths[at] as number;
    const state = states[at] as ReplicaState;
    const { storage, epoch } = job;
    const { map, replicas, status, future, reportProcessor, stamps: issued } = this.deps;
    const slot = this.slots[at] as number;
    if (!storage.hasReported) future.check(id, stamp, lengthBytes);
    if (slot < 0 && status.leader && (!storage.hasVerifiedReport || !status.populating) && !issued.isUnissued(stamp)) {
      storage.hasUnknownReplicas ||= issued.isOwn(stamp);
      return;
    }
    if (slot >= 0) {
      const ref = map.find(slot, storage.index, internalBlockIndexOf(id));
      const isNewer = ref >= 0 && isRecent(replicas.epochAt(slot, ref, storage), epoch);
      if (isNewer && !this.isFinished(storage, slot, ref, stamp, state)) return;
    }
    reportProcessor.processReplica(slot, storage, id, stamp, lengthBytes, state, epoch);
  }

  /**
   * True when the last incremental report said that the replica is being written, and the full report has it finalized.
   * Then the full report is newer, regardless of the epochs: it has replaced another one that was waiting, or the
   * incremental report had to wait for its block.
   */
  private isFinished(
    storage: DatanodeStorageInfo,
    slot: number,
    ref: number,
    stamp: number,
    state: ReplicaState,
  ): boolean {
    const { map } = this.deps;
    if (state !== ReplicaState.FINALIZED || (map.flagsAt(slot, ref) & REPLICA_RBW) === 0) return false;
    return stamp >= (map.open.get(slot)?.of(storage, map.blockIndexAt(slot, ref))?.stamp ?? map.stampOf(slot));
  }

  /** Removes the replicas that the reports in `incomplete` omit. */
  private sweepUnreported(budget: number): number {
    const { map } = this.deps;
    let left = budget;
    while (left > 0 && this.sweep < map.highSlot && this.incomplete.size > 0) {
      const slot = this.sweep++;
      left -= SCAN_COST;
      if (!map.inUse(slot)) continue;
      while (this.removeUnreported(slot)) left -= 1 - SCAN_COST;
    }
    if (this.sweep >= map.highSlot) {
      for (const job of this.incomplete.values()) {
        if (this.isOutdated(job)) this.finish(job, undefined);
        else this.succeed(job);
      }
    }
    if (this.incomplete.size === 0) {
      this.sweep = 0;
      this.entriesWhileIncomplete = 0;
    }
    return left;
  }

  /** Removes one replica of the block that is missing in its report. Returns false if there is none. */
  private removeUnreported(slot: number): boolean {
    const { map, replicas } = this.deps;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const index = map.storageAt(slot, ref);
      if (this.isIncomplete[index] === 0) continue;
      const job = this.incomplete.get(index) as Job;
      if (this.isOutdated(job) || isRecent(replicas.epochAt(slot, ref, job.storage), job.epoch)) continue;
      this.dropUnreported(slot, ref, job);
      if (unreported(job) === 0) this.succeed(job);
      return true;
    }
    return false;
  }

  /**
   * Removes an unreported replica. A hinted replica is checked instead: the datanode may have omitted it because it
   * still attributes the replica to the source nameservice.
   */
  private dropUnreported(slot: number, ref: number, { storage, epoch }: Job): void {
    const { map, replicas, checks, reportProcessor } = this.deps;
    if (map.isHinted(slot)) checks.request(slot, storage.datanode, map.replicaIdAt(slot, ref));
    if (map.isHinted(slot) || map.isImported(slot)) replicas.touch(slot, ref, storage, map.flagsAt(slot, ref), epoch);
    else reportProcessor.removeReplica(slot, ref, storage);
  }

  private succeed(job: Job): void {
    const { status, map } = this.deps;
    const { storage } = job;
    storage.hasReported = true;
    storage.datanode.lastReportMs = status.nowMs;
    if (job.registration === storage.datanode.registration) {
      const verified = job.fresh ? 'freshReport' : 'earlyReport';
      map.table.record(storage, job.isUnverified ? 'unverifiedReport' : verified);
    }
    this.finish(job, undefined);
  }

  /** Completes `job`, which is in `incomplete` or at the head of the queue. */
  private finish(job: Job, failure: Failure | undefined): void {
    if (this.incomplete.delete(job.index)) this.isIncomplete[job.index] = 0;
    else this.queue.shift();
    this.heldBytes -= job.sizeBytes;
    if (this.newest.get(job.storage) === job) {
      this.newest.delete(job.storage);
      this.deps.reportProcessor.endFullReports(job.storage);
    }
    job.done(failure);
  }
}

/** True if the replica was in this report, or was reported after the next report had arrived. */
function isRecent(replicaEpoch: number, epoch: number): boolean {
  return ((replicaEpoch - epoch) & REPORT_EPOCH_MASK) <= 1;
}

function unreported({ storage, epoch }: Job): number {
  const recent =
    (storage.epochCounts[epoch] as number) + (storage.epochCounts[(epoch + 1) & REPORT_EPOCH_MASK] as number);
  return storage.replicaCount - recent;
}
