import { existsSync } from 'node:fs';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { FIRST_GENERATION_STAMP, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import { protocols } from '@rfs/protocol/rpc';
import { type FakeDatanode, startFakeDatanodes } from '../fake-datanodes/index.js';
import { Load, LoadConnection, type ReplyCheck, type Work } from '../load/index.js';
import {
  addBlock,
  BLOCK_BYTES,
  complete,
  create,
  fileStatusReply,
  getFileInfo,
  locations,
  locationsReply,
  makeFilesWithBlocks,
  makeHome,
  mkdirs,
  remove,
  trueReply,
} from '../operations/index.js';
import { anonymousMb, BOTH_CORES, cpuMs, NamenodeProcess, sleep } from '../peers/index.js';
import { table } from '../report/index.js';

/**
 * How long after kill -9 under load does the namenode serve again, with a million files of one block and three replicas
 * each? The time runs from the start of the new process to a correct answer about the last acknowledged path, to all
 * locations of a block, and to a finished write. The memory and the CPU time that it uses are measured too. The
 * datanodes are fake and keep running. All processes may use both cores.
 */
const { values } = parseArgs({
  options: {
    files: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '3' },
    /** Kills a namenode that has nothing to do, so that no part of the log must be applied again. */
    idle: { type: 'boolean', default: false },
    /** Keeps the files in this directory for the next time. Making ten million takes a quarter of an hour. */
    dir: { type: 'string' },
  },
});
const files = Number(values.files);
const REPLICAS = 3;
const USER = 'bench';
const LOAD_MS = 2000;
const RETRY_MS = 2;
const WATCH_MS = 50;

const hasFiles = values.dir !== undefined && existsSync(values.dir);
const namenode = await NamenodeProcess.start(
  {
    'dfs.replication': String(REPLICAS),
    'dfs.namenode.safemode.extension': '0',
    // The report of ten million replicas on one disk is longer than a call may be by default.
    'ipc.maximum.data.length': String(2 ** 28),
  },
  BOTH_CORES,
  values.dir,
);
try {
  const datanodes = await startFakeDatanodes(namenode.rpc, REPLICAS);
  await (hasFiles ? reportOldFiles(datanodes) : makeFiles(datanodes));
  process.stdout.write(`${files} files, ${anonymousMb(namenode.pid).toFixed(0)} MB of anonymous memory\n`);
  const rows = [
    [
      'run',
      'status ms',
      'cpu',
      'locations ms',
      'cpu',
      'write ms',
      'cpu',
      'most MB',
      'MB after 5 s',
      'longest pause ms',
    ],
  ];
  for (let run = 1; run <= Number(values.runs); run++) rows.push([String(run), ...(await restart(datanodes))]);
  process.stdout.write(table(rows));
  // By then, the garbage collector has found the reports.
  await sleep(60_000);
  process.stdout.write(`a minute later, ${anonymousMb(namenode.pid).toFixed(0)} MB\n`);
  for (const datanode of datanodes) datanode.stop();
} finally {
  await namenode.stop();
}

function pathOf(index: number): string {
  return `/bench/files/d${Math.floor(index / 1000)}/f${index}`;
}

async function makeFiles(datanodes: readonly FakeDatanode[]): Promise<void> {
  await makeHome(namenode.rpc, USER);
  const load = await openLoad();
  await makeFilesWithBlocks(load, datanodes, files, pathOf);
  load.close();
}

/** Gives the datanodes the blocks that were made the last time. These were the first blocks of the namespace. */
async function reportOldFiles(datanodes: readonly FakeDatanode[]): Promise<void> {
  for (const datanode of datanodes) {
    for (let n = 1; n <= files; n++) {
      datanode.hold([
        { blockId: LAST_RESERVED_BLOCK_ID + n, genStamp: FIRST_GENERATION_STAMP + n, numBytes: BLOCK_BYTES },
      ]);
    }
    await datanode.fullReport();
  }
  await succeeds('getBlockLocations', locations(pathOf(files - 1)), locationsReply(REPLICAS));
  await finishedWrite(datanodes);
}

/** Kills and starts the namenode once. Returns the figures for a row of the table. */
async function restart(datanodes: readonly FakeDatanode[]): Promise<string[]> {
  for (const datanode of datanodes) datanode.prepareFullReport();
  const last = await loadUntilKilled();
  const figures: number[] = [];
  const startMs = performance.now();
  const note = () => figures.push(performance.now() - startMs, cpuMs(namenode.pid));
  namenode.exec();
  let maxMb = 0;
  const watch = setInterval(() => {
    maxMb = Math.max(maxMb, anonymousMb(namenode.pid));
  }, WATCH_MS);
  await succeeds('getFileInfo', getFileInfo(last), fileStatusOfDirectory);
  note();
  await succeeds('getBlockLocations', locations(pathOf(files - 1)), locationsReply(REPLICAS));
  note();
  await finishedWrite(datanodes);
  note();
  await sleep(5000);
  clearInterval(watch);
  figures.push(maxMb, anonymousMb(namenode.pid), await namenode.longestPauseMs());
  await succeeds('delete', remove('/bench/last', true), trueReply);
  return figures.map((figure) => figure.toFixed(0));
}

function openLoad(): Promise<Load> {
  return Load.open(namenode.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
}

/** Makes directories as fast as possible until the namenode is killed. Returns the last path that was acknowledged. */
async function loadUntilKilled(): Promise<string> {
  const load = await openLoad();
  const path = (index: number): string => `/bench/last/d${index % 100}/n${index}`;
  let last = 0;
  const work: Work = {
    count: values.idle ? 1 : 500_000,
    make: (index) => mkdirs(path(index)),
    check: (_reader, _end, index) => {
      last = index;
      return null;
    },
  };
  const ended = load.run(work).catch(() => undefined);
  await sleep(LOAD_MS);
  await namenode.kill();
  await ended;
  load.close();
  return path(last);
}

/** Repeats a call until its reply is correct; reconnects when necessary. */
async function succeeds(what: string, call: { method: string; message: unknown }, check: ReplyCheck): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  for (;;) {
    try {
      const connection = await LoadConnection.open(namenode.rpc, protocols.client, USER);
      try {
        await connection.send(
          connection.encode(1, () => call),
          1,
          check,
          new Float64Array(1),
        );
        return;
      } finally {
        connection.close();
      }
    } catch (error) {
      if (performance.now() > deadlineMs) throw new Error(`${what}: ${(error as Error).message}`);
      await sleep(RETRY_MS);
    }
  }
}

async function finishedWrite(datanodes: readonly FakeDatanode[]): Promise<void> {
  await succeeds('create', create('/bench/after'), fileStatusReply);
  const connection = await LoadConnection.open(namenode.rpc, protocols.client, USER);
  const { method, message } = addBlock('/bench/after');
  const { block } = await connection.call<{ block: { b: { blockId: number; generationStamp: number } } }>(
    method,
    message,
  );
  const { blockId, generationStamp } = block.b;
  const replica = { blockId, genStamp: generationStamp, numBytes: 1000 };
  await Promise.all(datanodes.map((datanode) => datanode.received([replica])));
  const end = complete('/bench/after', { ...block.b, numBytes: 1000, poolId: datanodes[0]?.pool ?? '' });
  for (const call of [end, remove('/bench/after')]) await connection.call(call.method, call.message);
  connection.close();
}

/** Checks that the path exists and is a directory. */
function fileStatusOfDirectory(reader: { readonly offset: number }, end: number): string | null {
  return end - reader.offset > 2 ? null : 'the last acknowledged path is gone';
}
