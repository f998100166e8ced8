import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import { isRefusal } from '@rfs/protocol/exceptions';
import { ErrnoError, type FuseLock, SerialQueue } from '../fuse/index.js';
import { LockFile } from './lock-file.js';
import { findConflict, type RangeLock, withLock } from './range-locks.js';

/** How often a waiting program asks whether another mount still has the lock file. */
const POLL_MS = 500;
/** How a lock of another mount is reported: on the whole file, and by no local process. */
const REMOTE_LOCK: FuseLock = { type: 'write', first: 0n, last: 2n ** 63n - 1n, processId: 0 };

/** Who asks for a lock, and where the lock file is. */
export interface LockTarget {
  readonly client: DfsClient;
  /** Undefined for a deleted file, which no other mount can lock. */
  readonly lockPath: string | undefined;
}

/**
 * The locks of one file. The first write lock acquires the lock file, and the mount keeps it until the file has no lock
 * at all. So a database that downgrades its lock while it stays open still excludes other mounts.
 */
export class FileLocks {
  private readonly clock: Clock;
  private readonly serial = new SerialQueue();
  private readonly waiters = new Set<() => void>();
  private held: readonly RangeLock[] = [];
  private lockFile: LockFile | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** F_GETLK: a lock that excludes the wanted one. */
  findConflict(wanted: RangeLock, { client, lockPath }: LockTarget): Promise<FuseLock | undefined> {
    return this.serial.run(async () => {
      const local = findConflict(this.held, wanted);
      if (local !== undefined || this.lockFile !== undefined || lockPath === undefined) return local;
      if ((await client.getFileInfo(lockPath)) === undefined) return undefined;
      // Only a request for the lease shows whether its holder is alive.
      const probe = await LockFile.acquire(client, lockPath).catch((error) => {
        if (!isRefusal(error, 'AccessControlException')) throw error;
      });
      await probe?.release();
      return probe === undefined ? REMOTE_LOCK : undefined;
    });
  }

  /** F_SETLK. Returns false if the lock is taken. Throws ENOLCK if other mounts cannot be excluded. */
  trySet(wanted: RangeLock, target: LockTarget): Promise<boolean> {
    return this.serial.run(async () => {
      if (findConflict(this.held, wanted) !== undefined) return false;
      if (wanted.type === 'write' && !(await this.excludeOtherMounts(target))) return false;
      await this.update(withLock(this.held, wanted));
      return true;
    });
  }

  /** F_SETLKW. Throws EINTR when the signal aborts. */
  async set(wanted: RangeLock, target: LockTarget, signal: AbortSignal): Promise<void> {
    if (await this.trySet(wanted, target)) return;
    // As in Linux, a waiting conversion gives up its old lock, or two of them would wait for each other.
    if (wanted.isFlock) await this.trySet({ ...wanted, type: 'unlock' }, target);
    for (;;) {
      let wake!: () => void;
      const changed = new Promise<void>((resolve) => {
        wake = resolve;
      });
      const timer = this.clock.setTimer(POLL_MS, wake);
      this.waiters.add(wake);
      signal.addEventListener('abort', wake);
      try {
        if (signal.aborted) throw new ErrnoError('EINTR');
        if (await this.trySet(wanted, target)) return;
        await changed;
      } finally {
        timer.cancel();
        this.waiters.delete(wake);
        signal.removeEventListener('abort', wake);
      }
    }
  }

  /**
   * Removes the locks that a close ends.
   * @param closing if there are any, they end after it, and later requests wait for that
   */
  remove(isEnded: (lock: RangeLock) => boolean, closing?: Promise<void>): Promise<void> {
    return this.serial.run(async () => {
      if (this.held.some(isEnded)) await Promise.allSettled([closing]);
      await this.update(this.held.filter((lock) => !isEnded(lock)));
    });
  }

  private async update(held: readonly RangeLock[]): Promise<void> {
    this.held = held;
    if (held.length === 0) await this.releaseLockFile();
    for (const wake of this.waiters) wake();
  }

  private async releaseLockFile(): Promise<void> {
    await this.lockFile?.release();
    this.lockFile = undefined;
  }

  private async excludeOtherMounts({ client, lockPath }: LockTarget): Promise<boolean> {
    if (lockPath === undefined) return true;
    try {
      if (await this.lockFile?.isHeld()) return true;
      await this.releaseLockFile();
      this.lockFile = await LockFile.acquire(client, lockPath);
      return this.lockFile !== undefined;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      throw new ErrnoError('ENOLCK', `a write lock needs a lock file in the same directory: ${error.message}`);
    }
  }
}
