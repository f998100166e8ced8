import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../fake-datanodes/index.js';
import { Load } from '../load/index.js';
import { FileTree, makeHome } from '../operations/index.js';
import { BOTH_CORES, cpuMs, onEachPeer, type Peer, pinLoad, SERVER_CORE } from '../peers/index.js';
import { jsonOf, metadataTable, type ServerMeasure } from '../report/index.js';

/**
 * How many metadata operations per second does the namenode do on one core? Calls are encoded before the clock starts,
 * then pipelined over a few connections from the other core. Every reply is checked. Before each operation, a fraction
 * of as many calls of the same kind warms the server up. The table also shows the server's CPU time per call:
 * that is the steadier number on a machine that is busy with other things.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    count: { type: 'string', default: '60000' },
    connections: { type: 'string', default: '8' },
    clients: { type: 'string', default: '32' },
    only: { type: 'string', default: '' },
    /** Lets the namenode and the load use both cores. */
    unpinned: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
});
const count = Number(values.count);
const REPLICAS = 3;
const USER = 'bench';

if (!values.unpinned) pinLoad();
const results = await onEachPeer(
  {
    peers: values.peers.split(','),
    datanodes: 0,
    cores: values.unpinned ? BOTH_CORES : [SERVER_CORE],
    properties: { 'dfs.replication': String(REPLICAS), 'dfs.namenode.fs-limits.min-block-size': '16' },
  },
  measurePeer,
);
process.stdout.write(values.json ? jsonOf(results) : metadataTable(results));

async function measurePeer(peer: Peer): Promise<Map<string, ServerMeasure>> {
  await makeHome(peer.rpc, USER);
  const load = await Load.open(peer.rpc, protocols.client, {
    connections: Number(values.connections),
    clients: Number(values.clients),
    user: USER,
  });
  const datanodes = await startFakeDatanodes(peer.rpc, REPLICAS);
  const tree = new FileTree(count, REPLICAS);
  await tree.prepare(load);
  await tree.makeBlocks(load, datanodes);
  const measures = new Map<string, ServerMeasure>();
  for (const [name, work] of tree.operations()) {
    if (values.only !== '' && !values.only.split(',').includes(name)) continue;
    await load.run(work.warmUp);
    const beforeMs = cpuMs(peer.namenodePid);
    const measure = await load.run(work.measured);
    const cpuUs = ((cpuMs(peer.namenodePid) - beforeMs) * 1000) / measure.count;
    measures.set(name, { ...measure, cpuUs });
    process.stderr.write(`${peer.name} ${name} ${Math.round(measure.perSecond)}/s\n`);
  }
  for (const datanode of datanodes) datanode.stop();
  load.close();
  return measures;
}
