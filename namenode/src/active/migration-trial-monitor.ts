import { catchStoreCorruption } from '@rfs/base/store';
import type { BlockManager } from '../blocks/index.js';
import { CommandKind, runningMigrationTrial, type StateMachine } from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

export interface MigrationTrialMonitorDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'deletedBytes'>;
  readonly proposer: Proposer;
}

/**
 * Accounts for the space that a trial retains, while this node is the leader. Apache's datanodes do not report the size
 * of their trash, so the deletions that the leader commands are summed in the log. Deletions of replicas that the
 * leader does not know are not counted.
 */
export class MigrationTrialMonitor {
  private readonly deps: MigrationTrialMonitorDeps;
  private countedBytes = 0;

  constructor(deps: MigrationTrialMonitorDeps) {
    this.deps = deps;
  }

  /** The space that the trial holds; undefined when none runs. */
  get heldBytes(): number | undefined {
    return runningMigrationTrial(this.deps.machine.tree.store)?.heldBytes;
  }

  /** Proposes the bytes that were deleted since the last check. */
  check(): void {
    const { blocks, proposer } = this.deps;
    const bytes = blocks.deletedBytes - this.countedBytes;
    this.countedBytes = blocks.deletedBytes;
    if (bytes <= 0 || !proposer.leading || catchStoreCorruption(() => this.heldBytes) === undefined) return;
    const refused = (): void => {
      this.countedBytes -= bytes;
    };
    proposer.proposeInternal(CommandKind.COUNT_TRIAL_TRASH, { bytes }, { applied: () => undefined, refused });
  }
}
