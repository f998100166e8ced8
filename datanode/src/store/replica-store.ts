import { assert } from '@rfs/base/assert';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { refusalError } from '@rfs/protocol/exceptions';
import { type Block, formatBlock } from './block.js';
import { BlockLocks } from './block-locks.js';
import type { DataFileInfo } from './compress-dedup/data-file.js';
import type { DigestCatalogRecord } from './content/digest-catalog.js';
import { DigestCatalogWriter } from './content/digest-catalog-writer.js';
import { isSingleFileError, isWholeDiskFailure } from './disk/disk-errors.js';
import type { FileSystem } from './disk/file-system.js';
import type { ReplicaPaths } from './disk/layout.js';
import { subdirOf } from './disk/layout.js';
import { replicaDiskUsage } from './disk/space.js';
import type { ReplicaJobRunner } from './jobs/jobs.js';
import { ReplicaChangeCounters } from './replica-change-counters.js';
import { type FoundReplica, ReplicaMap } from './replica-map.js';
import { UnfinalizedReplicas } from './unfinalized.js';
import { type ReplicaState, replicaPaths, UnfinalizedReplica } from './unfinalized-replica.js';
import type { StorageType, Volume } from './volumes/volume.js';
import { VolumeChecker } from './volumes/volume-check.js';
import { chooseVolume, type VolumeChoosingPolicy } from './volumes/volume-choice.js';

/** How often a waiting operation checks whether its disk has stalled. */
const STALL_CHECK_MS = 500;

/** Called for changes that namenodes must know about. */
export interface ReplicaChangeListener {
  /** A replica is being written. */
  receiving(replica: UnfinalizedReplica): void;
  /** A replica was finalized. If it was not written in a single pass, its digest is computed and reported later. */
  received(block: Block, volume: Volume, digest: Uint8Array | null, deleteHint: string): void;
  /** The digest of a replica that was finalized without one, or before digests existed. */
  digestComputed(block: Block, volume: Volume, digest: Uint8Array): void;
  deleted(blockId: BlockId, generationStamp: GenerationStamp, volume: Volume): void;
  /**
   * The namenodes have outdated information about a replica: a command did not match it, or it was restored from the
   * trash.
   */
  reportAgain(view: ReplicaView): void;
  /** A file or directory could not be used and was left unchanged. Its volume remains in use. */
  fileSkipped(path: string, error: Error): void;
  /**
   * A volume and all its replicas are lost.
   * @param volumes all volumes of the datanode, also those that failed earlier
   */
  volumeFailed(volume: Volume, volumes: readonly Volume[]): void;
}

/** A replica in any state, at the time of the request. */
export interface ReplicaView {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly state: ReplicaState;
  /** Bytes that were received, whether they are on disk or not. */
  readonly lengthBytes: number;
  readonly onDiskBytes: number;
  /** How many bytes readers may see; undefined when this is unknown. */
  readonly visibleBytes: number | undefined;
  readonly volume: Volume;
}

export interface ReplicaStoreOptions {
  readonly files: FileSystem;
  /** The same files for work that yields to clients, such as scans and deletions. The default is `files`. */
  readonly backgroundFiles?: FileSystem;
  readonly clock: Clock;
  readonly poolId: string;
  readonly choice: VolumeChoosingPolicy;
  readonly events: ReplicaChangeListener;
  /** Runs a job on the content of a replica in a worker. */
  readonly runJob: ReplicaJobRunner;
}

/** The replicas of one block pool on all volumes (FsDatasetImpl): finalized ones in typed arrays, others as objects. */
export class ReplicaStore {
  readonly files: FileSystem;
  readonly backgroundFiles: FileSystem;
  /** By the wall clock, like the modification times of files. */
  readonly openedMs: number;
  readonly clock: Clock;
  readonly poolId: string;
  readonly events: ReplicaChangeListener;
  /** The volumes by index, including failed and removed ones. */
  volumes: readonly Volume[] = [];
  /** Blocks whose replica is being moved to another volume. */
  readonly moving = new Set<BlockId>();
  readonly runJob: ReplicaJobRunner;
  readonly versions = new ReplicaChangeCounters();
  /** Called by {@link revokeFiles}, to notify short-circuit readers. */
  onRevoked: ((blockId: BlockId) => void) | null = null;
  readonly checks: VolumeChecker;
  readonly catalogs: DigestCatalogWriter;
  private readonly choice: VolumeChoosingPolicy;
  private readonly finalized = new ReplicaMap();
  private readonly open = new UnfinalizedReplicas();
  private readonly locks = new BlockLocks();

  constructor(options: ReplicaStoreOptions) {
    this.files = options.files;
    this.backgroundFiles = options.backgroundFiles ?? options.files;
    this.clock = options.clock;
    this.openedMs = options.clock.nowMs();
    this.poolId = options.poolId;
    this.choice = options.choice;
    this.events = options.events;
    this.runJob = options.runJob;
    this.checks = new VolumeChecker(options.files, options.clock, (volume, error) => this.failVolume(volume, error));
    this.catalogs = new DigestCatalogWriter(options.clock, (volume, error) => this.diskError(volume, error));
  }

  get finalizedCount(): number {
    return this.finalized.size;
  }

  /** Grows whenever a finalized replica is added, changed or removed. */
  get changeCount(): number {
    return this.finalized.changeCount;
  }

  /** True while a working volume is unverified. */
  get hasUnverifiedVolumes(): boolean {
    return this.volumes.some(({ isUnverified, failure }) => isUnverified && failure === null);
  }

  /** See {@link ReplicaMap.reserve}. */
  reserveFinalized(replicas: number): void {
    this.finalized.reserve(replicas);
  }

  openReplicas(): IterableIterator<UnfinalizedReplica> {
    return this.open.values();
  }

  /** The number of shards for {@link walkFinalized}. One shard can be walked in one event-loop iteration. */
  get finalizedShardCount(): number {
    return this.finalized.shardCount;
  }

  walkFinalized(shard: number, visit: (replica: FoundReplica) => void): void {
    this.finalized.walk(shard, visit);
  }

  /** The shared memory in which a worker can look up this finalized replica, and its neighbors in the map. */
  mapMemoryOf(blockId: BlockId): SharedArrayBuffer {
    return this.finalized.memoryOf(blockId);
  }

  /** The replica of a block with any generation stamp and state; null when there is none. */
  view(blockId: BlockId): ReplicaView | null {
    const open = this.open.get(blockId);
    if (open !== undefined) {
      return {
        blockId,
        generationStamp: open.generationStamp,
        state: open.state,
        // The writer runs concurrently, so the smallest length is read first.
        visibleBytes: open.visibleBytes,
        onDiskBytes: open.onDiskBytes,
        lengthBytes: open.receivedBytes,
        volume: open.volume,
      };
    }
    const found = this.finalized.find(blockId);
    if (found === null) return null;
    const { generationStamp, lengthBytes, volume } = found;
    return {
      blockId,
      generationStamp,
      state: 'FINALIZED',
      lengthBytes,
      onDiskBytes: lengthBytes,
      visibleBytes: lengthBytes,
      volume: this.volumes[volume]!,
    };
  }

  /** The replica with exactly the block's generation stamp. Throws ReplicaNotFoundException. */
  requireExact(block: Block): ReplicaView {
    const view = this.viewInPool(block);
    if (view === null) throw refusalError('ReplicaNotFoundException', `Replica does not exist ${formatBlock(block)}`);
    if (view.generationStamp !== block.generationStamp) {
      throw refusalError(
        'ReplicaNotFoundException',
        `Cannot append to a replica with unexpected generation stamp ${formatBlock(block)}`,
      );
    }
    return view;
  }

  /** Throws ReplicaNotFoundException unless the finalized replica is still as in `before`. */
  checkUnchanged(before: ReplicaView): void {
    const { blockId, generationStamp, lengthBytes, volume } = before;
    const now = this.view(blockId);
    const isSame = now?.state === 'FINALIZED' && now.generationStamp === generationStamp && now.volume === volume;
    if (isSame && now.lengthBytes === lengthBytes) return;
    const block = formatBlock({ ...before, poolId: this.poolId });
    throw refusalError('ReplicaNotFoundException', `Replica ${block} has changed while it was copied`);
  }

  /** The replica of the block with any generation stamp, if the block belongs to this pool. */
  viewInPool(block: Block): ReplicaView | null {
    return block.poolId === this.poolId ? this.view(block.blockId) : null;
  }

  openReplica(blockId: BlockId): UnfinalizedReplica | undefined {
    return this.open.get(blockId);
  }

  /** The copy of a block that this datanode is receiving. The block may also have another replica here. */
  copyOf(blockId: BlockId): UnfinalizedReplica | undefined {
    return this.open.copyOf(blockId);
  }

  /** False if `replica` was replaced or its volume has failed. */
  has(replica: UnfinalizedReplica): boolean {
    return this.open.has(replica);
  }

  /** Serializes, per block, the operations that change the state of a replica. */
  serialized<T>(blockId: BlockId, action: () => Promise<T>): Promise<T> {
    return this.locks.run(blockId, action);
  }

  /**
   * Stops the writer of the replica, then runs `action` while no other operation on the block runs
   * (MustStopExistingWriter).
   * @param copyToo also stops the writer of a copy of the block
   */
  async withoutWriter<T>(blockId: BlockId, action: () => Promise<T>, copyToo = false): Promise<T> {
    for (;;) {
      const done = await this.serialized(blockId, async () =>
        this.open.isWritten(blockId, copyToo) ? null : { value: await action() },
      );
      if (done !== null) return done.value;
      await this.open.stopWriters(blockId, copyToo);
    }
  }

  /**
   * Waits for an operation on a replica, but throws an IOException if the replica's disk stalls, so that the caller can
   * use other datanodes. As after a caller's timeout, the operation keeps its locks and continues if the disk recovers.
   */
  unlessStalled<T>(blockId: BlockId, operation: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const check = new PeriodicTask(this.clock, STALL_CHECK_MS, () => {
        const directory = (this.copyOf(blockId) ?? this.view(blockId))?.volume.directory;
        if (directory === undefined || this.files.isResponsive(directory)) return;
        check.stop();
        reject(refusalError('IOException', `the disk with ${directory} does not respond`));
      }).start();
      operation.finally(() => check.stop()).then(resolve, reject);
    });
  }

  /** Reserves space on a volume for a new replica with up to the block's length. The replica has no files yet. */
  allocate(block: Block, state: 'RBW' | 'TEMPORARY', storageType: StorageType, storageId?: string): UnfinalizedReplica {
    const volume = this.chooseVolume(storageType, storageId, block.lengthBytes);
    const replica = new UnfinalizedReplica(block.blockId, block.generationStamp, volume, state);
    volume.plainBytes += replicaDiskUsage(0);
    replica.reserve(block.lengthBytes);
    this.open.add(replica);
    return replica;
  }

  /** Chooses a volume with enough space, preferring `storageId` if its type matches. Throws if there is none. */
  chooseVolume(storageType: StorageType, storageId: string | undefined, neededBytes: number): Volume {
    return chooseVolume(this.choice, this.volumes, storageType, storageId, neededBytes);
  }

  /** Records that a finalized replica and its files are now on another volume. Call it only within `serialized`. */
  relocate(view: ReplicaView, volume: Volume): void {
    this.forget(view);
    this.adopt(volume, view.blockId, view.generationStamp, view.lengthBytes);
  }

  /** Records a new generation stamp for a finalized replica whose meta file already has the new name. */
  restamp(view: ReplicaView, generationStamp: GenerationStamp): void {
    this.finalized.set(view.blockId, generationStamp, view.lengthBytes, view.volume.index);
    this.revokeFiles(view.blockId);
  }

  /**
   * Adds a finalized replica that a scan found, if the block has none in memory. Call it only within `serialized`.
   * @param file may be left out if it is plain and has one link
   */
  adopt(
    volume: Volume,
    blockId: BlockId,
    generationStamp: GenerationStamp,
    lengthBytes: number,
    file?: DataFileInfo,
  ): void {
    if (file !== undefined) volume.savings.set(blockId, file);
    volume.plainBytes += replicaDiskUsage(lengthBytes);
    this.keepFinalized(blockId, generationStamp, lengthBytes, volume);
  }

  /** Records the real length of a finalized replica whose file has another length. Call it only within `serialized`. */
  correctLength(view: ReplicaView, lengthBytes: number): void {
    view.volume.plainBytes += replicaDiskUsage(lengthBytes) - replicaDiskUsage(view.lengthBytes);
    this.finalized.set(view.blockId, view.generationStamp, lengthBytes, view.volume.index);
    this.revokeFiles(view.blockId);
  }

  /** Registers an open replica: one that is no longer finalized, is no longer a copy, or is being recovered. */
  keepOpen(replica: UnfinalizedReplica): void {
    this.dropFinalized(replica.blockId);
    this.open.add(replica);
  }

  /** Registers an open replica as finalized. Its files are already in place. */
  settle(replica: UnfinalizedReplica): void {
    this.open.drop(replica);
    replica.leave();
    this.keepFinalized(replica.blockId, replica.generationStamp, replica.onDiskBytes, replica.volume);
  }

  /** Removes an open replica or a copy from memory, and its files from disk. */
  async discard(replica: UnfinalizedReplica): Promise<void> {
    assert(replica.contentState !== 'FINALIZED', `${replica} is discarded, but was finalized`);
    replica.leave();
    const paths = await replica.paths();
    this.open.drop(replica);
    replica.volume.plainBytes -= replicaDiskUsage(replica.onDiskBytes);
    await this.removeFiles(paths);
  }

  /** Removes a replica from memory. Its files stay. */
  forget(view: ReplicaView): void {
    const open = this.open.get(view.blockId);
    if (open !== undefined) {
      open.leave();
      this.open.drop(open);
    }
    this.dropFinalized(view.blockId);
    view.volume.plainBytes -= replicaDiskUsage(view.onDiskBytes);
    view.volume.savings.delete(view.blockId);
  }

  /**
   * Prevents new reads from using the open files of a finalized replica that has changed, was removed or may be
   * damaged. Update the replica map first, because workers read the version before the map.
   */
  revokeFiles(blockId: BlockId): void {
    this.versions.raise(blockId);
    this.onRevoked?.(blockId);
  }

  /** The paths of a replica's files. */
  async pathsOf({ blockId, generationStamp, volume }: ReplicaView): Promise<ReplicaPaths> {
    return (await this.open.get(blockId)?.paths()) ?? this.pathsAt(volume, blockId, generationStamp);
  }

  /** The paths of a finalized replica's files. */
  pathsAt(volume: Volume, blockId: BlockId, generationStamp: GenerationStamp): ReplicaPaths {
    return replicaPaths(volume.finalizedPath(blockId), blockId, generationStamp);
  }

  /** Whether the volume with that index has the replica that a catalog record describes. */
  holds(volume: number, record: DigestCatalogRecord): boolean {
    const found = this.finalized.find(record.blockId);
    return found !== null && found.volume === volume && found.generationStamp === record.generationStamp;
  }

  /**
   * Handles a failed operation on the volume. If the error means that the disk has failed, the volume is not used any
   * more. If it may concern only a single file, the volume is checked.
   */
  diskError(volume: Volume, error: Error): void {
    if (volume.failure !== null) return;
    if (isWholeDiskFailure(error)) this.failVolume(volume, error);
    else if (isSingleFileError(error)) this.checks.scheduleCheck(volume);
  }

  /** Stops using a volume. Its replicas are forgotten, and its files stay. */
  failVolume(volume: Volume, error: Error): void {
    if (volume.failure !== null) return;
    volume.failure = error;
    volume.failedAtMs = this.clock.nowMs();
    this.forgetVolume(volume);
    this.events.volumeFailed(volume, this.volumes);
  }

  /**
   * Stops using a volume, and releases its directory (FsDatasetImpl.removeVolumes). Its files stay. Writers on it are
   * stopped, so their pipelines continue without this datanode. Readers that have its files open finish.
   */
  async removeVolume(volume: Volume): Promise<void> {
    const flushed = this.catalogs.flush(volume);
    volume.failure ??= new Error('it was removed from dfs.datanode.data.dir');
    volume.isRemoved = true;
    for (let shard = 0; shard < this.finalized.shardCount; shard++) {
      this.forgetShard(volume, shard);
      await new Promise<void>(this.files.endOfIteration);
    }
    // Operations that are running may still open or finalize a replica there.
    await this.locks.idle();
    await this.open.stopAll(volume);
    await this.locks.idle();
    this.forgetVolume(volume);
    await flushed;
    await volume.unlock();
  }

  /** Stops all writers. */
  stopWriters(): Promise<void> {
    return this.open.stopAll();
  }

  /** Stops all writers, and waits for the running operations. The directories stay locked. */
  async stop(): Promise<void> {
    await this.stopWriters();
    await this.locks.idle();
    await Promise.all(this.volumes.map((volume) => this.catalogs.flush(volume)));
    await this.checks.idle();
  }

  /** Stops the store, and unlocks the directories. */
  async close(): Promise<void> {
    await this.stop();
    await Promise.all(this.volumes.map((volume) => volume.unlock()));
  }

  private forgetVolume(volume: Volume): void {
    this.open.leave(volume);
    for (let shard = 0; shard < this.finalized.shardCount; shard++) this.forgetShard(volume, shard);
  }

  private forgetShard(volume: Volume, shard: number): void {
    const lost: BlockId[] = [];
    this.finalized.walk(shard, (replica) => {
      if (replica.volume === volume.index) lost.push(replica.blockId);
    });
    for (const blockId of lost) this.dropFinalized(blockId);
  }

  private keepFinalized(blockId: BlockId, stamp: GenerationStamp, lengthBytes: number, volume: Volume): void {
    assert(this.view(blockId) === null, `block ${blockId} gets a second replica on this datanode`);
    this.finalized.set(blockId, stamp, lengthBytes, volume.index);
    volume.catalog.countLive(subdirOf(blockId), 1);
  }

  private dropFinalized(blockId: BlockId): void {
    const found = this.finalized.find(blockId);
    if (found === null) return;
    this.volumes[found.volume]!.catalog.countLive(subdirOf(blockId), -1);
    this.finalized.delete(blockId);
    this.revokeFiles(blockId);
  }

  /** Removes the data first, because checksums without data do not count as a replica. */
  async removeFiles(paths: ReplicaPaths, files = this.files): Promise<void> {
    await files.remove(paths.data);
    await files.remove(paths.meta);
  }
}
