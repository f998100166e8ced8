import { ReceivedDeletedBlockInfoProto_BlockStatus as BlockStatus } from '@rfs/protocol/messages';
import { InvariantViolation } from '../../world/invariant.js';
import type { SimNamenodeServices } from '../../world/types.js';
import type { Ledger } from './ledger.js';

/** Checks that each replica that a namenode receives as finalized is durable, as `dfs.datanode.synconclose` demands. */
export function checkReportsOf(
  { services: { datanodes } }: SimNamenodeServices,
  ledger: Ledger,
  fail: (error: unknown) => void,
): void {
  const report = datanodes.incrementalReport.bind(datanodes);
  datanodes.incrementalReport = (request, address, sink) => {
    const replicasOf = ledger.scanDisks();
    for (const { block, status } of request.blocks.flatMap(({ blocks }) => blocks)) {
      for (const replica of status === BlockStatus.RECEIVED ? replicasOf(block.blockId) : []) {
        const { machine, stamp, isTorn, isUnreadable } = replica;
        const isReported = machine.uuid === request.registration.datanodeID.datanodeUuid && stamp === block.genStamp;
        if (isReported && !isTorn && !isUnreadable && !ledger.isDurable(replica))
          fail(new InvariantViolation('report', `${machine.host.name} reports ${block.blockId} before it is durable`));
      }
    }
    return report(request, address, sink);
  };
}
