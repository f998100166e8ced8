import { type CheckTxnStatusResponse, type KeyError, type LockInfo, TxnAction } from '../generated/tikv.js';
import type { Deadline } from './deadline.js';
import { EMPTY_KEY } from './keys.js';
import { TIMESTAMP_LOGICAL_BITS } from './pd.js';
import type { RegionRouter } from './regions.js';

/** Throws for the error of a key, if there is one. */
export function throwIfKeyError(error: KeyError | undefined): void {
  if (error === undefined) return;
  const kinds = Object.entries(error).flatMap(([kind, value]) => (value === undefined ? [] : [kind]));
  throw new Error(`TiKV: ${error.abort ?? error.retryable ?? kinds[0] ?? 'an unknown error of a key'}`);
}

/** The locks among the errors of a response. Throws for any other error. */
export function locksInKeyErrors(errors: readonly (KeyError | undefined)[]): LockInfo[] {
  for (const error of errors) if (!error?.locked) throwIfKeyError(error);
  return errors.flatMap((error) => error?.locked ?? []);
}

/** Resolves the locks that the operations of one client encounter. */
export class LockResolver {
  private readonly regions: RegionRouter;
  /** The running checks, by the start timestamps of their transactions. Each is valid for readers up to `readTs`. */
  private readonly checks = new Map<bigint, { readTs: bigint; status: Promise<CheckTxnStatusResponse> }>();
  private latestReadTs = 0n;

  constructor(regions: RegionRouter) {
    this.regions = regions;
  }

  /**
   * Removes the locks of one region whose transactions have ended. The primary key of a transaction decides: if that is
   * committed, so are the others. If its lock has expired, TiKV rolls it back, and the writer can no longer commit
   * (Peng and Dabek, Percolator, section 2.2).
   * @param readTs of a reader. A running transaction is made to commit after it, so that the reader need not wait.
   * @returns the start timestamps of those transactions. The reader may ignore their locks.
   */
  async resolve(locks: readonly LockInfo[], deadline: Deadline, readTs = 0n): Promise<bigint[]> {
    const pushed: bigint[] = [];
    const byTransaction = new Map(locks.map((lock) => [lock.lock_version ?? 0n, lock]));
    for (const [lock_ts, lock] of byTransaction) {
      const status = await this.sharedCheck(lock, readTs, deadline);
      if (status.error?.txn_not_found) continue;
      throwIfKeyError(status.error);
      if (status.lock_ttl) {
        if (status.action === TxnAction.MinCommitTSPushed) pushed.push(lock_ts);
        continue;
      }
      // Without a commit version this is a rollback.
      const outcome = { start_version: lock_ts, commit_version: status.commit_version };
      const [{ error }] = await this.regions.call(
        'KvResolveLock',
        { at: lock.key ?? EMPTY_KEY },
        () => outcome,
        deadline,
      );
      throwIfKeyError(error);
    }
    return pushed;
  }

  /**
   * Runs one check of a transaction at a time, for all readers that wait. TiKV validates the timestamps of a check with
   * PD while it holds the latch of the primary key, so each check delays the commit.
   */
  private async sharedCheck(lock: LockInfo, readTs: bigint, deadline: Deadline): Promise<CheckTxnStatusResponse> {
    const { lock_version = 0n } = lock;
    if (readTs > this.latestReadTs) this.latestReadTs = readTs;
    for (let running = this.checks.get(lock_version); running; running = this.checks.get(lock_version)) {
      // A failure is reported by the operation that started the check. This one may have more time.
      const [result] = await Promise.allSettled([running.status]);
      if (result.status === 'fulfilled' && running.readTs >= readTs) return result.value;
      deadline.check('a key is locked');
    }
    const status = this.check(lock, this.latestReadTs, deadline).finally(() => this.checks.delete(lock_version));
    this.checks.set(lock_version, { readTs: this.latestReadTs, status });
    return status;
  }

  private async check(lock: LockInfo, caller_start_ts: bigint, deadline: Deadline): Promise<CheckTxnStatusResponse> {
    const { primary_lock: primary_key = EMPTY_KEY, lock_version: lock_ts = 0n, lock_ttl = 0 } = lock;
    const current_ts = await this.regions.pd.timestamp(deadline);
    // Other clients may lock the primary key last.
    const rollback_if_not_exist = (current_ts - lock_ts) >> TIMESTAMP_LOGICAL_BITS > lock_ttl;
    const request = { primary_key, lock_ts, caller_start_ts, current_ts, rollback_if_not_exist };
    const [status] = await this.regions.call('KvCheckTxnStatus', { at: primary_key }, () => request, deadline);
    return status;
  }
}
