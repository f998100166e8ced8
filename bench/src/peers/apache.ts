import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { APACHE_MODES, type BenchmarkedSystem, type BenchmarkedSystemOptions } from './peer.js';
import { runProgram, waitForPort } from './processes.js';

/** The scripts that fetch and start Apache Hadoop. */
const COMPAT = resolve(import.meta.dirname, '../../../tools/testing/compat');
/** Without datanodes the script does not wait for the namenode, and a JVM on one busy core starts slowly. */
const START_MS = 240_000;

/** Starts a real Apache HDFS with its native library, as production clusters run it. Needs Java 25 and Maven. */
export async function startApache(options: BenchmarkedSystemOptions, mode = 'apache'): Promise<BenchmarkedSystem> {
  const script = join(COMPAT, 'apache.sh');
  const properties = Object.entries({ ...APACHE_MODES.get(mode), ...options.properties }).map(
    ([name, value]) => `${name}=${value}`,
  );
  const { directory, cores } = options;
  const pinned = [
    '-c',
    cores.join(','),
    'env',
    'APACHE_NATIVE=1',
    'bash',
    script,
    'up',
    directory,
    String(options.datanodes),
    ...properties,
  ];
  const output = await runProgram('taskset', pinned);
  const [, rpc, http] = /hdfs=hdfs:\/\/(\S+) http=(\S+)/.exec(output) as unknown as [string, string, string];
  const stop = async (): Promise<void> => {
    await runProgram('bash', [script, 'down', directory]);
  };
  const [namenodePid, ...datanodePids] = readFileSync(join(directory, 'pids'), 'utf8').trim().split('\n').map(Number);
  await waitForPort(rpc, { pid: namenodePid!, log: join(directory, 'nn.log') }, START_MS).catch(async (error) => {
    await stop();
    throw error;
  });
  for (const pid of datanodePids) {
    if (!readFileSync(`/proc/${pid}/maps`, 'utf8').includes('libhadoop.so'))
      throw new Error('Apache runs without libhadoop.so');
  }
  return {
    name: mode,
    rpc,
    http,
    namenodePid: namenodePid as number,
    datanodePids,
    datanodeAddresses: datanodePids.map((_, at) => {
      const settings = readFileSync(join(directory, `conf${at + 1}/hdfs-site.xml`), 'utf8');
      return /dfs\.datanode\.address<\/name><value>([^<]+)/.exec(settings)?.[1] as string;
    }),
    conf: join(directory, 'conf'),
    stop,
  };
}

/**
 * The class path of Hadoop's programs with the configuration of a peer. The first call fetches the jars. Programs that are
 * started afterwards also find Hadoop's native library.
 * @param jars a directory with the jars of another version
 */
export async function hadoopClassPath(conf: string, jars?: string): Promise<string> {
  const cache = (await runProgram('bash', [join(COMPAT, 'setup.sh')])).trim();
  process.env.LD_LIBRARY_PATH = join(cache, 'native');
  return `${conf}:${cache}/conf:${jars ?? join(cache, 'lib')}/*`;
}
