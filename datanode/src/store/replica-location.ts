import { type Block, blockText } from './block.js';
import type { ReplicaPaths } from './disk/layout.js';
import type { OpenReplica } from './open-replica.js';
import { refusal } from './refusal.js';
import type { ReplicaStore, ReplicaView } from './replica-store.js';

/**
 * How long a reader waits for bytes that the pipeline has but that are not on this disk yet
 * (BlockSender.waitForMinLength), and how often it looks.
 */
const WAIT_FOR_BYTES_MS = 3000;
const POLL_MS = 2;

/** A view that can go to another thread. It has the index of its volume. */
export type PortableView = Omit<ReplicaView, 'volume'> & { readonly volume: number };

export function portable(view: ReplicaView): PortableView {
  return { ...view, volume: view.volume.index };
}

/** What a reader asks the main thread. */
export interface ReadRequest {
  readonly block: Block;
  /** How many bytes must be on disk; if there are fewer, the answer waits for them. */
  readonly untilBytes: number;
  /** True to wait until no other operation on the block runs. */
  readonly settled: boolean;
}

/** What a worker needs to read a replica. */
export interface ReplicaLocation {
  readonly view: PortableView;
  readonly paths: ReplicaPaths;
  /** The length for `openFiles`: 0 unless the data file may be compressed. */
  readonly finalizedBytes: number;
  /** See ReplicaVersions. Null unless the replica is finalized, and then no other reader may use the open files. */
  readonly version: number | null;
}

/** Finds the files of a replica for a reader. Throws like {@link readableView}. */
export async function locate(
  store: ReplicaStore,
  { block, untilBytes, settled }: ReadRequest,
): Promise<ReplicaLocation> {
  const replica = store.openReplica(block.blockId);
  if (replica !== undefined) await waitForBytes(store, replica, untilBytes);
  return settled
    ? store.serialized(block.blockId, () => locateNow(store, block, untilBytes))
    : locateNow(store, block, untilBytes);
}

/**
 * The replica of a block. One that is newer than the block is accepted too (BlockSender's constructor). Throws
 * ReplicaNotFoundException, or IOException when it cannot be read.
 * @param knowsRange true when the reader requests a range whose end it knows. It may then also read a replica that a
 * power loss has left, whose visible length is unknown
 */
export function readableView(store: ReplicaStore, block: Block, knowsRange = false): ReplicaView {
  const view = store.viewInPool(block);
  if (view === null) throw refusal('ReplicaNotFoundException', `Replica not found for ${blockText(block)}`);
  if (view.generationStamp < block.generationStamp) {
    throw refusal(
      'IOException',
      `Replica gen stamp < block genstamp, block=${blockText(block)}, replica stamp=${view.generationStamp}`,
    );
  }
  if (view.visibleBytes === undefined && !knowsRange) {
    throw refusal('IOException', `Replica is not readable, block=${blockText(block)}, replica state=${view.state}`);
  }
  return view;
}

async function locateNow(store: ReplicaStore, block: Block, untilBytes: number): Promise<ReplicaLocation> {
  const view = readableView(store, block, untilBytes > 0);
  const open = store.openReplica(block.blockId);
  return {
    view: portable(view),
    finalizedBytes: open === undefined || open.contentState === 'FINALIZED' ? view.onDiskBytes : 0,
    version: open === undefined ? store.versions.of(block.blockId) : null,
    paths: await store.pathsOf(view),
  };
}

/** Resolves when the bytes are there or the time is over. The reader checks how many there are. */
async function waitForBytes({ clock }: ReplicaStore, replica: OpenReplica, untilBytes: number): Promise<void> {
  const endMs = clock.monotonicMs() + WAIT_FOR_BYTES_MS;
  while (replica.state === 'RBW' && replica.onDiskBytes < untilBytes && clock.monotonicMs() < endMs) {
    await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
  }
}
