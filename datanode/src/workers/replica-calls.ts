import {
  type Block,
  hasSharedDataFile,
  isPinned,
  locateReplica,
  moveToVolume,
  type ReplicaVolumeMove,
  recoverClose,
  subdirOf,
  toSerializableView,
} from '../store/index.js';
import type { MainThreadReplicaCalls } from '../transfer/index.js';
import { reportIfDamaged, reportIfUnreadable } from './damage-reporting.js';
import type { MainThreadServices } from './main-thread-services.js';
import type { WorkerHandle } from './task-dispatcher.js';

/** Moves a replica to another volume of this datanode. If it turns out to be damaged, it stays and is reported. */
export function moveBetweenVolumes(
  service: MainThreadServices,
  block: Block,
  move: Omit<ReplicaVolumeMove, 'unreadable'>,
): Promise<void> {
  return moveToVolume(service.store, block, {
    ...move,
    unreadable: (view, error) => reportIfDamaged(service, block, view, error),
  });
}

/** Creates the handlers for one worker's calls about replicas. The worker's locks are released when it exits. */
export function createReplicaCallHandlers(
  pool: () => MainThreadServices,
  worker: WorkerHandle,
): MainThreadReplicaCalls {
  const locks = new Map<number, () => void>();
  const volumeAt = (index: number) => pool().store.volumes[index]!;
  let lastLock = 0;
  void worker.exited.then(() => {
    for (const release of locks.values()) release();
  });
  return {
    view(block) {
      const view = pool().store.viewInPool(block);
      return view && toSerializableView(view);
    },
    locate: (request) => locateReplica(pool().store, request),
    async digestOf(block) {
      const { blockId, generationStamp } = block;
      const catalog = pool().store.viewInPool(block)?.volume.catalog;
      const digest = await catalog?.find(subdirOf(blockId), blockId, generationStamp);
      // Copy the digest, because sending a view would clone the whole catalog buffer.
      return digest ? Uint8Array.from(digest) : null;
    },
    lock(blockId) {
      const lock = ++lastLock;
      const released = new Promise<void>((release) => locks.set(lock, release));
      return new Promise((granted) => {
        void pool().store.whileUnchanged(blockId, () => {
          granted(lock);
          return released;
        });
      });
    },
    unlock(lock) {
      locks.get(lock)?.();
      locks.delete(lock);
    },
    mustStay: async (block, { shared, pinned }) =>
      (shared && hasSharedDataFile(pool().store, block)) || (pinned && (await isPinned(pool().store, block))),
    moveHere: (block, move) => moveBetweenVolumes(pool(), block, { ...move, pace: { throttle: pool().balancing } }),
    recoverClose: async (block, newStamp, expectedBytes) =>
      void (await pool().store.unlessStalled(
        block.blockId,
        recoverClose(pool().store, block, newStamp, expectedBytes),
      )),
    openFailed: (block, error) => reportIfUnreadable(pool(), block, error),
    readFailed: (block, view, error) =>
      reportIfDamaged(pool(), block, { ...view, volume: volumeAt(view.volume) }, error),
    suspect: (block, volume) => pool().suspect(block, volumeAt(volume)),
  };
}
