import process from 'node:process';
import { parseArgs } from 'node:util';
import type { BlockProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { FakeDatanodeFleet } from '../fake-datanodes/index.js';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import {
  createBenchDirectory,
  deleteCall,
  expectTrueReply,
  makeFilesWithBlocks,
  measureClientLatencyDuring,
  mkdirsCall,
} from '../operations/index.js';
import { NamenodeProcess, pinToLoadCore, sleep } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * Do long operations block other clients? Another client calls getFileInfo again and again while a million files are
 * deleted in one call, and while a datanode reports two million replicas. Measured are its longest wait and the longest
 * pause of the namenode's event loop.
 */
const { values } = parseArgs({
  options: { files: { type: 'string', default: '1000000' }, replicas: { type: 'string', default: '2000000' } },
});
const files = Number(values.files);
const replicas = Number(values.replicas);
const USER = 'bench';
const SETTLE_MS = 3000;

pinToLoadCore();
const namenode = await NamenodeProcess.start({ 'dfs.replication': '1', 'dfs.namenode.safemode.extension': '0' });
try {
  const startPauseMs = (await namenode.longestPauseMs()).toFixed(1);
  await createBenchDirectory(namenode.rpc, USER);
  const load = await RpcLoadGenerator.open(namenode.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  const fleet = new FakeDatanodeFleet([{}]);
  fleet.connect(namenode.rpc);
  await fleet.untilReported();
  await load.run({ count: 1, make: () => mkdirsCall('/bench/other'), check: expectTrueReply });
  await makeFilesWithBlocks(
    load,
    fleet.datanodes,
    files,
    (index) => `/bench/big/d${Math.floor(index / 1000)}/f${index}`,
  );
  const rows = [['while', 'took ms', 'longest getFileInfo ms', 'p99 ms', 'longest pause so far ms']];
  rows.push(['the start', '-', '-', '-', startPauseMs]);
  rows.push(['the making of the files', '-', '-', '-', (await namenode.longestPauseMs()).toFixed(1)]);
  rows.push(['nothing', '-', ...(await watched(() => sleep(SETTLE_MS)))]);
  rows.push([`a delete of ${files} files`, ...(await timed(() => deleteAll()))]);
  rows.push(['their purge and invalidation', '-', ...(await watched(() => sleep(3 * SETTLE_MS)))]);
  const reporter = fleet.add({});
  for (const block of orphans(replicas)) reporter.store.add(block);
  const report = (): Promise<void> => {
    reporter.connect(namenode.rpc);
    return fleet.untilReported();
  };
  rows.push([`a first full report of ${replicas} replicas`, ...(await timed(report))]);
  rows.push(['what follows from it', '-', ...(await watched(() => sleep(SETTLE_MS)))]);
  process.stdout.write(markdownTable(rows));
  load.close();
  fleet.stop();
} finally {
  await namenode.stop();
}

async function deleteAll(): Promise<void> {
  const connection = await LoadConnection.open(namenode.rpc, protocols.client, USER);
  const { method, message } = deleteCall('/bench/big', true);
  await connection.call(method, message);
  connection.close();
}

/** Blocks that belong to no file: the namenode must look up each of them. */
function* orphans(count: number): Generator<BlockProto> {
  for (let index = 0; index < count; index++) yield { blockId: 2 ** 40 + index, genStamp: 1001, numBytes: 1000 };
}

async function timed(work: () => Promise<void>): Promise<string[]> {
  const { tookMs, waits } = await beside(work);
  return [tookMs.toFixed(0), ...waits];
}

async function watched(work: () => Promise<void>): Promise<string[]> {
  return (await beside(work)).waits;
}

async function beside(work: () => Promise<void>): Promise<{ tookMs: number; waits: string[] }> {
  const client = { rpc: namenode.rpc, user: USER, path: '/bench/other' };
  const { tookMs, maxMs, p99Ms } = await measureClientLatencyDuring(client, work);
  return { tookMs, waits: [maxMs.toFixed(1), p99Ms.toFixed(1), (await namenode.longestPauseMs()).toFixed(1)] };
}
