import { unreachable } from '@rfs/base/assert';
import {
  append,
  type BlockFile,
  closing,
  convertTemporaryToRbw,
  createRbw,
  createRepair,
  createTemporary,
  finalizeRepair,
  finalizeReplica,
  inOrder,
  type OpenForWrite,
  type OpenReplica,
  pinReplica,
  type ReplicaStore,
  type ReplicaWriteClient,
  recoverAppend,
  recoverRbw,
} from '../store/index.js';
import type { Completion, WriteCalls, WriteRequest } from '../transfer/index.js';
import type { PoolService } from './pool-service.js';
import type { Worker } from './workers.js';

/**
 * Opens and settles the replicas that one worker writes. A replica keeps its owner until that worker has returned it,
 * or has exited. So nothing else touches its files while a write may still be running.
 */
export function writeCalls(pool: () => PoolService, worker: Worker): WriteCalls {
  const writes = new Map<number, RemoteWrite>();
  let hasExited = false;
  const end = (write: number, completion: Completion | null): Promise<void> => {
    const ended = writes.get(write)!.end(completion);
    writes.delete(write);
    return ended;
  };
  void worker.exited.then(() => {
    hasExited = true;
    return Promise.allSettled([...writes.keys()].map((write) => end(write, null)));
  });
  return {
    async openWrite(write, request, user) {
      const owner = new RemoteWrite(pool(), user, () => worker.channel.notify('stopWrite', write));
      const { replica, files } = await open(pool().store, request, owner);
      writes.set(write, owner);
      if (hasExited) await end(write, null);
      const { data, meta } = files;
      const directory = replica.volume.directories.rbw;
      return { ...files, data: data.descriptor, meta: meta.descriptor, progress: replica.progress.cells, directory };
    },
    endWrite: end,
    writeFailed: (write, error) => writes.get(write)?.diskFailed(error),
  };
}

function open(store: ReplicaStore, request: WriteRequest, owner: RemoteWrite): Promise<OpenForWrite> {
  const { kind, block, storageType, format } = request;
  if (kind === 'createTemporary') return createTemporary(store, block, { storageType, format }, owner);
  if (kind === 'createRepair') return createRepair(store, block, format, owner);
  const { newStamp, minBytes, maxBytes } = request.pipeline!;
  switch (kind) {
    case 'createRbw':
      return createRbw(store, block, newStamp, { storageType, format }, owner);
    case 'append':
      return append(store, block, newStamp, minBytes, owner);
    case 'recoverAppend':
      return recoverAppend(store, block, newStamp, minBytes, owner);
    case 'recoverRbw':
      return recoverRbw(store, block, newStamp, minBytes, maxBytes, owner);
    default:
      return unreachable(kind);
  }
}

/** The owner of a replica that a worker writes. */
class RemoteWrite implements ReplicaWriteClient {
  readonly user: string | undefined;
  private readonly service: PoolService;
  private readonly requestStop: () => void;
  private open!: OpenForWrite;
  private markEnded!: () => void;
  private readonly ended = new Promise<void>((resolve) => {
    this.markEnded = resolve;
  });

  constructor(service: PoolService, user: string | undefined, requestStop: () => void) {
    this.service = service;
    this.user = user;
    this.requestStop = requestStop;
  }

  opened(open: OpenForWrite): void {
    this.open = open;
  }

  stop(): Promise<void> {
    this.requestStop();
    return this.ended;
  }

  diskFailed(error: Error): void {
    this.service.store.diskError(this.open.replica.volume, error);
  }

  /** See {@link WriteCalls.endWrite}. */
  async end(completion: Completion | null): Promise<void> {
    const { replica, files } = this.open;
    const unclosed = [files.data, files.meta];
    const close = () => inOrder(this.service.store.files, closing(unclosed.splice(0)));
    const report = (error: Error): void => this.diskFailed(error);
    try {
      // A replica of a pipeline is closed in the disk call that finalizes it.
      if (completion?.ending !== 'finalize' || replica.state !== 'RBW') await close();
      if (completion !== null) await this.settle(replica, completion, unclosed);
    } catch (error) {
      report(error as Error);
      throw error;
    } finally {
      if (unclosed.length > 0) await close().catch(report);
      await this.abandon(replica).catch(report);
      this.markEnded();
    }
  }

  private async settle(replica: OpenReplica, completion: Completion, unclosed: BlockFile[]): Promise<void> {
    const { store, verified } = this.service;
    const { ending, digest } = completion;
    const { blockId, generationStamp, onDiskBytes: lengthBytes, volume } = replica;
    if (ending === 'rbw') return convertTemporaryToRbw(store, replica);
    await store.serialized(blockId, async () => {
      replica.leave();
      if (!store.has(replica) || replica.state === 'RUR') throw new Error(`the replica was taken over: ${replica}`);
      if (ending === 'repair') await finalizeRepair(store, replica, digest!);
      else await finalizeReplica(store, replica, completion, unclosed);
      if (completion.pinned) await pinReplica(store, replica);
      if (completion.confirms)
        verified({ poolId: store.poolId, blockId, generationStamp, lengthBytes }, volume, digest!);
    });
  }

  /** Leaves the replica for a recovery, or removes a copy that was not settled. */
  private async abandon(replica: OpenReplica): Promise<void> {
    const { store } = this.service;
    if (replica.owner === this) replica.leave();
    if (replica.state !== 'TEMPORARY' || !store.has(replica)) return;
    // This must not run together with another operation on the block: the next copy may have files with the same names.
    await store.serialized(replica.blockId, async () => {
      if (store.has(replica)) await store.discard(replica);
    });
  }
}
