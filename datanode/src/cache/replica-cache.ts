import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { MemoryLocker } from '@rfs/base/system';

import { type Block, formatBlock, type ReplicaStore, subdirOf, type Volume, withOpenFile } from '../store/index.js';
import type { ShortCircuitRegistry } from '../transfer/index.js';

export interface CacheSettings {
  /** dfs.datanode.max.locked.memory */
  readonly capacityBytes: number;
  /** How long uncaching waits for clients that read the replica without checksums, and the polling interval. */
  readonly revocationMs: number;
  readonly revocationPollMs: number;
}

export interface ReplicaCacheOptions {
  readonly settings: CacheSettings;
  /** Undefined when the capacity is 0. */
  readonly locker: MemoryLocker | undefined;
  readonly slots: Pick<ShortCircuitRegistry, 'setAnchorable' | 'isAnchored'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** What caching needs of the block pool. */
interface Replicas {
  readonly store: ReplicaStore;
  readonly reportBad: (block: Block, volume: Volume) => void;
}

/** The state of a replica from the cache command until the replica is unlocked. */
interface Entry {
  /** The memory reserved for the replica, in whole pages. */
  reservedBytes: number;
  /** Aborts the verification when the replica is dropped. */
  readonly dropped: AbortController;
  /** Set once the replica's data is locked in memory. */
  unlock?: () => Promise<void>;
  /** Set while uncaching waits for clients. */
  revocation?: PeriodicTask;
}

/**
 * Locks the data files of replicas in the page cache (FsDatasetCache). A replica is verified first, so local clients may
 * read it without checksums. A compressed replica is locked as it is on disk. Nothing is kept across a restart.
 */
export class ReplicaCache {
  usedBytes = 0;
  /** Incremented whenever `blocks` changes. */
  version = 0;
  readonly counters = { cached: 0, uncached: 0, failedToCache: 0, failedToUncache: 0 };
  private readonly options: ReplicaCacheOptions;
  private readonly entries = new Map<BlockId, Entry>();
  private readonly cached = new Set<BlockId>();
  /** Each volume reads one replica at a time. */
  private readonly queues = new Map<Volume, Promise<void>>();
  private lastProblem = '';

  constructor(options: ReplicaCacheOptions) {
    this.options = options;
  }

  get capacityBytes(): number {
    return this.options.settings.capacityBytes;
  }

  /** The replicas that are cached, for cache reports. */
  get blocks(): ReadonlySet<BlockId> {
    return this.cached;
  }

  /** Begins to cache a replica, unless that has begun already. Resolves when it is done or has failed; never rejects. */
  cache(replicas: Replicas, blockId: BlockId): Promise<void> {
    const { store } = replicas;
    const { locker } = this.options;
    if (this.entries.has(blockId)) return Promise.resolve();
    const view = store.view(blockId);
    if (view?.state !== 'FINALIZED') return Promise.resolve(this.fail('there is no finalized replica'));
    if (locker === undefined) return Promise.resolve(this.fail('dfs.datanode.max.locked.memory is 0'));
    if (this.entries.size >= locker.maxFiles) return Promise.resolve(this.fail('vm.max_map_count has been reached'));
    const { volume, generationStamp, lengthBytes } = view;
    const block = { poolId: store.poolId, blockId, generationStamp, lengthBytes };
    const entry: Entry = { reservedBytes: 0, dropped: new AbortController() };
    this.entries.set(blockId, entry);
    const loaded = (this.queues.get(volume) ?? Promise.resolve())
      .then(() => this.load(replicas, locker, block, volume, entry))
      .catch((error: Error) => {
        if (this.entries.get(blockId) !== entry) return;
        this.fail(error.message, formatBlock(block));
        this.drop(blockId);
      });
    this.queues.set(volume, loaded);
    return loaded;
  }

  /** Unlocks a replica as soon as no client relies on it, and at the latest after the revocation timeout. */
  uncache(blockId: BlockId): void {
    const { slots, clock, settings, log } = this.options;
    const entry = this.entries.get(blockId);
    if (entry === undefined) this.counters.failedToUncache++;
    if (entry === undefined || entry.revocation !== undefined) return;
    this.withdraw(blockId);
    const endMs = clock.monotonicMs() + settings.revocationMs;
    entry.revocation = new PeriodicTask(clock, settings.revocationPollMs, () => {
      const isAnchored = slots.isAnchored(blockId);
      if (isAnchored && clock.monotonicMs() < endMs) return;
      if (isAnchored) log.warn('a replica is uncached although a client still reads it', { blockId });
      this.drop(blockId);
    });
    entry.revocation.runNow();
  }

  /** Unlocks a replica at once, because it has changed or is gone. Does nothing for one that is not cached. */
  drop(blockId: BlockId): void {
    const entry = this.entries.get(blockId);
    if (entry === undefined) return;
    this.withdraw(blockId);
    this.entries.delete(blockId);
    entry.revocation?.stop();
    entry.dropped.abort();
    this.usedBytes -= entry.reservedBytes;
    if (entry.unlock !== undefined) this.counters.uncached++;
    void entry.unlock?.();
  }

  async close(): Promise<void> {
    for (const blockId of this.entries.keys()) this.drop(blockId);
    await Promise.all(this.queues.values());
  }

  private async load(replicas: Replicas, locker: MemoryLocker, block: Block, volume: Volume, entry: Entry) {
    const { store } = replicas;
    const { blockId, generationStamp } = block;
    const isWanted = (): boolean => this.entries.get(blockId) === entry;
    if (!isWanted()) return;
    await withOpenFile(store.files, store.pathsAt(volume, blockId, generationStamp).data, 'read', async (file) => {
      const sizeBytes = await file.sizeBytes();
      if (!isWanted()) return;
      const lockedBytes = Math.ceil(sizeBytes / locker.pageBytes) * locker.pageBytes;
      if (this.usedBytes + lockedBytes > this.capacityBytes)
        throw new Error('dfs.datanode.max.locked.memory is exhausted');
      entry.reservedBytes = lockedBytes;
      this.usedBytes += lockedBytes;
      // Verification also loads the file into the page cache, using the disk's own threads. As a result, mlock does not
      // block a shared thread on disk I/O.
      const damage = await findDamage(store, block, volume, entry.dropped.signal);
      if (!isWanted()) return;
      if (damage !== undefined) {
        this.fail(damage, formatBlock(block));
        this.drop(blockId);
        return replicas.reportBad(block, volume);
      }
      const unlock = await locker.lock(file.descriptor, sizeBytes);
      if (!isWanted()) return unlock();
      entry.unlock = unlock;
      this.publish(blockId);
    });
  }

  private publish(blockId: BlockId): void {
    this.cached.add(blockId);
    this.version++;
    this.counters.cached++;
    this.options.slots.setAnchorable(blockId, true);
  }

  private withdraw(blockId: BlockId): void {
    if (!this.cached.delete(blockId)) return;
    this.version++;
    this.options.slots.setAnchorable(blockId, false);
  }

  /** The namenode repeats its commands, so a reason is logged only when it changes. */
  private fail(reason: string, block?: string): void {
    this.counters.failedToCache++;
    if (reason !== this.lastProblem) this.options.log.warn('a replica could not be cached', { block, reason });
    this.lastProblem = reason;
  }
}

/** Reads a replica, and returns what is wrong with it. Throws the disk's error, and when `signal` is aborted. */
async function findDamage(store: ReplicaStore, block: Block, volume: Volume, signal: AbortSignal) {
  const { blockId, generationStamp, lengthBytes } = block;
  const recorded = await volume.catalog.find(subdirOf(blockId), blockId, generationStamp);
  const paths = store.pathsAt(volume, blockId, generationStamp);
  const verdict = await store.runJob('verify', { paths, lengthBytes, recorded }, { signal });
  return verdict.kind === 'damaged' ? verdict.detail : undefined;
}
