import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { trashCheckpointName, trashCheckpointTime } from '@rfs/base/java-text';
import type { Logger } from '@rfs/base/log';
import { failure } from '@rfs/protocol/exceptions';
import { snapshottablePaths, trashDirectoryOf } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { callInternally, type InternalClient } from '../../clients/index.js';
import type { Defer } from '../../consensus/replicator/index.js';
import { elapsedMsByLeaderClock, type StateMachine } from '../../namespace/index.js';

const MS_PER_MINUTE = 60_000;

export type TrashSettings = Readonly<ReturnType<typeof trashSettings>>;

/** Reads the settings of the trash. */
export function trashSettings(config: Config) {
  return {
    /** 0 means that there is no trash. */
    retentionMs: Math.trunc(config.get(options.trashIntervalMinutes) * MS_PER_MINUTE),
    /** The time between two checks. Each one renames `Current` to a trash checkpoint. 0 means `retentionMs`. */
    checkpointMs: Math.trunc(config.get(options.trashCheckpointMinutes) * MS_PER_MINUTE),
    cleansRoots: config.get(options.trashCleansRoots),
    /** The directory that contains the home directories, without a slash at its end. */
    homes: config.get(options.homePrefix).replace(/\/+$/, ''),
    besideSnapshots: config.get(options.snapshotTrash),
  };
}

export interface TrashEmptierDeps extends InternalClient {
  readonly group: { readonly leading: boolean };
  readonly machine: Pick<StateMachine, 'state'>;
  readonly clock: Clock;
  readonly defer: Defer;
  readonly log: Logger;
}

/** A trash directory, and the user whom its path names. */
interface Trash {
  readonly root: string;
  readonly user: string;
}

const CURRENT = 'Current';
/** The maximum number of trash checkpoints in one second. They get numbered suffixes (TrashPolicyDefault). */
const MAX_ATTEMPTS = 1000;

/**
 * The trash emptier for all users, which only the leader runs (TrashPolicyDefault.Emptier). At each multiple of the
 * interval, it deletes the expired trash checkpoints and renames `Current` to a new one. All its state is in the
 * namespace, so the next leader resumes the work. It makes the same calls as a client, sequentially. A delete of any
 * size changes only two rows, and the purger does the rest.
 *
 * Unlike in HDFS, it deletes and renames as the user of each trash, because a user who may rename a directory can move
 * it into their trash even without permission to delete its contents.
 */
export class TrashEmptier {
  private readonly deps: TrashEmptierDeps;
  private readonly settings: TrashSettings;
  private readonly intervalMs: number;
  private task: PeriodicTask | undefined;

  constructor(deps: TrashEmptierDeps, settings: TrashSettings) {
    this.deps = deps;
    this.settings = settings;
    const { retentionMs, checkpointMs } = settings;
    this.intervalMs = checkpointMs > 0 && checkpointMs <= retentionMs ? checkpointMs : retentionMs;
  }

  start(): void {
    const { clock } = this.deps;
    if (this.intervalMs <= 0) return;
    let dueMs = 0;
    const planRun = (): number => {
      dueMs = (Math.floor(clock.nowMs() / this.intervalMs) + 1) * this.intervalMs;
      return dueMs - clock.nowMs();
    };
    // The clock may have been set back.
    this.task = new PeriodicTask(clock, planRun, () => clock.nowMs() >= dueMs && this.empty()).start();
  }

  close(): void {
    this.task?.stop();
  }

  private get isActive(): boolean {
    return this.task?.isStarted === true && this.deps.group.leading;
  }

  private async empty(): Promise<void> {
    if (!this.isActive) return;
    for await (const trash of this.roots()) {
      if (!this.isActive) return;
      const refusal = await this.emptyOne(trash);
      if (refusal !== undefined)
        this.deps.log.warn('a trash directory cannot be emptied', { ...trash, reason: refusal.message });
      // Yield, because calls may complete synchronously and there may be many home directories.
      await new Promise<void>((resolve) => this.deps.defer(resolve));
    }
  }

  private async emptyOne(trash: Trash): Promise<Failure | undefined> {
    const found = await this.request('getFileInfo', { src: trash.root });
    if (isFailure(found)) return found;
    if (found.fs === undefined) return undefined;
    // The source site empties a mirrored trash.
    const mirror = await this.request('rfsIsInMirrorTarget', { src: trash.root });
    if (isFailure(mirror)) return mirror;
    if (mirror.result) return undefined;
    // In the shared trash of a zone, anybody can make a directory with the name of a superuser.
    const { owner } = found.fs;
    if (owner !== trash.user && owner !== this.deps.user) {
      return failure(
        'AccessControlException',
        `It is owned by ${owner}. Change its owner to ${trash.user}, or delete it`,
      );
    }
    return (await this.deleteExpired(trash)) ?? (await this.createCheckpoint(trash));
  }

  /** The trash directory of each user, whether it exists or not. */
  private async *roots(): AsyncGenerator<Trash> {
    const { homes, besideSnapshots } = this.settings;
    for await (const user of this.namesIn(homes || '/')) yield { root: `${homes}/${user}/.Trash`, user };
    for await (const zone of this.encryptionZones()) {
      for await (const user of this.namesIn(trashDirectoryOf(zone)))
        yield { root: `${trashDirectoryOf(zone)}/${user}`, user };
    }
    if (!besideSnapshots) return;
    const listed = await this.request('getSnapshottableDirListing', {});
    if (isFailure(listed)) return;
    for (const trash of snapshottablePaths(listed).map(trashDirectoryOf)) {
      for await (const user of this.namesIn(trash)) yield { root: `${trash}/${user}`, user };
    }
  }

  /** The paths of the encryption zones. Each has its own trash, because files cannot be moved out of it. */
  private async *encryptionZones(): AsyncGenerator<string> {
    for (let id = 0, hasMore = true; hasMore;) {
      const page = await this.request('listEncryptionZones', { id });
      if (isFailure(page)) {
        this.deps.log.warn('the encryption zones cannot be listed for their trash', { reason: page.message });
        return;
      }
      for (const { path } of page.zones) yield path;
      id = page.zones.at(-1)?.id ?? id;
      hasMore = page.hasMore;
    }
  }

  private async deleteExpired({ root, user }: Trash): Promise<Failure | undefined> {
    const { log } = this.deps;
    for await (const name of this.namesIn(root)) {
      if (!this.isActive) return undefined;
      if (name === CURRENT) continue;
      const path = `${root}/${name}`;
      const madeMs = trashCheckpointTime(name);
      if (madeMs === undefined && !this.settings.cleansRoots)
        log.warn('a trash directory contains an entry that is not a checkpoint', { path });
      const isOld = madeMs === undefined ? this.settings.cleansRoots : await this.isExpired(path, madeMs);
      if (!isOld) continue;
      const deleted = await this.request('delete', { src: path, recursive: true }, user);
      if (!isFailure(deleted)) log.info('deleted a trash checkpoint', { path });
      else if (deleted.code !== 'AccessControlException') return deleted;
      else {
        const text =
          'a trash checkpoint was kept because its user lacks permission to delete it. A superuser can move or delete it';
        log.warn(text, { path, reason: deleted.message });
      }
    }
    return undefined;
  }

  /**
   * The name of a trash checkpoint uses the clock and time zone of its creator, which may be a client running
   * `-expunge`. So its modification time, which is set by the file system and is later than the previous trash
   * checkpoint, must have expired too.
   */
  private async isExpired(path: string, madeMs: number): Promise<boolean> {
    const { machine, clock } = this.deps;
    const isOld = (timeMs: number) =>
      elapsedMsByLeaderClock(machine.state, timeMs, clock.nowMs()) > this.settings.retentionMs;
    if (!isOld(madeMs)) return false;
    const found = await this.request('getFileInfo', { src: path });
    return !isFailure(found) && found.fs !== undefined && isOld(found.fs.modification_time);
  }

  private async createCheckpoint({ root, user }: Trash): Promise<Failure | undefined> {
    const current = `${root}/${CURRENT}`;
    const found = await this.request('getFileInfo', { src: current });
    if (isFailure(found)) return found;
    if (found.fs === undefined) return undefined;
    const base = `${root}/${trashCheckpointName(this.deps.clock.nowMs())}`;
    for (let attempt = 0; ; attempt++) {
      const path = attempt === 0 ? base : `${base}-${attempt}`;
      const renamed = await this.request('rename2', { src: current, dst: path, overwriteDest: false }, user);
      if (!isFailure(renamed)) {
        this.deps.log.info('created a trash checkpoint', { path });
        return undefined;
      }
      if (renamed.code !== 'FileAlreadyExistsException' || attempt === MAX_ATTEMPTS) return renamed;
    }
  }

  /** The names in a directory, page by page. No names when the directory does not exist. */
  private async *namesIn(directory: string): AsyncGenerator<string> {
    for (let startAfter: Uint8Array = new Uint8Array(0), left = 1; left > 0;) {
      const page = await this.request('getListing', { src: directory, startAfter, needLocation: false });
      if (isFailure(page)) {
        this.deps.log.warn('a trash directory cannot be listed', { directory, reason: page.message });
        return;
      }
      const entries = page.dirList?.partialListing ?? [];
      for (const { path } of entries) yield Buffer.from(path).toString('utf8');
      startAfter = entries.at(-1)?.path ?? startAfter;
      left = entries.length === 0 ? 0 : (page.dirList?.remainingEntries ?? 0);
    }
  }

  private request<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    user = this.deps.user,
  ): Promise<ResponseOf<M> | Failure> {
    return callInternally({ service: this.deps.service, user }, method, request);
  }
}
