import { FailureError } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { PinnedStateProto } from '../../generated/backup.js';
import { runAll, type Task } from '../../runtime/index.js';
import type { Procedure, Procedures } from './procedures.js';

/** Makes the leader of a nameservice pin its present state. Throws its refusal. */
export type PinState = (nameservice: number) => Task<PinnedStateProto>;

const DISTURBED = failure('RetriableException', 'The mount table has changed while the backup began');

/**
 * Pins one state of each nameservice, so that together they are a consistent cut: all have the same epoch, so every move and
 * every rename between them is in both sides or in neither. Other procedures wait while the states are pinned.
 */
export function* cutBackup(
  procedures: Procedures,
  numbers: readonly number[],
  pin: PinState,
): Task<PinnedStateProto[]> {
  // The first time starts threads and flushes the stores. No rename has to wait for that.
  yield* runAll(numbers.map(pin));
  return yield* procedures.run((procedure) => pinAll(procedure, pin));
}

function* pinAll(procedure: Procedure, pin: PinState): Task<PinnedStateProto[]> {
  const { numbers, epoch } = procedure.federation;
  yield* procedure.needs(numbers.filter((number) => number !== ROOT_GROUP));
  const parts = yield* runAll(numbers.map(pin));
  // Shared attributes change without a procedure. A root group that lacks some of them counts as outdated.
  const { attributesVersion } = (parts[ROOT_GROUP] as PinnedStateProto).state;
  if (parts.some(({ state }) => state.attributesVersion > attributesVersion))
    parts[ROOT_GROUP] = yield* pin(ROOT_GROUP);
  // Only a newer leader of the root group can have decided something.
  if (parts.some(({ state }) => state.epoch !== epoch)) throw new FailureError(DISTURBED);
  return parts;
}
