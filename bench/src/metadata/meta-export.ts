import { createWriteStream, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import {
  type ConcurrentLatencyResult,
  completeFileCall,
  createBenchDirectory,
  createFileCall,
  expectFileStatusReply,
  expectTrueReply,
  measureClientLatencyDuring,
} from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  cpuMs,
  exitedChildrenCpuMs,
  hadoopClassPath,
  measureEachSystem,
  pinToLoadCore,
  RFS_PROGRAM_PATH,
  runProgram,
} from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How long does it take to get a list of all files with their attributes? rfs exports a table. Apache HDFS saves an
 * image of the namespace, for which it must be in safe mode, and `hdfs oiv -p Delimited` converts it. How long does
 * another client wait for a getFileInfo meanwhile? How long does `rfs meta query` take with and without an earlier
 * export?
 */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  files: option.number(1_000_000),
  runs: option.number(3),
});
const { files } = options;
const USER = 'bench';
const PER_DIRECTORY = 200;
/** How many calls are encoded ahead at a time. */
const CHUNK = 100_000;
const FORMATS = ['parquet', 'arrow', 'csv', 'jsonl'];
const QUESTION = 'select owner, sum(length) from files where accessed < now() - interval 90 day group by owner';

interface Measured extends ConcurrentLatencyResult {
  /** CPU time of the namenode, and of the program that converts Apache's image. */
  readonly spentMs: number;
  readonly megabytes: number;
}

pinToLoadCore();
const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-export-'));
try {
  const results = await measureEachSystem(
    { peers: options.peers, datanodes: 0, properties: { 'dfs.replication': '1' } },
    measurePeer,
  );
  const rows = [...results.values()]
    .flat()
    .map(([what, { tookMs, spentMs, p99Ms, maxMs, megabytes }]) => [
      what,
      (tookMs / 1000).toFixed(1),
      (spentMs / 1000).toFixed(1),
      p99Ms.toFixed(1),
      maxMs.toFixed(1),
      megabytes.toFixed(0),
    ]);
  process.stdout.write(markdownTable([['export', 's', 'cpu s', 'others p99 ms', 'others max ms', 'MB'], ...rows]));
} finally {
  rmSync(directory, { recursive: true });
}

async function measurePeer(peer: BenchmarkedSystem): Promise<readonly (readonly [string, Measured])[]> {
  await createBenchDirectory(peer.rpc, USER);
  const load = await RpcLoadGenerator.open(peer.rpc, protocols.client, { connections: 8, clients: 8, user: USER });
  const path = (index: number): string =>
    `/bench/tree/db${Math.floor(index / 20_000)}/table-${Math.floor(index / PER_DIRECTORY)}/part-${index}.parquet`;
  for (let from = 0; from < files; from += CHUNK) {
    const size = Math.min(CHUNK, files - from);
    await load.run({ count: size, make: (index) => createFileCall(path(from + index)), check: expectFileStatusReply });
    await load.run({ count: size, make: (index) => completeFileCall(path(from + index)), check: expectTrueReply });
  }
  load.close();
  const measured: [string, Measured][] = [];
  const file = join(directory, 'table');
  const works: Readonly<Record<string, () => Promise<void>>> =
    peer.name === 'apache'
      ? { 'oiv -p Delimited': () => convertImage(file, peer) }
      : {
          ...Object.fromEntries(FORMATS.map((format) => [format, () => exportTo(file, peer, format)])),
          'first response': () => firstAnswer(file, peer),
          'next response': () => runQuery(file, peer),
        };
  for (const [what, work] of Object.entries(works)) {
    let tookMs = Number.POSITIVE_INFINITY;
    let spentMs = Number.POSITIVE_INFINITY;
    for (let run = 0; run < options.runs; run++) {
      const usedMs = (): number => cpuMs(peer.namenodePid) + exitedChildrenCpuMs();
      const [startMs, beforeMs] = [performance.now(), usedMs()];
      await work();
      tookMs = Math.min(tookMs, performance.now() - startMs);
      spentMs = Math.min(spentMs, usedMs() - beforeMs);
    }
    // The time and the CPU time are those of the quickest run without another client.
    const { p99Ms, maxMs } = await measureClientLatencyDuring({ rpc: peer.rpc, user: USER, path: '/bench' }, work);
    process.stderr.write(`${peer.name} ${what}: ${(tookMs / 1000).toFixed(1)} s\n`);
    measured.push([`${peer.name} ${what}`, { tookMs, spentMs, p99Ms, maxMs, megabytes: statSync(file).size / 1e6 }]);
  }
  return measured;
}

async function exportTo(file: string, { http }: BenchmarkedSystem, format: string): Promise<void> {
  const query = new URLSearchParams({ format, 'user.name': userInfo().username });
  const response = await fetch(`${http}/api/v1/export?${query}`);
  if (!response.ok || response.body === null) throw new Error(await response.text());
  await pipeline(response.body, createWriteStream(file));
}

/** Answers a question without earlier exports. */
function firstAnswer(file: string, peer: BenchmarkedSystem): Promise<void> {
  rmSync(join(directory, 'rfs-tables'), { recursive: true, force: true });
  return runQuery(file, peer);
}

async function runQuery(file: string, { conf }: BenchmarkedSystem): Promise<void> {
  const settings = [`HADOOP_CONF_DIR=${conf}`, `XDG_CACHE_HOME=${directory}`];
  await runProgram('env', [
    ...settings,
    process.execPath,
    RFS_PROGRAM_PATH,
    'meta',
    'query',
    QUESTION,
    '--parquet',
    file,
  ]);
}

async function convertImage(file: string, { rpc, conf }: BenchmarkedSystem): Promise<void> {
  const superuser = await LoadConnection.open(rpc, protocols.client, userInfo().username);
  await superuser.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_ENTER, checked: false });
  await superuser.call('saveNamespace', {});
  await superuser.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_LEAVE, checked: false });
  superuser.close();
  const images = join(dirname(conf), 'name/current');
  const image = readdirSync(images)
    .filter((name) => /^fsimage_\d+$/.test(name))
    .sort()
    .at(-1) as string;
  const viewer = 'org.apache.hadoop.hdfs.tools.offlineImageViewer.OfflineImageViewerPB';
  const words = ['-p', 'Delimited', '-i', join(images, image), '-o', file];
  await runProgram('java', ['-Xmx2g', '-cp', await hadoopClassPath(conf), viewer, ...words]);
}
