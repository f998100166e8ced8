import { mkdtempSync, rmSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { type LoadMeasurement, RpcLoadGenerator, type RpcWorkload } from '../load/index.js';
import { createBenchDirectory, FileTree } from '../operations/index.js';
import {
  cpuMs,
  LOAD_GENERATOR_CORE,
  pinToCores,
  pinToLoadCore,
  SERVER_CORE,
  sleep,
  startRfsQuorum,
} from '../peers/index.js';
import { markdownTable, median } from '../report/index.js';

/**
 * What do readers of events cost the leader? There are three namenodes. Creates directories in slices, in turns without
 * readers, with readers at a standby, which is where `rfs events` reads, and with readers at the leader. They follow all
 * events, and every reader must get every event.
 *
 * By default as many directories are created as possible, and the leader has the core for the servers to itself. With
 * `--rate`, so many are created each second, and all processes share both cores. Then the question is whether the leader
 * keeps up, and how long a change takes.
 */
const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '120000' },
    readers: { type: 'string', default: '10' },
    slices: { type: 'string', default: '24' },
    rate: { type: 'string', default: '0' },
  },
});
const readers = Number(values.readers);
const slices = Number(values.slices);
const rate = Number(values.rate);
/** With `--rate`, this many calls are sent at once. */
const BATCHES_PER_SECOND = 100;
const USER = userInfo().username;
const NEWLINE = 0x0a;
/** The lines of an event: its id, its data, and an empty line. */
const LINES_PER_EVENT = 3;

interface Cost {
  /** The CPU time of the leader for one change, in microseconds. */
  readonly us: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** Follows all events from now on, and counts them. */
class Reader {
  private readonly response: IncomingMessage;
  /** The answer begins with three lines. */
  private lines = -3;
  private wanted = Number.POSITIVE_INFINITY;
  private done: () => void = () => undefined;

  private constructor(response: IncomingMessage) {
    this.response = response;
    response.on('data', (piece: Buffer) => {
      for (let at = piece.indexOf(NEWLINE); at >= 0; at = piece.indexOf(NEWLINE, at + 1)) this.lines++;
      if (this.lines >= this.wanted) this.done();
    });
  }

  static open(http: string): Promise<Reader> {
    return new Promise((resolve, reject) => {
      const request = get(`http://${http}/events?from=now&user.name=${USER}`, (response) =>
        resolve(new Reader(response)),
      );
      request.on('error', reject);
    });
  }

  /** Resolves when so many events have arrived, and disconnects. */
  async takes(count: number): Promise<void> {
    this.wanted = count * LINES_PER_EVENT;
    if (this.lines < this.wanted) {
      await new Promise<void>((resolve) => {
        this.done = resolve;
      });
    }
    this.response.removeAllListeners('data').on('error', () => undefined);
    this.response.destroy();
  }
}

/** Makes the calls in small batches, `rate` calls a second. If the server does not keep up, it takes longer. */
async function runPaced(load: RpcLoadGenerator, work: RpcWorkload): Promise<Omit<Cost, 'us'>> {
  const size = Math.ceil(rate / BATCHES_PER_SECOND);
  const batches: LoadMeasurement[] = [];
  const startMs = performance.now();
  for (let from = 0; from < work.count; from += size) {
    await sleep(startMs + (from / rate) * 1000 - performance.now());
    batches.push(await load.run(sliceOf(work, from, Math.min(size, work.count - from))));
  }
  await sleep(startMs + (work.count / rate) * 1000 - performance.now());
  return {
    perSecond: work.count / ((performance.now() - startMs) / 1000),
    p50Ms: middle(batches, 'p50Ms'),
    p99Ms: middle(batches, 'p99Ms'),
  };
}

function sliceOf({ make, check }: RpcWorkload, from: number, count: number): RpcWorkload {
  return {
    count,
    make: (index) => make(from + index),
    check: (reader, end, index) => check(reader, end, from + index),
  };
}

if (rate === 0) pinToLoadCore();
const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-events-'));
const group = await startRfsQuorum(directory);
try {
  const { active, others } = group;
  if (rate === 0) {
    pinToCores(active.pid, SERVER_CORE);
    for (const { pid } of others) pinToCores(pid, LOAD_GENERATOR_CORE);
  }
  const places: readonly (readonly [string, string | undefined])[] = [
    ['none', undefined],
    [`${readers} at a standby`, others[0]?.http],
    [`${readers} at the leader`, active.http],
  ];
  await createBenchDirectory(active.rpc, USER);
  const load = await RpcLoadGenerator.open(active.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  const tree = new FileTree(Number(values.count), 1);
  await tree.prepare(load);
  const { measured, warmUp } = tree.operations().get('mkdirs') as {
    readonly measured: RpcWorkload;
    readonly warmUp: RpcWorkload;
  };
  await load.run(warmUp);
  const size = Math.floor(measured.count / slices);
  const costs = places.map((): Cost[] => []);
  for (let slice = 0; slice < slices; slice++) {
    const part = sliceOf(measured, slice * size, size);
    const http = places[slice % places.length]?.[1];
    const following =
      http === undefined ? [] : await Promise.all(Array.from({ length: readers }, () => Reader.open(http)));
    const beforeMs = cpuMs(active.pid);
    const { perSecond, p50Ms, p99Ms } = await (rate === 0 ? load.run(part) : runPaced(load, part));
    await Promise.all(following.map((reader) => reader.takes(size)));
    const us = ((cpuMs(active.pid) - beforeMs) * 1000) / size;
    costs[slice % places.length]?.push({ us, perSecond, p50Ms, p99Ms });
  }
  load.close();
  const rows = places.map(([who], at) => {
    const seen = costs[at] as Cost[];
    const latency = (['p50Ms', 'p99Ms'] as const).map((name) => middle(seen, name).toFixed(1));
    return [who, String(Math.round(middle(seen, 'perSecond'))), ...latency, middle(seen, 'us').toFixed(1)];
  });
  process.stdout.write(markdownTable([['readers', 'changes/s', 'p50 ms', 'p99 ms', "the leader's cpu us"], ...rows]));
} finally {
  await group.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
}

function middle<Name extends string>(costs: readonly Readonly<Record<Name, number>>[], what: Name): number {
  return median(costs.map((cost) => cost[what]));
}
