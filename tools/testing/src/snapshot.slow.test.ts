import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import {
  type ClusterDescription,
  dfsClientOf,
  fetchRaftMembers,
  killHard,
  ProcessCluster,
  type RaftMemberStatusJson,
  resumeProcess,
  runRfs,
  suspendProcess,
  until,
} from './cluster/index.js';

/** How often a namenode makes its state durable and cuts its journal. */
const CUT_MS = 500;

/** Settings with which a journal keeps almost no entries that are already in the states. */
const FORGETFUL = ['retained.bytes=0', 'segment.bytes=64k', `compaction.interval=${CUT_MS}`].flatMap((setting) => [
  '-D',
  `rfs.journal.${setting}`,
]);

/** The answers of a namenode that reaches no leader, to clients with and without a state id. */
const SENT_BACK: readonly string[] = ['StandbyException', 'ObserverRetryOnActiveException'];

class Group {
  readonly cluster: ProcessCluster;
  private client: DfsClient;
  private made = 0;

  constructor(cluster: ProcessCluster) {
    this.cluster = cluster;
    this.client = dfsClientOf(cluster, 'rfs');
  }

  /** From now on, changes are made by a client that knows only `rpc`, so it never waits for a namenode that hangs. */
  askOnly(rpc: string): void {
    this.client.close();
    this.client = dfsClientOf(this.cluster, rpc);
  }

  get conf(): string {
    return this.cluster.description.conf;
  }

  status(): Promise<readonly RaftMemberStatusJson[]> {
    return fetchRaftMembers(this.cluster);
  }

  /** Waits until all members vote and have almost caught up. */
  async whole(): Promise<readonly RaftMemberStatusJson[]> {
    let members: readonly RaftMemberStatusJson[] = [];
    await until('the group is whole', async () => {
      members = await this.status();
      return (
        members.length === 3 &&
        members.every(({ votes, lag, state }) => votes && (lag ?? 1) < 50 && state !== 'unreachable')
      );
    });
    return members;
  }

  node(state: string): ClusterDescription['namenodes'][number] {
    return this.cluster.now().namenodes.find((each) => each.state === state) as ClusterDescription['namenodes'][number];
  }

  async change(): Promise<void> {
    const from = this.made;
    this.made += 300;
    const paths = Array.from({ length: 300 }, (_, i) => `/some/${from + i}`);
    await Promise.all(paths.map((path) => this.make(path)));
  }

  /**
   * Tries again when the namenode refuses: on a busy machine the leader may lose its leadership for a moment, and this
   * client knows only one namenode.
   */
  private async make(path: string): Promise<void> {
    await until(`${path} is made`, async () => {
      try {
        return await this.client.mkdirs(path, 0o755, true);
      } catch (error) {
        if (error instanceof FailureError && SENT_BACK.includes(error.failure.code)) return false;
        throw error;
      }
    });
  }

  async firstIndexOf(name: string): Promise<number> {
    return (await this.status()).find((member) => member.name === name)?.firstIndex ?? 0;
  }

  /** Makes directories until entry 100 is cut from the journal of `name`. */
  async changeUntilCut(name: string): Promise<void> {
    await until('the journal is cut', async () => {
      await this.change();
      return (await this.firstIndexOf(name)) > 100;
    });
  }

  /** Asks only the namenode at `rpc`: everything that was acknowledged must be there. */
  async seenAt(rpc: string): Promise<void> {
    const { code, out, err } = await runRfs(['fs', '-fs', `hdfs://${rpc}`, '-count', '/some'], {
      HADOOP_CONF_DIR: this.conf,
    });
    assert.equal(code, 0, err);
    assert.equal(Number(out.trim().split(/\s+/)[0]), this.made + 1);
  }

  async stop(): Promise<void> {
    this.client.close();
    await this.cluster.stop();
  }
}

test('a namenode that was away too long, and one without its directory, fetch the state of another one', async () => {
  const group = new Group(await ProcessCluster.start('--namenodes', '3', '--datanodes', '1', ...FORGETFUL));
  try {
    const sleeper = group.node('standby');
    const active = group.node('active');
    group.askOnly(active.rpc);
    suspendProcess(sleeper.pid);
    await group.changeUntilCut(active.id);
    resumeProcess(sleeper.pid);
    await group.whole();
    const directory = join(sleeper.dir, 'name');
    assert.ok(existsSync(join(directory, 'installed-state')));
    assert.ok(!existsSync(join(directory, 'store')), 'the state before is gone');
    await group.seenAt(sleeper.rpc);

    // A restart uses the installed state.
    killHard(sleeper.pid);
    await until('it serves again', async () => {
      const { code } = await runRfs(['fs', '-fs', `hdfs://${sleeper.rpc}`, '-ls', '/'], {
        HADOOP_CONF_DIR: group.conf,
      });
      return code === 0;
    });
    await group.whole();
    await group.seenAt(sleeper.rpc);

    const ids = (await group.status()).map(({ id }) => id);
    rmSync(directory, { recursive: true });
    killHard(group.cluster.now().namenodes.find(({ id }) => id === sleeper.id)?.pid as number);
    await until('it comes back as another', async () => {
      const id = (await group.status()).find(({ name }) => name === sleeper.id)?.id;
      return id !== undefined && !ids.includes(id);
    });
    await group.whole();
    assert.ok(existsSync(join(directory, 'installed-state')));
    await group.seenAt(sleeper.rpc);
  } finally {
    await group.stop();
  }
});

test('with a journal node, entries that a missing namenode needs are not cut until it is back', async () => {
  const group = new Group(await ProcessCluster.start('--namenodes', '2+1', '--datanodes', '0', ...FORGETFUL));
  try {
    const sleeper = group.node('standby');
    const active = group.node('active');
    const journal = group.node('journal');
    group.askOnly(active.rpc);
    suspendProcess(sleeper.pid);
    const untilMs = performance.now() + 4 * CUT_MS;
    while (performance.now() < untilMs) await group.change();
    for (const { id } of [active, journal]) assert.equal(await group.firstIndexOf(id), 1);
    // The only namenode that is up to date is killed. The other one catches up from the journal node.
    killHard(active.pid);
    resumeProcess(sleeper.pid);
    await group.whole();
    group.askOnly('rfs');
    await group.changeUntilCut(sleeper.id);
    await group.changeUntilCut(journal.id);
  } finally {
    await group.stop();
  }
});
