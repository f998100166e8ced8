import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import type { LoadMeasurement, RpcLoadGenerator } from '../../load/index.js';
import { hadoopClassPath } from '../../peers/index.js';
import { median } from '../../report/index.js';
import { BENCH_USER, FILES_PER_DIRECTORY, FILES_PER_TREE, type RepeatableOperation } from './operations.js';

const JAVA = resolve(import.meta.dirname, '../../../java');

/** A namenode, with the load generator's connections to it. */
export interface TargetNamenode {
  readonly rpc: string;
  readonly load: RpcLoadGenerator;
}

/** Repeats an operation for at least a given time. */
export interface BenchmarkClient {
  run(target: TargetNamenode, operation: RepeatableOperation, seconds: number): Promise<Omit<LoadMeasurement, 'maxMs'>>;
  close(): void;
}

/** One process with Hadoop's FileSystem. Its threads share one connection to each namenode. */
export async function hadoopClient(threads: number): Promise<BenchmarkClient> {
  const args = [
    '-Xmx1g',
    '-cp',
    await hadoopClassPath(JAVA),
    `${JAVA}/Metadata.java`,
    String(FILES_PER_TREE),
    String(FILES_PER_DIRECTORY),
  ];
  const env = { ...process.env, HADOOP_USER_NAME: BENCH_USER };
  const { stdin, stdout } = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'], env });
  const lines = createInterface(stdout)[Symbol.asyncIterator]();
  return {
    async run({ rpc }, { name, hadoopName = name, periodMs = 0 }, seconds) {
      stdin.write(`${hadoopName} hdfs://${rpc} ${seconds} ${periodMs > 0 ? 1 : threads} ${periodMs}\n`);
      const { done, value } = await lines.next();
      if (done) throw new Error(`Hadoop's client has failed in ${name} at ${rpc}`);
      const [count, elapsedMs, p50Ms, p99Ms] = value.split(' ').map(Number) as [number, number, number, number];
      return { count, perSecond: (1000 * count) / elapsedMs, p50Ms, p99Ms };
    },
    close: () => stdin.end(),
  };
}

/** The load generator. The time for encoding a batch does not count. Latencies are those of single calls in the median batch. */
export function pipelinedClient(): BenchmarkClient {
  let serial = 0;
  return {
    async run({ load }, { batch, perBatch = FILES_PER_TREE }, seconds) {
      const parts: LoadMeasurement[] = [];
      let [count, elapsedSeconds] = [0, 0];
      for (; elapsedSeconds < seconds; count += perBatch) {
        for (const work of batch(serial++)) {
          const part = await load.run(work);
          elapsedSeconds += part.count / part.perSecond;
          parts.push(part);
        }
      }
      const [p50Ms, p99Ms] = [median(parts.map(({ p50Ms }) => p50Ms)), median(parts.map(({ p99Ms }) => p99Ms))];
      return { count, perSecond: count / elapsedSeconds, p50Ms, p99Ms };
    },
    close: () => undefined,
  };
}
