import type { BlockId } from '@rfs/base/ids';
import { type FinalizedReplica, mergeFinalized, mergeUnfinished } from '../duplicates.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import { scanVolumeAtStartup, type VolumeScanListener } from '../startup-scan.js';
import type { UnfinalizedReplica } from '../unfinalized-replica.js';
import type { NamespaceIdentity, StorageDirectories } from './storage-directories.js';
import type { Volume, VolumeLocation } from './volume.js';

/** This many replicas of a new volume are added in one event-loop iteration. */
const REPLICAS_PER_SLICE = 1000;

/** The volumes of a running datanode. */
export interface VolumeSet {
  readonly store: ReplicaStore;
  readonly directories: StorageDirectories;
  readonly namespace: NamespaceIdentity;
}

/** The result of reconfiguring the volumes. */
export interface VolumeChanges {
  readonly added: Volume[];
  readonly removed: string[];
  /** For each directory that was refused, its name and the reason. */
  readonly problems: string[];
}

/**
 * Adds and removes volumes to match `wanted` (DataNode.refreshVolumes). A wanted directory that has failed is opened
 * again, because its disk may have been replaced. Each directory succeeds or fails independently. Only one change may
 * run at a time.
 */
export async function reconfigureVolumes(set: VolumeSet, wanted: readonly VolumeLocation[]): Promise<VolumeChanges> {
  const { store, directories } = set;
  const changes: VolumeChanges = { added: [], removed: [], problems: [] };
  const attempt = (directory: string, step: () => Promise<void>) =>
    step().catch((error: Error) => changes.problems.push(`${directory}: ${error.message}`));
  const volumeAt = (directory: string) => store.volumes.find((one) => !one.isRemoved && one.directory === directory);
  const forgetFailure = (directory: string): void => {
    directories.failed = directories.failed.filter(({ location }) => location.directory !== directory);
  };
  for (const location of wanted) {
    await attempt(location.directory, async () => {
      const old = volumeAt(location.directory);
      if (old?.failure === null) return checkSameType(old, location);
      await old?.unlock();
      changes.added.push(await addVolume(set, location));
      if (old !== undefined) await store.removeVolume(old);
      forgetFailure(location.directory);
    });
  }
  const known = [
    ...store.volumes.filter(({ isRemoved }) => !isRemoved),
    ...directories.failed.map(({ location }) => location),
  ];
  for (const { directory } of known) {
    if (wanted.some((location) => location.directory === directory)) continue;
    await attempt(directory, async () => {
      const volume = volumeAt(directory);
      if (!store.volumes.some((other) => other !== volume && other.failure === null)) {
        throw new Error('it is the last working volume and cannot be removed. Add another volume first');
      }
      if (volume !== undefined) await store.removeVolume(volume);
      forgetFailure(directory);
      changes.removed.push(directory);
    });
  }
  return changes;
}

function checkSameType(volume: Volume, { storageType }: VolumeLocation): void {
  if (volume.storageType === storageType) return;
  throw new Error(`Changing storage type is not allowed. Remove it as ${volume.storageType} first, then add it again`);
}

/** Opens a directory as a volume, with the replicas that it has. */
async function addVolume({ store, directories, namespace }: VolumeSet, location: VolumeLocation): Promise<Volume> {
  store.files.addDisk?.(location.directory);
  const volume = await directories.add(location, namespace, store.volumes, (index, record) =>
    store.holds(index, record),
  );
  const finalized: FinalizedReplica[] = [];
  const unfinished: UnfinalizedReplica[] = [];
  const sink: VolumeScanListener = {
    finalized: (blockId, generationStamp, lengthBytes, _, file) =>
      finalized.push({ blockId, generationStamp, lengthBytes, volume, file }),
    open: (replica) => unfinished.push(replica),
    skipped: (path, error) => store.events.fileSkipped(path, error),
  };
  try {
    await scanVolumeAtStartup(store.files, volume, sink, store.clock.monotonicMs());
  } catch (error) {
    await volume.unlock();
    throw error;
  }
  store.volumes = [...store.volumes, volume];
  let count = 0;
  const merge = async (blockId: BlockId, resolve: (locked: LockedBlock) => Promise<void>): Promise<void> => {
    if (++count % REPLICAS_PER_SLICE === 0) await new Promise<void>(store.files.endOfIteration);
    await store.serialized(blockId, async (locked) => {
      if (volume.failure === null && !isInUse(store.openReplica(blockId))) await resolve(locked);
    });
  };
  for (const found of finalized) await merge(found.blockId, (locked) => mergeFinalized(locked, found));
  for (const found of unfinished) await merge(found.blockId, (locked) => mergeUnfinished(locked, found));
  return volume;
}

/** A replica that is being written or recovered is never displaced. A later scan decides about its duplicate. */
function isInUse(replica: UnfinalizedReplica | undefined): boolean {
  return replica !== undefined && (replica.owner !== null || replica.state === 'RUR');
}
