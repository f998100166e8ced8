import { refusalError } from '@rfs/protocol/exceptions';

import {
  type Block,
  formatBlock,
  type JobThrottle,
  type ReplicaStore,
  type ReplicaView,
  subdirOf,
  syncFile,
} from '../store/index.js';

/** The dependencies for rewriting a replica's data file. */
export interface ReplicaRewriteContext {
  readonly store: ReplicaStore;
  /** Throttles each of the two passes over a replica. */
  readonly pace: JobThrottle;
}

/** The finalized replica with the block's generation stamp. Throws ReplicaNotFoundException. */
export function getFinalizedReplica(store: ReplicaStore, block: Block): ReplicaView {
  const view = store.viewInPool(block);
  if (view?.state === 'FINALIZED' && view.generationStamp === block.generationStamp) return view;
  throw refusalError('ReplicaNotFoundException', `There is no finalized replica of ${formatBlock(block)}`);
}

/**
 * Syncs the staged data file of a replica and reads it back. Throws unless the content matches the replica's checksums
 * and, if one is recorded, its digest. Returns the digest.
 */
export async function verifyStagedDataFile(
  { store, pace }: ReplicaRewriteContext,
  view: ReplicaView,
  staged: string,
): Promise<Uint8Array> {
  const { volume, blockId, generationStamp, lengthBytes } = view;
  const { data, meta } = store.pathsAt(volume, blockId, generationStamp);
  await syncFile(store.files, staged);
  const recorded = await volume.catalog.find(subdirOf(blockId), blockId, generationStamp);
  const verdict = await store.runJob('verify', { paths: { data: staged, meta }, lengthBytes, recorded }, pace);
  if (verdict.kind === 'good') return verdict.digest;
  throw refusalError('IOException', `${data} stays as it is, because in its new form ${verdict.detail}`);
}
