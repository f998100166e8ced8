import type { HeartbeatResponseProto } from '@rfs/protocol/messages';
import type { DatanodeRegistration } from '../blocks/index.js';
import type { TrialRecord } from '../generated/command.js';

type Status = Pick<HeartbeatResponseProto, 'rollingUpgradeStatus' | 'rollingUpgradeStatusV2'>;

const NONE: Status = { rollingUpgradeStatus: undefined, rollingUpgradeStatusV2: undefined };

/**
 * Reports a trial to datanodes as a rolling upgrade. Until it is finalized, they move deleted replicas to their trash,
 * which they then empty (BPOfferService.signalRollingUpgrade).
 */
export class MigrationTrialStatus {
  /** The datanodes that were notified of a running trial since they registered. */
  private readonly notified = new WeakSet<DatanodeRegistration>();

  /** The fields for the leader's heartbeat response. */
  next(trial: TrialRecord | undefined, blockPoolId: string, datanode: DatanodeRegistration | undefined): Status {
    if (trial === undefined || datanode === undefined) return NONE;
    // Apache's datanode empties its trash only if it has enabled the trash since it started (DataStorage.clearTrash),
    // and it may have been down when the trial ended. Support for pulls identifies an rfs datanode.
    const finalized = trial.finalizedMs !== undefined && (datanode.pulls === true || this.notified.has(datanode));
    this.notified.add(datanode);
    const status = { blockPoolId, finalized };
    // Releases before 2.8 treat any status in the first field as a running upgrade.
    return { rollingUpgradeStatus: finalized ? undefined : status, rollingUpgradeStatusV2: status };
  }
}
