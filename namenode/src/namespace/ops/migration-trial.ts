import { failure } from '@rfs/protocol/exceptions';
import {
  CommandKind,
  CountTrialTrashCommand,
  FinalizeTrialCommand,
  type TrialRecord,
} from '../../generated/command.js';
import type { NamespaceOpContext } from '../batch/context.js';
import { defineCommand } from '../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../commands/footprint.js';
import { createRangeCheck, skipFieldRangeChecks } from '../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../commands/reply-codecs.js';
import { putMigrationTrial, readMigrationTrial, runningMigrationTrial } from '../migration-trial.js';
import type { Refusal } from '../refusal.js';

const bytesRange = createRangeCheck('number of deleted bytes', 0, Number.MAX_SAFE_INTEGER);

export const migrationTrialCommands = {
  [CommandKind.FINALIZE_TRIAL]: defineCommand({
    codec: FinalizeTrialCommand,
    ranges: skipFieldRangeChecks,
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: finalizeTrial,
  }),
  [CommandKind.COUNT_TRIAL_TRASH]: defineCommand({
    codec: CountTrialTrashCommand,
    ranges: (c) => bytesRange(c.bytes),
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: countTrialTrash,
  }),
};

/** Finalizes the trial. Idempotent. */
function finalizeTrial({ view }: NamespaceOpContext): TrialRecord | Refusal {
  const trial = readMigrationTrial(view.writer);
  if (trial === undefined) return failure('IOException', 'This cluster was not migrated from Apache HDFS');
  const finalized = { ...trial, finalizedMs: trial.finalizedMs ?? view.state.timeMs };
  view.changes++;
  putMigrationTrial(view.writer, finalized);
  return finalized;
}

/** Adds the size of replicas that datanodes have moved to their trash to the space that the trial holds. */
function countTrialTrash({ view }: NamespaceOpContext, { bytes }: CountTrialTrashCommand): true {
  const trial = runningMigrationTrial(view.writer);
  if (trial === undefined) return true;
  view.changes++;
  putMigrationTrial(view.writer, { ...trial, heldBytes: Math.min(trial.heldBytes + bytes, Number.MAX_SAFE_INTEGER) });
  return true;
}
