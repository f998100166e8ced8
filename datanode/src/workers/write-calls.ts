import { unreachable } from '@rfs/base/assert';
import {
  type BlockFile,
  closeOperationsFor,
  convertTemporaryToRbw,
  createRbw,
  createRepairReplica,
  createTemporary,
  finalizeRepairReplica,
  finalizeReplica,
  openReplicaForAppend,
  pinReplica,
  type ReplicaStore,
  type ReplicaWriteClient,
  recoverAppend,
  recoverRbw,
  runFileOperations,
  type UnfinalizedReplica,
  type WritableReplica,
} from '../store/index.js';
import type { MainThreadWriteCalls, OpenForWriteRequest, WriteCompletionOptions } from '../transfer/index.js';
import type { MainThreadServices } from './main-thread-services.js';
import type { WorkerHandle } from './task-dispatcher.js';

/** See `ClientWriterChecks.watch`. */
export interface ReplicaWriterWatcher {
  watch(replica: UnfinalizedReplica, user: string): void;
}

/**
 * Opens and settles the replicas that one worker writes. A replica keeps its owner until that worker has returned it,
 * or has exited. So nothing else touches its files while a write may still be running.
 */
export function createWriteCallHandlers(
  pool: () => MainThreadServices,
  worker: WorkerHandle,
  writers: ReplicaWriterWatcher,
): MainThreadWriteCalls {
  const writes = new Map<number, RemoteWrite>();
  let hasExited = false;
  const end = (write: number, completion: WriteCompletionOptions | null): Promise<void> => {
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
      const { store } = pool();
      const opening = open(store, request, owner);
      const { replica, files } = await store.unlessStalled(request.block.blockId, opening).catch((error) => {
        // No worker will return a replica that is opened after a stall. Disk errors are reported to the store.
        void Promise.allSettled([opening.then(() => owner.end(null))]);
        throw error;
      });
      writes.set(write, owner);
      if (request.writer !== undefined) writers.watch(replica, request.writer);
      if (hasExited) await end(write, null);
      const { data, meta } = files;
      const directory = replica.volume.directories.rbw;
      return { ...files, data: data.descriptor, meta: meta.descriptor, progress: replica.progress.cells, directory };
    },
    endWrite: end,
    writeFailed: (write, error) => writes.get(write)?.diskFailed(error),
  };
}

function open(store: ReplicaStore, request: OpenForWriteRequest, owner: RemoteWrite): Promise<WritableReplica> {
  const { kind, block, storageType, format } = request;
  if (kind === 'createTemporary') return createTemporary(store, block, { storageType, format }, owner);
  if (kind === 'createRepair') return createRepairReplica(store, block, format, owner);
  const { newStamp, minBytes, maxBytes } = request.pipeline!;
  switch (kind) {
    case 'createRbw':
      return createRbw(store, block, newStamp, { storageType, format }, owner);
    case 'append':
      return openReplicaForAppend(store, block, newStamp, minBytes, owner);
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
  private readonly service: MainThreadServices;
  private readonly requestStop: () => void;
  private open!: WritableReplica;
  private markEnded!: () => void;
  private readonly ended = new Promise<void>((resolve) => {
    this.markEnded = resolve;
  });

  constructor(service: MainThreadServices, user: string | undefined, requestStop: () => void) {
    this.service = service;
    this.user = user;
    this.requestStop = requestStop;
  }

  opened(open: WritableReplica): void {
    this.open = open;
  }

  stop(): Promise<void> {
    this.requestStop();
    return this.ended;
  }

  diskFailed(error: Error): void {
    this.service.store.diskError(this.open.replica.volume, error);
  }

  /** See {@link MainThreadWriteCalls.endWrite}. */
  end(completion: WriteCompletionOptions | null): Promise<void> {
    return this.service.store.unlessStalled(this.open.replica.blockId, this.release(completion));
  }

  private async release(completion: WriteCompletionOptions | null): Promise<void> {
    const { replica, files } = this.open;
    const unclosed = [files.data, files.meta];
    const close = () => runFileOperations(this.service.store.files, closeOperationsFor(unclosed.splice(0)));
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

  private async settle(
    replica: UnfinalizedReplica,
    completion: WriteCompletionOptions,
    unclosed: BlockFile[],
  ): Promise<void> {
    const { store, verified } = this.service;
    const { ending, digest } = completion;
    const { blockId, generationStamp, onDiskBytes: lengthBytes, volume } = replica;
    if (ending === 'rbw') return convertTemporaryToRbw(store, replica);
    await store.serialized(blockId, async (locked) => {
      replica.leave();
      if (!store.has(replica) || replica.state === 'RUR') throw new Error(`the replica was taken over: ${replica}`);
      if (ending === 'repair') await finalizeRepairReplica(locked, replica, digest!);
      else await finalizeReplica(locked, replica, completion, unclosed);
      if (completion.pinned) await pinReplica(locked, replica);
      if (completion.confirms)
        verified({ poolId: store.poolId, blockId, generationStamp, lengthBytes }, volume, digest!);
    });
  }

  /** Leaves the replica for a recovery, or removes a copy that was not settled. */
  private async abandon(replica: UnfinalizedReplica): Promise<void> {
    const { store } = this.service;
    if (replica.owner === this) replica.leave();
    if (replica.state !== 'TEMPORARY' || !store.has(replica)) return;
    await store.serialized(replica.blockId, async (locked) => {
      if (store.has(replica)) await locked.discard(replica);
    });
  }
}
