import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { RpcLoadGenerator } from '../load/index.js';
import {
  acceptAnyReply,
  completeFileCall,
  createBenchDirectory,
  createFileCall,
  deleteCall,
  expectFileStatusReply,
  expectTrueReply,
  getFileInfoCall,
} from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  anonymousMemoryMb,
  cpuMs,
  NamenodeProcess,
  readMetrics,
  SERVER_AND_LOAD_CORES,
  sleep,
  startPostgres,
} from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * Does a namenode on PostgreSQL slow down as the namespace outgrows its cache of 64 MB? Empty files are made in five steps,
 * and read at random after a restart. All processes may use both cores. `--dir` keeps the store and the
 * finished steps, so the run goes on after an interruption. At the end it keeps only the tables, which
 * the program then prints again.
 */
const options = parseOptions({ dir: option.optional(), files: option.number(5_000_000) });
if (options.dir === undefined) throw new Error('--dir DIRECTORY is missing; it keeps the store and the results');
const DIRECTORY = resolve(options.dir);
const [STEP_ROWS, REPORT] = [join(DIRECTORY, 'steps.tsv'), join(DIRECTORY, 'report.md')];
const STEPS = 5;
const STEP_FILES = Math.ceil(options.files / STEPS);
const USER = 'bench';
const OPEN_FILES = 20_000;

if (!existsSync(REPORT)) await measure();
process.stdout.write(readFileSync(REPORT));

async function measure(): Promise<void> {
  mkdirSync(DIRECTORY, { recursive: true });
  const postgres = await startPostgres(join(DIRECTORY, 'postgres'));
  const properties = { 'rfs.store': postgres.url, 'rfs.store.cache-bytes': '64m' };
  const namenode = await NamenodeProcess.start(properties, SERVER_AND_LOAD_CORES, join(DIRECTORY, 'name'));
  await createBenchDirectory(namenode.rpc, USER);
  for (let step = finishedSteps().length; step < STEPS; step++) {
    const used = (): number[] => [performance.now(), cpuMs(namenode.pid)];
    const before = used();
    await makeFiles(namenode, step);
    const [clockUs, cpuUs] = used().map((ms, at) => (1000 * (ms - before[at]!)) / STEP_FILES);
    const row = [(step + 1) * STEP_FILES, 1e6 / clockUs!, cpuUs!, anonymousMemoryMb(namenode.pid), postgres.storedMb()];
    appendFileSync(STEP_ROWS, `${row.map((each) => Math.round(each).toLocaleString('en')).join('\t')}\n`);
    process.stderr.write(`step ${step + 1} of ${STEPS}\n`);
  }
  await namenode.kill('SIGTERM');
  const tables = [
    [['files', 'files/s', "namenode's CPU µs", "namenode's memory, MB", 'store, MB'], ...finishedSteps()],
    await restart(namenode),
    await randomReads(namenode),
  ];
  writeFileSync(REPORT, tables.map(markdownTable).join(''));
  await namenode.stop();
  await postgres.remove();
  rmSync(join(DIRECTORY, 'name'), { recursive: true });
}

function finishedSteps(): string[][] {
  const lines = existsSync(STEP_ROWS) ? readFileSync(STEP_ROWS, 'utf8').trimEnd().split('\n') : [];
  return lines.map((line) => line.split('\t'));
}

function pathOf(step: number, index: number): string {
  return `/bench/step${step}/d${Math.floor(index / 1000)}/f${index}`;
}

function openLoad({ rpc }: NamenodeProcess, connections: number, clients: number): Promise<RpcLoadGenerator> {
  return RpcLoadGenerator.open(rpc, protocols.client, { connections, clients, user: USER });
}

/** Resolves when the files of a step are in the store. What an interrupted step has made is deleted first. */
async function makeFiles(namenode: NamenodeProcess, step: number): Promise<void> {
  const load = await openLoad(namenode, 8, 32);
  await load.run({ count: 1, make: () => deleteCall(`/bench/step${step}`, true), check: acceptAnyReply });
  for (let from = 0; from < STEP_FILES; from += OPEN_FILES) {
    const count = Math.min(OPEN_FILES, STEP_FILES - from);
    await load.run({
      count,
      make: (index) => createFileCall(pathOf(step, from + index)),
      check: expectFileStatusReply,
    });
    await load.run({ count, make: (index) => completeFileCall(pathOf(step, from + index)), check: expectTrueReply });
  }
  load.close();
  await namenode.checkpointed();
}

async function restart(namenode: NamenodeProcess): Promise<string[][]> {
  const startMs = performance.now();
  namenode.exec();
  while (!(await readMetrics(namenode.http).catch(() => undefined))) await sleep(50);
  const seconds = [performance.now() - startMs, cpuMs(namenode.pid)].map((ms) => (ms / 1000).toFixed(1));
  return [
    ['', 'seconds', 'CPU seconds', 'memory, MB'],
    ['a start, until it serves', ...seconds, anonymousMemoryMb(namenode.pid).toFixed(0)],
  ];
}

async function randomReads(namenode: NamenodeProcess): Promise<string[][]> {
  const rows = [['getFileInfo of random files', 'calls/s', 'p50 ms', 'round trips each', 'µs of CPU', 'memory, MB']];
  const below = (limit: number): number => Math.floor(Math.random() * limit);
  const make = () => getFileInfoCall(pathOf(below(STEPS), below(STEP_FILES)));
  const used = async () => [(await readMetrics(namenode.http))('rfs_store_reads_total'), 1000 * cpuMs(namenode.pid)];
  for (const [name, count, connections, clients] of [
    ['one client, cold cache', 2000, 1, 1],
    ['256 clients', 100_000, 8, 32],
  ] as const) {
    const readers = await openLoad(namenode, connections, clients);
    const before = await used();
    const { perSecond, p50Ms } = await readers.run({ count, make, check: expectFileStatusReply });
    const [roundTrips, cpuUs] = (await used()).map((value, at) => (value - before[at]!) / count);
    const memory = anonymousMemoryMb(namenode.pid).toFixed(0);
    rows.push([name, perSecond.toFixed(0), p50Ms.toFixed(2), roundTrips!.toFixed(2), cpuUs!.toFixed(0), memory]);
    readers.close();
  }
  return rows;
}
