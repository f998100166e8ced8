import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { internalBlockId, owningBlockId } from '@rfs/protocol/erasure-coding';
import type { ImportedBlock, ReplicaRef } from '../../namespace/index.js';
import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import type { ReplicaIncidentHistory } from '../health/incident-history.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import type { SuspectReplicas } from '../health/suspect-replicas.js';
import {
  type BlockMap,
  internalBlockIndexOf,
  LOCATIONS_CONFIRMED_BIT,
  REPLICA_CORRUPT,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
  REPLICA_RBW,
} from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { FullReportProcessor } from '../reports/full-report-processor.js';
import type { MovedReplicaChecks } from '../reports/moved-replica-checks.js';
import type { ReplicaReportProcessor } from '../reports/report-processor.js';

/**
 * A release is delayed by this many heartbeats. By then the destination nameservice has usually claimed the replica, so
 * the datanode need not report it to the other nameservices.
 */
const RELEASE_HEARTBEATS = 2;
/** Interval between scans for pending replica checks on dead datanodes. */
const LOSS_CHECK_MS = 1000;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly datanodes: DatanodeManager;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly digests: ReplicaDigestComparer;
  readonly suspects: SuspectReplicas;
  readonly history: ReplicaIncidentHistory;
  readonly checks: MovedReplicaChecks;
  readonly reportProcessor: ReplicaReportProcessor;
  readonly reports: FullReportProcessor;
}

/**
 * The replica locations that accompany a block to another nameservice. Hints are used at once for reads and
 * reconstruction, but may be outdated, so they never justify deleting a replica. The destination nameservice asks the
 * datanodes in each hint to confirm their replicas. The source nameservice releases the replicas that it knows, so that
 * replicas missing from the hints are reported to all nameservices.
 */
export class ReplicaLocationHints {
  private readonly deps: Deps;
  private lossCheckMs = 0;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** The location hints to send to another nameservice for a block. */
  of(block: BlockId): ReplicaRef[] {
    const { map } = this.deps;
    const slot = map.slotOf(block);
    const construction = map.open.get(slot);
    const hints: ReplicaRef[] = [];
    for (let ref = slot < 0 ? -1 : map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = map.storageOf(slot, ref);
      if (storage === undefined || (map.flagsAt(slot, ref) & (REPLICA_EXCESS | REPLICA_MISMATCHED)) !== 0) continue;
      const blockIndex = map.blockIndexAt(slot, ref);
      const progress = construction?.of(storage, blockIndex);
      if (construction === undefined ? (map.flagsAt(slot, ref) & REPLICA_RBW) !== 0 : progress === undefined) continue;
      hints.push({
        storage: { datanodeUuid: storage.datanode.uuid, storageId: storage.id },
        blockIndex,
        progress: progress && {
          stamp: progress.stamp,
          lengthBytes: progress.lengthBytes,
          finalized: progress.finalized,
        },
        content: this.contentOf(slot, ref),
      });
    }
    return hints;
  }

  /**
   * A replica's corruption flag and fingerprint. Block reports do not show corruption, so the source nameservice must
   * send it.
   */
  private contentOf(slot: number, ref: number): ReplicaRef['content'] {
    const { map, digests } = this.deps;
    const isCorrupt = (map.flagsAt(slot, ref) & REPLICA_CORRUPT) !== 0 || undefined;
    const fingerprint = digests.reportedFingerprint(slot, ref);
    return fingerprint === undefined
      ? isCorrupt && { isCorrupt }
      : { isCorrupt, fingerprintHigh: fingerprint.high, fingerprintLow: fingerprint.low };
  }

  /**
   * Adds the hinted replicas of a block that has no replicas yet. Datanodes that are unknown here will report theirs
   * later.
   */
  apply(slot: number, { replicas: hints }: ImportedBlock): void {
    const { map, replicas, datanodes } = this.deps;
    for (const { storage: named, blockIndex, progress, content } of hints) {
      const storage = datanodes.storage(named.datanodeUuid, named.storageId);
      if (storage === undefined || storage.health === 'FAILED' || map.find(slot, storage.index, blockIndex) >= 0)
        continue;
      replicas.add(slot, storage, blockIndex, progress?.finalized === false ? REPLICA_RBW : 0, storage.epoch);
      if (content !== undefined) this.applyContent(slot, map.find(slot, storage.index, blockIndex), storage, content);
      if (progress === undefined) continue;
      const { stamp, lengthBytes, finalized } = progress;
      map.open.get(slot)?.addReported(storage, blockIndex, stamp as GenerationStamp, lengthBytes, finalized);
    }
  }

  private applyContent(
    slot: number,
    ref: number,
    { datanode }: DatanodeStorageInfo,
    content: NonNullable<ReplicaRef['content']>,
  ): void {
    const { map, replicas, digests, suspects, history, status } = this.deps;
    const { isCorrupt, fingerprintHigh, fingerprintLow = 0 } = content;
    if (fingerprintHigh !== undefined) digests.record(slot, ref, fingerprintHigh, fingerprintLow);
    // Only the leader marks replicas as suspect, because only the leader can request their verification.
    if (!isCorrupt || !status.leader) return;
    replicas.setFlags(slot, ref, map.flagsAt(slot, ref) | REPLICA_CORRUPT);
    history.record(map.idOf(slot), 'REPORTED_CORRUPT', datanode, status.nowMs, 'its former nameservice');
    suspects.add(slot);
  }

  /** Takes ownership of the block, and asks the datanodes to confirm its replicas. */
  takeOver(slot: number): void {
    const { map, checks, datanodes } = this.deps;
    map.setOrigin(slot, LOCATIONS_CONFIRMED_BIT);
    this.forEachReplica(slot, (datanode, replica) => checks.request(slot, datanode, replica));
    const construction = map.open.get(slot);
    for (const [at, { datanodeUuid }] of construction?.expected.entries() ?? []) {
      const datanode = datanodes.get(datanodeUuid);
      if (datanode !== undefined)
        checks.request(slot, datanode, internalBlockId(map.idOf(slot), construction!.blockIndexAt(at)));
    }
  }

  /** Releases the replicas of a block that is about to leave the map. The replicas stay on their datanodes. */
  release(slot: number): void {
    const { checks, status, config } = this.deps;
    const fromMs = status.nowMs + RELEASE_HEARTBEATS * config.heartbeatIntervalMs;
    this.forEachReplica(slot, (datanode, replica) => checks.release(datanode, replica, fromMs));
  }

  /** Processes a datanode's response to replica checks. `absent` lists the replicas that the datanode does not have. */
  rechecked(datanode: Datanode, batchId: number | undefined, absent: readonly BlockId[]): void {
    const { map, checks, reportProcessor } = this.deps;
    for (const replica of absent) {
      const slot = map.slotOf(owningBlockId(replica));
      for (const storage of slot < 0 ? [] : datanode.storages) {
        const ref = map.find(slot, storage.index, internalBlockIndexOf(replica));
        if (ref >= 0) reportProcessor.removeReplica(slot, ref, storage);
      }
    }
    if (batchId !== undefined) checks.onResponse(datanode, batchId);
    map.changes.flush();
  }

  /** Marks all storages as stale, so that no earlier report justifies deleting a replica. */
  distrustReports(): void {
    this.deps.datanodes.markAllStale();
    this.deps.reports.outdate();
  }

  /** Completes the pending checks of dead datanodes that have no storages left. Returns the remaining budget. */
  step(budget: number): number {
    const { status, checks } = this.deps;
    if (status.nowMs < this.lossCheckMs) return budget;
    let left = budget;
    for (const datanode of checks.datanodes()) {
      while (!datanode.alive && datanode.storages.length === 0) {
        if (left <= 0) return left;
        const batch = checks.batchOf(datanode, Number.POSITIVE_INFINITY);
        if (batch === undefined) break;
        this.rechecked(datanode, batch.id, []);
        left -= batch.taken.length + batch.released.length;
      }
    }
    this.lossCheckMs = status.nowMs + LOSS_CHECK_MS;
    return left;
  }

  private forEachReplica(slot: number, visit: (datanode: Datanode, replica: BlockId) => void): void {
    const { map } = this.deps;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = map.storageOf(slot, ref);
      if (storage !== undefined) visit(storage.datanode, map.replicaIdAt(slot, ref));
    }
  }
}
