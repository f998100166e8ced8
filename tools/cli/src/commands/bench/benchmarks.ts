import type { Clock } from '@rfs/base/env';
import type { DfsClient } from '@rfs/client/dfs';

/** The calls of a client that are measured. */
export type BenchmarkClient = Pick<DfsClient, 'create' | 'getFileInfo' | 'mkdirs' | 'open'>;

/** Where and how long to measure. */
export interface BenchmarkContext {
  readonly client: BenchmarkClient;
  readonly clock: Clock;
  /** An empty directory. */
  readonly directory: string;
  /** The duration of each benchmark. */
  readonly lastsMs: number;
  /** Aborts the benchmarks. */
  readonly signal: AbortSignal;
}

/** The result of one benchmark. */
export interface BenchmarkResult {
  /** The throughput in calls/s, files/s or MB/s, depending on the benchmark. */
  readonly perSecond: number;
  /** The median and 99th percentile of the latency per call or file. Undefined for large files. */
  readonly p50Ms?: number;
  readonly p99Ms?: number;
}

/** One benchmark, shown as one line of the table. */
export interface Benchmark {
  readonly name: string;
  readonly unit: 'calls/s' | 'files/s' | 'MB/s';
  /** What a healthy cluster of ordinary servers reaches at least, in `unit`. */
  readonly usual: number;
  readonly usesDatanodes: boolean;
  readonly run: (bench: BenchmarkContext) => Promise<BenchmarkResult>;
}

const CALLERS = 32;
const WRITERS = 16;
const SMALL_BYTES = 10_000;
const PIECE_BYTES = 1024 * 1024;
/** The maximum size of a large file, even if time remains, so that a fast cluster does not fill up. */
const MAX_BYTES = 4096 * PIECE_BYTES;
const DIRECTORIES = 100;
/** In the mixed workload, one in this many calls is a change. Analytics clusters read far more than they write. */
const CHANGE_EVERY = 20;

/** All benchmarks in the order in which they run. Some read what an earlier one has written. */
export const BENCHMARKS: readonly Benchmark[] = [
  {
    name: 'sequential metadata writes',
    unit: 'calls/s',
    usual: 100,
    usesDatanodes: false,
    run: (bench) => repeat(bench, 1, (number) => bench.client.mkdirs(`${bench.directory}/one/${number}`)),
  },
  {
    name: `${CALLERS} clients, 95 % metadata reads`,
    unit: 'calls/s',
    usual: 5000,
    usesDatanodes: false,
    run: mixed,
  },
  {
    name: 'write one large file',
    unit: 'MB/s',
    usual: 80,
    usesDatanodes: true,
    run: writeLarge,
  },
  {
    name: 'read it',
    unit: 'MB/s',
    usual: 100,
    usesDatanodes: true,
    run: readLarge,
  },
  {
    name: `write files of ${SMALL_BYTES / 1000} KB, ${WRITERS} at a time`,
    unit: 'files/s',
    usual: 100,
    usesDatanodes: true,
    run: writeSmall,
  },
  {
    name: `read them, ${WRITERS} at a time`,
    unit: 'files/s',
    usual: 500,
    usesDatanodes: true,
    run: readSmall,
  },
];

async function mixed(bench: BenchmarkContext): Promise<BenchmarkResult> {
  const { client, directory } = bench;
  const made = Array.from({ length: DIRECTORIES }, (_, number) => `${directory}/mixed/${number}`);
  await Promise.all(made.map((path) => client.mkdirs(path)));
  return repeat(bench, CALLERS, (number) => {
    const path = made[number % DIRECTORIES] as string;
    return number % CHANGE_EVERY === 0 ? client.mkdirs(`${path}/${number}`) : client.getFileInfo(path);
  });
}

async function writeLarge(bench: BenchmarkContext): Promise<BenchmarkResult> {
  const chunk = new Uint8Array(PIECE_BYTES).fill(1);
  const stream = await bench.client.create(`${bench.directory}/large`);
  const { perSecond } = await repeat(bench, 1, () => stream.write(chunk), MAX_BYTES / PIECE_BYTES);
  await stream.close();
  return { perSecond: (perSecond * PIECE_BYTES) / 1e6 };
}

async function readLarge({ client, clock, directory, lastsMs, signal }: BenchmarkContext): Promise<BenchmarkResult> {
  const stream = await client.open(`${directory}/large`);
  const startMs = clock.monotonicMs();
  const endMs = startMs + lastsMs;
  let bytes = 0;
  for await (const chunk of stream.stream(0, stream.lengthBytes)) {
    bytes += chunk.length;
    if (clock.monotonicMs() >= endMs || signal.aborted) break;
  }
  return { perSecond: rate(bytes / 1e6, clock.monotonicMs() - startMs) };
}

async function writeSmall(bench: BenchmarkContext): Promise<BenchmarkResult> {
  const content = new Uint8Array(SMALL_BYTES).fill(1);
  return repeat(bench, WRITERS, async (number) => {
    const stream = await bench.client.create(`${bench.directory}/small/${number}`);
    await stream.write(content);
    await stream.close();
  });
}

async function readSmall(bench: BenchmarkContext): Promise<BenchmarkResult> {
  const into = new Uint8Array(SMALL_BYTES);
  let files = 0;
  while ((await bench.client.getFileInfo(`${bench.directory}/small/${files}`)) !== undefined && files < 1000) files++;
  return repeat(bench, WRITERS, async (number) => {
    const stream = await bench.client.open(`${bench.directory}/small/${number % files}`);
    await stream.read(0, into);
  });
}

/** Runs `call` again and again, `atOnce` at a time, until the time is over or `most` calls have begun. */
async function repeat(
  { clock, lastsMs, signal }: BenchmarkContext,
  atOnce: number,
  call: (number: number) => Promise<unknown>,
  most = Number.POSITIVE_INFINITY,
): Promise<BenchmarkResult> {
  const timesMs: number[] = [];
  const startMs = clock.monotonicMs();
  let next = 0;
  const caller = async (): Promise<void> => {
    for (let nowMs = startMs; nowMs < startMs + lastsMs && next < most && !signal.aborted;) {
      const beganMs = nowMs;
      await call(next++);
      nowMs = clock.monotonicMs();
      timesMs.push(nowMs - beganMs);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, caller));
  timesMs.sort((one, other) => one - other);
  const at = (share: number): number => timesMs[Math.floor(share * timesMs.length)] ?? 0;
  return { perSecond: rate(timesMs.length, clock.monotonicMs() - startMs), p50Ms: at(0.5), p99Ms: at(0.99) };
}

function rate(amount: number, tookMs: number): number {
  return (amount * 1000) / Math.max(tookMs, 1);
}
