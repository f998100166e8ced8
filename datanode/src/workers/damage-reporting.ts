import { FailureError } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { type Block, CorruptReplica, isMediaError, type ReplicaView } from '../store/index.js';
import type { MainThreadServices } from './main-thread-services.js';

/**
 * Reports a damaged replica, unless it changed during the read, which can look like damage. A truncation shortens the
 * file before the replica's state is updated, so the check waits until no operation on the block runs.
 */
export function reportIfDamaged(service: MainThreadServices, block: Block, view: ReplicaView, error: unknown): void {
  const { store } = service;

  // The damaged file may have been replaced by a valid one, so the next reader must open it again.
  store.revokeFiles(block.blockId);
  void store.whileUnchanged(block.blockId, async () => {
    const now = store.view(block.blockId);
    store.diskError(view.volume, error as Error);
    if (now?.state !== view.state || now.generationStamp !== view.generationStamp) return;
    const bad = { ...block, generationStamp: view.generationStamp };
    if (error instanceof CorruptReplica || isMediaError(error)) {
      service.counters.add('corruptFound', 1);
      service.reportBad(bad, view.volume);
    } else service.suspect(bad, view.volume);
  });
}

/**
 * Handles a replica that could not be opened. If the files of a finalized replica are missing, memory and disk are
 * compared. If its header is damaged or cannot be read, the replica is reported as corrupt. Other errors, such as a
 * wrong permission, a stalled disk or a lack of descriptors, prove nothing about the replica.
 */
export function reportIfUnreadable(service: MainThreadServices, block: Block, error: unknown): void {
  const view = service.store.viewInPool(block);
  if (view === null) return;
  service.store.diskError(view.volume, error as Error);
  if (view.state !== 'FINALIZED') return;
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') service.filesMissing(block.blockId, view.volume);
  else if (isMediaError(error) || (error instanceof FailureError && hasSubcode(error.failure, 'CORRUPT_META_FILE'))) {
    service.reportBad({ ...block, generationStamp: view.generationStamp }, view.volume);
  }
}
