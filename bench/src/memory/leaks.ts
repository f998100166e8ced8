import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { option, parseOptions } from '../options/index.js';
import {
  anonymousMemoryMb,
  RFS_PROGRAM_PATH,
  rfsUp,
  runProgram,
  SERVER_AND_LOAD_CORES,
  sleep,
  withScratchDirectory,
} from '../peers/index.js';
import { markdownTable } from '../report/index.js';
import { type Cluster, ROOT, runBatch, STRIPED } from './batch.js';
import type { MemoryUsage } from './probe.js';

/**
 * Do the daemons of a secure cluster with audit logs leak? Measures their memory after equal batches of work, and then compares the heap snapshots of all
 * their threads before and after one more batch. The snapshots come last, because they allocate native memory themselves.
 */
const { minutes, sessions } = parseOptions({ minutes: option.number(12), sessions: option.number(300) });
/** Time for the deletion of replicas, and for the expiry of idle connections and cached files. */
const SETTLE_MS = 20_000;
const SETTINGS = [
  'rfs.namenode.rpc.workers=2',
  // A heap snapshot blocks a namenode for many seconds, and must not cause an election.
  'rfs.raft.election-timeout=60s',
  // What is retained by design is given limits that the first batch reaches.
  'dfs.namenode.lease-hard-limit-sec=60',
  'rfs.journal.segment.bytes=256k',
  'rfs.journal.retained.bytes=512k',
  'rfs.events.retained.bytes=256k',
  'dfs.blockreport.intervalMsec=20000',
];
const USER = 'alice';
const COLUMNS = 8;
const MIB = 2 ** 20;

/** A thread's probe. Resolves with undefined if the thread has exited. */
type Probe = (snapshotPath?: string) => Promise<MemoryUsage | undefined>;
const probes = new Set<Probe>();

await withScratchDirectory('leaks', async (scratch) => {
  const socketPath = join(scratch, 'probe');
  acceptProbes(socketPath);
  process.env.RFS_PROBE_SOCKET = socketPath;
  process.env.RFS_NODE_FLAGS = `--expose-gc --require ${join(import.meta.dirname, 'probe.js')}`;
  const layout = ['--namenodes', '3', '--datanodes', '3', '--s3', '--no-restart', '--dir', join(scratch, 'cluster')];
  const audit = [1, 2, 3].map((n) => `rfs.audit.file.rfs.namenode${n}=${join(scratch, `audit${n}.log`)}`);
  const { description: cluster, stop } = await rfsUp(
    ['--secure', ...layout, ...[...SETTINGS, ...audit].flatMap((s) => ['-D', s])],
    SERVER_AND_LOAD_CORES,
  );
  try {
    process.env.HADOOP_CONF_DIR = cluster.conf;
    process.env.RFS_TLS_DIRECTORY = cluster.tls!.directory;
    const tokenFile = join(scratch, 'token');
    for (const command of [
      `fs -mkdir -p ${STRIPED}`,
      'ec -enablePolicy -policy XOR-2-1-1024k',
      `ec -setPolicy -policy XOR-2-1-1024k -path ${STRIPED}`,
      `dfsadmin -allowSnapshot ${ROOT}`,
      `fs -chown -R ${USER} ${ROOT}`,
      `token create ${USER} -o ${tokenFile}`,
    ])
      await rfs(command);
    const access: Cluster = {
      ...cluster,
      ca: readFileSync(cluster.tls!.ca),
      tokenFile,
      token: (await rfs(`token show ${tokenFile} --url`)).trim(),
      s3: { endpoint: cluster.s3!.endpoint, ...JSON.parse(await rfs(`s3 key create ${USER} --json`)) },
    };
    const daemons = Object.entries({
      leader: cluster.namenodes.find(({ state }) => state === 'active')!.pid,
      follower: cluster.namenodes.find(({ state }) => state !== 'active')!.pid,
      datanode: cluster.datanodes[0]!.pid,
      'S3 gateway': cluster.s3!.pid,
    });
    let batch = 0;
    const work = async (): Promise<void> => {
      await runBatch(access, ++batch, sessions);
      await sleep(SETTLE_MS);
    };
    await printUsage(daemons, work);
    await printObjectGrowth(daemons, join(scratch, 'heap'), work);
  } finally {
    await stop();
  }
});

function rfs(command: string): Promise<string> {
  return runProgram(process.execPath, [RFS_PROGRAM_PATH, ...command.split(' ')]);
}

type Daemons = readonly (readonly [name: string, pid: number])[];

/** Prints a table of evenly spaced batches. The figures of every batch go to standard error, as progress. */
async function printUsage(daemons: Daemons, work: () => Promise<void>): Promise<void> {
  const batches: Record<string, string>[] = [];
  while (process.uptime() < minutes * 60) {
    await work();
    // The first collection only schedules the release of buffers.
    await measureThreads();
    const threads = await measureThreads();
    const figures: Record<string, string> = {
      'MiB after minute': (process.uptime() / 60).toFixed(0),
      sessions: String((batches.length + 1) * sessions),
    };
    for (const [name, pid] of daemons) {
      const total = (field: keyof MemoryUsage): string =>
        (threads.reduce((sum, { usage }) => sum + (usage?.pid === pid ? usage[field] : 0), 0) / MIB).toFixed(1);
      figures[`${name}: heap`] = total('heapBytes');
      figures[`${name}: malloc, in use`] = total('mallocBytes');
      figures[`${name}: ... for buffers`] = total('bufferBytes');
      figures[`${name}: resident`] = anonymousMemoryMb(pid).toFixed(0);
    }
    batches.push(figures);
    process.stderr.write(`${JSON.stringify(figures)}\n`);
  }
  const shown = batches.filter((_, at) => (batches.length - 1 - at) % Math.ceil(batches.length / COLUMNS) === 0);
  const rows = Object.keys(batches[0]!).map((row) => [row, ...shown.map((figures) => figures[row]!)]);
  process.stdout.write(markdownTable(rows));
}

async function printObjectGrowth(daemons: Daemons, snapshotPath: string, work: () => Promise<void>): Promise<void> {
  const growths = new Map(daemons.map(([, pid]) => [pid, new Map<string, number>()]));
  const count = async (sign: 1 | -1): Promise<void> => {
    for (const { probe, usage } of await measureThreads()) {
      const growth = usage && growths.get(usage.pid);
      if (growth === undefined || (await probe(snapshotPath)) === undefined) continue;
      for (const name of objectClasses(snapshotPath)) growth.set(name, (growth.get(name) ?? 0) + sign);
    }
  };
  await count(-1);
  await work();
  await count(1);
  const rows = daemons.map(([name, pid]) => {
    const largest = [...growths.get(pid)!].sort(([, a], [, b]) => b - a).slice(0, 4);
    return [name, largest.map((each) => each.join(' ')).join(', ')];
  });
  process.stdout.write(markdownTable([['', `largest increases in objects after ${sessions} more sessions`], ...rows]));
}

/** The constructor or the type of each object in a heap snapshot, without V8's code and internal objects. */
function* objectClasses(path: string): Generator<string> {
  const { snapshot, nodes, strings } = JSON.parse(readFileSync(path, 'utf8'));
  for (let at = 0; at < nodes.length; at += snapshot.meta.node_fields.length) {
    const type: string = snapshot.meta.node_types[0][nodes[at]];
    if (type === 'object' || type === 'native') yield strings[nodes[at + 1]];
    else if (/string|closure|number|bigint/.test(type)) yield type;
  }
}

function measureThreads(): Promise<{ probe: Probe; usage: MemoryUsage | undefined }[]> {
  return Promise.all([...probes].map(async (probe) => ({ probe, usage: await probe() })));
}

function acceptProbes(socketPath: string): void {
  const server = createServer((socket) => {
    const responses = createInterface({ input: socket })[Symbol.asyncIterator]();
    const probe: Probe = async (snapshotPath = '') => {
      socket.write(`${snapshotPath}\n`);
      const { value } = await responses.next();
      return value && JSON.parse(value);
    };
    probes.add(probe);
    socket.on('end', () => probes.delete(probe));
  });
  server.listen(socketPath).unref();
}
