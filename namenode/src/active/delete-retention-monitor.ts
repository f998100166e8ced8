import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { catchStoreCorruption } from '@rfs/base/store';
import type { BlockManager } from '../blocks/index.js';
import {
  ageOfDeletion,
  CommandKind,
  listRetainedDeletions,
  MAX_PURGED_ENTRIES_PER_COMMAND,
  RetainedDeletionWalk,
  retainedDeletionSpace,
  type StateMachine,
  type SubtreeSpaceUsage,
} from '../namespace/index.js';
import type { ClientScanScheduler, Proposer } from '../runtime/index.js';
import { EarlyPurgeSelector } from './early-purge-selector.js';

export type DeleteRetentionLimits = Readonly<ReturnType<typeof deleteRetentionLimits>>;

/** Reads the limits at which retained entries are purged before they expire. */
export function deleteRetentionLimits(config: Config) {
  return {
    minFreeRatio: config.get(options.retentionMinFreeRatio),
    maxInodes: config.get(options.retentionMaxInodes),
    maxMetadataBytes: config.get(options.retentionMaxMetadataBytes),
  };
}

export interface DeleteRetentionMonitorDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'stats' | 'safeMode'>;
  readonly proposer: Proposer;
  readonly scans: Pick<ClientScanScheduler, 'addForClient'>;
  /** The size of the disk with the store; infinite if it is not known. */
  readonly diskBytes: () => number;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
  /** dfs.blocksize */
  readonly blockSizeBytes: number;
}

/** After a purge, datanodes need this long to delete the replicas and to report their free space. */
const SPACE_COOLDOWN_MS = 30_000;
/** The share of the store's disk that retained metadata may take, with all its copies. */
const DISK_SHARE = 0.1;
/** A row is in the store, in the checkpoint and in the next one, and the journal may grow as large as the checkpoint. */
const COPIES_OF_A_ROW = 4;
/** An early purge goes this far below the limits on metadata, so that the next deletion does not cause another one. */
const HEADROOM = 0.1;

/** Purges retained entries while this node leads: when they expire, and when a limit is reached. */
export class DeleteRetentionMonitor {
  /** The number of entries that this node has purged before they expired. */
  purgedEarlyCount = 0;
  private readonly deps: DeleteRetentionMonitorDeps;
  private readonly limits: DeleteRetentionLimits;
  /** Follows the deletions, and adds them to `metadataBytes`. */
  private newest = new RetainedDeletionWalk();
  /**
   * An estimate of the retained metadata. It does not decrease on expiry or undelete; an early purge measures it again.
   */
  private metadataBytes = 0;
  private nextSpaceCheckMs = 0;
  private isExpiring = false;
  private isScanning = false;

  constructor(deps: DeleteRetentionMonitorDeps, limits: DeleteRetentionLimits) {
    this.deps = deps;
    this.limits = limits;
  }

  /** The totals of all that is retained. */
  get space(): SubtreeSpaceUsage {
    return retainedDeletionSpace(this.deps.machine.tree);
  }

  private get isActive(): boolean {
    const { machine, blocks, proposer } = this.deps;
    return proposer.leading && !blocks.safeMode.startup && !machine.state.safeMode;
  }

  /** Starts the purges that are due. */
  check(): void {
    const { machine } = this.deps;
    if (!this.isActive || (catchStoreCorruption(() => machine.tree.retainedRoot())?.childCount ?? 0) === 0) {
      this.newest = new RetainedDeletionWalk();
      this.metadataBytes = 0;
      return;
    }
    if (!this.isExpiring) machine.misses.orMiss(() => this.purgeExpired());
    if (!this.isScanning)
      this.scan(
        () => this.measureNewest(),
        () => this.checkLimits(),
      );
  }

  private purgeExpired(): void {
    const { machine, clock } = this.deps;
    const oldest = listRetainedDeletions(machine.tree, MAX_PURGED_ENTRIES_PER_COMMAND);
    const kept = oldest.findIndex(
      ({ record }) => ageOfDeletion(machine.state, record, clock.nowMs()) <= record.retentionMs,
    );
    const expired = oldest.slice(0, kept < 0 ? undefined : kept).map(({ inode }) => inode.id);
    if (expired.length === 0) return;
    this.isExpiring = true;
    this.purge(expired, (isApplied) => {
      this.isExpiring = false;
      if (isApplied) this.check();
    });
  }

  /** Runs `step` in slices until it returns true, and then `done`. It gives up when this node is no longer active. */
  private scan(step: () => boolean, done: () => void): void {
    const end = (): void => {
      this.isScanning = false;
    };
    const guarded = (): boolean => {
      const { isActive } = this;
      if (isActive && !step()) return false;
      end();
      if (isActive) done();
      return true;
    };
    this.isScanning = true;
    this.deps.scans.addForClient({ step: guarded }, end);
  }

  private measureNewest(): boolean {
    const entry = this.newest.step(this.deps.machine.tree);
    if (typeof entry === 'object') this.metadataBytes += entry.metadataBytes;
    return entry === 'END';
  }

  private checkLimits(): void {
    const { maxInodes } = this.limits;
    const maxBytes = Math.min(this.limits.maxMetadataBytes, (this.deps.diskBytes() * DISK_SHARE) / COPIES_OF_A_ROW);
    const { files, directories } = this.space;
    const lackingBytes = this.lackingBytes();
    if (lackingBytes <= 0 && files + directories <= maxInodes && this.metadataBytes <= maxBytes) return;
    const excess = (used: number, limit: number): number =>
      used > limit ? used - Math.ceil(limit * (1 - HEADROOM)) : 0;
    const purge = new EarlyPurgeSelector(({ inodes, metadataBytes }) => ({
      inodes: excess(inodes, maxInodes),
      metadataBytes: excess(metadataBytes, maxBytes),
      spaceBytes: lackingBytes > 0 ? this.lackingBytes() : 0,
    }));
    this.continuePurge(purge, () => {
      this.metadataBytes = Math.min(purge.total.metadataBytes, maxBytes * (1 - HEADROOM));
      if (lackingBytes > 0) this.nextSpaceCheckMs = this.deps.clock.monotonicMs() + SPACE_COOLDOWN_MS;
    });
  }

  /** Selects and purges one batch after another. `done` is not called if that is interrupted. */
  private continuePurge(purge: EarlyPurgeSelector, done: () => void): void {
    let isComplete = false;
    const select = (): boolean => {
      isComplete = purge.step(this.deps.machine.tree);
      return isComplete || purge.selected.length === MAX_PURGED_ENTRIES_PER_COMMAND;
    };
    this.scan(select, () => {
      const batch = purge.selected.splice(0);
      if (batch.length === 0) return done();
      this.isScanning = true;
      this.purge(batch, (isApplied) => {
        this.isScanning = false;
        if (!isApplied) return;
        this.purgedEarlyCount += batch.length;
        if (!isComplete) return this.continuePurge(purge, done);
        this.deps.logger.warn(
          'deleted data was purged early, because a limit of its retention was reached',
          purge.total,
        );
        done();
      });
    });
  }

  private purge(inodeIds: readonly number[], done: (isApplied: boolean) => void): void {
    const entries = inodeIds.map((inodeId) => ({ inodeId }));
    const sink = { applied: () => done(true), refused: () => done(false) };
    this.deps.proposer.proposeInternal(CommandKind.PURGE_DELETED, { entries }, sink);
  }

  /** The bytes of replicas that must be freed; 0 while an earlier purge may still be freeing space. */
  private lackingBytes(): number {
    const { machine, blocks, clock, blockSizeBytes } = this.deps;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.nextSpaceCheckMs || machine.state.detachedCount > 0) return 0;
    const { capacityBytes, restartingCapacityBytes, remainingBytes, pendingDeletionBlocks } = blocks.stats(nowMs);
    const freeBytes = remainingBytes + pendingDeletionBlocks * blockSizeBytes;
    // All nameservices see the same datanodes, and each frees its share.
    const nameservices = machine.federation?.numbers.length || 1;
    const wantedBytes = (capacityBytes - restartingCapacityBytes) * this.limits.minFreeRatio;
    return Math.ceil((wantedBytes - freeBytes) / nameservices);
  }
}
