import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { BlockCommandProto_Action as Action } from '@rfs/protocol/messages';
import { InvariantViolation } from '../../world/invariant.js';
import type { SimNamenodeServices } from '../../world/types.js';
import type { Ledger } from './ledger.js';

/**
 * Checks the deletions in a namenode's heartbeat responses: a good replica may go only if the block keeps its replication,
 * and a corrupt one only if it keeps a good one.
 * The namenode is judged by the replicas that it knows at that moment.
 */
export function checkDeletionsOf(
  { name, services: { datanodes }, blocks }: SimNamenodeServices,
  ledger: Ledger,
  fail: (error: unknown) => void,
): void {
  const heartbeat = datanodes.heartbeat.bind(datanodes);
  datanodes.heartbeat = (request, address) => {
    const response = heartbeat(request, address);
    const commands = isFailure(response) ? [] : response.cmds;
    const { datanodeUuid, hostName } = request.registration.datanodeID;
    for (const { blockId, genStamp } of commands.flatMap(({ blkCmd }) =>
      blkCmd?.action === Action.INVALIDATE ? blkCmd.blocks : [],
    )) {
      for (const { machine, data, record, stamp, isFinalized } of ledger.scanDisks()(blockId)) {
        // An unfinalized replica may get its record before the command is executed.
        const mayBeLogged = record !== undefined || (!isFinalized && stamp === genStamp);
        if (machine.uuid === datanodeUuid && mayBeLogged) ledger.condemned.add(data);
      }
      const { replicas = [], redundancy } = blocks.inspect(blockId as BlockId) ?? {};
      const deleted = replicas.find(({ storage }) => storage.datanode.uuid === datanodeUuid);
      if (typeof redundancy !== 'number' || deleted === undefined) continue;
      const left = replicas.filter((other) => other !== deleted && other.good).length;
      if (left < (deleted.corrupt ? 1 : redundancy))
        fail(
          new InvariantViolation(
            'deletion',
            `${name} has ${blockId} deleted on ${hostName}, and keeps ${left} of ${redundancy} replicas`,
          ),
        );
    }
    return response;
  };
}
