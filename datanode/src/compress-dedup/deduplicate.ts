import { RfsRewriteOutcomeProto as Outcome } from '@rfs/protocol/messages';
import {
  type Block,
  completeVolumeMove,
  copyChecksums,
  inspectDataFile,
  type ReplicaStore,
  type ReplicaView,
  replaceDataFile,
  updateSpaceSavings,
} from '../store/index.js';
import { getFinalizedReplica, type ReplicaRewriteContext, verifyStagedDataFile } from './rewrite.js';

/**
 * Replaces the data file of `block` with a hard link to the data file of `source`, if their contents are equal. If the
 * source is on another volume, the meta file of `block` moves to that volume.
 */
export async function deduplicateReplica(
  context: ReplicaRewriteContext,
  block: Block,
  source: Block,
): Promise<Outcome> {
  const { store } = context;
  const view = getFinalizedReplica(store, block);
  const sourceView = getFinalizedReplica(store, source);
  const { volume } = sourceView;
  if (view.volume === volume && volume.savings.sharers(source.blockId).has(block.blockId)) return Outcome.DONE;
  if (block.blockId === source.blockId) return Outcome.DONE;
  if (view.lengthBytes !== sourceView.lengthBytes) return Outcome.DIFFERENT;
  if (view.volume.storageType !== volume.storageType) return Outcome.DIFFERENT;
  const paths = store.pathsAt(view.volume, view.blockId, view.generationStamp);
  const data = `${volume.directories.tmp}/shared_${view.blockId}`;
  const staged = { data, meta: `${data}.meta` };
  try {
    if (!(await linkTo(store, sourceView, staged.data))) return Outcome.UNSHAREABLE;
    // With few or no checksums, a compressed file could be mistaken for a plain file of a different length.
    const linked = await inspectDataFile(store.files, { data: staged.data, meta: paths.meta });
    if (linked?.lengthBytes !== view.lengthBytes) return Outcome.UNSHAREABLE;
    const pair = { one: paths.data, other: staged.data, lengthBytes: view.lengthBytes };
    if (!(await store.runJob('areEqual', pair, context.pace))) return Outcome.DIFFERENT;
    const digest = await verifyStagedDataFile(context, view, staged.data);
    if (view.volume === volume) await replaceDataFile(store, view, staged.data);
    else {
      await copyChecksums(store, view, volume, staged);
      await store.serialized(view.blockId, (locked) =>
        completeVolumeMove(locked, view, volume, staged, { digest, deleteHint: '' }),
      );
    }
    return Outcome.DONE;
  } finally {
    await store.removeFiles(staged);
  }
}

/**
 * Creates the hard link before the comparison. A file with two links is never modified in place, so the compared
 * content cannot change. Returns false if the file has reached the file system's link limit.
 */
function linkTo(store: ReplicaStore, source: ReplicaView, staged: string): Promise<boolean> {
  return store.serialized(source.blockId, async (locked) => {
    store.checkUnchanged(source);
    try {
      await store.files.link(store.pathsAt(source.volume, source.blockId, source.generationStamp).data, staged);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EMLINK') return false;
      throw error;
    }
    await updateSpaceSavings(locked, source);
    return true;
  });
}
