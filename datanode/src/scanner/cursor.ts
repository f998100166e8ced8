import { type Clock, decodeRoundStart, encodeRoundStart, ProgressSaveSchedule } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { ReplicaStore, Volume } from '../store/index.js';

/** Matches directories of finalized replicas. We never create names with leading zeros. */
export const SUBDIR_NAME = /^subdir(?:0|[1-9]\d?)$/;
const BLOCK_FILE_NAME = /^blk_-?\d+$/;

/** The fields of the file. Their values were not checked yet. */
type SavedCursor = Record<
  'lastSavedMs' | 'iterStartMs' | 'curFinalizedDir' | 'curFinalizedSubDir' | 'curEntry' | 'atEnd',
  unknown
>;

interface ScanCursorOptions {
  readonly store: ReplicaStore;
  readonly clock: Clock;
  readonly log: Logger;
  readonly settings: { readonly cursorSaveMs: number };
}

/**
 * The position of a scan in a volume: the names of the directories and the file that were checked last. The fields of
 * its file are those of HDFS (FsVolumeImpl.BlockIteratorState), so Apache's block scanner can continue where ours
 * stopped, and the other way round.
 */
export class ScanCursor {
  /** When the latest round over the volume began, in monotonic ms. */
  roundStartMs: number;
  directory: string | null = null;
  subdirectory: string | null = null;
  entry: string | null = null;
  /** True when the round is over. */
  atEnd = false;
  readonly volume: Volume;
  private readonly options: ScanCursorOptions;
  private readonly path: string;
  private readonly saves: ProgressSaveSchedule;

  constructor(options: ScanCursorOptions, volume: Volume, fileName: string) {
    this.options = options;
    this.volume = volume;
    this.path = `${volume.directories.pool}/${fileName}`;
    this.saves = new ProgressSaveSchedule(options.clock, options.settings.cursorSaveMs);
    this.roundStartMs = options.clock.monotonicMs();
  }

  /** The time since the start of the latest round. */
  get ageMs(): number {
    return this.options.clock.monotonicMs() - this.roundStartMs;
  }

  /** The time until the scan has work; 0 during a round, and when the next one is due. */
  restMs(periodMs: number): number {
    return this.atEnd ? Math.max(0, Math.round(periodMs - this.ageMs)) : 0;
  }

  beginRound(): void {
    this.roundStartMs = this.options.clock.monotonicMs();
    this.directory = this.subdirectory = this.entry = null;
    this.atEnd = false;
  }

  /**
   * Takes the values of the file, unless it is missing or invalid. Then it saves the cursor, so that a start time that
   * was missing or in the future does not move with each restart.
   */
  async load(): Promise<void> {
    const { store, clock, log } = this.options;
    try {
      const bytes = await store.backgroundFiles.readAll(this.path);
      if (bytes !== null) {
        const fields: SavedCursor = JSON.parse(bytes.toString('utf8'));
        [this.directory, this.subdirectory, this.entry] = [
          checkedName(fields.curFinalizedDir, SUBDIR_NAME),
          checkedName(fields.curFinalizedSubDir, SUBDIR_NAME),
          checkedName(fields.curEntry, BLOCK_FILE_NAME),
        ];
        this.roundStartMs = decodeRoundStart(clock, fields.iterStartMs);
        this.atEnd = fields.atEnd === true;
      }
    } catch (error) {
      log.warn('the scan of a volume starts again: its cursor could not be read', { path: this.path, error });
    }
    await this.save();
  }

  async saveIfDue(): Promise<void> {
    if (this.saves.takeTurn()) await this.save();
  }

  /** An error is logged and causes a check of the volume. Nothing is written to a failed volume. */
  async save(): Promise<void> {
    const { store, clock, log } = this.options;
    if (this.volume.failure !== null) return;
    const fields: SavedCursor = {
      lastSavedMs: clock.nowMs(),
      iterStartMs: encodeRoundStart(clock, this.roundStartMs),
      curFinalizedDir: this.directory,
      curFinalizedSubDir: this.subdirectory,
      curEntry: this.entry,
      atEnd: this.atEnd,
    };
    try {
      await store.backgroundFiles.replace(this.path, `${JSON.stringify(fields, null, 2)}\n`);
    } catch (error) {
      log.warn('the cursor of a scan could not be saved', { path: this.path, error });
      store.diskError(this.volume, error as Error);
    }
  }
}

function checkedName(value: unknown, pattern: RegExp): string | null {
  if (value === null || (typeof value === 'string' && pattern.test(value))) return value;
  throw new Error(`a name does not match ${pattern}`);
}
