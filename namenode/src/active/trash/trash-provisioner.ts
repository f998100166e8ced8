import { type Clock, PeriodicTask } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { snapshottablePaths, trashDirectoryOf } from '@rfs/protocol/messages';
import { callInternally, type InternalClient } from '../../clients/index.js';
import type { RaftGroup } from '../../consensus/replicator/index.js';

export interface TrashProvisionerDeps extends InternalClient {
  readonly group: Pick<RaftGroup, 'leading' | 'watch'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Everybody may create a directory there (FSNamesystem.SHARED_TRASH_PERMISSION). */
const TRASH_MODE = 0o1777;
const RETRY_MS = 1000;
/** After these errors a later attempt can succeed. */
const TRANSIENT: ReadonlySet<string> = new Set(['SafeModeException', 'RetriableException', 'StandbyException']);

/**
 * Creates the missing trash directories of snapshottable directories when this node becomes the leader
 * (FSNamesystem.checkAndProvisionSnapshotTrashRoots). During safe mode it tries again every second. For a directory that
 * becomes snapshottable later, the client that allows the snapshots creates the trash.
 */
export class TrashProvisioner {
  private readonly deps: TrashProvisionerDeps;
  private isLeader = false;
  private unwatch: (() => void) | null = null;
  private readonly attempts: PeriodicTask;

  constructor(deps: TrashProvisionerDeps) {
    this.deps = deps;
    this.attempts = new PeriodicTask(deps.clock, RETRY_MS, async ({ signal }) => {
      if ((await this.makeAll()) === undefined && !signal.aborted) this.attempts.stop();
    });
  }

  start(): void {
    this.unwatch = this.deps.group.watch(() => this.checkRole());
    this.checkRole();
  }

  close(): void {
    this.unwatch?.();
    this.attempts.stop();
  }

  private checkRole(): void {
    const { leading } = this.deps.group;
    if (leading === this.isLeader) return;
    this.isLeader = leading;
    if (leading) this.attempts.runNow();
    else this.attempts.stop();
  }

  /** Returns an error if a later attempt can succeed. */
  private async makeAll(): Promise<Failure | undefined> {
    const { deps } = this;
    const listed = await callInternally(deps, 'getSnapshottableDirListing', {});
    if (isFailure(listed)) return listed;
    for (const path of snapshottablePaths(listed).map(trashDirectoryOf)) {
      const made = await this.makeOne(path);
      if (made === false) continue;
      if (made === true) deps.log.info('created the trash of a snapshottable directory', { path });
      else if (TRANSIENT.has(made.code)) return made;
      else deps.log.warn('the trash of a snapshottable directory cannot be created', { path, reason: made.message });
    }
    return undefined;
  }

  /** Returns false if the trash exists already. */
  private async makeOne(src: string): Promise<boolean | Failure> {
    const found = await callInternally(this.deps, 'getFileInfo', { src });
    if (isFailure(found)) return found;
    if (found.fs !== undefined) return false;
    const made = await callInternally(this.deps, 'mkdirs', { src, masked: { perm: TRASH_MODE }, createParent: false });
    return isFailure(made) ? made : true;
  }
}
