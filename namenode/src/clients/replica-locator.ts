import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { type BlockId, idToText } from '@rfs/base/ids';
import { internalBlockId } from '@rfs/protocol/erasure-coding';
import { failure, wrapAsRetriable } from '@rfs/protocol/exceptions';
import { type BlockManager, type LocationPurpose, type ReaderLocation, StorageType } from '../blocks/index.js';
import { type BlockRow, StoredBlockState } from '../namespace/index.js';
import type { MonotonicToWallClockOffset } from './proto-conversion/datanodes.js';
import {
  type BlockReplicas,
  describeReplicas,
  type Place,
  type ReplicaSource,
} from './proto-conversion/located-blocks.js';

/** The failure for a reader that may wait, while all datanodes that store one of the blocks are shutting down. */
export const DATANODES_RESTARTING_REFUSAL = failure(
  'RetriableException',
  'All datanodes with a block of the file are being restarted.',
);

/** Finds the replicas that a client should read. Each block map has one; a worker thread asks the main thread's. */
export interface ReplicaLocator {
  /** @param mayWait true if the call can wait for datanodes: see {@link DATANODES_RESTARTING_REFUSAL} */
  forReader(clientAddress: string, purpose: LocationPurpose, mayWait: boolean): ReplicaSource;
}

export interface BlockMapLocatorDeps {
  readonly blocks: BlockManager;
  readonly clock: Clock;
  /** The leader has the most complete knowledge of replicas. */
  readonly proposer: { readonly leading: boolean };
}

/** Finds replicas in this namenode's block map. */
export class BlockMapLocator implements ReplicaLocator, MonotonicToWallClockOffset {
  readonly deps: BlockMapLocatorDeps;

  constructor(deps: BlockMapLocatorDeps) {
    this.deps = deps;
  }

  /** PERF: it is needed only when a datanode's message is built again. */
  get wallMinusMonotonicMs(): number {
    const { clock } = this.deps;
    return clock.nowMs() - clock.monotonicMs();
  }

  forReader(clientAddress: string, purpose: LocationPurpose, mayWait: boolean): ReplicaSource {
    return new BlockMapReplicas(this, this.deps.blocks.clients.locate(clientAddress, 'read'), purpose, mayWait);
  }
}

class BlockMapReplicas implements ReplicaSource {
  private readonly locator: BlockMapLocator;
  private readonly reader: ReaderLocation;
  private readonly purpose: LocationPurpose;
  private readonly mayWait: boolean;

  constructor(locator: BlockMapLocator, reader: ReaderLocation, purpose: LocationPurpose, mayWait: boolean) {
    this.locator = locator;
    this.reader = reader;
    this.purpose = purpose;
    this.mayWait = mayWait;
  }

  /**
   * If this node has just started and knows no replica of a complete block yet, the client must retry: an empty list
   * would cause a BlockMissingException in the user's code. A follower leaves a block without a good replica to the
   * leader (FSNamesystem.checkBlockLocationsWhenObserver), because the applied index says nothing about block reports.
   */
  replicasOf({ id, stamp, state }: BlockRow, dataBlocks: number | undefined): BlockReplicas | Failure {
    const { blocks, proposer } = this.locator.deps;
    const locations = blocks.locations(id, this.reader, this.purpose);
    const isRepair = this.purpose === 'repair';
    const isComplete = state === StoredBlockState.COMPLETE;
    const isGroup = dataBlocks !== undefined;
    const isCorrupt = locations?.corrupt === true;
    const live = locations?.storages ?? [];
    // Datanodes that are shutting down are sorted last, so if the first one is shutting down, none is usable.
    if (this.mayWait && live[0]?.datanode.isShuttingDown === true) return DATANODES_RESTARTING_REFUSAL;
    const storages = isComplete || isGroup || isRepair ? live : [...live, ...silentWriters(blocks, id)];
    // A group with too few internal blocks is as unreadable as a block without a replica.
    const isUnreadable =
      isComplete && isGroup ? new Set(locations?.blockIndices).size < dataBlocks : storages.length === 0;
    if ((isUnreadable || isCorrupt) && !proposer.leading)
      return failure(
        'ObserverRetryOnActiveException',
        `Zero blocklocations for block ${idToText(id)} at this observer.`,
      );
    if (isUnreadable && (isComplete || blocks.expectedLocations(id).isWritten) && blocks.safeMode.startup) {
      return wrapAsRetriable(
        failure('SafeModeException', `Zero blocklocations for block ${idToText(id)}. Name node is in safe mode.`),
      );
    }
    // A snapshot keeps the stamp from before an append, but Apache's datanodes find checksums only by the replica's stamp.
    const replicas = describeReplicas(
      id,
      (isComplete && !isCorrupt && blocks.stampOf(id)) || stamp,
      storages,
      this.locator,
    );
    replicas.corrupt = isRepair ? !blocks.evidence.isIntact(id) : isCorrupt;
    if (isGroup) {
      const indices = locations?.blockIndices ?? [];
      replicas.blockIndices = indices;
      replicas.isCached = storages.map(({ datanode }, at) => datanode.cache.has(internalBlockId(id, indices[at] ?? 0)));
    }
    return replicas;
  }
}

/**
 * The dead datanodes that a block was written to. They are appended to its locations, because the live datanodes may
 * report no data, and without the dead ones a reader would conclude that the block is empty.
 */
function silentWriters(blocks: BlockManager, id: BlockId): Place[] {
  return blocks
    .expectedLocations(id)
    .dead.map(({ datanode, storageId }) => ({ datanode, id: storageId, type: StorageType.DISK }));
}
