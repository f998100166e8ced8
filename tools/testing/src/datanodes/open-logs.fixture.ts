import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { dfsClientOf, ProcessCluster, runRfsInProcess } from '../cluster/index.js';

const INSTALLED_DEFAULTS = [
  'dfs.heartbeat.interval=3',
  'dfs.namenode.heartbeat.recheck-interval=300000',
  'dfs.namenode.safemode.extension=30000',
].flatMap((setting) => ['-D', setting]);

/** Arguments of `rfs up` that give writers Hadoop's defaults. The recommended settings would hide a missing replacement. */
export const DEFAULT_WRITERS = [
  'dfs.client.block.write.replace-datanode-on-failure.min-replication=0',
  'dfs.client.write.exclude.nodes.cache.expiry.interval.millis=600000',
].flatMap((setting) => ['-D', setting]);

/** Starts a cluster with the timeouts of an installed one, for the duration of the test. `words` go to `rfs up`. */
export async function startClusterForLogs(t: TestContext, ...words: readonly string[]) {
  const cluster = await ProcessCluster.start('--no-flight', ...INSTALLED_DEFAULTS, ...words);
  const client = dfsClientOf(cluster);
  t.after(async () => {
    client.close();
    await cluster.stop();
  });
  const rfs = async (...args: readonly string[]): Promise<string> => {
    const { code, out, err } = await runRfsInProcess(args, { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(code, 0, err);
    return out;
  };
  const openLog = async (path: string, replication: number, favoredNodes: readonly string[] = []) => {
    const out = await client.create(path, { replication, favoredNodes, ignoreLocality: true });
    let text = '';
    const flush = async (): Promise<void> => {
      const record = `record at ${text.length}\n`;
      text += record;
      await out.write(Buffer.from(record));
      await out.hflush();
    };
    /** The data addresses of the replicas, in the order for a reader. */
    const locations = async (): Promise<string[]> =>
      (await client.blockLocations(path, 0, 1)).lastBlock!.locs.map(({ id }) => `${id.ipAddr}:${id.xferPort}`);
    const verify = async (): Promise<void> => assert.equal(await rfs('fs', '-cat', path), text);
    await flush();
    return { flush, locations, verify, close: () => out.close() };
  };
  return { cluster, client, rfs, openLog };
}
