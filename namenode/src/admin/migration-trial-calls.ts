import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockManager } from '../blocks/index.js';
import type { CallDeclarations } from '../clients/index.js';
import type { TrialRecord } from '../generated/command.js';
import {
  CommandKind,
  checkSuperuser,
  readMigrationTrial,
  runningMigrationTrial,
  type StateMachine,
} from '../namespace/index.js';
import { CommandReplySink, type Proposer } from '../runtime/index.js';

export interface MigrationTrialCallDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly proposer: Proposer;
  readonly clock: Clock;
}

/** The calls of `rfs adopt` for a cluster that was migrated from Apache HDFS. */
export const migrationTrialCalls = {
  rfsGetTrial: {
    route: 'COORDINATED',
    target: 'ROOT',
    audit: 'NONE',
    handler: ({ machine }, _request, _context, _caller, sink) =>
      sink.reply({ trial: readMigrationTrial(machine.tree.store) }),
  },
  rfsFinalizeTrial: {
    route: 'LEADER',
    target: 'ROOT',
    audit: { command: 'finalizeTrial' },
    handler: (deps, { force }, context, caller, sink) => {
      const refusal = checkSuperuser(caller, 'finalizeTrial') ?? (force ? undefined : checkNothingMissing(deps));
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const respond = (trial: TrialRecord) => ({ trial });
      deps.proposer.propose(CommandKind.FINALIZE_TRIAL, {}, caller, context, new CommandReplySink(sink, respond));
    },
  },
} satisfies CallDeclarations<MigrationTrialCallDeps>;

/** Finalizing the trial empties the replica trash, which may contain the last replicas of missing blocks. */
function checkNothingMissing({ machine, blocks, clock }: MigrationTrialCallDeps): Failure | undefined {
  if (runningMigrationTrial(machine.tree.store) === undefined) return undefined;
  if (!blocks.isPopulatingQueues) {
    return failure('IOException', 'The datanodes have not reported all blocks yet. Wait for them, or use --force');
  }
  const { missingBlocks } = blocks.stats(clock.monotonicMs());
  if (missingBlocks === 0) return undefined;
  return failure(
    'IOException',
    `Blocks are missing (${missingBlocks}), and the trash of the datanodes may have them. See "rfs fsck /", or use --force`,
  );
}
