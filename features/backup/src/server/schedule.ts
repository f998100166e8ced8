import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { BackupStatus } from '@rfs/namenode/endpoints';
import { PARTIAL_BACKUP_SUFFIX, saveBackup } from '../save.js';

/** How often the directory is listed. */
const CHECK_MS = 5000;
/** The pause after a failure. */
const RETRY_MS = 60_000;
const OWNER_ONLY = 0o700;

/** Such as `CID-…-20261229T013509Z.backup`. */
const NAME = /^(.+)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.backup(.*)$/;

export interface BackupScheduleDeps {
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info' | 'error'>;
  /** Undefined while there is no filesystem. */
  readonly clusterId: () => string | undefined;
  /** True while this namenode leads the root group and is not in safe mode. */
  readonly mayTake: () => boolean;
  readonly open: () => Promise<Readable>;
}

/** rfs.backup.* */
export interface BackupScheduleSettings {
  readonly directory: string;
  readonly intervalMs: number;
  readonly keptCount: number;
}

/** A file of this cluster in the directory. */
interface Listed {
  readonly path: string;
  readonly timeMs: number;
  /** What follows `.backup` in its name. */
  readonly suffix: string;
}

/**
 * Takes backups at an interval, and removes old ones. The only state is in the file names, so the members may share one
 * directory or each have their own. Files of other clusters, and files with other name patterns, are never touched.
 */
export class BackupSchedule {
  private readonly deps: BackupScheduleDeps;
  private readonly settings: BackupScheduleSettings;
  private lastMs: number | undefined;
  private error: string | undefined;
  private hasListed = false;
  private readonly task: PeriodicTask;
  private stream: Readable | undefined;

  constructor(deps: BackupScheduleDeps, settings: BackupScheduleSettings) {
    this.deps = deps;
    this.settings = settings;
    const { directory, intervalMs } = settings;
    const pauseMs = (): number => Math.min(intervalMs, this.error === undefined ? CHECK_MS : RETRY_MS);
    const onFailure = ({ message: reason }: Error): void => {
      this.error = reason;
      deps.log.error('a scheduled backup failed and will be retried', { directory, reason });
    };
    this.task = new PeriodicTask(deps.clock, pauseMs, () => this.runRound(), { onFailure });
  }

  /** Undefined until the backup directory has been listed. */
  get status(): BackupStatus | undefined {
    const { directory, intervalMs } = this.settings;
    const { lastMs, error } = this;
    return this.hasListed || error !== undefined ? { directory, intervalMs, lastMs, error } : undefined;
  }

  /** Runs one round now, and repeats until the schedule is closed. Resolves after the first round. */
  async run(): Promise<void> {
    await this.task.runNow().settled;
  }

  /** Stops the schedule, and aborts a running backup. */
  async close(): Promise<void> {
    this.task.stop();
    this.stream?.destroy();
    await this.task.settled;
  }

  private async runRound(): Promise<void> {
    await this.catchUp();
    this.error = undefined;
  }

  private async catchUp(): Promise<void> {
    const { clock, log, mayTake, open } = this.deps;
    const { directory, intervalMs, keptCount } = this.settings;
    const clusterId = this.deps.clusterId();
    if (clusterId === undefined) return;
    await mkdir(directory, { recursive: true, mode: OWNER_ONLY });
    const timeMs = clock.nowMs();
    // A backup with a future timestamp (clock skew) must neither delay nor displace the next backup.
    const listed = (await filesIn(directory, clusterId)).filter((each) => each.timeMs <= timeMs);
    const complete = listed.filter(({ suffix }) => suffix === '');
    this.lastMs = complete[0]?.timeMs;
    this.hasListed = true;
    if (!mayTake() || timeMs - (this.lastMs ?? Number.NEGATIVE_INFINITY) < intervalMs) return;
    await removeAll(listed.filter(({ suffix }) => suffix.endsWith(PARTIAL_BACKUP_SUFFIX)));
    const stamp = new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '');
    const path = join(directory, `${clusterId}-${stamp}.backup`);
    const stream = await open();
    this.stream = stream;
    if (!this.task.isStarted) stream.destroy();
    const { lengthBytes } = await saveBackup(path, stream).finally(() => stream.destroy());
    this.lastMs = timeMs;
    log.info('took a backup', { path, lengthBytes, tookMs: clock.nowMs() - timeMs });
    await removeAll(complete.slice(keptCount - 1));
  }
}

/** The cluster's backup files in the directory, newest first. */
async function filesIn(directory: string, clusterId: string): Promise<Listed[]> {
  const listed = (await readdir(directory)).flatMap((name) => {
    const [, cluster, year, month, day, hour, minute, second, suffix = ''] = NAME.exec(name) ?? [];
    const timeMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
    return cluster === clusterId ? [{ path: join(directory, name), timeMs, suffix }] : [];
  });
  return listed.sort((a, b) => b.timeMs - a.timeMs);
}

async function removeAll(files: readonly Listed[]): Promise<void> {
  for (const { path } of files) await rm(path, { force: true });
}
