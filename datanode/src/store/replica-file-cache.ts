import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { ReplicaChangeCounters } from './replica-change-counters.js';
import { closeReplicaFiles, type ReplicaFiles } from './replica-files.js';
import type { ReplicaLocation } from './replica-location.js';

/** The interval between checks for idle files. A deleted replica uses disk space until its files are closed. */
const CHECK_MS = 1000;
/** The files of a replica are closed after being idle for this many checks. */
const IDLE_CHECKS = 10;
/** At most this many replicas stay open for readers, so that they use little memory. */
const MAX_KEPT = 4096;
/** The assumed descriptor limit on systems that do not report one. */
const USUAL_DESCRIPTORS = 1024;
/**
 * One replica, which needs two descriptors, may be cached per this many descriptors. The rest are for clients and
 * writers.
 */
const DESCRIPTORS_PER_KEPT = 16;
/** PERF: a full cache evicts this share of its replicas at once, so that one disk call closes their files. */
const EVICTED_SHARE = 1 / 64;

/** The number of finalized replicas whose files all workers together may keep open. */
export function replicaFileCacheCapacity(descriptorLimit = USUAL_DESCRIPTORS): number {
  return Math.min(MAX_KEPT, Math.floor(descriptorLimit / DESCRIPTORS_PER_KEPT));
}

/** The open files of a finalized replica, and how many readers use them. */
export interface RefCountedReplicaFiles {
  readonly location: ReplicaLocation;
  readonly opened: Promise<ReplicaFiles>;
  readers: number;
  /** False once the entry is evicted. The last reader then closes the files, and the next reader opens them again. */
  isKept: boolean;
  /** When the entry was last acquired, in ticks of the timer. */
  usedAt: number;
}

/**
 * Caches the open files of finalized replicas, because opening them costs more than a short read. An entry is not used
 * after the replica's version has changed.
 */
export class ReplicaFileCache {
  readonly versions: ReplicaChangeCounters;
  private readonly capacity: number;
  /** In the order of their last use. */
  private readonly kept = new Map<BlockId, RefCountedReplicaFiles>();
  private checks = 0;
  private readonly eviction: PeriodicTask;

  /** @param capacity how many replicas may stay open. Each needs two descriptors */
  constructor(clock: Clock, versions: ReplicaChangeCounters, capacity: number) {
    this.versions = versions;
    this.eviction = new PeriodicTask(clock, CHECK_MS, this.evictIdle);
    this.capacity = capacity;
  }

  /** The number of replicas whose files are kept open. */
  get size(): number {
    return this.kept.size;
  }

  /**
   * The files of a replica. The caller must return them with {@link release}, even if they could not be opened.
   * @param open opens the files when no reader has done so before
   */
  acquire(location: ReplicaLocation, open: () => Promise<ReplicaFiles>): RefCountedReplicaFiles {
    const { blockId } = location.view;
    const earlier = this.kept.get(blockId);
    if (earlier !== undefined && !isSameReplica(earlier.location, location)) this.drop(earlier);
    const shared = this.kept.get(blockId) ?? this.add(location, open());
    // The map is in the order of insertion.
    this.kept.delete(blockId);
    this.kept.set(blockId, shared);
    shared.readers++;
    shared.usedAt = this.checks;
    return shared;
  }

  /** Releases files that were returned by `acquire`. */
  release(shared: RefCountedReplicaFiles): void {
    shared.readers--;
    if (!shared.isKept) closeUnused(shared);
  }

  /** Closes all files that have no readers. */
  close(): void {
    this.eviction.stop();
    for (const shared of this.kept.values()) this.drop(shared);
  }

  private isCurrent({ location }: RefCountedReplicaFiles): boolean {
    return location.version === this.versions.of(location.view.blockId);
  }

  private add(location: ReplicaLocation, opened: Promise<ReplicaFiles>): RefCountedReplicaFiles {
    const shared = { location, opened, readers: 0, isKept: true, usedAt: 0 };
    opened.catch(() => this.drop(shared));
    this.eviction.start();
    if (this.kept.size >= this.capacity) this.evictOldest(Math.ceil(this.capacity * EVICTED_SHARE));
    return shared;
  }

  private evictOldest(count: number): void {
    const remaining = this.kept.size - count;
    for (const shared of this.kept.values()) {
      if (this.kept.size <= remaining) return;
      this.drop(shared);
    }
  }

  private drop(shared: RefCountedReplicaFiles): void {
    if (!shared.isKept) return;
    shared.isKept = false;
    this.kept.delete(shared.location.view.blockId);
    closeUnused(shared);
  }

  private readonly evictIdle = (): void => {
    this.checks++;
    for (const shared of this.kept.values()) {
      if (shared.usedAt < this.checks - IDLE_CHECKS || !this.isCurrent(shared)) this.drop(shared);
    }
    if (this.kept.size === 0) this.eviction.stop();
  };
}

/** A worker can see a change of the replica map before the main thread has raised the version. */
function isSameReplica(a: ReplicaLocation, b: ReplicaLocation): boolean {
  return a.version === b.version && a.paths.meta === b.paths.meta && a.finalizedBytes === b.finalizedBytes;
}

function closeUnused({ readers, opened }: RefCountedReplicaFiles): void {
  // Files that could not be opened need not be closed.
  if (readers === 0) opened.then(closeReplicaFiles, () => undefined);
}
