import type { GenerationStamp } from '@rfs/base/ids';
import type { Block } from '../block.js';
import type { ChecksumFormat } from '../disk/meta-header.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { StorageType } from '../volumes/volume.js';
import { isSupersededBy } from './move-replica-files.js';
import {
  assignReplicaWriter,
  openWritableFiles,
  type ReplicaWriteClient,
  replicaAlreadyExistsError,
  type WritableReplica,
} from './open-for-write.js';

/**
 * The wanted properties of a new replica. The datanode chooses the volume among those of the type. HDFS's datanodes do
 * the same, because the namenode always names the first volume.
 */
export interface NewReplicaOptions {
  readonly storageType: StorageType;
  readonly format: ChecksumFormat;
  /** The preferred volume, which is used if it has enough space. */
  readonly storageId?: string;
}

/**
 * Creates a new replica for a client's pipeline (FsDatasetImpl.createRbw).
 * @param newStamp if it is not 0, the pipeline was already set up once with the block's stamp, and the replica of that
 * attempt is removed
 */
export function createRbw(
  store: ReplicaStore,
  block: Block,
  newStamp: GenerationStamp,
  target: NewReplicaOptions,
  owner: ReplicaWriteClient,
): Promise<WritableReplica> {
  const create = async (locked: LockedBlock) => {
    const existing = store.view(block.blockId);
    if (existing !== null) {
      const open = store.openReplica(block.blockId);
      // A delayed request must not remove data that a later pipeline has written or that a recovery needs. A replica
      // with acknowledged bytes may belong to a closed file, and the writer's token remains valid after the close.
      const isAbandoned =
        open !== undefined && open.state !== 'RUR' && open.generationStamp <= newStamp && open.ackedBytes === 0;
      if (newStamp === 0 || !isAbandoned) throw replicaAlreadyExistsError(block, existing.state);
      await locked.discard(open);
    }
    const stamped = newStamp === 0 ? block : { ...block, generationStamp: newStamp };
    const opened = await createReplicaWithFiles(locked, stamped, 'RBW', target, owner);
    store.events.receiving(opened.replica);
    return opened;
  };
  return newStamp === 0 ? store.serialized(block.blockId, create) : store.withoutWriter(block.blockId, create);
}

/**
 * Creates a new replica for a copy from another datanode (FsDatasetImpl.createTemporary). An older replica of the block
 * is kept until the copy is complete. HDFS refuses the copy if an older replica from before a restart exists. The
 * namenode may not know that replica, and then repeats the replication command indefinitely.
 */
export function createTemporary(
  store: ReplicaStore,
  block: Block,
  target: NewReplicaOptions,
  owner: ReplicaWriteClient,
): Promise<WritableReplica> {
  checkReplaceable(store, block);
  return store.withoutWriter(
    block.blockId,
    async (locked) => {
      checkReplaceable(store, block);
      const earlier = store.copyOf(block.blockId);
      if (earlier !== undefined) await locked.discard(earlier);
      return createReplicaWithFiles(locked, block, 'TEMPORARY', target, owner);
    },
    { copyToo: true },
  );
}

/** Creates a replica and its files. */
export async function createReplicaWithFiles(
  locked: LockedBlock,
  block: Block,
  state: 'RBW' | 'TEMPORARY',
  target: NewReplicaOptions,
  owner: ReplicaWriteClient,
): Promise<WritableReplica> {
  const { store } = locked;
  const volume = store.chooseVolume(target.storageType, target.storageId, block.lengthBytes);
  const replica = locked.allocate(volume, block.generationStamp, state, block.lengthBytes);
  try {
    const files = await openWritableFiles(store.files, await replica.paths(), 'create', {
      format: target.format,
      crc: 0,
    });
    return assignReplicaWriter(locked, replica, files, owner, block.lengthBytes);
  } catch (error) {
    store.diskError(replica.volume, error as Error);
    await locked.discard(replica);
    throw error;
  }
}

/** Refuses the copy unless it can supersede every replica of the block here. Its installation checks again. */
function checkReplaceable(store: ReplicaStore, block: Block): void {
  const view = store.view(block.blockId);
  if (view !== null && !isSupersededBy(store, view, block.generationStamp, block.lengthBytes, 'FINALIZED'))
    throw replicaAlreadyExistsError(block, view.state);
  const copy = store.copyOf(block.blockId);
  if (copy !== undefined && copy.generationStamp >= block.generationStamp)
    throw replicaAlreadyExistsError(block, copy.state);
}
