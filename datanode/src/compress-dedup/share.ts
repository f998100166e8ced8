import { RfsRewriteOutcomeProto as Outcome } from '@rfs/protocol/messages';
import {
  type Block,
  copyChecksums,
  countData,
  inspectData,
  type ReplicaStore,
  type ReplicaView,
  replaceData,
  settleMove,
} from '../store/index.js';
import { finalizedReplica, type RewriteContext, verifyStaged } from './rewrite.js';

/**
 * Replaces the data file of `block` by a hard link to that of `source`, if their bytes are equal. If that is on another
 * volume, the checksums move there.
 */
export async function shareReplica(context: RewriteContext, block: Block, source: Block): Promise<Outcome> {
  const { store } = context;
  const view = finalizedReplica(store, block);
  const sourceView = finalizedReplica(store, source);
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
    // With no checksums, or very few, a compressed file would be taken for a plain one of another length.
    const linked = await inspectData(store.files, { data: staged.data, meta: paths.meta });
    if (linked?.lengthBytes !== view.lengthBytes) return Outcome.UNSHAREABLE;
    const pair = { one: paths.data, other: staged.data, lengthBytes: view.lengthBytes };
    if (!(await store.runJob('areEqual', pair, context.pace))) return Outcome.DIFFERENT;
    const digest = await verifyStaged(context, view, staged.data);
    if (view.volume === volume) await replaceData(store, view, staged.data);
    else {
      await copyChecksums(store, view, volume, staged);
      await store.serialized(view.blockId, () => settleMove(store, view, volume, staged, { digest, deleteHint: '' }));
    }
    return Outcome.DONE;
  } finally {
    await store.removeFiles(staged);
  }
}

/**
 * The link comes before the comparison. A file with two links is never changed, so what is compared stays as it is.
 * Returns false when the file system allows no further link.
 */
function linkTo(store: ReplicaStore, source: ReplicaView, staged: string): Promise<boolean> {
  return store.serialized(source.blockId, async () => {
    store.checkUnchanged(source);
    try {
      await store.files.link(store.pathsAt(source.volume, source.blockId, source.generationStamp).data, staged);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EMLINK') return false;
      throw error;
    }
    await countData(store, source);
    return true;
  });
}
