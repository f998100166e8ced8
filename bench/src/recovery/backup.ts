import { statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import type { GetContentSummaryResponseProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../fake-datanodes/index.js';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import {
  createBenchDirectory,
  makeFilesWithBlocks,
  measureClientLatencyDuring,
  mkdirsCall,
} from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  cpuMs,
  exitedChildrenCpuMs,
  NamenodeProcess,
  RFS_PROGRAM_PATH,
  runProgram,
  SERVER_AND_LOAD_CORES,
  sleep,
  withScratchDirectory,
} from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How long do `rfs backup`, `rfs backup --verify` and `rfs restore` take, and how long does another client wait meanwhile? That
 * client makes directories, so it waits for the disk too. Each file has one block. All processes may use both cores.
 */
const { files } = parseOptions({ files: option.number(1_000_000) });
const USER = 'bench';
const PER_DIRECTORY = 200;
/** The other client is also measured for so long without a backup. */
const IDLE_MS = 3000;

await withScratchDirectory('backup', async (directory) => {
  const file = join(directory, 'namespace.backup');
  const rfs = (...words: string[]) => runProgram(process.execPath, [RFS_PROGRAM_PATH, ...words]);
  const rows = [['work', 's', 'cpu s', 'others p99 ms', 'others max ms']];
  const namenode = await NamenodeProcess.start({ 'dfs.replication': '1' }, SERVER_AND_LOAD_CORES);
  try {
    const datanodes = await makeFiles(namenode.rpc);
    const address = ['-fs', `hdfs://${namenode.rpc}`, '-D', `dfs.namenode.http-address=${namenode.http}`];
    rows.push(['nothing', ...(await besideAWriter(namenode, () => sleep(IDLE_MS)))]);
    rows.push(['backup', ...(await besideAWriter(namenode, () => rfs('backup', ...address, file)))]);
    for (const datanode of datanodes) datanode.stop();
  } finally {
    await namenode.stop();
  }
  const restored = join(directory, 'name');
  rows.push(['verify', ...(await alone(() => rfs('backup', '--verify', file)))]);
  const settings = ['--name-dir', restored, '--rpc-address', '127.0.0.1:0'];
  rows.push(['restore', ...(await alone(() => rfs('restore', file, ...settings)))]);
  await checkRestored(restored);
  process.stdout.write(`${files} files, ${(statSync(file).size / 1e6).toFixed(0)} MB\n\n${markdownTable(rows)}`);
});

async function makeFiles(rpc: string) {
  await createBenchDirectory(rpc, USER);
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  const datanodes = await startFakeDatanodes(rpc, 1);
  const path = (index: number): string =>
    `/bench/db${Math.floor(index / 20_000)}/table-${Math.floor(index / PER_DIRECTORY)}/part-${index}.parquet`;
  await makeFilesWithBlocks(load, datanodes, files, path);
  load.close();
  return datanodes;
}

/** The CPU time is that of the command and the namenode, with its work for the other client. */
async function besideAWriter({ rpc, pid }: NamenodeProcess, work: () => Promise<unknown>): Promise<string[]> {
  const call = () => mkdirsCall(`/bench/other/${performance.now()}`);
  const usedMs = (): number => cpuMs(pid) + exitedChildrenCpuMs();
  const beforeMs = usedMs();
  const { tookMs, p99Ms, maxMs } = await measureClientLatencyDuring({ rpc, user: USER, path: '/bench', call }, work);
  return [tookMs / 1000, (usedMs() - beforeMs) / 1000, p99Ms, maxMs].map((value) => value.toFixed(1));
}

async function alone(work: () => Promise<unknown>): Promise<string[]> {
  const [startMs, beforeMs] = [performance.now(), exitedChildrenCpuMs()];
  await work();
  return [
    ...[performance.now() - startMs, exitedChildrenCpuMs() - beforeMs].map((ms) => (ms / 1000).toFixed(1)),
    '-',
    '-',
  ];
}

/** Throws unless a namenode that starts from this directory counts all files. */
async function checkRestored(nameDirectory: string): Promise<void> {
  const namenode = await NamenodeProcess.start({}, SERVER_AND_LOAD_CORES, nameDirectory);
  try {
    const connection = await LoadConnection.open(namenode.rpc, protocols.client, userInfo().username);
    const { summary } = await connection.call<GetContentSummaryResponseProto>('getContentSummary', { path: '/' });
    connection.close();
    if (summary.fileCount !== files) throw new Error(`the restored namenode has ${summary.fileCount} files`);
  } finally {
    await namenode.stop();
  }
}
