import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { internalBlockId, owningBlockId } from '@rfs/protocol/erasure-coding';
import type { ImportedBlock, ReplicaRef } from '../../namespace/index.js';
import type { BlockContext } from '../context.js';
import type { Datanode, Storage } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import { CONFIRMED, CORRUPT, EXCESS, MISMATCHED, RBW, unitOf } from '../map/block-map.js';
import type { RedundancyMonitor } from '../redundancy/redundancy-monitor.js';
import type { FullReportProcessor } from '../reports/full-report-processor.js';
import type { ReportProcessor } from '../reports/report-processor.js';

/** A release waits for so many heartbeats. By then the new owner has mostly claimed the replica, and nobody else hears of it. */
const RELEASE_HEARTBEATS = 2;
/** How often the checks of lost datanodes are looked for. */
const LOSS_CHECK_MS = 1000;

interface HintDeps {
  readonly datanodes: DatanodeManager;
  readonly redundancy: RedundancyMonitor;
  readonly reports: FullReportProcessor;
  readonly reportProcessor: ReportProcessor;
}

/**
 * The locations that go with a block to another nameservice. They serve readers and repairs at once, but they may be
 * outdated, so no replica is deleted because of them. The new owner has the datanodes that they name confirm them. The former
 * owner releases the replicas that it knows, so that those which no hint names are reported to all.
 */
export class LocationHints {
  private readonly context: BlockContext;
  private readonly deps: HintDeps;
  private lossCheckMs = 0;

  constructor(context: BlockContext, deps: HintDeps) {
    this.context = context;
    this.deps = deps;
  }

  /** What another nameservice is told about a block. */
  of(block: BlockId): ReplicaRef[] {
    const { map, table, open } = this.context;
    const slot = map.slotOf(block);
    const construction = open.get(slot);
    const hints: ReplicaRef[] = [];
    for (let ref = slot < 0 ? -1 : map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = table.get(map.storageAt(slot, ref));
      if (storage === undefined || (map.flagsAt(slot, ref) & (EXCESS | MISMATCHED)) !== 0) continue;
      const unit = map.unitAt(slot, ref);
      const progress = construction?.of(storage, unit);
      if (construction === undefined ? (map.flagsAt(slot, ref) & RBW) !== 0 : progress === undefined) continue;
      hints.push({
        storage: { datanodeUuid: storage.datanode.uuid, storageId: storage.id },
        unit,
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

  /** Reports show a corrupt replica like a good one, so only its former owner can tell. */
  private contentOf(slot: number, ref: number): ReplicaRef['content'] {
    const { map, digests } = this.context;
    const isCorrupt = (map.flagsAt(slot, ref) & CORRUPT) !== 0 || undefined;
    const print = digests.reportedPrint(slot, ref);
    return print === undefined ? isCorrupt && { isCorrupt } : { isCorrupt, printHigh: print.high, printLow: print.low };
  }

  /** Adds the replicas that came with a block that has none yet. Datanodes that this node does not know will report theirs. */
  apply(slot: number, { replicas: hints }: ImportedBlock): void {
    const { map, replicas, open } = this.context;
    for (const { storage: named, unit, progress, content } of hints) {
      const storage = this.deps.datanodes.storage(named.datanodeUuid, named.storageId);
      if (storage === undefined || storage.health === 'FAILED' || map.find(slot, storage.index, unit) >= 0) continue;
      replicas.add(slot, storage, unit, progress?.finalized === false ? RBW : 0, storage.epoch);
      if (content !== undefined) this.applyContent(slot, map.find(slot, storage.index, unit), storage, content);
      if (progress === undefined) continue;
      const { stamp, lengthBytes, finalized } = progress;
      open.get(slot)?.addReported(storage, unit, stamp as GenerationStamp, lengthBytes, finalized);
    }
  }

  private applyContent(
    slot: number,
    ref: number,
    { datanode }: Storage,
    content: NonNullable<ReplicaRef['content']>,
  ): void {
    const { map, replicas, digests, suspects, history, leader, nowMs } = this.context;
    const { isCorrupt, printHigh, printLow = 0 } = content;
    if (printHigh !== undefined) digests.record(slot, ref, printHigh, printLow);
    // Only a leader has such marks, because only it can have the replica checked.
    if (!isCorrupt || !leader) return;
    replicas.setFlags(slot, ref, map.flagsAt(slot, ref) | CORRUPT);
    history.record(map.idOf(slot), 'REPORTED_CORRUPT', datanode, nowMs, 'its former nameservice');
    suspects.add(slot);
  }

  /** This nameservice now owns the block. */
  takeOver(slot: number): void {
    const { map, open, checks } = this.context;
    map.setOrigin(slot, CONFIRMED);
    this.forEachReplica(slot, (datanode, replica) => checks.ask(slot, datanode, replica));
    const construction = open.get(slot);
    for (const [at, { datanodeUuid }] of construction?.expected.entries() ?? []) {
      const datanode = this.deps.datanodes.get(datanodeUuid);
      if (datanode !== undefined) checks.ask(slot, datanode, internalBlockId(map.idOf(slot), construction!.unitAt(at)));
    }
  }

  /** The block is about to leave the map, and its replicas stay. */
  release(slot: number): void {
    const { checks, nowMs, config } = this.context;
    const fromMs = nowMs + RELEASE_HEARTBEATS * config.heartbeatIntervalMs;
    this.forEachReplica(slot, (datanode, replica) => checks.release(datanode, replica, fromMs));
  }

  /** A datanode has reported the present state of some replicas, and lacks those in `absent`. */
  rechecked(datanode: Datanode, batchId: number | undefined, absent: readonly BlockId[]): void {
    const { map, checks } = this.context;
    const { redundancy, reportProcessor } = this.deps;
    for (const replica of absent) {
      const slot = map.slotOf(owningBlockId(replica));
      for (const storage of slot < 0 ? [] : datanode.storages) {
        const ref = map.find(slot, storage.index, unitOf(replica));
        if (ref >= 0) reportProcessor.removeReplica(slot, ref, storage);
      }
    }
    if (batchId !== undefined)
      checks.answered(datanode, batchId, (slot, move) => redundancy.refresh(slot, move?.added, move?.source));
  }

  /** No replica is deleted because of what a storage has reported so far. */
  distrustReports(): void {
    this.deps.datanodes.markAllStale();
    this.deps.reports.outdate();
  }

  /** Ends the checks of datanodes whose replicas no longer count. Returns the rest of the budget. */
  step(budget: number): number {
    const { nowMs, checks } = this.context;
    if (nowMs < this.lossCheckMs) return budget;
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
    this.lossCheckMs = nowMs + LOSS_CHECK_MS;
    return left;
  }

  private forEachReplica(slot: number, visit: (datanode: Datanode, replica: BlockId) => void): void {
    const { map, table } = this.context;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = table.get(map.storageAt(slot, ref));
      if (storage !== undefined) visit(storage.datanode, map.replicaIdAt(slot, ref));
    }
  }
}
