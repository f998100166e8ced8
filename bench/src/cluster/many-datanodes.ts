import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { type FakeDatanode, startFakeDatanodes } from '../fake-datanodes/index.js';
import { Load } from '../load/index.js';
import { besideAClient, makeFilesWithBlocks, makeHome } from '../operations/index.js';
import { anonymousMb, BOTH_CORES, cpuMs, onAllPeers, type Peer, sleep } from '../peers/index.js';
import { table } from '../report/index.js';

/**
 * How long does a client wait in a large cluster? There are two thousand datanodes, which are fake. They send a
 * heartbeat every 3 s, as HDFS's do. Then each of them also reports all its replicas within `--seconds`; real ones take
 * six hours for that (dfs.blockreport.intervalMsec). Meanwhile a client calls getFileInfo again and again. The
 * peers take turns, and all processes may use both cores.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    datanodes: { type: 'string', default: '2000' },
    replicas: { type: 'string', default: '20000000' },
    seconds: { type: 'string', default: '60' },
    runs: { type: 'string', default: '2' },
  },
});
const count = Number(values.datanodes);
const seconds = Number(values.seconds);
const USER = 'bench';
const HEARTBEAT_MS = 3000;
const REPLICAS = 3;
const BLOCKS_PER_FILE = 100;
const files = Math.ceil(Number(values.replicas) / REPLICAS / BLOCKS_PER_FILE);
const blocks = files * BLOCKS_PER_FILE;

// Apache's namenode needs more than its usual heap for so many blocks.
process.env.NN_HEAP ??= '8g';
const making = [['peer', 'blocks made a second', "the namenode's cpu us for each"]];
const rows = [['peer', 'while', 'p99 of getFileInfo, ms', 'longest, ms', "the namenode's cpu", 'its MB']];
await onAllPeers(
  {
    peers: values.peers.split(','),
    datanodes: 0,
    cores: BOTH_CORES,
    properties: {
      'dfs.replication': String(REPLICAS),
      'dfs.namenode.safemode.extension': '0',
      // Each fake datanode keeps a second connection for its reports, which has nothing to do for a long time.
      'ipc.client.connection.maxidletime': '3600000',
    },
  },
  takeTurns,
);
process.stdout.write(`${table(making)}\n${table(rows)}`);

async function takeTurns(peers: readonly Peer[]): Promise<void> {
  const clusters = new Map<Peer, FakeDatanode[]>();
  for (const peer of peers) clusters.set(peer, await fill(peer));
  for (let round = 0; round < Number(values.runs); round++) {
    for (const peer of peers) await watch(peer, 'heartbeats', () => sleep(seconds * 1000));
    for (const [peer, datanodes] of clusters) {
      await watch(peer, `reports of ${blocks * REPLICAS} replicas`, () => reportAll(datanodes));
    }
  }
  for (const datanode of [...clusters.values()].flat()) datanode.stop();
}

/** Starts the datanodes of a peer, and makes its files. */
async function fill({ name, rpc, namenodePid }: Peer): Promise<FakeDatanode[]> {
  process.stderr.write(`${name}: making ${blocks} blocks\n`);
  await makeHome(rpc, USER);
  const datanodes = await startFakeDatanodes(rpc, count, HEARTBEAT_MS);
  const load = await Load.open(rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  const path = (index: number): string => `/bench/files/d${Math.floor(index / 1000)}/f${index}`;
  const startMs = performance.now();
  const beforeMs = cpuMs(namenodePid);
  await makeFilesWithBlocks(load, datanodes, files, path, BLOCKS_PER_FILE);
  const perSecond = (1000 * blocks) / (performance.now() - startMs);
  const cpuUs = (1000 * (cpuMs(namenodePid) - beforeMs)) / blocks;
  add(making, [name, perSecond.toFixed(0), cpuUs.toFixed(0)]);
  load.close();
  return datanodes;
}

/** The reports are spread evenly over `--seconds`. */
async function reportAll(datanodes: readonly FakeDatanode[]): Promise<void> {
  const startMs = performance.now();
  for (const [at, datanode] of datanodes.entries()) {
    await sleep(startMs + (at / count) * seconds * 1000 - performance.now());
    await datanode.fullReport();
  }
}

/** Adds a row about the time of `work`. */
async function watch({ name, rpc, namenodePid }: Peer, what: string, work: () => Promise<unknown>): Promise<void> {
  const beforeMs = cpuMs(namenodePid);
  const { p99Ms, maxMs, tookMs } = await besideAClient({ rpc, user: USER, path: '/bench' }, work);
  const busy = (100 * (cpuMs(namenodePid) - beforeMs)) / tookMs;
  add(rows, [
    name,
    what,
    p99Ms.toFixed(1),
    maxMs.toFixed(1),
    `${busy.toFixed(0)} %`,
    anonymousMb(namenodePid).toFixed(0),
  ]);
}

/** Also shows the row at once, because the whole run is long. */
function add(to: string[][], row: string[]): void {
  to.push(row);
  process.stderr.write(`${row.join('  ')}\n`);
}
