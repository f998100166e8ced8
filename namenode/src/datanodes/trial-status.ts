import type { HeartbeatResponseProto } from '@rfs/protocol/messages';
import type { DatanodeRegistration } from '../blocks/index.js';
import type { TrialRecord } from '../generated/command.js';

type Status = Pick<HeartbeatResponseProto, 'rollingUpgradeStatus' | 'rollingUpgradeStatusV2'>;

const NONE: Status = { rollingUpgradeStatus: undefined, rollingUpgradeStatusV2: undefined };

/**
 * Tells datanodes about a trial in the words of a rolling upgrade. Until that is finalized they move deleted replicas to
 * their trash, and then they empty it (BPOfferService.signalRollingUpgrade).
 */
export class TrialStatus {
  /** The datanodes that were told of a running trial since they registered. */
  private readonly told = new WeakSet<DatanodeRegistration>();

  /** The fields for the leader's answer to a heartbeat. */
  next(trial: TrialRecord | undefined, blockPoolId: string, datanode: DatanodeRegistration | undefined): Status {
    if (trial === undefined || datanode === undefined) return NONE;
    // Apache's datanode empties its trash only if it has turned it on since its own start (DataStorage.clearTrash). It
    // may have been down when the trial ended. Only rfs's datanodes pull.
    const finalized = trial.finalizedMs !== undefined && (datanode.pulls === true || this.told.has(datanode));
    this.told.add(datanode);
    const status = { blockPoolId, finalized };
    // Releases before 2.8 take any status in the first field for a running upgrade.
    return { rollingUpgradeStatus: finalized ? undefined : status, rollingUpgradeStatusV2: status };
  }
}
