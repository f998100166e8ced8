import { FailureError } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { PinnedStateProto } from '../../generated/backup.js';
import { runAllTasks, type Task } from '../../runtime/index.js';
import type { TwoPhaseProcedure, TwoPhaseProcedureRunner } from './procedures.js';

/** Makes the leader of a nameservice pin its current state. Throws the leader's error. */
export type PinBackupState = (nameservice: number) => Task<PinnedStateProto>;

const TABLE_CHANGED = failure('RetriableException', 'The mount table changed while the backup was starting');

/**
 * Pins one state of each nameservice, to form a consistent cut: all states have the same epoch, so every move and
 * rename between nameservices is included on both sides or on neither. Other procedures wait while the states are being
 * pinned.
 */
export function* pinConsistentBackupCut(
  procedures: TwoPhaseProcedureRunner,
  numbers: readonly number[],
  pin: PinBackupState,
): Task<PinnedStateProto[]> {
  // The first pin starts threads and flushes the stores. It runs outside the procedure, so that no rename waits for it.
  yield* runAllTasks(numbers.map(pin));
  return yield* procedures.run((procedure) => pinAll(procedure, pin));
}

function* pinAll(procedure: TwoPhaseProcedure, pin: PinBackupState): Task<PinnedStateProto[]> {
  const { numbers, epoch } = procedure.federation;
  yield* procedure.needs(numbers.filter((number) => number !== ROOT_GROUP));
  const parts = yield* runAllTasks(numbers.map(pin));
  // Shared attributes change without a procedure. Pin the root group again if it lacks some, or it would count as
  // outdated.
  const { attributesVersion } = (parts[ROOT_GROUP] as PinnedStateProto).state;
  if (parts.some(({ state }) => state.attributesVersion > attributesVersion))
    parts[ROOT_GROUP] = yield* pin(ROOT_GROUP);
  // The epochs differ only if a newer leader of the root group has made a decision.
  if (parts.some(({ state }) => state.epoch !== epoch)) throw new FailureError(TABLE_CHANGED);
  return parts;
}
