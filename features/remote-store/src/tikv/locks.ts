import { type KeyError, type LockInfo, TxnAction } from '../generated/tikv.js';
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

/**
 * Removes the locks of one region whose transactions have ended. The primary key of a transaction decides: if that is
 * committed, so are the others. If its lock has expired, TiKV rolls it back, and the writer can no longer commit
 * (Peng and Dabek, Percolator, section 2.2).
 * @param readTs of a reader. A running transaction is made to commit after it, so that the reader need not wait.
 * @returns the start timestamps of those transactions. The reader may ignore their locks.
 */
export async function resolveLocks(
  regions: RegionRouter,
  locks: readonly LockInfo[],
  deadline: Deadline,
  readTs = 0n,
): Promise<bigint[]> {
  const pushed: bigint[] = [];
  const byTransaction = new Map(locks.map((lock) => [lock.lock_version ?? 0n, lock]));
  for (const [lock_ts, { key = EMPTY_KEY, primary_lock = EMPTY_KEY, lock_ttl = 0 }] of byTransaction) {
    const current_ts = await regions.pd.timestamp(deadline);
    // Other clients may lock the primary key last.
    const rollback_if_not_exist = (current_ts - lock_ts) >> TIMESTAMP_LOGICAL_BITS > lock_ttl;
    const check = { primary_key: primary_lock, lock_ts, caller_start_ts: readTs, current_ts, rollback_if_not_exist };
    const [status] = await regions.call('KvCheckTxnStatus', { at: primary_lock }, () => check, deadline);
    if (status.error?.txn_not_found) continue;
    throwIfKeyError(status.error);
    if (status.lock_ttl) {
      if (status.action === TxnAction.MinCommitTSPushed) pushed.push(lock_ts);
      continue;
    }
    // Without a commit version this is a rollback.
    const outcome = { start_version: lock_ts, commit_version: status.commit_version };
    const [{ error }] = await regions.call('KvResolveLock', { at: key }, () => outcome, deadline);
    throwIfKeyError(error);
  }
  return pushed;
}
