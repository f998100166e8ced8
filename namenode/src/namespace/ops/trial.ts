import { failure } from '@rfs/protocol/exceptions';
import {
  CommandKind,
  CountTrialTrashCommand,
  FinalizeTrialCommand,
  type TrialRecord,
} from '../../generated/command.js';
import type { OpContext } from '../batch/context.js';
import { command } from '../commands/command.js';
import { NO_INODE } from '../commands/footprint.js';
import { NO_RANGES, range } from '../commands/ranges.js';
import { NOT_CACHED } from '../commands/replies.js';
import type { Refusal } from '../refusal.js';
import { putTrial, runningTrial, trialOf } from '../trial.js';

const bytesRange = range('number of deleted bytes', 0, Number.MAX_SAFE_INTEGER);

export const trialCommands = {
  [CommandKind.FINALIZE_TRIAL]: command({
    codec: FinalizeTrialCommand,
    ranges: NO_RANGES,
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: finalizeTrial,
  }),
  [CommandKind.COUNT_TRIAL_TRASH]: command({
    codec: CountTrialTrashCommand,
    ranges: (c) => bytesRange(c.bytes),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: countTrialTrash,
  }),
};

/** Finalizes the trial. Idempotent. */
function finalizeTrial({ view }: OpContext): TrialRecord | Refusal {
  const trial = trialOf(view.writer);
  if (trial === undefined) return failure('IOException', 'This cluster was not migrated from Apache HDFS');
  const finalized = { ...trial, finalizedMs: trial.finalizedMs ?? view.state.timeMs };
  view.changes++;
  putTrial(view.writer, finalized);
  return finalized;
}

/** Adds the size of replicas that datanodes have moved to their trash to the space that the trial holds. */
function countTrialTrash({ view }: OpContext, { bytes }: CountTrialTrashCommand): true {
  const trial = runningTrial(view.writer);
  if (trial === undefined) return true;
  view.changes++;
  putTrial(view.writer, { ...trial, heldBytes: Math.min(trial.heldBytes + bytes, Number.MAX_SAFE_INTEGER) });
  return true;
}
