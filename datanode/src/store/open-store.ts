import { isResourceExhausted } from './disk/resource-exhaustion.js';
import { type FinalizedReplica, mergeFinalized, mergeUnfinished } from './duplicates.js';
import { ReplicaStore, type ReplicaStoreOptions } from './replica-store.js';
import { readSavedReplicaMaps, type SavedReplicaMap } from './saved-replica-map.js';
import { scanVolumeAtStartup, type VolumeScanListener } from './startup-scan.js';
import type { UnfinalizedReplica } from './unfinalized-replica.js';
import type { NamespaceIdentity, StorageDirectories } from './volumes/storage-directories.js';
import type { Volume } from './volumes/volume.js';

/** Allows a store to use the replica maps that were saved at the last stop. */
export interface SavedReplicaMapOptions {
  /** Called with the reason if the volumes are scanned instead. */
  readonly rejected: (reason: Error) => undefined;
}

/**
 * Opens the replicas in `directories` for a namespace: formats, checks and scans the directories.
 * @param savedMaps if given, the caller must verify the volumes that are unverified afterwards
 */
export async function openReplicaStore(
  directories: StorageDirectories,
  namespace: NamespaceIdentity,
  options: Omit<ReplicaStoreOptions, 'poolId'>,
  savedMaps?: SavedReplicaMapOptions,
): Promise<ReplicaStore> {
  const store = new ReplicaStore({ ...options, poolId: namespace.blockPoolId });
  const { volumes, failures } = await directories.attach(namespace, (volume, record) => store.holds(volume, record));
  store.volumes = volumes;
  const working = volumes.filter((volume) => !failures.has(volume));
  const saved = savedMaps && (await readSavedReplicaMaps(store.files, working).catch(savedMaps.rejected));
  await load(store, new Map(failures), saved ?? new Map());
  return store;
}

/**
 * Loads the replicas. A volume that cannot be read has failed, but the others are used.
 * @param failures the volumes that must not be scanned; more are added
 */
async function load(
  store: ReplicaStore,
  failures: Map<Volume, Error>,
  saved: ReadonlyMap<Volume, SavedReplicaMap>,
): Promise<void> {
  store.reserveFinalized([...saved.values()].reduce((sum, { replicaCount }) => sum + replicaCount, 0));
  const duplicates: FinalizedReplica[] = [];
  const unfinished: UnfinalizedReplica[] = [];
  const diskErrors = new Map<Volume, Error>();
  const sink: VolumeScanListener = {
    finalized: (blockId, generationStamp, lengthBytes, volume, file) => {
      if (store.view(blockId) !== null) duplicates.push({ blockId, generationStamp, lengthBytes, volume, file });
      else store.whileLoading(blockId, (locked) => locked.adopt(volume, generationStamp, lengthBytes, file));
    },
    open: (replica) => unfinished.push(replica),
    skipped: (path, error, volume) => {
      store.events.fileSkipped(path, error);
      diskErrors.set(volume, error);
    },
  };
  const scan = (volume: Volume) =>
    scanVolumeAtStartup(store.files, volume, sink, store.clock.monotonicMs(), saved.get(volume)).catch(
      (error: Error) => {
        // Resource exhaustion is not a volume failure, so the whole startup is retried.
        if (isResourceExhausted(error)) throw error;
        failures.set(volume, error);
      },
    );
  await Promise.all(store.volumes.filter((volume) => !failures.has(volume)).map(scan));
  for (const [volume, error] of failures) store.failVolume(volume, error);
  const isLeft = ({ volume }: { readonly volume: Volume }): boolean => volume.failure === null;
  for (const [volume, error] of diskErrors) store.diskError(volume, error);
  await store.checks.idle();
  for (const found of duplicates.filter(isLeft))
    await store.serialized(found.blockId, (locked) => mergeFinalized(locked, found));
  for (const found of unfinished.filter(isLeft))
    await store.serialized(found.blockId, (locked) => mergeUnfinished(locked, found));
}
