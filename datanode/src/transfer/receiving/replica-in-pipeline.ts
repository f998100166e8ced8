import type { BlockId } from '@rfs/base/ids';
import type { ThreadChannel } from '@rfs/base/threads';
import { isStripedId } from '@rfs/protocol/erasure-coding';
import {
  type ActiveReplicaWriter,
  type DiskSet,
  type ReplicaWriteListener,
  ReplicaWriter,
  SharedReplicaLengths,
} from '../../store/index.js';
import type { MainThreadWriteCalls, OpenForWriteRequest, WriteCompletionOptions } from '../main-thread-calls.js';

/** The writer of a replica on a worker. It must settle or abandon the replica that it gets, also when it is stopped. */
export interface PipelineReplicaWriter extends ActiveReplicaWriter, ReplicaWriteListener {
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
    const grant = await main.call('openWrite', write, request, client.user).catch((error) => {
      clients.delete(write);
      throw error;
    });
    const target = {
      ...grant,
      data: diskSet.borrow(grant.directory, grant.data, dropsBehind),
      meta: diskSet.borrow(grant.directory, grant.meta),
      progress: new SharedReplicaLengths(grant.progress),
    };
    const replica = new ReplicaInPipeline(new ReplicaWriter(diskSet.files, target, client), {
      end: (completion) => main.call('endWrite', write, completion).finally(() => clients.delete(write)),
      failed: (error) => main.notify('writeFailed', write, error),
    });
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

/** The calls to the main thread about one replica. */
interface Owner {
  end(completion: WriteCompletionOptions | null): Promise<void>;
  failed(error: Error): void;
}

/** A replica that this worker writes (ReplicaInPipeline). */
export class ReplicaInPipeline {
  readonly writer: ReplicaWriter;
  private readonly owner: Owner;
  private ending: Promise<void> | undefined;

  constructor(writer: ReplicaWriter, owner: Owner) {
    this.writer = writer;
    this.owner = owner;
  }

  /**
   * Brings a complete replica into its final state. The writer must be closed.
   * @param expectedDigest the digest that the whole replica must have
   */
  async settle(
    completion: Omit<WriteCompletionOptions, 'digest' | 'isSynced'>,
    expectedDigest: Uint8Array | undefined,
  ): Promise<void> {
    const digest = this.writer.digest();
    if (expectedDigest !== undefined && digest !== null && Buffer.compare(expectedDigest, digest) !== 0) {
      throw new Error('the digest of the copy differs from its source');
    }
    if (this.ending !== undefined) throw new Error('the replica was taken over');
    this.ending = this.owner.end({ ...completion, digest, isSynced: this.writer.hasSyncedBytes });
    await this.ending;
  }

  /** Returns the replica to the main thread, unless it is settled. The writer must be closed. Never rejects. */
  async abandon(): Promise<void> {
    this.ending ??= this.owner.end(null);
    // The main thread has already handled any disk error.
    await Promise.allSettled([this.ending]);
  }

  diskFailed(error: Error): void {
    this.owner.failed(error);
  }
}
