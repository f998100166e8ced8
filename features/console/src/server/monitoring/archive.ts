import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { ActivityRecorder } from '@rfs/namenode/admin';
import { API_PATH_PREFIX } from '@rfs/namenode/endpoints';
import type { DescribeGroupResponseProto } from '@rfs/namenode/generated/raft';
import { Check } from '@sinclair/typebox/value';
import { type MonitoringHistory, monitoringHistorySchema } from '../contract/timeline.js';

/** The file that keeps the timeline and the charts. */
export interface MonitoringArchiveFile {
  /** Undefined when there is none yet. */
  read(): Promise<string | undefined>;
  /** Replaces the content atomically. */
  write(text: string): Promise<void>;
}

export interface MonitoringArchiveOptions {
  readonly clock: Clock;
  readonly activity: Pick<ActivityRecorder, 'history' | 'timeline'>;
  readonly group: () => Pick<DescribeGroupResponseProto, 'clusterId' | 'leading'>;
  readonly file: MonitoringArchiveFile;
  readonly logger: Pick<Logger, 'warn'>;
  /** The HTTP addresses of the other namenodes. */
  readonly peers: () => readonly string[];
  /** The body of a successful response; undefined for any other. */
  readonly read: (address: string, path: string) => Promise<string | undefined>;
}

const PULL_MS = 5000;
/** A crash loses at most this much of the charts. New events are saved at once. */
const SAVE_MS = 60_000;
/** Consecutive pulls overlap by this time, to include samples that reached the other namenode late. */
const OVERLAP_MS = 30_000;

/**
 * Keeps the timeline and the charts in a file, and pulls those of the other namenodes (anti-entropy). Neither needs a
 * quorum. See docs/contributing/features.md#the-consoles-timeline.
 */
export class MonitoringArchive {
  private readonly options: MonitoringArchiveOptions;
  /** For each address: the wall-clock time of the last successful pull. */
  private readonly pulledUntilMs = new Map<string, number>();
  private pulledMs = Number.NEGATIVE_INFINITY;
  private pulling: Promise<unknown> | undefined;
  private saved: { readonly atMs: number; readonly mark: string };
  private saving: Promise<void> | undefined;
  private hasWarned = false;

  constructor(options: MonitoringArchiveOptions) {
    this.options = options;
    this.saved = { atMs: options.clock.monotonicMs(), mark: '' };
  }

  /** Reads the file. One that is damaged is reported, and replaced later. */
  async load(): Promise<void> {
    const { file, logger } = this.options;
    try {
      const text = await file.read();
      if (text === undefined) return;
      const found = parse(text);
      if (found === undefined) throw new Error('its content is not valid');
      this.merge(found, false);
    } catch (error) {
      logger.warn('the saved timeline and charts cannot be read; starting with empty ones', { error });
    }
  }

  /** The samples since a time, and all events unless the requester already has them. */
  export(sinceMs: number, knownMark: string): MonitoringHistory {
    const { activity, clock, group } = this.options;
    const { clusterId, leading } = group();
    const { events, mark } = activity.timeline;
    const history = activity.history.since(sinceMs, clock.nowMs());
    return { clusterId, leading, events: mark === knownMark ? [] : events, history };
  }

  /** Starts the saves and pulls that are due. Resolves when they have finished, and never rejects. */
  async tick(): Promise<void> {
    const { clock, activity, peers } = this.options;
    const nowMs = clock.monotonicMs();
    if (this.pulling === undefined && nowMs - this.pulledMs >= PULL_MS) {
      this.pulledMs = nowMs;
      this.pulling = Promise.all(peers().map((address) => this.pull(address))).finally(() => {
        this.pulling = undefined;
      });
    }
    const isDue = activity.timeline.mark !== this.saved.mark || nowMs - this.saved.atMs >= SAVE_MS;
    if (this.saving === undefined && isDue) {
      this.saving = this.save().finally(() => {
        this.saving = undefined;
      });
    }
    await Promise.all([this.pulling, this.saving]);
  }

  /** Saves for the last time. No tick may follow. */
  async close(): Promise<void> {
    await this.saving;
    await this.save();
  }

  private async pull(address: string): Promise<void> {
    const { clock, activity, group, read } = this.options;
    const nowMs = clock.nowMs();
    const sinceMs = Math.max(0, Math.floor((this.pulledUntilMs.get(address) ?? 0) - OVERLAP_MS));
    // The namenode may have closed its store by the time of the response.
    const { clusterId } = group();
    const text = await read(address, `${API_PATH_PREFIX}/monitoring?sinceMs=${sinceMs}&mark=${activity.timeline.mark}`);
    const found = text === undefined ? undefined : parse(text);
    if (found === undefined || found.clusterId !== clusterId) return;
    this.merge(found, found.leading);
    this.pulledUntilMs.set(address, nowMs);
  }

  private merge({ events, history }: MonitoringHistory, overwrite: boolean): void {
    const { activity, clock } = this.options;
    activity.timeline.merge(events);
    activity.history.merge(history, clock.nowMs(), overwrite);
  }

  private async save(): Promise<void> {
    const { clock, activity, file, logger } = this.options;
    this.saved = { atMs: clock.monotonicMs(), mark: activity.timeline.mark };
    try {
      await file.write(JSON.stringify(this.export(0, '')));
      this.hasWarned = false;
    } catch (error) {
      if (!this.hasWarned) logger.warn('the timeline and the charts cannot be saved', { error });
      this.hasWarned = true;
    }
  }
}

/** Undefined for a text that is not JSON of the right shape. */
function parse(text: string): MonitoringHistory | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return Check(monitoringHistorySchema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}
