import type { BlockId } from '@rfs/base/ids';
import { Step } from '@rfs/base/slow-operations';
import type { ThreadChannel } from '@rfs/base/threads';
import { isStripedId } from '@rfs/protocol/erasure-coding';
import {
  ABANDONED,
  type CompletedWrite,
  type DiskSet,
  type ReplicaOwner,
  type ReplicaWriteListener,
  ReplicaWriter,
  SharedReplicaLengths,
  type WriteOutcome,
} from '../../store/index.js';
import type { MainThreadWriteCalls, OpenForWriteRequest } from '../main-thread-calls.js';
import type { TransferTimer } from '../transfer-timer.js';

/** The writer of a replica on a worker. It must call `endWrite` on the replica that it gets, also when it is stopped. */
export interface PipelineReplicaWriter extends ReplicaOwner, ReplicaWriteListener {
  /** Gets the times for opening and closing the replica. */
  readonly timer?: TransferTimer | undefined;
  /** Called with the opened replica. `stop` may be called earlier. */
  opened(replica: ReplicaInPipeline): void;
  /** Tells a client that this datanode restarts. */
  announceRestart?(isCertain: boolean): void;
}

/** The replicas that one worker writes. */
export class ActiveReplicaWrites {
  private readonly main: ThreadChannel<MainThreadWriteCalls>;
  private readonly diskSet: DiskSet;
  private readonly clients = new Map<number, { readonly blockId: BlockId; readonly client: PipelineReplicaWriter }>();
  private lastWrite = 0;

  constructor(main: ThreadChannel<MainThreadWriteCalls>, diskSet: DiskSet) {
    this.main = main;
    this.diskSet = diskSet;
  }

  /**
   * Requests the main thread to open a replica. Throws the store's refusal or the disk's error.
   * @param dropsBehind true to evict the data from the page cache once it is on disk
   */
  async open(
    request: OpenForWriteRequest,
    client: PipelineReplicaWriter,
    dropsBehind: boolean,
  ): Promise<ReplicaInPipeline> {
    const { main, diskSet, clients } = this;
    const write = ++this.lastWrite;
    clients.set(write, { blockId: request.block.blockId, client });
    const { timer } = client;
    timer?.enter(Step.mainThread);
    const grant = await main.call('openWrite', write, request, client.user).catch((error) => {
      countStoreTime(timer);
      clients.delete(write);
      throw error;
    });
    timer?.useDisk(diskSet.latencyTotalsOf(grant.directory));
    countStoreTime(timer, grant.tookMs);
    const target = {
      ...grant,
      data: diskSet.borrow(grant.directory, grant.data, dropsBehind),
      meta: diskSet.borrow(grant.directory, grant.meta),
      progress: new SharedReplicaLengths(grant.progress),
    };
    const writer = new ReplicaWriter(diskSet.files, target, client);
    const replica = new ReplicaInPipeline(writer, { main, write, timer, onEnded: () => clients.delete(write) });
    client.opened(replica);
    return replica;
  }

  /** Stops a write because another operation needs the replica. */
  stop(write: number): void {
    void this.clients.get(write)?.client.stop();
  }

  /** Sends the restart ack to the writers of replicated blocks. The writer of an internal block cannot resume it. */
  announceRestart(isCertain: boolean): void {
    for (const { blockId, client } of this.clients.values())
      if (!isStripedId(blockId)) client.announceRestart?.(isCertain);
  }
}

/**
 * Ends a call to the main thread. The time in which the store worked on it counts for the disk.
 * @param storeMs undefined after a failure, which takes long only if the disk has stalled
 */
function countStoreTime(timer: TransferTimer | undefined, storeMs = Number.POSITIVE_INFINITY): void {
  timer?.enter(Step.client);
  timer?.move(Step.mainThread, Step.disk, storeMs);
}

/** How a write is completed. The writer supplies the rest of {@link CompletedWrite}. */
export type WritePlan = Omit<CompletedWrite, 'digest' | 'isSynced'>;

interface ReplicaInPipelineOptions {
  readonly main: ThreadChannel<MainThreadWriteCalls>;
  /** The id of the write in the calls to the main thread. */
  readonly write: number;
  readonly timer: TransferTimer | undefined;
  /** Called when the main thread has taken the replica back. */
  readonly onEnded: () => void;
}

/** A replica whose files the main thread has lent to this worker (ReplicaInPipeline). */
export class ReplicaInPipeline {
  readonly writer: ReplicaWriter;
  private readonly options: ReplicaInPipelineOptions;
  private ending: Promise<void> | undefined;

  constructor(writer: ReplicaWriter, options: ReplicaInPipelineOptions) {
    this.writer = writer;
    this.options = options;
  }

  /**
   * Stops the writer, and returns the replica to the main thread. The first call decides the outcome. A plan that cannot
   * be carried out throws, after the write was abandoned. With `ABANDONED`, it only waits for the end, and never throws.
   * @param expectedDigest the digest that the whole replica must have
   */
  async endWrite(plan: WritePlan | typeof ABANDONED, expectedDigest?: Uint8Array): Promise<void> {
    const isFirst = this.ending === undefined;
    this.ending ??= this.giveBack(plan, expectedDigest);
    // An error of the disk has already been reported.
    if (plan.kind === 'abandoned') await Promise.allSettled([this.ending]);
    else if (isFirst) await this.ending;
    else throw new Error('the replica was taken over');
  }

  /** Reports a disk error to the store. */
  diskFailed(error: Error): void {
    this.options.main.notify('writeFailed', this.options.write, error);
  }

  private async giveBack(plan: WritePlan | typeof ABANDONED, expectedDigest?: Uint8Array): Promise<void> {
    let outcome: WriteOutcome = ABANDONED;
    try {
      await this.stopUsingFiles();
      if (plan.kind !== 'abandoned') outcome = this.outcomeOf(plan, expectedDigest);
    } finally {
      await this.reportOutcome(outcome);
    }
  }

  private async reportOutcome(outcome: WriteOutcome): Promise<void> {
    const { main, write, timer, onEnded } = this.options;
    timer?.enter(Step.mainThread);
    let storeMs: number | undefined;
    try {
      storeMs = await main.call('endWrite', write, outcome);
    } finally {
      countStoreTime(timer, storeMs);
      onEnded();
    }
  }

  /** Closes this thread's handles of the files. Their descriptors stay open until the main thread closes them. */
  private async stopUsingFiles(): Promise<void> {
    const { data, meta } = this.writer;
    try {
      await this.writer
        .stop()
        .finally(() => data.close())
        .finally(() => meta.close());
    } catch (error) {
      this.diskFailed(error as Error);
      throw error;
    }
  }

  private outcomeOf(plan: WritePlan, expectedDigest: Uint8Array | undefined): CompletedWrite {
    this.writer.assertComplete();
    const digest = this.writer.digest();
    if (expectedDigest !== undefined && digest !== null && Buffer.compare(expectedDigest, digest) !== 0)
      throw new Error('the digest of the copy differs from its source');
    return { digest, isSynced: this.writer.hasSyncedBytes, ...plan };
  }
}
