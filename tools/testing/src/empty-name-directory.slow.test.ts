import assert from 'node:assert/strict';
import { cpSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  DaemonProcess,
  isProcessAlive,
  killHard,
  NamenodeProcess,
  ProcessCluster,
  requestProcessStop,
  runRfs,
  until,
} from './cluster/index.js';

/** The tests wait for a refusal, and not for the end of this time. */
const LONG_WAIT = ['-D', 'rfs.namenode.format.wait=60s'];

async function clusterOf(t: TestContext, ...words: string[]) {
  const cluster = await ProcessCluster.start('--no-restart', '--no-flight', ...words);
  const started: DaemonProcess[] = [];
  t.after(async () => {
    for (const daemon of started) await daemon.end('SIGKILL');
    await cluster.stop();
  });
  return { ...cluster.description, started };
}

async function kill({ pid }: { readonly pid: number }): Promise<void> {
  killHard(pid);
  await until('it has ended', () => !isProcessAlive(pid));
}

test('a single namenode whose directory is empty creates no file system while a datanode has one', async (t) => {
  const { namenodes, datanodes, started } = await clusterOf(t, '--datanodes', '1');
  const [namenode, datanode] = [namenodes[0]!, datanodes[0]!];
  const [name, movedPath] = [join(namenode.dir, 'name'), join(namenode.dir, 'aside')];
  const conf = ['--conf', join(namenode.dir, 'conf')];
  const refusal = async (...words: string[]) => (await runRfs(['namenode', ...conf, ...LONG_WAIT, ...words])).err;
  await kill(namenode);
  renameSync(name, movedPath);
  assert.match(await refusal(), /is empty, but the datanode at .* has an earlier file system/);

  await kill(datanode);
  assert.match(
    await refusal('-D', `dfs.datanode.data.dir=${datanode.dir}/data`),
    /but the data directory .* has an earlier/,
  );
  assert.match(await refusal('-D', 'dfs.namenode.support.allow.format=false'), /allow.format is false/);
  started.push(new DaemonProcess('datanode', ['--conf', join(datanode.dir, 'conf')]));
  assert.match(await refusal('--bootstrap'), /is empty, but the datanode at .* has an earlier file system/);
  assert.deepEqual(readdirSync(join(name, 'journal')), []);
});

test('a member with --bootstrap and an empty directory waits for the others, and joins their file system', async (t) => {
  const { namenodes, started } = await clusterOf(t, '--namenodes', '3', '--datanodes', '0');
  await Promise.all(namenodes.map(kill));
  const [lost, ...others] = namenodes.map(({ dir }) => ['--conf', join(dir, 'conf')]) as [string[], ...string[][]];
  rmSync(join(namenodes[0]!.dir, 'name'), { recursive: true });
  const settings = ['-D', 'rfs.namenode.format.needs-all-members=true', '-D', 'rfs.namenode.format.wait=1'];
  const empty = new NamenodeProcess([...lost, '--bootstrap', ...settings]);
  started.push(empty);
  await until('it listens', () => empty.log.includes('members of an existing file system'));
  for (const words of others) started.push(new NamenodeProcess(words));
  await until('it has joined', () => /"id":4,.*the group knows this node/.test(empty.log));
});

test('of three members that all have --bootstrap, only the first creates a file system', async (t) => {
  const { namenodes, started } = await clusterOf(t, '--namenodes', '3', '--datanodes', '0');
  await Promise.all(namenodes.map(kill));
  const start = ({ dir }: { readonly dir: string }, ...words: string[]): NamenodeProcess => {
    for (const name of ['journal', 'store']) rmSync(join(dir, 'name', name), { recursive: true });
    const namenode = new NamenodeProcess(['--conf', join(dir, 'conf'), '--bootstrap', ...words]);
    started.push(namenode);
    return namenode;
  };
  const first = start(namenodes[0]!, ...LONG_WAIT);
  await until('the first listens', () => first.log.includes('members of an existing file system'));
  const others = namenodes.slice(1).map((each) => start(each, '-D', 'rfs.namenode.format.wait=0'));
  await until('the others wait', () => others.every(({ log }) => log.includes('so this node waits for it')));
});

test("a member refuses a copy of another one's directory, and is not forced out of a running group", async (t) => {
  const { namenodes, started } = await clusterOf(t, '--namenodes', '3', '--datanodes', '0');
  const leader = namenodes.find(({ state }) => state === 'active')!;
  const [member, other] = namenodes.filter((each) => each !== leader) as [typeof leader, typeof leader];
  const conf = ['--conf', join(member.dir, 'conf')];
  const force = () => runRfs(['restore', ...conf, '--in-place']);
  await kill(member);
  assert.match((await force()).err, /the group is running, with its leader at/);

  await Promise.all([leader, other].map(kill));
  rmSync(join(member.dir, 'name'), { recursive: true });
  cpSync(join(leader.dir, 'name'), join(member.dir, 'name'), { recursive: true });
  assert.match((await runRfs(['namenode', ...conf])).err, new RegExp(`has the journal of the member ${leader.id} `));
  assert.match((await force()).out, new RegExp(`^${member.id} is now the only member`));
  const alone = new NamenodeProcess(conf);
  started.push(alone);
  await alone.rpc();
});

test('a namenode refuses the store of another cluster beside its journal', async (t) => {
  const [ours, other] = await Promise.all(
    [0, 1].map(async () => (await clusterOf(t, '--datanodes', '0')).namenodes[0]!),
  );
  for (const { pid } of [ours!, other!]) {
    requestProcessStop(pid);
    await until('it has ended', () => !isProcessAlive(pid));
  }
  cpSync(join(other!.dir, 'name', 'store'), join(ours!.dir, 'name', 'store'), { recursive: true });
  assert.match(
    (await runRfs(['namenode', '--conf', join(ours!.dir, 'conf')])).err,
    /does not belong to the journal beside it/,
  );
});
