import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from './fake-datanodes/index.js';
import { Load } from './load/index.js';
import { besideAClient, makeFilesWithBlocks, makeHome } from './operations/index.js';
import { anonymousMb, LOAD_CORE, onEachPeer, type Peer, processorMs, SERVER_CORE, sleep } from './peers/index.js';
import { table } from './report/index.js';

/**
 * How long does a client wait in a large cluster? There are two thousand datanodes, which are fake. They send a
 * heartbeat every 3 s, as HDFS's do. Then each of them also reports all its replicas within `--seconds`; real ones take
 * six hours for that (dfs.blockreport.intervalMsec). Meanwhile a client calls getFileInfo again and again. All
 * processes may use both cores.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    datanodes: { type: 'string', default: '2000' },
    replicas: { type: 'string', default: '20000000' },
    seconds: { type: 'string', default: '60' },
  },
});
const count = Number(values.datanodes);
const seconds = Number(values.seconds);
const USER = 'bench';
const HEARTBEAT_MS = 3000;
const REPLICAS = 3;
const BLOCKS_PER_FILE = 100;
const files = Math.ceil(Number(values.replicas) / REPLICAS / BLOCKS_PER_FILE);

// Apache's namenode needs more than its usual heap for so many blocks.
process.env.NN_HEAP ??= '8g';
const rows = [['peer', 'while', 'p99 of getFileInfo, ms', 'longest, ms', "the namenode's cpu", 'its MB']];
await onEachPeer(
  {
    peers: values.peers.split(','),
    datanodes: 0,
    cores: [SERVER_CORE, LOAD_CORE],
    properties: {
      'dfs.replication': String(REPLICAS),
      'dfs.namenode.safemode.extension': '0',
      // Each fake datanode keeps a second connection for its reports, which has nothing to do for a long time.
      'ipc.client.connection.maxidletime': '3600000',
    },
  },
  measurePeer,
);
process.stdout.write(table(rows));

async function measurePeer(peer: Peer): Promise<void> {
  await makeHome(peer.rpc, USER);
  const datanodes = await startFakeDatanodes(peer.rpc, count, HEARTBEAT_MS);
  const load = await Load.open(peer.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  const path = (index: number): string => `/bench/files/d${Math.floor(index / 1000)}/f${index}`;
  await makeFilesWithBlocks(load, datanodes, files, path, BLOCKS_PER_FILE);
  load.close();
  await watch(peer, 'heartbeats', () => sleep(seconds * 1000));
  await watch(peer, `reports of ${files * BLOCKS_PER_FILE * REPLICAS} replicas`, async () => {
    const startMs = performance.now();
    for (const [at, datanode] of datanodes.entries()) {
      await sleep(startMs + (at / count) * seconds * 1000 - performance.now());
      await datanode.fullReport();
    }
  });
  for (const datanode of datanodes) datanode.stop();
}

/** Adds a row about the time of `work`. */
async function watch({ name, rpc, namenodePid }: Peer, what: string, work: () => Promise<unknown>): Promise<void> {
  const beforeMs = processorMs(namenodePid);
  const { p99Ms, maxMs, tookMs } = await besideAClient({ rpc, user: USER, path: '/bench' }, work);
  const busy = (100 * (processorMs(namenodePid) - beforeMs)) / tookMs;
  const row = [
    name,
    what,
    p99Ms.toFixed(1),
    maxMs.toFixed(1),
    `${busy.toFixed(0)} %`,
    anonymousMb(namenodePid).toFixed(0),
  ];
  rows.push(row);
  process.stderr.write(`${row.join('  ')}\n`);
}
