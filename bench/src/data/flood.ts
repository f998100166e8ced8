import { once } from 'node:events';
import { userInfo } from 'node:os';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { protocols } from '@rfs/protocol/rpc';
import { connectToDatanode, locateFirstBlock, readFirstBlock, writeSingleBlockFile } from '../blocks/index.js';
import { LoadConnection, summarizeLatencies } from '../load/index.js';
import { SERVER_AND_LOAD_CORES, sleep, withAllSystemsRunning } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How long does a short read take while another client floods the same datanode? The flood comes from a thread of its own,
 * which writes or reads large files as fast as it can. The peers take turns, and all processes may use both cores.
 */
const FILE_BYTES = 128 * 1024 * 1024;
const READ_BYTES = 4096;
const PAUSE_MS = 5;
const FILE = '/read';

interface Flood {
  readonly rpc: string;
  readonly kind: 'none' | 'writes' | 'reads';
  readonly streams: number;
}

await (isMainThread ? main() : flood(workerData as Flood));

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      peers: { type: 'string', default: 'apache,rfs' },
      /** The number of short reads for each figure. */
      count: { type: 'string', default: '1000' },
      /** The number of files that the flood writes or reads at the same time. */
      streams: { type: 'string', default: '4' },
    },
  });
  const properties = { 'dfs.replication': '1' };
  const choice = { peers: values.peers.split(','), datanodes: 1, cores: SERVER_AND_LOAD_CORES, properties };
  await withAllSystemsRunning(choice, async (peers) => {
    const rows = [['flood', ...peers.flatMap(({ name }) => [`${name} p50 ms`, 'p99 ms', 'longest ms', 'flood MB/s'])]];
    for (const { rpc } of peers)
      await withNamenode(rpc, (namenode) => writeSingleBlockFile(namenode, FILE, FILE_BYTES));
    for (const kind of ['none', 'writes', 'reads'] as const) {
      const row: string[] = [kind];
      const streams = kind === 'none' ? 0 : Number(values.streams);
      for (const { rpc } of peers) row.push(...(await measure({ rpc, kind, streams }, Number(values.count))));
      rows.push(row);
    }
    process.stdout.write(markdownTable(rows));
  });
}

/** Returns the cells of one peer. */
async function measure(beside: Flood, count: number): Promise<string[]> {
  const block = await withNamenode(beside.rpc, (namenode) => locateFirstBlock(namenode, FILE));
  const thread = new Worker(new URL(import.meta.url), { workerData: beside });
  await once(thread, 'message');
  const datanode = await connectToDatanode(block);
  const takenMs = new Float64Array(count);
  for (let i = 0; i < count; i++) {
    await sleep(PAUSE_MS);
    const startMs = performance.now();
    await datanode.read(block.b, (i * READ_BYTES) % FILE_BYTES, READ_BYTES);
    takenMs[i] = performance.now() - startMs;
  }
  datanode.close();
  thread.postMessage('stop');
  const [megabytesPerSecond] = (await once(thread, 'message')) as [number];
  const { p50Ms, p99Ms, maxMs } = summarizeLatencies([takenMs], 0);
  return [p50Ms.toFixed(1), p99Ms.toFixed(1), maxMs.toFixed(1), megabytesPerSecond.toFixed(0)];
}

/** Sends a message when it has begun, and its speed after it was told to stop. */
async function flood({ rpc, kind, streams }: Flood): Promise<void> {
  let going = true;
  let files = 0;
  const told = once(parentPort!, 'message').then(() => {
    going = false;
  });
  const startMs = performance.now();
  const running = Array.from({ length: streams }, (_, stream) =>
    withNamenode(rpc, async (namenode) => {
      for (; going; files++) {
        await (kind === 'writes'
          ? writeSingleBlockFile(namenode, `/written-${stream}`, FILE_BYTES)
          : readFirstBlock(namenode, FILE));
      }
    }),
  );
  parentPort!.postMessage('begun');
  await Promise.all([told, ...running]);
  parentPort!.postMessage((files * FILE_BYTES) / 2 ** 20 / ((performance.now() - startMs) / 1000));
}

async function withNamenode<T>(rpc: string, work: (namenode: LoadConnection) => Promise<T>): Promise<T> {
  const namenode = await LoadConnection.open(rpc, protocols.client, userInfo().username);
  try {
    return await work(namenode);
  } finally {
    namenode.close();
  }
}
