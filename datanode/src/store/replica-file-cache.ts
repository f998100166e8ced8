import type { Clock, Timer } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import { closeFiles, type ReplicaFiles } from './replica-files.js';
import type { ReplicaLocation } from './replica-location.js';
import type { ReplicaVersions } from './replica-versions.js';

/** How often kept files are looked at. A deleted replica uses disk space until its files are closed. */
const LOOK_MS = 1000;
/** The files of a replica that nobody has used for this many looks are closed. */
const IDLE_LOOKS = 10;
/** At most this many replicas stay open for readers, so that they use little memory. */
const MAX_KEPT = 4096;
/** The limit of descriptors in systems that do not tell theirs. */
const USUAL_DESCRIPTORS = 1024;
/** One in this many descriptors may be used for a kept replica, which needs two. All others are for clients and writers. */
const DESCRIPTORS_PER_KEPT = 16;

/** The number of finalized replicas whose files all workers together may keep open. */
export function maxKeptReplicas(descriptorLimit = USUAL_DESCRIPTORS): number {
  return Math.min(MAX_KEPT, Math.floor(descriptorLimit / DESCRIPTORS_PER_KEPT));
}

/** The open files of a finalized replica, and how many readers use them. */
export interface SharedFiles {
  readonly location: ReplicaLocation;
  readonly opened: Promise<ReplicaFiles>;
  readers: number;
  /** False when the next reader must open the files again. The last reader then closes these. */
  isKept: boolean;
  /** When a reader last came, counted in the looks of the timer. */
  usedAt: number;
}

/**
 * Keeps the files of finalized replicas open for the next readers, because opening them costs more than a short read.
 * Nobody gets the files of a replica whose version has changed.
 */
export class ReplicaFileCache {
  private readonly clock: Clock;
  private readonly versions: ReplicaVersions;
  private readonly capacity: number;
  /** In the order of their last use. */
  private readonly kept = new Map<BlockId, SharedFiles>();
  private looks = 0;
  private timer: Timer | null = null;

  /** @param capacity how many replicas may stay open. Each needs two descriptors */
  constructor(clock: Clock, versions: ReplicaVersions, capacity: number) {
    this.versions = versions;
    this.clock = clock;
    this.capacity = capacity;
  }

  /** The number of replicas whose files are kept open. */
  get size(): number {
    return this.kept.size;
  }

  /** Where the replica is, if its files are kept and it has not changed. */
  locationOf(blockId: BlockId): ReplicaLocation | undefined {
    const shared = this.kept.get(blockId);
    return shared !== undefined && this.isCurrent(shared) ? shared.location : undefined;
  }

  /**
   * The files of a replica. The caller must give them back with {@link release}, also when they could not be opened.
   * @param open opens the files when no reader has done so before
   */
  acquire(location: ReplicaLocation, open: () => Promise<ReplicaFiles>): SharedFiles {
    const { blockId } = location.view;
    const earlier = this.kept.get(blockId);
    if (earlier !== undefined && earlier.location.version !== location.version) this.drop(earlier);
    const shared = this.kept.get(blockId) ?? this.add(location, open());
    // The map is in the order of insertion.
    this.kept.delete(blockId);
    this.kept.set(blockId, shared);
    shared.readers++;
    shared.usedAt = this.looks;
    return shared;
  }

  /** A reader does not need the files any more. */
  release(shared: SharedFiles): void {
    shared.readers--;
    if (!shared.isKept) closeUnused(shared);
  }

  /** Closes all files that nobody reads. */
  close(): void {
    this.timer?.cancel();
    for (const shared of this.kept.values()) this.drop(shared);
  }

  private isCurrent({ location }: SharedFiles): boolean {
    return location.version === this.versions.of(location.view.blockId);
  }

  private add(location: ReplicaLocation, opened: Promise<ReplicaFiles>): SharedFiles {
    const shared = { location, opened, readers: 0, isKept: true, usedAt: 0 };
    opened.catch(() => this.drop(shared));
    this.timer ??= this.clock.setTimer(LOOK_MS, this.evictIdle);
    const [oldest] = this.kept.values();
    if (oldest !== undefined && this.kept.size >= this.capacity) this.drop(oldest);
    return shared;
  }

  private drop(shared: SharedFiles): void {
    if (!shared.isKept) return;
    shared.isKept = false;
    this.kept.delete(shared.location.view.blockId);
    closeUnused(shared);
  }

  private readonly evictIdle = (): void => {
    this.looks++;
    for (const shared of this.kept.values()) {
      if (shared.usedAt < this.looks - IDLE_LOOKS || !this.isCurrent(shared)) this.drop(shared);
    }
    this.timer = this.kept.size === 0 ? null : this.clock.setTimer(LOOK_MS, this.evictIdle);
  };
}

function closeUnused({ readers, opened }: SharedFiles): void {
  // Files that could not be opened need not be closed.
  if (readers === 0) opened.then(closeFiles, () => undefined);
}
