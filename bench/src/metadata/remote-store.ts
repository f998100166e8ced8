import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../fake-datanodes/index.js';
import { Load } from '../load/index.js';
import { complete, create, FileTree, fileStatusReply, getFileInfo, makeHome, trueReply } from '../operations/index.js';
import { anonymousMb, BOTH_CORES, cpuMs, NamenodeProcess, readMetrics, sleep } from '../peers/index.js';
import { table } from '../report/index.js';

/**
 * What does a remote store cost? `--store` is the URL of an empty one. Without `--files`, a namenode on it takes turns
 * with one on LMDB, and the working set is in the cache. With `--files`, so many empty files are made with a cache of 64 MB,
 * and read at random after a restart. The CPU time of the store's server is not counted. All processes may use both cores.
 */
const { values } = parseArgs({
  options: { store: { type: 'string' }, count: { type: 'string', default: '60000' }, files: { type: 'string' } },
});
if (values.store === undefined) throw new Error('--store URL is missing; tools/compat/postgres.sh starts a server');
const USER = 'bench';
const REPLICAS = 3;
const CHUNK = 20_000;
const COLD_READS = 500;
const RANDOM_READS = 20_000;
const LOCAL = { 'dfs.replication': String(REPLICAS), 'dfs.namenode.fs-limits.min-block-size': '16' };
const REMOTE = { ...LOCAL, 'rfs.store': values.store };

await (values.files === undefined ? besideLmdb(Number(values.count)) : manyFiles(Number(values.files)));

function openLoad({ rpc }: NamenodeProcess, connections = 8, clients = 32): Promise<Load> {
  return Load.open(rpc, protocols.client, { connections, clients, user: USER });
}

async function prepare(properties: Record<string, string>, count: number) {
  const namenode = await NamenodeProcess.start(properties, BOTH_CORES);
  await makeHome(namenode.rpc, USER);
  const load = await openLoad(namenode);
  const datanodes = await startFakeDatanodes(namenode.rpc, REPLICAS);
  const tree = new FileTree(count, REPLICAS);
  await tree.prepare(load);
  await tree.makeBlocks(load, datanodes);
  return { namenode, load, datanodes, operations: new Map(tree.operations()) };
}

async function besideLmdb(count: number): Promise<void> {
  const sides = [await prepare(LOCAL, count), await prepare(REMOTE, count)];
  const rows = [['', 'LMDB /s', 'cpu us', 'remote /s', 'cpu us', 'rate', 'by cpu']];
  for (const name of sides[0]!.operations.keys()) {
    const figures: number[] = [];
    for (const { namenode, load, operations } of sides) {
      const { warmUp, measured } = operations.get(name)!;
      await load.run(warmUp);
      const beforeMs = cpuMs(namenode.pid);
      const { perSecond } = await load.run(measured);
      await checkpointed(namenode);
      figures.push(perSecond, ((cpuMs(namenode.pid) - beforeMs) * 1000) / measured.count);
    }
    const [localRate, localCpu, rate, cpu] = figures as [number, number, number, number];
    const ratios = [rate / localRate, localCpu / cpu];
    rows.push([name, ...figures.map((each) => each.toFixed(0)), ...ratios.map((each) => each.toFixed(2))]);
  }
  process.stdout.write(table(rows));
  for (const { namenode, load, datanodes } of sides) {
    for (const datanode of datanodes) datanode.stop();
    load.close();
    await namenode.stop();
  }
}

/** Returns at once for LMDB. */
async function checkpointed({ http }: NamenodeProcess): Promise<void> {
  while ((await readMetrics(http))('rfs_store_checkpoint_lag') > 0) await sleep(100);
}

function pathOf(index: number): string {
  return `/bench/files/d${Math.floor(index / 1000)}/f${index}`;
}

async function manyFiles(files: number): Promise<void> {
  const namenode = await NamenodeProcess.start({ ...REMOTE, 'rfs.store.cache-bytes': '64m' }, BOTH_CORES);
  const say = (text: string) =>
    process.stdout.write(
      `${text}; so far ${cpuMs(namenode.pid)} ms of CPU, ${anonymousMb(namenode.pid).toFixed(0)} MB\n`,
    );
  await makeHome(namenode.rpc, USER);
  const load = await openLoad(namenode);
  for (let from = 0; from < files; from += CHUNK) {
    const count = Math.min(CHUNK, files - from);
    await load.run({ count, make: (index) => create(pathOf(from + index)), check: fileStatusReply });
    await load.run({ count, make: (index) => complete(pathOf(from + index)), check: trueReply });
    if ((from + count) % 500_000 === 0 || from + count === files) say(`${from + count} files`);
  }
  load.close();
  await checkpointed(namenode);
  await namenode.kill();
  const startMs = performance.now();
  namenode.exec();
  while (!(await readMetrics(namenode.http).catch(() => undefined))) await sleep(50);
  say(`it serves ${(performance.now() - startMs).toFixed(0)} ms after a start`);
  for (const [count, connections, clients] of [
    [COLD_READS, 1, 1],
    [RANDOM_READS, 8, 32],
  ] as const) {
    const readers = await openLoad(namenode, connections, clients);
    const before = await readMetrics(namenode.http);
    const make = () => getFileInfo(pathOf(Math.floor(Math.random() * files)));
    const { perSecond, p50Ms } = await readers.run({ count, make, check: fileStatusReply });
    const after = await readMetrics(namenode.http);
    const perRead = (metric: string) => ((after(metric) - before(metric)) / count).toFixed(2);
    say(
      `${count} random reads by ${connections * clients} clients: ${perSecond.toFixed(0)}/s, p50 ${p50Ms.toFixed(1)} ms, ` +
        `${perRead('rfs_store_reads_total')} round trips each, cache ${after('rfs_store_cache_bytes') >> 20} MB`,
    );
    readers.close();
  }
  await namenode.stop();
}
