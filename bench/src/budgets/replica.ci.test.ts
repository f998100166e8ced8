import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { type BenchmarkedSystem, SERVER_AND_LOAD_CORES, withAllSystemsRunning } from '../peers/index.js';
import { median } from '../report/index.js';
import { checkBudget, type Tally } from './budgets.js';

/** One datanode forwards each block, and one only receives it. The counts are the sums of both. */
const REPLICAS = 2;
const FILES = 25;
const DATA = Buffer.alloc(4096, 'rfs');
const skip = process.getuid?.() !== 0 && 'strace needs root to attach to the datanodes';

const COUNTS = [
  ['file', 'system calls on files'],
  ['socket', 'system calls on sockets'],
  ['job', 'jobs of the thread pool'],
  ['message', 'messages between threads'],
  ['wake-up', 'wake-ups between threads'],
] as const;

for (const [block, settings] of [
  ['a small block', {}],
  ['a small block with tokens', { 'dfs.block.access.token.enable': 'true' }],
] as const) {
  test(`datanodes stay within their budgets for ${block}, of 4 KB with two replicas`, { skip }, async (t) => {
    const blocks = await traceCluster(settings);
    for (const [kind, count] of COUNTS) await checkBudget(t, `${count} for ${block}`, medianTally(blocks, kind), 1);
  });
}

/** Starts a cluster with additional settings, and returns what its datanodes have done for each block. */
async function traceCluster(settings: Readonly<Record<string, string>>): Promise<Event[][]> {
  process.env.RFS_NODE_FLAGS = `--require ${join(import.meta.dirname, 'thread-probe.js')}`;
  const properties = {
    'dfs.replication': String(REPLICAS),
    'rfs.datanode.workers': '1',
    // On a busy machine, each block would otherwise have a heartbeat and a report of a slow write.
    'dfs.heartbeat.interval': '600',
    'dfs.datanode.slow.io.warning.threshold.ms': '600000',
    ...settings,
  };
  const options = { peers: ['rfs'], datanodes: REPLICAS, properties, cores: SERVER_AND_LOAD_CORES };
  const blocks = await withAllSystemsRunning(options, ([cluster]) => traceWrites(cluster!));
  assert.equal(blocks.length, FILES);
  return blocks;
}

interface Event {
  readonly kind: string;
  readonly name: string;
}

/** How often each event of a kind occurs for the median block. So occasional work, such as a scan, does not count. */
function medianTally(blocks: readonly Event[][], kind: string): Tally {
  const names = blocks.map((events) => events.filter((event) => event.kind === kind).map(({ name }) => name));
  const medianOf = (name: string): number => median(names.map((all) => all.filter((each) => each === name).length));
  return new Map(names.flat().map((name) => [name, medianOf(name)]));
}

/** Writes files one after another, so that nothing is batched, and returns what the datanodes have done for each block. */
async function traceWrites({ conf, rpc, datanodePids }: BenchmarkedSystem): Promise<Event[][]> {
  const client = openClient(findClientConfig({ environment: {}, confDirectory: conf }), { authority: rpc });
  const lines = await strace(datanodePids, async () => {
    for (let file = 0; file < FILES; file++) {
      const stream = await client.create(`/file-${file}`);
      await stream.write(DATA);
      await stream.close();
    }
  }).finally(() => client.close());
  const blocks: Event[][] = [];
  let newestId = 0;
  for (const line of lines) {
    const id = Number(/\/blk_(\d+)/.exec(line)?.[1] ?? 0);
    if (id > newestId) blocks.push([]);
    newestId = Math.max(newestId, id);
    const event = eventOf(line, rpc);
    if (event !== undefined) blocks.at(-1)?.push(event);
  }
  return blocks;
}

/** The system calls on files and sockets that all threads of the processes make during `work`, one in each line. */
async function strace(pids: readonly number[], work: () => Promise<void>): Promise<string[]> {
  const args = ['-f', '-yy', '-s', '64', '-e', 'trace=%file,%desc,%network', '-p', pids.join(',')];
  const child = spawn('strace', args, { stdio: ['ignore', 'ignore', 'pipe'] });
  const lines: string[] = [];
  const closed = once(child, 'close');
  try {
    await new Promise<void>((resolve, reject) => {
      let attached = 0;
      createInterface(child.stderr).on('line', (line) => {
        lines.push(line);
        if (/Process \d+ attached with/.test(line) && ++attached === pids.length) resolve();
      });
      closed.then(() => reject(new Error(`strace could not attach: ${lines.join('\n')}`)), reject);
    });
    await work();
  } finally {
    child.kill();
    await closed;
  }
  return lines;
}

/** The event in a line of strace, unless its frequency depends on timing. */
function eventOf(line: string, namenode: string): Event | undefined {
  const [, call, args = ''] = /^\[pid +\d+\] (\w+)\((.*)/.exec(line) ?? [];
  if (call === undefined) return undefined;
  const [, kind, name = ''] = /^\d+<\/dev\/null.*?, "([\w-]+):([\w.]+)"/.exec(args) ?? [];
  if (kind !== undefined) return { kind, name };
  const isSocket = call === 'socket' || /^\d+<TCP/.test(args);
  // The event loop, the allocator, and the division of the received bytes.
  if (/^(epoll_|mmap)/.test(call) || /^\d+<anon_inode/.test(args) || (isSocket && /^(read|recvfrom)$/.test(call)))
    return undefined;
  // Reports and digests are batched, and the workers' watchdog is periodic.
  if (args.includes(`->${namenode}]`) || /rfs-digests|schedstat/.test(args)) return undefined;
  return { kind: isSocket ? 'socket' : 'file', name: call };
}
