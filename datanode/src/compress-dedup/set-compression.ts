import { refusalError } from '@rfs/protocol/exceptions';
import { RfsRewriteOutcomeProto as Outcome, RfsCodecProto } from '@rfs/protocol/messages';
import { type Block, formatBlock, type ReplicaView, replaceDataFile, subdirOf } from '../store/index.js';
import { getFinalizedReplica, type ReplicaRewriteContext, verifyStagedDataFile } from './rewrite.js';

/** Compresses or decompresses a replica. Clients can read it meanwhile. Throws if a client modifies it. */
export async function setReplicaCompression(
  context: ReplicaRewriteContext,
  block: Block,
  codec: RfsCodecProto,
): Promise<Outcome> {
  const { store, pace } = context;
  const view = getFinalizedReplica(store, block);
  const { volume, blockId, lengthBytes } = view;
  const isCompressed = (volume.savings.fileOf(blockId)?.sizeBytes ?? lengthBytes) < lengthBytes;
  if (isCompressed === (codec === RfsCodecProto.LZ4)) return Outcome.DONE;
  if (volume.availableBytes < lengthBytes) {
    const message = `${volume.directory} has no room to write ${formatBlock(block)} again`;
    throw refusalError('IOException', message);
  }
  const staged = `${volume.directories.tmp}/rewritten_${blockId}`;
  const paths = store.pathsAt(volume, blockId, view.generationStamp);
  volume.claimedBytes += lengthBytes;
  try {
    if (!(await store.runJob('recode', { paths, lengthBytes, to: staged, compresses: !isCompressed }, pace))) {
      await noteIncompressible(view);
      return Outcome.INCOMPRESSIBLE;
    }
    await verifyStagedDataFile(context, view, staged);
    await replaceDataFile(store, view, staged);
    return Outcome.DONE;
  } finally {
    volume.claimedBytes -= lengthBytes;

    await store.files.remove(staged);
  }
}

/** Notes in the catalog that the replica does not shrink enough. */
async function noteIncompressible({ volume, blockId, generationStamp, lengthBytes }: ReplicaView): Promise<void> {
  const subdir = subdirOf(blockId);
  const digest = await volume.catalog.find(subdir, blockId, generationStamp);
  if (digest !== null) {
    await volume.catalog.append(subdir, { blockId, generationStamp, lengthBytes, digest, isIncompressible: true });
  }
}
