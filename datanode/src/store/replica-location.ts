import { pause } from '@rfs/base/env';
import { refusalError } from '@rfs/protocol/exceptions';
import { type Block, formatBlock } from './block.js';
import { type ReplicaPaths, subdirOf, subdirPath } from './disk/layout.js';
import type { ReplicaChangeCounters } from './replica-change-counters.js';
import { SharedReplicaMap } from './replica-map.js';
import type { ReplicaStore } from './replica-store.js';
import type { ReplicaView } from './replica-view.js';
import { replicaPaths, type UnfinalizedReplica } from './unfinalized-replica.js';

/**
 * How long a reader waits for bytes that the pipeline has but that are not on this disk yet
 * (BlockSender.waitForMinLength), and the polling interval.
 */
const WAIT_FOR_BYTES_MS = 3000;
const POLL_MS = 2;

/** A replica view that can be sent to another thread. It refers to its volume by index. */
export type SerializableReplicaView = Omit<ReplicaView, 'volume'> & { readonly volume: number };

export function toSerializableView(view: ReplicaView): SerializableReplicaView {
  return { ...view, volume: view.volume.index };
}

/** A reader's request to the main thread. */
export interface LocateReplicaRequest {
  readonly block: Block;
  /** How many bytes must be on disk; if there are fewer, the response waits for them. */
  readonly untilBytes: number;
  /** True to wait until no other operation on the block runs. */
  readonly settled: boolean;
}

/** What a worker needs to read a replica. */
export interface ReplicaLocation {
  readonly view: SerializableReplicaView;
  readonly paths: ReplicaPaths;
  /** The length for `openReplicaFiles`: 0 unless the data file may be compressed. */
  readonly finalizedBytes: number;
  /** See ReplicaChangeCounters. Null if the replica is not finalized, in which case the open files must not be shared. */
  readonly version: number | null;
  /** Set by the main thread for a finalized replica, so that {@link FinalizedReplicaLookup} can look up other replicas. */
  readonly shared?: { readonly map: SharedArrayBuffer; readonly finalizedDirectory: string } | undefined;
}

/** Lets a worker find finalized replicas without a call to the main thread. */
export class FinalizedReplicaLookup {
  private readonly versions: ReplicaChangeCounters;
  private readonly map = new SharedReplicaMap();
  /** The directory `finalized` of each volume, by its index. */
  private readonly directories = new Map<number, string>();

  constructor(versions: ReplicaChangeCounters) {
    this.versions = versions;
  }

  /** Attaches the shared state in a result of {@link locateReplica}. */
  learn({ view, shared }: ReplicaLocation): void {
    if (shared === undefined) return;
    this.map.attach(view.blockId, shared.map);
    this.directories.set(view.volume, shared.finalizedDirectory);
  }

  /** The replica with the block's generation stamp or a newer one. Undefined if the main thread must be queried. */
  find({ blockId, generationStamp: minStamp }: Block): ReplicaLocation | undefined {
    const version = this.versions.of(blockId);
    const found = this.map.find(blockId);
    const directory = found && this.directories.get(found.volume);
    if (found === undefined || directory === undefined || found.generationStamp < minStamp) return undefined;
    const { generationStamp, lengthBytes, volume } = found;
    return {
      view: {
        blockId,
        generationStamp,
        state: 'FINALIZED',
        lengthBytes,
        onDiskBytes: lengthBytes,
        visibleBytes: lengthBytes,
        volume,
      },
      finalizedBytes: lengthBytes,
      version,
      paths: replicaPaths(`${directory}/${subdirPath(subdirOf(blockId))}`, blockId, generationStamp),
    };
  }
}

/** Finds the files of a replica for a reader. Throws like {@link readableReplicaView}. */
export async function locateReplica(
  store: ReplicaStore,
  { block, untilBytes, settled }: LocateReplicaRequest,
): Promise<ReplicaLocation> {
  const replica = store.openReplica(block.blockId);
  if (replica !== undefined) await waitForBytes(store, replica, untilBytes);
  return settled
    ? store.whileUnchanged(block.blockId, () => locateNow(store, block, untilBytes))
    : locateNow(store, block, untilBytes);
}

/**
 * The replica of a block. One that is newer than the block is accepted too (BlockSender's constructor). Throws
 * ReplicaNotFoundException, or IOException when it cannot be read.
 * @param knowsRange true when the reader requests a range whose end it knows. It may then also read a replica that a
 * power loss has left, whose visible length is unknown
 */
export function readableReplicaView(store: ReplicaStore, block: Block, knowsRange = false): ReplicaView {
  const view = store.viewInPool(block);
  if (view === null) throw refusalError('ReplicaNotFoundException', `Replica not found for ${formatBlock(block)}`);
  if (view.generationStamp < block.generationStamp) {
    throw refusalError(
      'IOException',
      `Replica gen stamp < block genstamp, block=${formatBlock(block)}, replica stamp=${view.generationStamp}`,
    );
  }
  if (view.visibleBytes === undefined && !knowsRange) {
    throw refusalError(
      'IOException',
      `Replica is not readable, block=${formatBlock(block)}, replica state=${view.state}`,
    );
  }
  return view;
}

async function locateNow(store: ReplicaStore, block: Block, untilBytes: number): Promise<ReplicaLocation> {
  const view = readableReplicaView(store, block, untilBytes > 0);
  const open = store.openReplica(block.blockId);
  return {
    view: toSerializableView(view),
    finalizedBytes: open === undefined || open.contentState === 'FINALIZED' ? view.onDiskBytes : 0,
    version: open === undefined ? store.versions.of(block.blockId) : null,
    paths: await store.pathsOf(view),
    shared:
      open === undefined
        ? { map: store.mapMemoryOf(block.blockId), finalizedDirectory: view.volume.directories.finalized }
        : undefined,
  };
}

/** Resolves when the bytes are on disk or the wait times out. The caller must check the length. */
async function waitForBytes({ clock }: ReplicaStore, replica: UnfinalizedReplica, untilBytes: number): Promise<void> {
  const endMs = clock.monotonicMs() + WAIT_FOR_BYTES_MS;
  while (replica.state === 'RBW' && replica.onDiskBytes < untilBytes && clock.monotonicMs() < endMs) {
    await pause(clock, POLL_MS);
  }
}
