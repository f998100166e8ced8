import type { BlockId } from '@rfs/base/ids';
import type { HeartbeatRequestProto, HeartbeatResponseProto } from '@rfs/protocol/messages';
import { assertInvariant } from '../world/invariant.js';
import type { SimNamenodeServices } from '../world/types.js';

/**
 * Checks a heartbeat response. The leader must have processed the reported failures. A datanode that gets commands may
 * keep only the repair tasks that occupy the leader's windows.
 */
export function checkRepairStatus(
  { blocks, name }: SimNamenodeServices,
  { registration, rfsRepairs }: HeartbeatRequestProto,
  { cmds }: HeartbeatResponseProto,
): void {
  const { datanodeUuid } = registration.datanodeID;
  const isSent = (id: number) => blocks.datanodes.get(datanodeUuid)?.repairTasks.get(id as BlockId)?.state === 'sent';
  const hasCommands = cmds.some((each) => each.blkCmd ?? each.rfsPullCmd ?? each.blkECReconstructionCmd);
  if (rfsRepairs === undefined || cmds.some(({ registerCmd }) => registerCmd)) return;
  const cancelled = cmds.flatMap(({ rfsCancelRepairsCmd }) => rfsCancelRepairsCmd?.blockIds ?? []);
  const wrong = hasCommands
    ? rfsRepairs.inProgress.filter((id) => isSent(id) === cancelled.includes(id))
    : rfsRepairs.failed.filter((id) => isSent(id) && !rfsRepairs.inProgress.includes(id));
  assertInvariant(
    wrong.length === 0,
    'repair tasks',
    () => `${name} and ${datanodeUuid} disagree about the tasks for ${wrong}`,
  );
}

/** Describes what is left of the leader's repairs in a healthy cluster; undefined if nothing is. */
export function findUnfinishedRepair({ blocks, name }: SimNamenodeServices, nowMs: number): string | undefined {
  const { lowRedundancyBlocks, repairRemainingBytes } = blocks.stats(nowMs);
  if (lowRedundancyBlocks === 0 && repairRemainingBytes !== 0)
    return `${name} has ${repairRemainingBytes} bytes to repair`;
  for (const {
    uuid,
    repairTasks,
    queuedRepairCount,
    sendWindow,
    receiveWindow,
    retryWindow,
  } of blocks.datanodes.all()) {
    if (
      repairTasks.size ||
      queuedRepairCount ||
      sendWindow.utilization + receiveWindow.utilization + retryWindow.utilization
    )
      return `${name} keeps a repair task of ${uuid}`;
  }
  return undefined;
}
