import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { BOTH_CORES, classPath, onEachPeer, type Peer, runProgram } from '../peers/index.js';
import { jsonOf, ratioTable } from '../report/index.js';

/**
 * How fast are whole jobs? Hadoop's TestDFSIO writes and reads files, and Spark a table with many partitions. Both run in
 * local mode, beside one namenode and three datanodes with three replicas. All processes may use both cores.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    files: { type: 'string', default: '4' },
    megabytes: { type: 'string', default: '256' },
    partitions: { type: 'string', default: '1000' },
    json: { type: 'boolean', default: false },
  },
});
const SPARK = '3.5.9';
const VENV = resolve(import.meta.dirname, '../../../tools/testing/clients/venv.sh');
const PARTITIONS = resolve(import.meta.dirname, '../../python/partitions.py');

const python = (await runProgram('bash', [VENV, `spark-${SPARK}`, `pyspark==${SPARK}`])).trim();
const results = await onEachPeer(
  { peers: values.peers.split(','), datanodes: 3, cores: BOTH_CORES, properties: { 'dfs.replication': '3' } },
  async (peer) => new Map([await testDfsIo(peer, 'write'), await testDfsIo(peer, 'read'), ...(await spark(peer))]),
);
process.stdout.write(values.json ? jsonOf(results) : ratioTable('whole jobs', results));

/** The throughput that the job itself reports. */
async function testDfsIo(peer: Peer, way: 'write' | 'read'): Promise<[string, number]> {
  const scratch = dirname(peer.conf);
  const result = join(scratch, `dfsio-${way}.txt`);
  await runProgram('java', [
    ...['-Xmx1g', '-cp', await classPath(peer.conf), 'org.apache.hadoop.fs.TestDFSIO'],
    ...['-D', `hadoop.tmp.dir=${scratch}/mapreduce`, '-D', `mapreduce.jobtracker.staging.root.dir=${scratch}/staging`],
    ...[`-${way}`, '-nrFiles', values.files, '-size', `${values.megabytes}MB`, '-resFile', result],
  ]);
  const rate = /Throughput mb\/sec: ([\d.]+)/.exec(readFileSync(result, 'utf8'))?.[1];
  if (rate === undefined) throw new Error(`TestDFSIO reports no throughput in ${result}`);
  return [`TestDFSIO ${way}, MB/s`, Number(rate)];
}

async function spark(peer: Peer): Promise<[string, number][]> {
  const output = await runProgram(python, [PARTITIONS, `hdfs://${peer.rpc}/spark`, values.partitions]);
  const tookMs = JSON.parse(output.trim().split('\n').at(-1)!) as Record<string, number>;
  return Object.entries(tookMs).map(([way, ms]) => [
    `Spark ${way}, partitions/s`,
    (1000 * Number(values.partitions)) / ms,
  ]);
}
