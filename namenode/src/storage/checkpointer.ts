import { basename, join } from 'node:path';
import { type Clock, type Disk, type DiskFile, PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { StoreCorruption } from '@rfs/base/store';
import type { RaftReplicator } from '../consensus/replicator/index.js';
import { checkLmdbFile, LMDB_FILE, type ReplaceableLmdbStore } from '../store/index.js';
import { moveFileReplacing, statIfExists } from './directories/copy.js';
import type { NameDirectories } from './directories/name-directories.js';
import {
  commitLocalCheckpoint,
  localCheckpointIndex,
  localCheckpointPath,
  removeLocalCheckpoints,
} from './local-checkpoint.js';
import { verifyInThread, withVerifiedCopy } from './verified-copy.js';

const CHECK_MS = 1000;
/** The pause after a local checkpoint has failed although it had room. */
const RETRY_MS = 60_000;
/** A local checkpoint is replaced at this age, which limits the journal that a rebuild replays. */
const MAX_AGE_MS = 86_400_000;

export interface CheckpointerDeps {
  readonly directories: Pick<NameDirectories, 'first' | 'redundant' | 'fail' | 'checkpointIndex' | 'reserve'>;
  readonly store: ReplaceableLmdbStore;
  readonly member: Pick<RaftReplicator, 'appliedIndex' | 'firstIndex' | 'hasOtherNamenode' | 'appliedBytesAfter'> & {
    readonly journalChecks: { readonly id: string; readonly damage: object | undefined };
  };
  /** The redundant name directories get a checkpoint after this many log entries. */
  readonly dueAfterEntries: number;
  /** The length that the journal may have without any checkpoint, and the one at which changes are blocked. */
  readonly journalBytes: { readonly retained: number; readonly max: number };
  /** False while the store must not replace the older copies. */
  readonly isTrusted: () => boolean;
  readonly fatal: (error: Error) => void;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

/**
 * Keeps older, verified copies of the store from which the journal continues, as HDFS keeps an fsimage: one in each
 * redundant name directory, and a local one if no other namenode could replace a damaged store.
 */
export class Checkpointer {
  /** A checkpoint without this entry is due, because a journal is damaged up to there. */
  requiredIndex = 0;
  private readonly deps: CheckpointerDeps;
  private readonly task: PeriodicTask;
  private redundantIndex: number;
  /** Undefined after the journal was released from the local checkpoint. */
  private localIndex: number | undefined;
  /** The local checkpoint that is being written has at least this index. */
  private pendingIndex = Number.POSITIVE_INFINITY;
  /** Why the local checkpoint that is due has not been written. */
  private failure: { readonly reason: string; readonly retryMs: number } | undefined;
  /** A crash or a restore may have left other checkpoints behind. */
  private mayHaveLeftovers = true;

  constructor(deps: CheckpointerDeps) {
    this.deps = deps;
    this.redundantIndex = deps.directories.checkpointIndex;
    this.localIndex = localCheckpointIndex(deps.disk, deps.directories.first, deps.member.journalChecks.id);
    this.task = new PeriodicTask(deps.clock, CHECK_MS, ({ signal }) => this.writeDue(signal), {
      backoff: { firstMs: CHECK_MS, maxMs: RETRY_MS },
      onFailure: (error) => deps.log.warn('the checkpoints could not be maintained', { error }),
    });
  }

  /** The log index of the oldest checkpoint; infinite without one. The journal must keep later entries. */
  get checkpointIndex(): number {
    return Math.min(
      this.deps.directories.redundant.length > 0 ? this.redundantIndex : Number.POSITIVE_INFINITY,
      this.usableLocalIndex ?? this.pendingIndex,
    );
  }

  /** True if this is the only namenode, and a restart would rebuild its store. */
  private get canRebuild(): boolean {
    return this.usableLocalIndex !== undefined && this.deps.member.journalChecks.damage === undefined;
  }

  /** A text for operators while the local checkpoint cannot be written. */
  get problem(): string | undefined {
    if (this.failure === undefined) return undefined;
    const effect = this.canRebuild ? 'its journal keeps growing' : 'it would not survive damage in its store';
    return `cannot write a checkpoint, so ${effect}: ${this.failure.reason}`;
  }

  /** Abandons a running checkpoint, and waits until it no longer uses the store. */
  async close(): Promise<void> {
    this.task.stop();
    await this.task.settled;
  }

  start(): void {
    this.task.start();
  }

  /** Writes the checkpoints that are due, or ends the process if the store must be rebuilt. Calls must not overlap. */
  async writeDue(stop: AbortSignal): Promise<void> {
    const { damage } = this.deps.store;
    if (damage !== undefined && this.canRebuild) return this.exitForRebuild(damage, stop);
    if (this.deps.isTrusted()) await this.updateLocal(stop);
    if (this.deps.isTrusted()) await this.updateRedundant(stop);
  }

  /** Verifies the local checkpoint, and yields between steps. A damaged one is given up, which makes a new one due. */
  *scrubLocal(): Generator<void, void> {
    const { disk, log } = this.deps;
    const index = this.localIndex;
    if (!index) return;
    const path = join(this.localPath(index), LMDB_FILE);
    const steps = checkLmdbFile(fileOpenedPerRead(disk, path), Number.POSITIVE_INFINITY);
    for (; this.localIndex === index && this.pendingIndex === Number.POSITIVE_INFINITY; yield) {
      const { done, value: damage } = steps.next();
      if (!done) continue;
      if (damage === undefined) return;
      log.warn('the checkpoint is damaged, and is replaced; check the disk', { path, finding: damage.finding });
      this.localIndex = undefined;
      this.mayHaveLeftovers = true;
    }
  }

  /** Without an intact checkpoint the namenode would not start again, so it then keeps serving what it can. */
  private async exitForRebuild({ finding }: StoreCorruption, stop: AbortSignal): Promise<void> {
    const { store, fatal, log } = this.deps;
    try {
      if (this.localIndex) await verifyInThread(this.localPath(this.localIndex), stop);
    } catch (error) {
      if (!(error instanceof StoreCorruption)) throw error;
      this.localIndex = undefined;
      return log.warn('the checkpoint is damaged too', { finding: error.finding });
    }
    fatal(new Error(`${store.directory} is damaged: ${finding}. Start this namenode again, and it rebuilds the store`));
  }

  private localPath(index: number): string {
    return localCheckpointPath(this.deps.directories.first, index, this.deps.member.journalChecks.id);
  }

  private get usableLocalIndex(): number | undefined {
    const {
      localIndex: index,
      deps: { member },
    } = this;
    return index !== undefined && index >= member.firstIndex - 1 && !member.hasOtherNamenode ? index : undefined;
  }

  private async updateRedundant(stop: AbortSignal): Promise<void> {
    const { directories, store, member, dueAfterEntries, journalBytes, log } = this.deps;
    const index = member.appliedIndex;
    const isDue =
      this.redundantIndex < Math.max(this.requiredIndex, member.firstIndex - 1) ||
      index - this.redundantIndex >= dueAfterEntries ||
      member.appliedBytesAfter(this.redundantIndex) >= journalBytes.max / 4;
    if (directories.redundant.length === 0 || !isDue) return;
    const source = store.directory;
    for (const directory of directories.redundant) {
      const error = await withVerifiedCopy(this.deps, directory, stop, async (file) => {
        if (store.directory === source) await moveFileReplacing(file, join(directory, basename(source), LMDB_FILE));
      }).catch((cause: Error) => cause);
      store.report(error);
      // A snapshot from another member has replaced the store in all directories, or the fault is not the directory's.
      if (store.directory !== source || store.isDiskFull || store.damage !== undefined || stop.aborted) return;
      if (error !== undefined) directories.fail(directory, error);
    }
    this.redundantIndex = index;
    log.info('wrote a checkpoint of the store', { index, directories: directories.redundant });
  }

  private async updateLocal(stop: AbortSignal): Promise<void> {
    const { member, directories, store, journalBytes, disk, clock, log } = this.deps;
    if (member.hasOtherNamenode) {
      this.failure = undefined;
      return this.dropLocal();
    }
    if (member.appliedIndex === 0) return;
    if (this.mayHaveLeftovers)
      await removeLocalCheckpoints(disk, directories.first, this.localPath(this.localIndex ?? 0));
    this.mayHaveLeftovers = false;
    if (!(await this.isLocalDue())) return;
    if (clock.monotonicMs() >= (this.failure?.retryMs ?? 0)) {
      const shortage = directories.reserve.checkRoom(store.space.fileBytes);
      const reason = shortage ?? (await this.writeLocal(stop));
      if (stop.aborted || store.damage !== undefined) return;
      if (reason !== undefined && this.failure === undefined) log.warn('a checkpoint cannot be written', { reason });
      const retryMs = shortage === undefined ? clock.monotonicMs() + RETRY_MS : 0;
      this.failure = reason === undefined ? undefined : { reason, retryMs };
    }
    // The old checkpoint is given up before the journal behind it blocks the changes of users.
    const isInTheWay =
      directories.reserve.isLow || member.appliedBytesAfter(this.localIndex ?? 0) >= journalBytes.max / 2;
    if (this.failure !== undefined && (isInTheWay || !this.canRebuild)) await this.dropLocal();
  }

  /**
   * The journal may grow to the size of the previous checkpoint, which bounds the cost per change (thesis 5.1.2). On a
   * nearly full disk it cannot grow, so it would never get there.
   */
  private async isLocalDue(): Promise<boolean> {
    const { member, directories, journalBytes, clock } = this.deps;
    const index = this.usableLocalIndex;
    if (index === undefined || index < this.requiredIndex || this.failure !== undefined) return true;
    const file = await statIfExists(join(this.localPath(index), LMDB_FILE));
    if (index > 0 && Math.abs(clock.nowMs() - (file?.mtimeMs ?? 0)) >= MAX_AGE_MS) return true;
    const allowedBytes = directories.reserve.isLow ? 0 : (file?.size ?? 0);
    const dueBytes = Math.min(Math.max(journalBytes.retained, allowedBytes), journalBytes.max / 4);
    return member.appliedBytesAfter(index) >= dueBytes;
  }

  /** Resolves with the reason of a failure. */
  private async writeLocal(stop: AbortSignal): Promise<string | undefined> {
    const { directories, store, member, disk, log } = this.deps;
    const { first, reserve } = directories;
    const keep = async (file: string, index: number): Promise<void> => {
      await commitLocalCheckpoint(disk, file, this.localPath(index));
      this.localIndex = index;
      log.info('wrote a checkpoint of the store', { index, directories: [first] });
    };
    this.pendingIndex = member.appliedIndex;
    try {
      await reserve.withRoom(store.space.fileBytes, () => withVerifiedCopy(this.deps, first, stop, keep));
      return undefined;
    } catch (error) {
      store.report(error);
      return (error as Error).message;
    } finally {
      this.pendingIndex = Number.POSITIVE_INFINITY;
    }
  }

  private async dropLocal(): Promise<void> {
    if (this.localIndex === undefined) return;
    this.localIndex = undefined;
    await removeLocalCheckpoints(this.deps.disk, this.deps.directories.first);
  }
}

/** A file for a reader that may be abandoned at any time, as a scrub is. A missing file is empty. */
function fileOpenedPerRead(disk: Disk, path: string): Pick<DiskFile, 'size' | 'readSync'> {
  const use = (read: (file: DiskFile) => number): number => {
    if (!disk.exists(path)) return 0;
    const file = disk.open(path);
    try {
      return read(file);
    } finally {
      file.close();
    }
  };
  return {
    size: () => use((file) => file.size()),
    readSync: (into, position) => use((file) => file.readSync(into, position)),
  };
}
