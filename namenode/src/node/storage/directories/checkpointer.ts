import { basename, join } from 'node:path';
import type { Clock, Disk, Timer } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { RaftReplicator } from '../../../consensus/replicator/index.js';
import { LMDB_FILE, type ReplaceableLmdbStore } from '../../../store/index.js';
import { callbackToPromise } from '../journal-trimmer.js';
import { readClosedStoreLogPosition } from '../store-check.js';
import { fsyncPath, moveFileReplacing, removeDirectory } from './copy.js';
import type { RedundantNameDirectories } from './redundant-disk.js';

const CHECK_MS = 1000;
/** The staging directory. A checkpoint is written to it, and then replaces the store. */
const STAGING = 'checkpoint.new';

type Member = Pick<RaftReplicator, 'appliedIndex' | 'journalBytes'>;

export interface CheckpointerDeps {
  readonly directories: RedundantNameDirectories & { readonly checkpointIndex: number };
  readonly store: ReplaceableLmdbStore;
  /** A checkpoint is due after this many log entries, or when the journal has grown by this many bytes. */
  readonly dueAfter: { readonly entries: number; readonly bytes: number };
  /** False while the store must not replace the older copies. */
  readonly isTrusted: () => boolean;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info'>;
}

/**
 * Periodically copies the store into the redundant name directories, so that their journals can be compacted (as HDFS
 * saves an fsimage).
 */
export class Checkpointer {
  private readonly deps: CheckpointerDeps;
  private index: number;
  /** The smallest size of the journal since the last checkpoint. */
  private journalBytes = 0;
  private timer: Timer | undefined;
  private running: Promise<void> = Promise.resolve();
  private isClosed = false;

  constructor(deps: CheckpointerDeps) {
    this.deps = deps;
    this.index = deps.directories.checkpointIndex;
  }

  /**
   * Every redundant name directory has a store with the entries up to this index. The journal must keep later entries.
   */
  get checkpointIndex(): number {
    return this.deps.directories.redundant.length === 0 ? Number.POSITIVE_INFINITY : this.index;
  }

  /** Waits for a running checkpoint. */
  close(): Promise<void> {
    this.isClosed = true;
    this.timer?.cancel();
    return this.running;
  }

  /** Does nothing without a redundant name directory. */
  start(member: Member): void {
    if (this.isClosed || this.deps.directories.redundant.length === 0) return;
    this.timer = this.deps.clock.setTimer(CHECK_MS, () => {
      this.running = this.checkpointIfDue(member).then(() => this.start(member));
    });
  }

  private async checkpointIfDue({ appliedIndex: index, journalBytes }: Member): Promise<void> {
    const { directories, store, dueAfter, log } = this.deps;
    this.journalBytes = Math.min(this.journalBytes, journalBytes);
    const hasGrown = index > this.index && journalBytes - this.journalBytes >= dueAfter.bytes;
    if (index - this.index < dueAfter.entries && !hasGrown) return;
    if (!this.deps.isTrusted()) return;
    const source = store.directory;
    for (const directory of directories.redundant) {
      const error = await this.copy(source, directory).catch((cause: Error) => cause);
      store.report(error);
      // A snapshot from another member has replaced the store in all directories, or the fault is the store's own.
      if (store.directory !== source || store.isDiskFull || store.damage !== undefined) return;
      if (error !== undefined) directories.fail(directory, error);
    }
    this.index = index;
    this.journalBytes = journalBytes;
    log.info('wrote a checkpoint of the store', { index, directories: directories.redundant });
  }

  private async copy(source: string, directory: string): Promise<undefined> {
    const { store } = this.deps;
    const staging = join(directory, STAGING);
    await removeDirectory(staging);
    try {
      await callbackToPromise((done) => store.hotCopy(staging, done));
      await fsyncPath(join(staging, LMDB_FILE));
      await readClosedStoreLogPosition(this.deps, staging);
      if (store.directory === source)
        await moveFileReplacing(join(staging, LMDB_FILE), join(directory, basename(source), LMDB_FILE));
    } finally {
      await removeDirectory(staging);
    }
  }
}
