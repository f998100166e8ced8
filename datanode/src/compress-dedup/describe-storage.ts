import { refusalError } from '@rfs/protocol/exceptions';
import { RfsCodecProto, type RfsStoredReplicaProto } from '@rfs/protocol/messages';
import { type Block, type DigestCatalogRecord, inspectDataFile, type ReplicaStore, subdirOf } from '../store/index.js';

const MAX_BLOCKS = 1000;

/** Describes how the finalized replicas of the blocks are stored on disk. Blocks without one are omitted. */
export async function describeReplicaStorage(
  store: ReplicaStore,
  blocks: readonly Block[],
): Promise<RfsStoredReplicaProto[]> {
  if (blocks.length > MAX_BLOCKS) {
    throw refusalError('IOException', `One call describes ${MAX_BLOCKS} replicas, not ${blocks.length}`);
  }
  const catalogs = new Map<string, DigestCatalogRecord[]>();
  const replicas: RfsStoredReplicaProto[] = [];
  for (const [index, block] of blocks.entries()) {
    const { blockId, generationStamp } = block;
    const view = store.viewInPool(block);
    if (view?.state !== 'FINALIZED' || view.generationStamp !== generationStamp) continue;
    const { volume, lengthBytes } = view;
    const directory = volume.finalizedPath(blockId);
    const records = catalogs.get(directory) ?? (await volume.catalog.load(subdirOf(blockId)));
    catalogs.set(directory, records);
    const record = records.findLast((one) => one.blockId === blockId && one.generationStamp === generationStamp);
    const file = await inspectDataFile(store.files, store.pathsAt(volume, blockId, generationStamp), lengthBytes);
    if (file === null) continue;
    replicas.push({
      index,
      length: lengthBytes,
      codec: file.sizeBytes < file.lengthBytes ? RfsCodecProto.LZ4 : RfsCodecProto.NONE,
      storedBytes: file.sizeBytes,
      // Links in the trash or in a backup do not count.
      links: Math.max(1, volume.savings.sharers(blockId).size),
      fileId: file.id,
      digest: record?.digest,
      incompressible: record?.isIncompressible === true,
    });
  }
  return replicas;
}
