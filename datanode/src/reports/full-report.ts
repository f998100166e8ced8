import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  FORCED_MISMATCH_STAMPS,
  ReportBucketHashes,
  ReportBucketSet,
  reportBucketOf,
} from '@rfs/protocol/block-reports';
import {
  ReplicaStateProto,
  type RfsDifferingBucketsProto,
  type StorageBlockReportProto,
  DatanodeStorageProto_StorageState as StorageState,
} from '@rfs/protocol/messages';
import type { FoundReplica, ReplicaState, ReplicaStore, UnfinalizedReplica } from '../store/index.js';
import { storageTypeToProto } from '../transfer/index.js';
import type { ReportedVolume } from './incremental.js';
import type { ReplicaNameserviceTracker } from './replica-owners.js';
import { MAX_QUEUED_REPLICA_RECHECKS, type NamenodeReportScope } from './report-scope.js';

const STATES: Readonly<Record<ReplicaState, ReplicaStateProto>> = {
  FINALIZED: ReplicaStateProto.FINALIZED,
  RBW: ReplicaStateProto.RBW,
  RWR: ReplicaStateProto.RWR,
  RUR: ReplicaStateProto.RUR,
  TEMPORARY: ReplicaStateProto.TEMPORARY,
};

/** The number of a replica state on the wire. */
export function replicaStateToProto(state: ReplicaState): ReplicaStateProto {
  return STATES[state];
}

/** Determines what one step of a full report contains. */
export interface FullReportStepOptions {
  /** NamespaceInfoProto.rfsBucketRangeBits. If it is undefined, all replicas are listed. */
  readonly rangeBits?: number | undefined;
  /** The namenode's response to the hashes; undefined in the first step, which sends them. */
  readonly differing?: RfsDifferingBucketsProto | undefined;
}

/**
 * The replicas of one volume in one step of a full report: either their bucket hashes, or a list in the format of
 * BlockListAsLongs, with the id in zigzag encoding, then varints of length, generation stamp and state.
 */
export class VolumeBlockReport {
  readonly volume: ReportedVolume;
  private readonly rangeBits: number;
  private readonly hashes: ReportBucketHashes | undefined;
  /** The buckets to list; undefined for all. */
  private readonly buckets: ReportBucketSet | undefined;
  private readonly writer = new ByteWriter(1024);
  private count = 0;

  constructor(volume: ReportedVolume, { rangeBits, differing }: FullReportStepOptions = {}) {
    const requested = differing?.storages.find(({ storageUuid }) => storageUuid === volume.storageId);
    this.volume = volume;
    this.rangeBits = rangeBits ?? 0;
    this.hashes = rangeBits !== undefined && differing === undefined ? new ReportBucketHashes() : undefined;
    this.buckets = requested && ReportBucketSet.decode(requested.buckets);
  }

  /**
   * Must be called for all replicas of the volume, in each step.
   * @param mustList true if a hash must not stand for this replica, even if it is finalized
   */
  add(blockId: number, lengthBytes: number, generationStamp: number, state: ReplicaStateProto, mustList = false): void {
    const bucket = reportBucketOf(blockId, this.rangeBits);
    if (this.hashes !== undefined) {
      const isSettled = state === ReplicaStateProto.FINALIZED && !mustList;
      this.hashes.add(bucket, blockId, isSettled ? generationStamp : FORCED_MISMATCH_STAMPS.datanode, lengthBytes);
      return;
    }
    if (this.buckets?.has(bucket) === false) return;
    this.writer.zigzagId(blockId);
    this.writer.varint64(lengthBytes);
    this.writer.varint64(generationStamp);
    this.writer.varint32(state);
    this.count++;
  }

  /** @param isUnverified true if the replicas come from a saved map that has not been compared with the disk */
  proto(isUnverified = false): StorageBlockReportProto {
    return {
      storage: {
        storageUuid: this.volume.storageId,
        state: StorageState.NORMAL,
        storageType: storageTypeToProto(this.volume.storageType),
      },
      blocks: [],
      numberOfBlocks: this.count,
      blocksBuffers: [this.writer.take(0)],
      ...(this.hashes && { rfsHashes: this.hashes.encode() }),
      ...(this.buckets && { rfsBuckets: this.buckets.bytes }),
      ...(isUnverified && { rfsUnverified: true }),
    };
  }
}

/** A condition on a replica, given by its block and generation stamp. */
export type ReplicaPredicate = (blockId: BlockId, generationStamp: GenerationStamp) => boolean;

/**
 * Builds one step of a full report, with one storage report per volume. The replicas are collected in time slices. A
 * concurrent change may be missing from the report, so its incremental report must be sent afterwards.
 * @param isPendingDeletion returns true for finalized replicas to omit
 * @param isUnverified marks all storage reports as unverified
 * @param pause yields to the event loop
 */
export async function buildFullReportStep(
  store: ReplicaStore,
  isPendingDeletion: ReplicaPredicate,
  scope: NamenodeReportScope,
  step: FullReportStepOptions,
  isUnverified: boolean,
  pause: () => Promise<void>,
): Promise<StorageBlockReportProto[]> {
  const reports = new Map<number, VolumeBlockReport>();
  for (const volume of store.volumes)
    if (volume.failure === null) reports.set(volume.index, new VolumeBlockReport(volume, step));
  for (const replica of store.openReplicas())
    if (scope.hasInFullReport(replica.blockId, replica.generationStamp)) addOpen(reports, replica);
  const visit = ({ volume, blockId, lengthBytes, generationStamp }: FoundReplica): void => {
    if (!scope.hasInFullReport(blockId, generationStamp) || isPendingDeletion(blockId, generationStamp)) return;
    reports
      .get(volume)
      ?.add(blockId, lengthBytes, generationStamp, ReplicaStateProto.FINALIZED, scope.isUnclaimed(blockId));
  };
  for (let shard = 0; shard < store.finalizedShardCount; shard++) {
    store.walkFinalized(shard, visit);
    await pause();
  }
  return [...reports.values()].map((report) => report.proto(isUnverified));
}

/** Reports the replicas without a known owner to all nameservices again. Runs in time slices. */
export async function reportUnownedReplicas(
  store: ReplicaStore,
  owners: ReplicaNameserviceTracker,
  pause: () => Promise<void>,
): Promise<void> {
  let count = 0;
  const visit = ({ blockId }: { readonly blockId: BlockId }): void => {
    if (owners.of(blockId) === undefined && count++ <= MAX_QUEUED_REPLICA_RECHECKS) owners.recheck(blockId, () => true);
  };
  for (const replica of store.openReplicas()) visit(replica);
  for (let shard = 0; shard < store.finalizedShardCount && count <= MAX_QUEUED_REPLICA_RECHECKS; shard++) {
    store.walkFinalized(shard, visit);
    await pause();
  }
  if (count > MAX_QUEUED_REPLICA_RECHECKS) for (const recipient of owners.recipients) recipient.overflow();
}

/** A replica under recovery is reported with its state before the recovery. */
function addOpen(reports: ReadonlyMap<number, VolumeBlockReport>, replica: UnfinalizedReplica): void {
  const { blockId, onDiskBytes, generationStamp, volume, contentState } = replica;
  reports.get(volume.index)?.add(blockId, onDiskBytes, generationStamp, replicaStateToProto(contentState), true);
}
