import { randomFillSync } from 'node:crypto';
import { userInfo } from 'node:os';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { seededRandom, systemClock } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import { type BenchmarkedSystem, measureEachSystem, SERVER_AND_LOAD_CORES, sleep } from '../peers/index.js';
import { ratioTable } from '../report/index.js';

/**
 * Three datanodes have a file, and a fourth must get a copy of each block. How long does that take, from setReplication
 * on, when all holders are well and when one is slow? The slow one's process is stopped for most of the time.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    blocks: { type: 'string', default: '9' },
    megabytes: { type: 'string', default: '64' },
    /** How long the slow holder is stopped, before it runs for 4 ms again. */
    'stopped-ms': { type: 'string', default: '196' },
  },
});
const BLOCKS = Number(values.blocks);
const BLOCK = randomFillSync(Buffer.allocUnsafeSlow(Number(values.megabytes) * 1024 * 1024));
const RUNS_MS = 4;
const STOPPED_MS = Number(values['stopped-ms']);
const POLL_MS = 50;
const TIMEOUT_MS = 90_000;

const results = await measureEachSystem(
  {
    peers: values.peers.split(','),
    datanodes: 4,
    cores: SERVER_AND_LOAD_CORES,
    properties: {
      'dfs.replication': '3',
      'dfs.heartbeat.interval': '1',
      'dfs.namenode.redundancy.interval.seconds': '1',
      'dfs.namenode.redundancy.considerLoad': 'false',
      'dfs.namenode.replication.work.multiplier.per.iteration': '100',
      'dfs.namenode.replication.max-streams': '20',
      'dfs.namenode.replication.max-streams-hard-limit': '40',
    },
  },
  measurePeer,
);
process.stdout.write(ratioTable(`${BLOCKS} copies of ${values.megabytes} MB`, results));

async function measurePeer(peer: BenchmarkedSystem): Promise<Map<string, number>> {
  const client = new DfsClient({
    authority: peer.rpc,
    config: loadConfig(clientOptions, {}),
    user: userInfo().username,
    clock: systemClock,
    random: seededRandom(1),
  });
  const favoredNodes = peer.datanodeAddresses!.slice(0, 3);
  const figures = new Map<string, number>();
  for (const name of ['no slow holder', 'one slow holder']) {
    const path = `/${name}`;
    const output = await client.create(path, { favoredNodes, blockSizeBytes: BLOCK.length, replication: 3 });
    for (let i = 0; i < BLOCKS; i++) await output.write(BLOCK);
    await output.close();
    await timesUntil(client, path, 3);
    const copying = client.setReplication(path, 4).then(() => timesUntil(client, path, 4));
    if (name === 'one slow holder') await slowDown(peer.datanodePids[0] as number, copying);
    const timesMs = await copying;
    figures.set(`${name}: a copy on average, ms`, timesMs.reduce((sum, ms) => sum + ms) / BLOCKS);
    figures.set(`${name}: the last copy, ms`, timesMs.at(-1) as number);
  }
  client.close();
  return figures;
}

/** How long it takes until each block has this many replicas, in ascending order. */
async function timesUntil(client: DfsClient, path: string, replicas: number): Promise<number[]> {
  const startMs = performance.now();
  const timesMs: number[] = [];
  while (timesMs.length < BLOCKS) {
    await sleep(POLL_MS);
    const { blocks } = await client.blockLocations(path, 0, BLOCKS * BLOCK.length);
    const tookMs = performance.now() - startMs;
    if (tookMs > TIMEOUT_MS) throw new Error(`only ${timesMs.length} blocks of ${path} have ${replicas} replicas`);
    while (timesMs.length < blocks.filter(({ locs }) => locs.length >= replicas).length) timesMs.push(tookMs);
  }
  return timesMs;
}

async function slowDown(pid: number, until: Promise<unknown>): Promise<void> {
  let isOver = false;
  void Promise.allSettled([until]).then(() => {
    isOver = true;
  });
  while (!isOver) {
    process.kill(pid, 'SIGSTOP');
    await sleep(STOPPED_MS);
    process.kill(pid, 'SIGCONT');
    await sleep(RUNS_MS);
  }
}
