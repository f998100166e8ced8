import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  ReplicaStateProto,
  type StorageBlockReportProto,
  DatanodeStorageProto_StorageState as StorageState,
} from '@rfs/protocol/messages';
import type { FoundReplica, OpenReplica, ReplicaState, ReplicaStore } from '../store/index.js';
import { storageTypeToProto } from '../transfer/index.js';
import type { ReportedVolume } from './incremental.js';
import type { ReplicaOwners } from './replica-owners.js';
import { MAX_RECHECKS } from './report-scope.js';

const STATES: Readonly<Record<ReplicaState, ReplicaStateProto>> = {
  FINALIZED: ReplicaStateProto.FINALIZED,
  RBW: ReplicaStateProto.RBW,
  RWR: ReplicaStateProto.RWR,
  RUR: ReplicaStateProto.RUR,
  TEMPORARY: ReplicaStateProto.TEMPORARY,
};

/** The number of a replica state on the wire. */
export function stateToProto(state: ReplicaState): ReplicaStateProto {
  return STATES[state];
}

/**
 * The replicas of one volume in the format of BlockListAsLongs: the id in zigzag encoding, then varints of length,
 * generation stamp and state.
 */
export class VolumeReport {
  readonly volume: ReportedVolume;
  private readonly writer = new ByteWriter(64 * 1024);
  private count = 0;

  constructor(volume: ReportedVolume) {
    this.volume = volume;
  }

  add(blockId: number, lengthBytes: number, generationStamp: number, state: ReplicaStateProto): void {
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
      ...(isUnverified && { rfsUnverified: true }),
    };
  }
}

/** A condition on a replica, given by its block and generation stamp. */
export type ReplicaTest = (blockId: BlockId, generationStamp: GenerationStamp) => boolean;

/**
 * Builds a full block report, with one storage report per volume. The replicas are collected in time slices. A
 * concurrent change may be missing from the report, so its incremental report must be sent afterwards.
 * @param isPendingDeletion returns true for finalized replicas to omit
 * @param isWanted returns true for the replicas that are reported to the namenode
 * @param isUnverified marks all storage reports as unverified
 * @param pause yields to the event loop
 */
export async function fullReport(
  store: ReplicaStore,
  isPendingDeletion: ReplicaTest,
  isWanted: ReplicaTest,
  isUnverified: boolean,
  pause: () => Promise<void>,
): Promise<StorageBlockReportProto[]> {
  const reports = new Map<number, VolumeReport>();
  for (const volume of store.volumes) if (volume.failure === null) reports.set(volume.index, new VolumeReport(volume));
  for (const replica of store.openReplicas())
    if (isWanted(replica.blockId, replica.generationStamp)) addOpen(reports, replica);
  const visit = ({ volume, blockId, lengthBytes, generationStamp }: FoundReplica): void => {
    if (!isWanted(blockId, generationStamp) || isPendingDeletion(blockId, generationStamp)) return;
    reports.get(volume)?.add(blockId, lengthBytes, generationStamp, ReplicaStateProto.FINALIZED);
  };
  for (let shard = 0; shard < store.finalizedShardCount; shard++) {
    store.walkFinalized(shard, visit);
    await pause();
  }
  return [...reports.values()].map((report) => report.proto(isUnverified));
}

/** Reports the replicas without a known owner to all nameservices again. Runs in time slices. */
export async function repeatUnowned(
  store: ReplicaStore,
  owners: ReplicaOwners,
  pause: () => Promise<void>,
): Promise<void> {
  let count = 0;
  const visit = ({ blockId }: { readonly blockId: BlockId }): void => {
    if (owners.of(blockId) === undefined && count++ <= MAX_RECHECKS) owners.recheck(blockId, () => true);
  };
  for (const replica of store.openReplicas()) visit(replica);
  for (let shard = 0; shard < store.finalizedShardCount && count <= MAX_RECHECKS; shard++) {
    store.walkFinalized(shard, visit);
    await pause();
  }
  if (count > MAX_RECHECKS) for (const recipient of owners.recipients) recipient.overflow();
}

/** A replica under recovery is reported with its state before the recovery. */
function addOpen(reports: ReadonlyMap<number, VolumeReport>, replica: OpenReplica): void {
  const { blockId, onDiskBytes, generationStamp, volume, contentState } = replica;
  reports.get(volume.index)?.add(blockId, onDiskBytes, generationStamp, stateToProto(contentState));
}
