import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../fake-datanodes/index.js';
import { RpcLoadGenerator } from '../load/index.js';
import { createBenchDirectory, FileTree } from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import { cpuMs, NamenodeProcess, SERVER_AND_LOAD_CORES, startPostgres, withScratchDirectory } from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * What does a remote store cost? A namenode on it takes turns with one on LMDB, and the working set is in the cache. `--store` is
 * the URL of an empty store; without it the program starts a PostgreSQL. The CPU time of the store's server is not
 * counted. All processes may use both cores.
 */
const options = parseOptions({ store: option.optional(), count: option.number(60_000) });
const USER = 'bench';
const REPLICAS = 3;
const STORES = ['LMDB', 'remote'];
const LOCAL = { 'dfs.replication': String(REPLICAS), 'dfs.namenode.fs-limits.min-block-size': '16' };

if (options.store !== undefined) await besideLmdb(options.store, options.count);
else {
  await withScratchDirectory('postgres', async (directory) => {
    const postgres = await startPostgres(directory);
    await besideLmdb(postgres.url, options.count).finally(postgres.remove);
  });
}

async function prepare(properties: Record<string, string>, count: number) {
  const namenode = await NamenodeProcess.start(properties, SERVER_AND_LOAD_CORES);
  await createBenchDirectory(namenode.rpc, USER);
  const load = await RpcLoadGenerator.open(namenode.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  const datanodes = await startFakeDatanodes(namenode.rpc, REPLICAS);
  const tree = new FileTree(count, REPLICAS);
  await tree.prepare(load);
  await tree.makeBlocks(load, datanodes);
  return { namenode, load, datanodes, operations: new Map(tree.operations()) };
}

async function besideLmdb(store: string, count: number): Promise<void> {
  const sides = [await prepare(LOCAL, count), await prepare({ ...LOCAL, 'rfs.store': store }, count)];
  const [rates, costs] = [new Comparison('ops/s', STORES), new Comparison('CPU time per operation, µs', STORES)];
  for (const name of sides[0]!.operations.keys()) {
    for (const [at, { namenode, load, operations }] of sides.entries()) {
      const { warmUp, measured } = operations.get(name)!;
      await load.run(warmUp);
      const beforeMs = cpuMs(namenode.pid);
      const { perSecond } = await load.run(measured);
      await namenode.checkpointed();
      rates.record(name, STORES[at]!, [perSecond]);
      costs.record(name, STORES[at]!, [((cpuMs(namenode.pid) - beforeMs) * 1000) / measured.count]);
    }
  }
  process.stdout.write(rates.toMarkdown() + costs.toMarkdown());
  for (const { namenode, load, datanodes } of sides) {
    for (const datanode of datanodes) datanode.stop();
    load.close();
    await namenode.stop();
  }
}
