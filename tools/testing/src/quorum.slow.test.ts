import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { orThrow } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import { raftGroupProtocol } from '@rfs/namenode/consensus/peers';
import { callAsync } from '@rfs/protocol/rpc';
import {
  type ClusterDescription,
  dfsClientOf,
  fetchRaftMembers,
  killHard,
  ProcessCluster,
  type RaftMemberStatusJson,
  requestProcessStop,
  resumeProcess,
  rpcClientOf,
  runRfs,
  STABLE_LEADER_ARGS,
  suspendProcess,
  until,
} from './cluster/index.js';
import { diffStoreAgainstLog } from './crash-images/store-rows.js';

/**
 * The limit for one change, also on a busy machine: while there is no leader, changes must be held, not refused, and
 * they must not wait forever. The benchmarks measure how long they really take.
 */
const LONGEST_MS = 30_000;

/** Makes one directory after another until it is stopped. Remembers the longest time that one took. */
class Load {
  readonly client: DfsClient;
  readonly made: string[] = [];
  longestMs = 0;
  private isRunning = true;
  private readonly ended: Promise<void>;

  constructor(cluster: ProcessCluster) {
    this.client = dfsClientOf(cluster, 'rfs');
    this.ended = this.run();
    // `check` reports an error of the run. When a test has already failed, nothing does, and the error must not end the
    // process.
    this.ended.catch(() => undefined);
  }

  /** Checks that every acknowledged change is there. */
  async check(): Promise<void> {
    this.isRunning = false;
    await this.ended;
    const present = new Set<string>();
    for await (const { path } of this.client.list('/load')) present.add(path);
    assert.deepEqual(
      this.made.filter((path) => !present.has(path)),
      [],
    );
  }

  /** Resolves when some more changes have been acknowledged. */
  async awaitProgress(): Promise<void> {
    const from = this.made.length;
    await until('changes go on', () => this.made.length >= from + 10);
  }

  private async run(): Promise<void> {
    while (this.isRunning) {
      const path = `/load/${this.made.length}`;
      const startedMs = performance.now();
      await this.client.mkdirs(path, 0o755, true);
      this.longestMs = Math.max(this.longestMs, performance.now() - startedMs);
      this.made.push(path);
    }
  }
}

/** Waits until all members vote and have caught up, and one is the leader. */
async function whole(cluster: ProcessCluster, count: number): Promise<readonly RaftMemberStatusJson[]> {
  let members: readonly RaftMemberStatusJson[] = [];
  await until('the group is whole', async () => {
    members = await fetchRaftMembers(cluster);
    const healthy = members.filter(({ votes, lag, state }) => votes && (lag ?? 1) < 100 && state !== 'unreachable');
    return healthy.length === count && members.length === count && members.some(({ state }) => state === 'active');
  });
  return members;
}

type Namenode = ClusterDescription['namenodes'][number];

/** The current leader. */
async function activeOf(cluster: ProcessCluster): Promise<Namenode> {
  const { namenodes } = cluster.now();
  let name: string | undefined;
  await until('somebody leads', async () => {
    name = (await fetchRaftMembers(cluster)).find(({ state }) => state === 'active')?.name;
    return name !== undefined;
  });
  return namenodes.find(({ id }) => id === name) as Namenode;
}

test('three namenodes: changes continue when the leader is killed, hangs, or transfers leadership', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '0');
  const load = new Load(cluster);
  try {
    assert.deepEqual(cluster.description.namenodes.map(({ state }) => state).sort(), ['active', 'standby', 'standby']);
    await load.awaitProgress();
    const killed = await activeOf(cluster);
    killHard(killed.pid);
    await load.awaitProgress();
    assert.ok(load.longestMs < LONGEST_MS, `a change took ${load.longestMs} ms`);
    assert.notEqual((await activeOf(cluster)).id, killed.id);
    await whole(cluster, 3);

    load.longestMs = 0;
    const hanging = await activeOf(cluster);
    suspendProcess(hanging.pid);
    // The client may be connected to the leader that hangs.
    await load.awaitProgress();
    assert.ok(load.longestMs < LONGEST_MS, `a change took ${load.longestMs} ms`);
    await until('another one leads', async () => (await activeOf(cluster)).id !== hanging.id);
    resumeProcess(hanging.pid);
    await load.awaitProgress();
    await whole(cluster, 3);

    const before = (await activeOf(cluster)).id;
    load.longestMs = 0;
    const { code, err } = await runRfs(['haadmin', '-transfer'], { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(code, 0, err);
    await load.awaitProgress();
    assert.notEqual((await activeOf(cluster)).id, before);
    await load.check();
  } finally {
    load.client.close();
    await cluster.stop();
  }
});

test('a leader does not hand over to a namenode in its startup safe mode', async () => {
  const settings = ['-D', 'dfs.namenode.safemode.threshold-pct=1', ...STABLE_LEADER_ARGS];
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '1', ...settings);
  const env = { HADOOP_CONF_DIR: cluster.description.conf };
  const [datanode] = cluster.description.datanodes;
  const leader = await activeOf(cluster);
  const client = rpcClientOf(cluster, leader.rpc, undefined, raftGroupProtocol);
  try {
    assert.equal((await runRfs(['fs', '-put', import.meta.filename, '/file'], env)).code, 0);
    // Among followers with equal logs, the first one would be chosen.
    const [starting, ready] = cluster.description.namenodes.filter(({ id }) => id !== leader.id);
    const isReporting = async (): Promise<boolean> => {
      const { members } = orThrow(await callAsync(client, raftGroupProtocol, 'describe', {}));
      return members.some(({ member, integrity }) => member.name === starting!.id && integrity !== undefined);
    };
    for (const { pid } of [datanode!, starting!]) suspendProcess(pid);
    await until('the last report has expired', async () => !(await isReporting()));
    killHard(starting!.pid);
    await until('the new process has reported', isReporting);
    await whole(cluster, 3);
    assert.equal((await runRfs(['haadmin', '-transfer'], env)).code, 0);
    assert.equal((await activeOf(cluster)).id, ready!.id);
  } finally {
    client.close();
    resumeProcess(datanode!.pid);
    await cluster.stop();
  }
});

test('three namenodes are restarted one after another, and no client notices', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '0');
  const load = new Load(cluster);
  try {
    for (const { id } of cluster.description.namenodes) {
      const pidOf = (): number => cluster.now().namenodes.find((each) => each.id === id)?.pid as number;
      const before = pidOf();
      requestProcessStop(before);
      await until(`${id} is back`, () => pidOf() !== before && pidOf() !== 0);
      await whole(cluster, 3);
      await load.awaitProgress();
    }
    assert.ok(load.longestMs < LONGEST_MS, `a change took ${load.longestMs} ms`);
    await load.check();
  } finally {
    load.client.close();
    await cluster.stop();
  }
});

test('two namenodes and a journal node: one namenode loses its disk and comes back as a new member', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '2+1', '--datanodes', '0');
  const load = new Load(cluster);
  try {
    await load.awaitProgress();
    const ids = (await whole(cluster, 3)).map(({ id }) => id);
    const lost = await activeOf(cluster);
    rmSync(join(lost.dir, 'name'), { recursive: true });
    killHard(lost.pid);
    await load.awaitProgress();
    assert.ok(load.longestMs < LONGEST_MS, `a change took ${load.longestMs} ms`);
    const members = await whole(cluster, 3);
    assert.ok(!ids.includes(members.find(({ name }) => name === lost.id)?.id as number), 'it has a new Raft id');

    const journal = cluster.now().namenodes.find(({ state }) => state === 'journal');
    killHard(journal?.pid as number);
    await load.awaitProgress();
    await whole(cluster, 3);
    await load.check();
  } finally {
    load.client.close();
    await cluster.stop();
  }
});

/** One task of a job: it writes a file in a directory of its own, moves it to the output, and deletes the directory. */
async function task(client: DfsClient, name: string): Promise<void> {
  const out = await client.create(`/job/work/${name}/part`);
  await out.write(Buffer.from(name));
  await out.close();
  assert.ok(await client.rename(`/job/work/${name}/part`, `/job/out/${name}`));
  assert.ok(await client.delete(`/job/work/${name}`, true));
}

test('followers lead in turn under load, and have the rows that a replay of the log gives', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-rows-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const settings = ['--dir', directory];
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '1', ...settings);
  const client = dfsClientOf(cluster, 'rfs');
  const names: string[] = [];
  const wave = (): Promise<unknown> => {
    const some = Array.from({ length: 40 }, (_, at) => `t${names.length + at}`);
    names.push(...some);
    return Promise.all(some.map((name) => task(client, name)));
  };
  try {
    await client.mkdirs('/job/out');
    for (let kills = 0; kills < 2; kills++) {
      const leader = await activeOf(cluster);
      await wave();
      const running = wave();
      killHard(leader.pid);
      await running;
      await whole(cluster, 3);
    }
    for (const name of names) {
      const { blocks } = await client.blockLocations(`/job/out/${name}`, 0, 1);
      assert.deepEqual([blocks[0]?.b.numBytes, blocks[0]?.locs.length], [name.length, 1], name);
    }
    assert.equal((await client.getContentSummary('/job')).fileCount, names.length);
  } finally {
    client.close();
    await cluster.stop();
  }
  for (const { dir } of cluster.description.namenodes)
    assert.equal(await diffStoreAgainstLog(join(dir, 'name'), []), undefined);
});
