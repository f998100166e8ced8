import { ReceivedDeletedBlockInfoProto_BlockStatus as BlockStatus } from '@rfs/protocol/messages';
import { InvariantViolation } from '../../world/invariant.js';
import type { SimNamenodeServices } from '../../world/types.js';
import type { SimDisk } from '../machines/disk.js';
import type { DiskReplica } from './disk-replicas.js';
import type { Ledger } from './ledger.js';

/** The replicas of each disk that were durable when they were reported, by id and generation stamp. */
const reported = new WeakMap<SimDisk, Map<string, DiskReplica>>();

/** Checks that each replica that a namenode receives as finalized is durable, as `dfs.datanode.synconclose` demands. */
export function checkReportsOf(
  { services: { datanodes } }: SimNamenodeServices,
  ledger: Ledger,
  fail: (error: unknown) => void,
): void {
  const report = datanodes.incrementalReport.bind(datanodes);
  datanodes.incrementalReport = (request, address, sink) => {
    const replicasOf = ledger.scanDisks();
    for (const { block, status, rfsVerified } of request.blocks.flatMap(({ blocks }) => blocks)) {
      for (const replica of status === BlockStatus.RECEIVED ? replicasOf(block.blockId) : []) {
        const { machine, stamp, isTorn, isUnreadable } = replica;
        const isReported = machine.uuid === request.registration.datanodeID.datanodeUuid && stamp === block.genStamp;
        if (!isReported || isTorn || isUnreadable) continue;
        const [known, name] = [
          reported.get(replica.disk) ?? new Map<string, DiskReplica>(),
          `${replica.idText}_${stamp}`,
        ];
        if (ledger.isDurable(replica)) reported.set(replica.disk, known.set(name, replica));
        else if (!rfsVerified || !replacesIntact(replica, known.get(name)))
          fail(new InvariantViolation('report', `${machine.host.name} reports ${block.blockId} before it is durable`));
      }
    }
    return report(request, address, sink);
  };
}

/**
 * True if a repair has put synced files in the place of intact ones, whose verification may still be on its way. A power
 * loss leaves a good replica then, whether or not it undoes the renames.
 */
function replacesIntact({ data, meta }: DiskReplica, former: DiskReplica | undefined): boolean {
  if (former === undefined || former.data === data || former.isTorn || former.firstDamagedOffset() >= 0) return false;
  return Buffer.compare(data.synced, former.data.bytes) === 0 && Buffer.compare(meta.synced, former.meta.bytes) === 0;
}
