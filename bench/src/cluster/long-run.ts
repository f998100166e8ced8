import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';
import type { DfsClient } from '@rfs/client/dfs';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { countOpenDescriptors } from '@rfs/testing/cluster';
import { option, parseOptions } from '../options/index.js';
import { anonymousMemoryMb, readClusterDescription, readMetrics, sleep } from '../peers/index.js';
import { markdownTable, median, renderLineChart } from '../report/index.js';

/**
 * Do memory, descriptors, the journal and latency stay flat for hours? The mixed workload runs with its kills
 * (docs/contributing/testing.md#tests-with-real-clients), and spares one namenode and one datanode. These and the S3 gateway are sampled once a minute, while a
 * probe writes, reads and deletes small files. `--dir` keeps the samples. After an interruption, the remaining minutes run
 * on a new cluster. When none remain, the program only prints its table and draws its chart.
 */
const options = parseOptions({
  dir: option.optional(),
  minutes: option.number(120),
  seed: option.number(0, 0),
  chart: option.optional(),
});
if (options.dir === undefined) throw new Error('--dir DIRECTORY is missing; it keeps the samples');
const DIRECTORY = resolve(options.dir);
const SAMPLES = join(DIRECTORY, 'samples.jsonl');
const WORKLOAD = resolve(import.meta.dirname, '../../../tools/testing/clients/mixed/workload.sh');
const PROBE_PATH = '/mixed/probe';
const PROBE_BYTES = Buffer.alloc(64 * 1024, 'probe');
const PROBE_PAUSE_MS = 500;

interface Sample {
  /** The scratch directory of the workload. It changes after an interruption. */
  readonly cluster: string;
  /** How many daemons the workload has killed in this cluster. */
  readonly kills: number;
  readonly failedProbes: number;
  /** By unit, and then by subject. */
  readonly figures: Record<string, Record<string, number>>;
}

mkdirSync(DIRECTORY, { recursive: true });
const samples = (existsSync(SAMPLES) ? readFileSync(SAMPLES, 'utf8').split('\n').slice(0, -1) : []).map(
  (line) => JSON.parse(line) as Sample,
);
const remainingMinutes = options.minutes - samples.length;
if (remainingMinutes > 0) await runWorkload(remainingMinutes);
report();

async function runWorkload(minutes: number): Promise<void> {
  const before = new Set(readdirSync(DIRECTORY));
  // The workload goes on for a moment after the last sample, because it ends by deleting everything.
  const workload = spawn('bash', [WORKLOAD, `${options.seed}`, `${minutes + 0.2}m`], {
    env: { ...process.env, TMPDIR: DIRECTORY },
    stdio: ['ignore', process.stderr, process.stderr],
    detached: true,
  });
  process.once('exit', () => workload.exitCode ?? process.kill(-workload.pid!, 'SIGINT'));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
  const ended = once(workload, 'exit').then(([code]) => {
    if (code === 0) return;
    process.stderr.write(`The workload has failed. The same command goes on after minute ${samples.length}.\n`);
    process.exit(1);
  });
  const begun = () =>
    readdirSync(DIRECTORY).find((name) => !before.has(name) && existsSync(join(DIRECTORY, name, 'steps')));
  while (begun() === undefined) await sleep(200);
  await sample(begun()!, minutes);
  await ended;
}

async function sample(cluster: string, minutes: number): Promise<void> {
  const { namenodes, datanodes, s3, conf } = readClusterDescription(join(DIRECTORY, cluster, 'cluster'));
  const pids = { namenode: namenodes[0]!.pid, datanode: datanodes[0]!.pid, 'S3 gateway': s3!.pid };
  const ofEach = (read: (pid: number) => number) =>
    Object.fromEntries(Object.entries(pids).map(([name, pid]) => [name, read(pid)]));
  const client = openClient(findClientConfig({ environment: process.env, confDirectory: conf }));
  const startMs = performance.now();
  for (let minute = 1; minute <= minutes; minute++) {
    const { medians, failedProbes } = await probeUntil(client, startMs + minute * 60_000);
    const metric = await readMetrics(namenodes[0]!.http);
    const figures = {
      'memory, MB': ofEach(anonymousMemoryMb),
      'file descriptors': ofEach(countOpenDescriptors),
      'journal, MB': { namenode: metric('rfs_journal_size_bytes') / 2 ** 20 },
      'median latency, ms': medians,
      'load average': { machine: loadavg()[0]! },
    };
    const kills = readFileSync(join(DIRECTORY, cluster, 'steps'), 'utf8').match(/^\S+ \w+ killed /gm)?.length ?? 0;
    samples.push({ cluster, kills, failedProbes, figures });
    appendFileSync(SAMPLES, `${JSON.stringify(samples.at(-1))}\n`);
    process.stderr.write(`minute ${samples.length} of ${options.minutes}\n`);
  }
  client.close();
}

/** Writes, reads and deletes one file after another. A probe may fail, because faults hit its replicas too. */
async function probeUntil(client: DfsClient, endMs: number) {
  const steps = {
    'write 64 KB': async () => {
      const out = await client.create(PROBE_PATH, { overwrite: true });
      await out.write(PROBE_BYTES);
      await out.close();
    },
    'read it': async () => (await client.open(PROBE_PATH)).read(0, Buffer.alloc(PROBE_BYTES.length)),
    'delete it': () => client.delete(PROBE_PATH, false),
  };
  const timed = Object.entries(steps).map(([name, step]) => ({ name, step, timesMs: [] as number[] }));
  let failedProbes = 0;
  do {
    try {
      for (const { step, timesMs } of timed) {
        const beforeMs = performance.now();
        await step();
        timesMs.push(performance.now() - beforeMs);
      }
    } catch (error) {
      process.stderr.write(`a probe has failed: ${(error as Error).message}\n`);
      failedProbes++;
    }
    await sleep(PROBE_PAUSE_MS);
  } while (performance.now() < endMs || timed.at(-1)!.timesMs.length === 0);
  return { medians: Object.fromEntries(timed.map(({ name, timesMs }) => [name, median(timesMs)])), failedProbes };
}

function report(): void {
  const panels = Object.entries(samples[0]!.figures).map(([unit, subjects]) => ({
    unit,
    lines: Object.keys(subjects).map((name) => ({ name, values: samples.map(({ figures }) => figures[unit]![name]!) })),
  }));
  const restarts = samples.flatMap(({ cluster }, at) => (at > 0 && cluster !== samples[at - 1]!.cluster ? [at] : []));
  if (options.chart !== undefined) writeFileSync(options.chart, renderLineChart(panels, 'minutes', restarts));
  const edges = [0, 1, 2, 3, 4].map((quarter) => Math.round((samples.length * quarter) / 4));
  const quarters = edges.slice(1).map((end, at) => [edges[at]!, end] as const);
  const rows = panels.flatMap(({ unit, lines }) =>
    lines.map((line) => [
      `${unit}: ${line.name}`,
      ...quarters.map((each) => median(line.values.slice(...each)).toFixed(1)),
    ]),
  );
  process.stdout.write(
    markdownTable([['median of minutes', ...quarters.map(([from, to]) => `${from + 1}-${to}`)], ...rows]),
  );
  const kills = [...restarts, samples.length].reduce((sum, end) => sum + samples[end - 1]!.kills, 0);
  const failed = samples.reduce((sum, { failedProbes }) => sum + failedProbes, 0);
  process.stdout.write(
    markdownTable([
      ['minutes', 'interruptions', 'daemons killed', 'failed probes'],
      [samples.length, restarts.length, kills, failed].map(String),
    ]),
  );
}
