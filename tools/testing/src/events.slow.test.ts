import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import type { DfsClient } from '@rfs/client/dfs';
import {
  dfsClientOf,
  fetchRaftMembers,
  killHard,
  ProcessCluster,
  RFS_PROGRAM_PATH,
  runRfs,
  until,
} from './cluster/index.js';
import { type ChangeEvent, type EventSourcedInode, EventSourcedNamespace } from './events/index.js';

const ROUNDS = 5;
const LANES = 6;

/** Writes files, moves them and deletes some of them, until it is stopped. */
class Load {
  changes = 0;
  private readonly client: DfsClient;
  private isRunning = true;
  private readonly ended: Promise<unknown>;

  constructor(client: DfsClient) {
    this.client = client;
    this.ended = Promise.all(Array.from({ length: LANES }, (_, lane) => this.run(lane)));
  }

  async stop(): Promise<void> {
    this.isRunning = false;
    await this.ended;
  }

  private async run(lane: number): Promise<void> {
    const { client } = this;
    for (let number = 0; this.isRunning; number++) {
      const directory = `/load/${lane}/${number % 7}`;
      const path = `${directory}/${number}`;
      const writer = await client.create(path, { createParent: true, overwrite: true });
      await writer.write(Buffer.from(`${lane} ${number}`));
      await writer.close();
      if (number % 2 === 1) await client.rename2(path, `${directory}/moved-${number % 10}`, { overwrite: true });
      if (number % 5 === 4) await client.rename(directory, `/load/${lane}/old-${number}`);
      if (number % 15 === 14) await client.delete(`/load/${lane}/old-${number - 5}`, true);
      this.changes++;
    }
  }
}

/** `rfs events --follow --json`, which is killed and started again. Its only memory is the last index. */
class Consumer {
  readonly tree = new EventSourcedNamespace();
  last = 0;
  private readonly conf: string;
  private child: ChildProcess | undefined;
  private failure: Error | undefined;

  constructor(conf: string) {
    this.conf = conf;
  }

  start(): void {
    const words = ['events', '--follow', '--json', '--from', String(this.last + 1)];
    const env = { ...process.env, HADOOP_CONF_DIR: this.conf };
    const child = spawn(process.execPath, [RFS_PROGRAM_PATH, ...words], { stdio: ['ignore', 'pipe', 'inherit'], env });
    this.child = child;
    let rest = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      this.take(lines.map((line) => JSON.parse(line) as ChangeEvent));
    });
  }

  async kill(): Promise<void> {
    const { child } = this;
    if (child === undefined) return;
    const ended = once(child, 'close');
    child.kill('SIGKILL');
    await ended;
  }

  async reaches(index: number): Promise<void> {
    await until(`event ${index} arrives`, () => this.failure !== undefined || this.last >= index);
    if (this.failure !== undefined) throw this.failure;
  }

  private take(events: readonly ChangeEvent[]): void {
    try {
      for (const event of events) {
        this.tree.apply(event);
        this.last = event.index;
      }
    } catch (error) {
      this.failure ??= error as Error;
    }
  }
}

/** The lines of `rfs fs -ls -R /`, in any order, with one space between the fields. */
function listing(node: EventSourcedInode, path = ''): string[] {
  return [...(node.children ?? [])].flatMap(([name, child]) => {
    const { children, owner, group, replication, length, modified } = child;
    const bits = Number.parseInt(child.mode, 8);
    const rights = Array.from('rwxrwxrwx', (letter, at) => ((bits >> (8 - at)) & 1 ? letter : '-')).join('');
    const date = new Date(modified - new Date(modified).getTimezoneOffset() * 60_000).toISOString();
    const when = `${date.slice(0, 10)} ${date.slice(11, 16)}`;
    const copies = children === undefined ? replication : '-';
    const own = `${children === undefined ? '-' : 'd'}${rights} ${copies} ${owner} ${group} ${length} ${when} ${path}/${name}`;
    return [own, ...listing(child, `${path}/${name}`)];
  });
}

test('a change stream subscriber reconstructs the whole namespace, however often it and the namenodes are killed', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '1');
  const { conf } = cluster.description;
  const client = dfsClientOf(cluster, 'rfs');
  const consumer = new Consumer(conf);
  try {
    const load = new Load(client);
    for (let round = 1; round <= ROUNDS; round++) {
      consumer.start();
      const seen = consumer.last;
      await until('changes and events go on', () => load.changes >= round * 40 && consumer.last > seen + 50);
      const leader = (await fetchRaftMembers(cluster)).find(({ state }) => state === 'active')?.name;
      const { pid } = cluster.now().namenodes.find(({ id }) => id === leader) ?? {};
      if (pid !== undefined) killHard(pid);
      if (round % 2 === 1) await until('events go on at another namenode', () => consumer.last > seen + 100);
      await consumer.kill();
    }
    await load.stop();
    consumer.start();
    const environment = { HADOOP_CONF_DIR: conf };
    const all = await runRfs(['events', '--json'], environment);
    const events = all.out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as ChangeEvent);
    await consumer.reaches(events.at(-1)?.index ?? 0);
    const again = new EventSourcedNamespace();
    for (const event of events) again.apply(event);
    const listed = await runRfs(['fs', '-ls', '-R', '/'], environment);
    const expected = listed.out
      .trimEnd()
      .split('\n')
      .map((line) => line.replace(/ +/g, ' '));
    assert.deepEqual(listing(consumer.tree.root).sort(), expected.sort());
    assert.deepEqual(listing(again.root), listing(consumer.tree.root));
  } finally {
    await consumer.kill();
    client.close();
    await cluster.stop();
  }
});
