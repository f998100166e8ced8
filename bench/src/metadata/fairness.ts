import { once } from 'node:events';
import process from 'node:process';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, type RpcCall, RpcLoadGenerator, summarizeLatencies } from '../load/index.js';
import {
  createBenchDirectory,
  expectTrueReply,
  getFileInfoCall,
  getListingCall,
  mkdirsCall,
} from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import { type BenchmarkedSystem, measureEachSystem, pinToLoadCore, sleep } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * Can one user slow another one down? A light user makes one call every few milliseconds, while a heavy user floods the
 * namenode from another thread. Apache runs with FairCallQueue and costs by time, and rfs with its defaults.
 */
const HEAVY = 'bench';
const LIGHT = 'light';
const LISTED = '/bench/listed';
const PAUSE_MS = 2;
const FAIR_CALL_QUEUE = {
  'ipc.callqueue.impl': 'org.apache.hadoop.ipc.FairCallQueue',
  'ipc.scheduler.impl': 'org.apache.hadoop.ipc.DecayRpcScheduler',
  'ipc.cost-provider.impl': 'org.apache.hadoop.ipc.WeightedTimeCostProvider',
};

/** What the heavy user does. Each connection has `clients` calls in flight, in rounds of `count` calls in all. */
const FLOODS = {
  '128 connections that list 1,000 entries': {
    connections: 128,
    clients: 1,
    count: 2048,
    make: () => getListingCall(LISTED),
  },
  '60 mkdirs of 990 levels at a time': {
    connections: 1,
    clients: 60,
    count: 60,
    make: (name: string) => mkdirsCall(`/bench/deep/${name}${'/d'.repeat(987)}`),
  },
  '8,192 mkdirs at a time': {
    connections: 8,
    clients: 1024,
    count: 32_768,
    make: (name: string, index: number) => mkdirsCall(`/bench/many/${index % 100}/${name}`),
  },
};

interface Flood {
  readonly rpc: string;
  readonly name: keyof typeof FLOODS;
  readonly seconds: number;
}

if (isMainThread) await compare();
else await flood(workerData as Flood);

async function compare(): Promise<void> {
  const options = parseOptions({ peers: option.list('apache,rfs', String), seconds: option.number(10) });
  pinToLoadCore();
  const rows = [['beside', 'peer', 'heavy calls/s', 'read p50 ms', 'p99', 'max', 'mkdirs p50 ms', 'p99', 'max']];
  for (const name of options.peers) {
    const properties = { 'dfs.replication': '1', ...(name === 'apache' && FAIR_CALL_QUEUE) };
    await measureEachSystem({ peers: [name], datanodes: 0, properties }, async (peer) => {
      await prepare(peer);
      for (const flood of Object.keys(FLOODS) as Flood['name'][]) {
        const figures = await measure({ rpc: peer.rpc, name: flood, seconds: options.seconds });
        rows.push([flood, peer.name, ...figures]);
      }
    });
  }
  process.stdout.write(markdownTable(rows));
}

/** Makes the directory to list, and warms the namenode up. */
async function prepare({ rpc }: BenchmarkedSystem): Promise<void> {
  await createBenchDirectory(rpc, HEAVY);
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections: 4, clients: 8, user: HEAVY });
  await load.run({ count: 1000, make: (index) => mkdirsCall(`${LISTED}/entry-${index}`), check: expectTrueReply });
  await load.run({ count: 20_000, make: () => getFileInfoCall(LISTED), check: () => null });
  await load.run({ count: 500, make: () => getListingCall(LISTED), check: () => null });
  load.close();
  const owner = await LoadConnection.open(rpc, protocols.client, HEAVY);
  await owner.call('mkdirs', mkdirsCall('/bench/light').message);
  await owner.call('setPermission', { src: '/bench/light', permission: { perm: 0o777 } });
  owner.close();
}

async function measure(heavy: Flood): Promise<string[]> {
  const worker = new Worker(import.meta.filename, { workerData: heavy });
  await once(worker, 'message');
  let isFlooding = true;
  const flooded = once(worker, 'message').finally(() => {
    isFlooding = false;
  });
  const waits = async (make: () => RpcCall): Promise<string[]> => {
    const connection = await LoadConnection.open(heavy.rpc, protocols.client, LIGHT);
    const waitsMs: number[] = [];
    while (isFlooding) {
      const { method, message } = make();
      const startMs = performance.now();
      await connection.call(method, message);
      waitsMs.push(performance.now() - startMs);
      await sleep(PAUSE_MS);
    }
    connection.close();
    const { p50Ms, p99Ms, maxMs } = summarizeLatencies([Float64Array.from(waitsMs)], 0);
    return [p50Ms, p99Ms, maxMs].map((ms) => ms.toFixed(1));
  };
  const [[perSecond], reads, changes] = await Promise.all([
    flooded,
    waits(() => getFileInfoCall(LISTED)),
    waits(() => mkdirsCall(`/bench/light/${performance.now()}`)),
  ]);
  return [Math.round(perSecond).toLocaleString('en'), ...reads, ...changes];
}

/** Tells the main thread when it begins, and at the end how many calls it made per second. */
async function flood({ rpc, name, seconds }: Flood): Promise<void> {
  const { connections, clients, count, make } = FLOODS[name];
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections, clients, user: HEAVY });
  parentPort?.postMessage('begun');
  const startMs = performance.now();
  let calls = 0;
  for (; performance.now() - startMs < seconds * 1000; calls += count) {
    await load.run({ count, make: (index) => make(`n${calls + index}`, index), check: () => null });
  }
  parentPort?.postMessage(calls / ((performance.now() - startMs) / 1000));
  load.close();
}
