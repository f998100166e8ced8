import { SimReplicaOperations } from '../storage/replica-operations.js';
import type { SimMember } from '../world/types.js';

const OUTAGES = {
  datanodes: 3,
  voters: 1,
  journalNodes: 0,
  losesDisks: false,
  clients: 6,
  thinkMs: 200,
  faultMs: 3000,
  focus: ['power failure in a pipeline'],
};

/** The bugs in the handling of datanodes that restart or freeze. */
export const PIPELINE_BUGS = [
  { name: 'pipelines: a replica rejoins without all acknowledged bytes', inside: rejoinWithAnyLength },
  { name: 'pipelines: a datanode stays silent after a heartbeat', inside: staySilent },
  { name: 'pipelines: a recovery omits the datanodes that were heard before its primary', inside: omitEarlierContacts },
].map(({ name, inside }) => ({ name, events: 100_000, options: OUTAGES, bugHooks: { inside } }));

function rejoinWithAnyLength({ world }: SimMember): void {
  for (const { work, replicas } of world.datanodes) {
    work.recover = (block, newStamp, acked) =>
      SimReplicaOperations.prototype.recover.call(
        work,
        block,
        newStamp,
        Math.min(acked, replicas.get(block.id)?.text.length ?? 0),
      );
  }
}

function staySilent({ running }: SimMember): void {
  const topology = running?.server?.blocks.topology;
  if (topology === undefined) return;
  const setSilent = topology.setSilent.bind(topology);
  topology.setSilent = (datanode, isSilent) => setSilent(datanode, isSilent || datanode.isSilent);
}

function omitEarlierContacts({ running }: SimMember): void {
  const handler = running?.server?.blocks.datanodeHandler;
  if (handler === undefined) return;
  const heartbeat = handler.heartbeat.bind(handler);
  handler.heartbeat = (uuid, ip, port, report, nowMs) => {
    const result = heartbeat(uuid, ip, port, report, nowMs);
    for (const item of result.commands.flatMap((command) => (command.kind === 'recover' ? command.items : [])))
      Object.assign(item, { locations: item.locations.filter(({ datanode }) => datanode.lastUpdateMs >= nowMs) });
    return result;
  };
}
