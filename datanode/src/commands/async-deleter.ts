import { RingBuffer } from '@rfs/base/collections';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { invalidateReplica, type ReplicaStore, type Volume } from '../store/index.js';

/**
 * The maximum number of concurrent deletions per volume. File systems handle few deletions at once, and transfers need
 * the disk too.
 */
const PARALLEL = 4;

interface Deletion {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly toTrash: boolean;
}

/** The deletions that wait for one volume. */
interface Lane {
  readonly waiting: RingBuffer<Deletion>;
  workers: number;
}

/**
 * Deletes replicas in the background. Each volume has its own queue, because a disk may hang
 * (FsDatasetAsyncDiskService).
 */
export class AsyncDeleter {
  private readonly store: ReplicaStore;
  private readonly failed: (blockId: BlockId, error: Error) => void;
  private readonly lanes = new Map<Volume | undefined, Lane>();
  /** The generation stamps of replicas that wait for deletion or are being deleted, by block. */
  private readonly pendingStamps = new Map<BlockId, GenerationStamp>();

  constructor(store: ReplicaStore, failed: (blockId: BlockId, error: Error) => void) {
    this.store = store;
    this.failed = failed;
  }

  get pending(): number {
    let pending = 0;
    for (const { waiting, workers } of this.lanes.values()) pending += waiting.length + workers;
    return pending;
  }

  /**
   * True if the replica is pending deletion. Full reports omit such replicas. Otherwise, after a failover, the new
   * leader would count this replica and might delete the other replicas as excess.
   */
  isPending(blockId: BlockId, generationStamp: GenerationStamp): boolean {
    return this.pendingStamps.get(blockId) === generationStamp;
  }

  /**
   * Queues a deletion. The namenode repeats the command if the deletion is not reported in time.
   * @param toTrash true when the namenode does not know the block
   */
  add(blockId: BlockId, generationStamp: GenerationStamp, toTrash: boolean): void {
    if (this.isPending(blockId, generationStamp)) return;
    this.pendingStamps.set(blockId, generationStamp);
    const volume = this.store.view(blockId)?.volume;
    let lane = this.lanes.get(volume);
    if (lane === undefined) {
      lane = { waiting: new RingBuffer(), workers: 0 };
      this.lanes.set(volume, lane);
    }
    lane.waiting.push({ blockId, generationStamp, toTrash });
    if (lane.workers < PARALLEL) void this.work(lane);
  }

  /** Drops the deletions that have not begun. The namenode will request them again. */
  clear(): void {
    for (const { waiting } of this.lanes.values()) waiting.clear();
    this.pendingStamps.clear();
  }

  private async work(lane: Lane): Promise<void> {
    const { waiting } = lane;
    lane.workers++;
    for (let deletion = waiting.shift(); deletion !== undefined; deletion = waiting.shift()) {
      try {
        const isDone = await invalidateReplica(
          this.store,
          deletion.blockId,
          deletion.generationStamp,
          deletion.toTrash,
        );
        if (!isDone) this.correct(deletion.blockId);
      } catch (error) {
        this.failed(deletion.blockId, error as Error);
      }
      if (this.isPending(deletion.blockId, deletion.generationStamp)) this.pendingStamps.delete(deletion.blockId);
    }
    lane.workers--;
  }

  /**
   * Handles a deletion command whose generation stamp matches no replica. If a replica with another stamp exists, it is
   * reported. Otherwise the namenode would wait for the deletion until the next full report.
   */
  private correct(blockId: BlockId): void {
    const view = this.store.view(blockId);
    if (view !== null) this.store.events.reportAgain(view);
  }
}
