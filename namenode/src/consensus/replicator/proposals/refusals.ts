import type { Failure } from '@rfs/base/failure';
import type { StoreCorruption } from '@rfs/base/store';
import { failure, wrapAsRetriable } from '@rfs/protocol/exceptions';

export function notLeaderRefusal(): Failure {
  return failure('StandbyException', 'Operation category WRITE is not supported in state standby');
}

export function stoppingRefusal(): Failure {
  return failure('StandbyException', 'The namenode is stopping');
}

/** The failure for a ReadIndex request to which the leader did not respond. */
export function readIndexTimeoutRefusal(): Failure {
  return failure('StandbyException', 'The leader did not respond in time');
}

/** The same error that HDFS returns when its resource check has failed (FSNamesystem.checkNameNodeSafeMode). */
export function diskFullRefusal(what: 'journal' | 'store'): Failure {
  return wrapAsRetriable(failure('SafeModeException', `The disk of the ${what} is full; add or free space`));
}

/** The disk of the journal or of the state hangs. Nothing can be made durable, or nothing more can be applied. */
export function diskHungRefusal(what: string): Failure {
  return wrapAsRetriable(
    failure('SafeModeException', `The disk of the ${what} does not respond; check it, or replace it`),
  );
}

/** The committed entries were not applied here in time. */
export function applyLagRefusal(): Failure {
  return failure('StandbyException', 'This namenode is too far behind its group');
}

export function membershipUnchangeableRefusal(reason: string): Failure {
  return failure('RetriableException', `The membership cannot be changed now: ${reason}`);
}

/**
 * The journal must not drop entries that a namenode still needs. Otherwise the next failure could lose acknowledged
 * changes.
 */
export function journalTooLargeRefusal(maxBytes: number): Failure {
  const what = `The journal has reached its limit of ${maxBytes} bytes, and a lagging namenode still needs all of its entries`;
  return wrapAsRetriable(
    failure('SafeModeException', `${what}; start that namenode, or remove it (rfs haadmin -remove)`),
  );
}

/** A committed entry needs a damaged row, so neither that entry nor a later one can be applied. */
export function storeDamagedRefusal({ message }: StoreCorruption): Failure {
  return failure('IOException', message);
}

/** Another Raft group serves the same cluster. Clients do not retry, because only an operator can resolve that. */
export function conflictingGroupRefusal(reason: string): Failure {
  return failure('SafeModeException', reason);
}
