// Three namenodes with RPC workers, under the load of the capacity benchmark, which checks every response. Needs Go, and root for a small disk.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { after, before, test } from 'node:test';
import { type CapacityGenerator, type CapacityResult, startCapacityGenerator } from '@rfs/bench/capacity';
import { Testbed } from '@rfs/bench/disks';
import {
  type ClusterDescription,
  fetchRaftMembers,
  killHard,
  ProcessCluster,
  requestProcessStop,
  runRfs,
  STABLE_LEADER_ARGS,
  until,
} from '../cluster/index.js';

type Namenode = ClusterDescription['namenodes'][number];

const WORKERS = 4;
const SMALL_DISK_BYTES = 128 << 20;
const SETTINGS = [
  `rfs.namenode.rpc.workers=${WORKERS}`,
  // The installed default. With that of `rfs up`, the datanodes of a hung worker are dead before the worker is replaced.
  'dfs.namenode.heartbeat.recheck-interval=300000',
  // A namenode that was away needs a state transfer.
  ...['retained.bytes=0', 'segment.bytes=64k', 'compaction.interval=500'].map((setting) => `rfs.journal.${setting}`),
];
const testbed = new Testbed();
const smallDisk = testbed.subdirectory('cluster/namenode3');
let cluster: ProcessCluster;
let generator: CapacityGenerator;

before(async () => {
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${SMALL_DISK_BYTES}`, 'none', smallDisk]);
  testbed.defer(() => execFileSync('umount', ['--lazy', smallDisk]));
  process.env.NODE_OPTIONS = `--import ${new URL('../cluster/failing-workers.fixture.js', import.meta.url)}`;
  process.env.FAULT_FILE = join(testbed.directory, 'fault-%p');
  cluster = await ProcessCluster.start(
    ...['--dir', testbed.subdirectory('cluster'), '--namenodes', '3', '--datanodes', '0', ...STABLE_LEADER_ARGS],
    ...SETTINGS.flatMap((setting) => ['-D', setting]),
  );
  const namenodes = cluster.description.namenodes.map(({ rpc }) => rpc);
  generator = await startCapacityGenerator(testbed, { namenodes, clients: 100, datanodes: 10 });
  await run('fill 2000');
});

after(() => assert.rejects(cluster.stop(), /a planted bug/).finally(testbed.close));

async function run(command: string): Promise<CapacityResult> {
  const result = await generator(command);
  assert.deepEqual({ wrong: result.wrong, failed: result.failed }, { wrong: { count: 0 }, failed: { count: 0 } });
  return result;
}

/** The sum of the series of a metric; NaN while the namenode does not respond. */
async function metric({ http }: Namenode, name: string): Promise<number> {
  const text = await fetch(`http://${http}/metrics`).then(
    (response) => response.text(),
    () => `${name} NaN`,
  );
  const series = text.split('\n').filter((line) => line.split(/[ {]/)[0] === name);
  return series.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

/** Waits until the group is whole, and returns a namenode in this state. */
async function namenodeIn(state: 'active' | 'standby'): Promise<Namenode> {
  let name: string | undefined;
  await until('the group is whole', async () => {
    const members = await fetchRaftMembers(cluster);
    name = members.find((member) => member.state === state)?.name;
    return name !== undefined && members.every((member) => member.state !== 'unreachable' && (member.lag ?? 0) < 1000);
  });
  return cluster.now().namenodes.find(({ id }) => id === name)!;
}

/** Runs the load during `fault`, and then until the workers of every namenode have served reads. */
async function underLoad(fault: () => Promise<void>): Promise<void> {
  let isDone = false;
  const load = async (): Promise<void> => {
    while (!isDone) await run('mix 2');
  };
  const recover = async (): Promise<void> => {
    await fault();
    for (const namenode of cluster.description.namenodes) {
      await until(`${namenode.id} has all workers`, async () => (await metric(namenode, 'rfs_workers')) === WORKERS);
      const served = await metric(namenode, 'rfs_worker_reads_total');
      await until(`its workers serve`, async () => (await metric(namenode, 'rfs_worker_reads_total')) > served + 100);
    }
  };
  await Promise.all([load(), recover().finally(() => (isDone = true))]);
  await run('verify');
}

async function loseWorker(namenode: Namenode, fault: 'dies' | 'hangs'): Promise<void> {
  const lost = await metric(namenode, 'rfs_workers_lost_total');
  writeFileSync(join(testbed.directory, 'next'), fault);
  renameSync(join(testbed.directory, 'next'), join(testbed.directory, `fault-${namenode.pid}`));
  await until('the worker is lost', async () => (await metric(namenode, 'rfs_workers_lost_total')) > lost);
}

test('a worker of the leader dies, and one of a standby', () =>
  underLoad(async () => {
    for (const state of ['active', 'standby'] as const) await loseWorker(await namenodeIn(state), 'dies');
  }));

test('a standby fetches the state of another namenode', () =>
  underLoad(async () => {
    // A pause would not do: the load stops with the standby, which then finds the missing entries in its socket.
    const { id, dir } = await namenodeIn('standby');
    const { code, err } = await runRfs(['haadmin', '-repair', id], { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(code, 0, err);
    await until(`${id} has a new state`, () => existsSync(join(dir, 'name', 'installed-state')));
  }));

test('the disk of a namenode is full', () =>
  underLoad(async () => {
    const filler = join(smallDisk, 'filler');
    assert.throws(() => writeFileSync(filler, Buffer.alloc(SMALL_DISK_BYTES)), { code: 'ENOSPC' });
    const other = cluster.description.namenodes[0]!;
    const reached = await metric(other, 'rfs_committed_index');
    await until('the others go on', async () => (await metric(other, 'rfs_committed_index')) > reached + 1000);
    rmSync(filler);
  }));

test('the leader is killed, and the next one is stopped', () =>
  underLoad(async () => {
    for (const end of [killHard, requestProcessStop]) {
      const { pid } = await namenodeIn('active');
      end(pid);
      await until('it is restarted', () => cluster.now().namenodes.every((namenode) => namenode.pid !== pid));
    }
  }));

test('a worker of the leader hangs', () => underLoad(async () => loseWorker(await namenodeIn('active'), 'hangs')));
