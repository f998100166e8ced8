import { userInfo } from 'node:os';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../fake-datanodes/index.js';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import {
  completeFileCall,
  createBenchDirectory,
  createFileCall,
  expectFileStatusReply,
  expectTrueReply,
  makeFilesWithBlocks,
} from '../operations/index.js';
import { cpuMs, NamenodeProcess, pinToLoadCore, sleep } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How long does each page of the console wait for its answer, with a million files, 100,000 of them in one directory? And
 * what does a page that is open cost the namenode? Most files are empty, which makes them in a tenth of the time.
 */
const { values } = parseArgs({
  options: {
    files: { type: 'string', default: '1000000' },
    wide: { type: 'string', default: '100000' },
    blocks: { type: 'string', default: '20000' },
    rounds: { type: 'string', default: '20' },
    seconds: { type: 'string', default: '20' },
  },
});
const files = Number(values.files);
const wide = Number(values.wide);
const blocks = Number(values.blocks);
const USER = 'bench';
const PER_DIRECTORY = 1000;
/** Files that ask for more copies than there are datanodes, and directories with quotas. */
const UNDER_REPLICATED = 1000;
const WITH_QUOTA = 50;
/** Calls encoded ahead at a time. */
const CHUNK = 100_000;
const REPLICAS = 3;
const WHO = `user.name=${userInfo().username}`;

const QUESTIONS: Readonly<Record<string, string>> = {
  overview: '/api/v1/overview',
  'the last day': '/api/v1/history?range=day&points=360',
  datanodes: '/api/v1/datanodes',
  balance: '/api/v1/balance',
  problems: '/api/v1/problems?limit=500',
  'space of /bench': '/api/v1/space?path=/bench&top=100&depth=2',
  'space of the tree': '/api/v1/space?path=/bench/tree&top=100&depth=2',
  'space of the wide directory': '/api/v1/space?path=/bench/wide&top=100&depth=2',
  quotas: '/api/v1/quotas?path=/',
  busiest: '/api/v1/busiest?minutes=25',
  settings: '/api/v1/settings',
  'first names of the wide directory': '/webhdfs/v1/bench/wide?op=LISTSTATUS_BATCH',
};

pinToLoadCore();
const namenode = await NamenodeProcess.start({ 'dfs.namenode.safemode.extension': '0' });
try {
  await createBenchDirectory(namenode.rpc, USER);
  const datanodes = await startFakeDatanodes(namenode.rpc, REPLICAS);
  const load = await RpcLoadGenerator.open(namenode.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  await makeFilesWithBlocks(load, datanodes, blocks, treePath);
  await makeEmptyFiles(load, files - wide - blocks, (index) => treePath(blocks + index));
  await makeEmptyFiles(load, wide, (index) => `/bench/wide/f${index}`);
  load.close();
  await makeUnderReplicated();
  const rows = [['question', 'p50 ms', 'maximum ms', 'cpu ms']];
  for (const [name, path] of Object.entries(QUESTIONS)) rows.push([name, ...(await waitFor(path))]);
  process.stdout.write(markdownTable(rows));
  const idle = await percentOfCore();
  const page = new AbortController();
  const { body } = await fetch(`http://${namenode.http}/api/v1/events`, { signal: page.signal });
  const reading = read(body as ReadableStream<Uint8Array>);
  const open = await percentOfCore();
  page.abort();
  const bytes = await reading;
  const cost = [
    ['processor of the namenode', '% of a core'],
    ['no page is open', idle.toFixed(2)],
    ['one page is open', open.toFixed(2)],
  ];
  process.stdout.write(`\n${markdownTable(cost)}\n${Math.round(bytes / Number(values.seconds))} bytes/s to the page; `);
  process.stdout.write(`longest pause of the event loop ${(await namenode.longestPauseMs()).toFixed(1)} ms\n`);
  for (const datanode of datanodes) datanode.stop();
} finally {
  await namenode.stop();
}

function treePath(index: number): string {
  return `/bench/tree/d${Math.floor(index / PER_DIRECTORY)}/f${index}`;
}

async function makeEmptyFiles(load: RpcLoadGenerator, count: number, path: (index: number) => string): Promise<void> {
  for (let from = 0; from < count; from += CHUNK) {
    const size = Math.min(CHUNK, count - from);
    await load.run({ count: size, make: (index) => createFileCall(path(from + index)), check: expectFileStatusReply });
    await load.run({ count: size, make: (index) => completeFileCall(path(from + index)), check: expectTrueReply });
  }
}

async function makeUnderReplicated(): Promise<void> {
  const superuser = await LoadConnection.open(namenode.rpc, protocols.client, userInfo().username);
  for (let i = 0; i < UNDER_REPLICATED; i++)
    await superuser.call('setReplication', { src: treePath(i), replication: REPLICAS + 1 });
  for (let i = 0; i < WITH_QUOTA; i++) {
    const path = `/bench/tree/d${i}`;
    await superuser.call('setQuota', { path, namespaceQuota: 10_000, storagespaceQuota: 1e15 });
  }
  superuser.close();
}

/** The median and the longest time until the whole answer is there, and the CPU time of the namenode for one. */
async function waitFor(path: string): Promise<string[]> {
  const tookMs: number[] = [];
  const rounds = Number(values.rounds);
  const beforeMs = cpuMs(namenode.pid);
  for (let round = 0; round < rounds; round++) {
    const startMs = performance.now();
    const answer = await fetch(`http://${namenode.http}${path}&${WHO}`.replace(/^([^?]*)&/, '$1?'));
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${path}: ${text}`);
    tookMs.push(performance.now() - startMs);
  }
  const costMs = (cpuMs(namenode.pid) - beforeMs) / rounds;
  tookMs.sort((a, b) => a - b);
  return [tookMs[tookMs.length >> 1], tookMs.at(-1), costMs].map((ms) => (ms as number).toFixed(1));
}

async function percentOfCore(): Promise<number> {
  const seconds = Number(values.seconds);
  const beforeMs = cpuMs(namenode.pid);
  await sleep(seconds * 1000);
  return (cpuMs(namenode.pid) - beforeMs) / (10 * seconds);
}

/** The bytes that came until the page was closed. */
async function read(body: ReadableStream<Uint8Array>): Promise<number> {
  let bytes = 0;
  try {
    for await (const piece of body) bytes += piece.length;
  } catch (error) {
    if ((error as Error).name !== 'AbortError') throw error;
  }
  return bytes;
}
