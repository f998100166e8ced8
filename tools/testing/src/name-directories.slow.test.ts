import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fetchRaftMembers, killHard, NamenodeProcess, ProcessCluster, runRfs, until } from './cluster/index.js';
import { AcknowledgedLoad, CrashTolerantNamenodeClient } from './load/index.js';

/** With these, checkpoints are frequent, and a journal keeps almost nothing that the stores have. */
const FORGETFUL = [
  ...['retained.bytes=0', 'segment.bytes=64k', 'compaction.interval=100'].map((setting) => `rfs.journal.${setting}`),
  'dfs.namenode.checkpoint.txns=200',
].flatMap((setting) => ['-D', setting]);

const segmentsIn = (directory: string): string[] => readdirSync(join(directory, 'journal')).sort();
const isCompacted = (directory: string): boolean => !/^edits-0+1-/.test(segmentsIn(directory)[0] as string);
const lose = (path: string): void => rmSync(path, { recursive: true, maxRetries: 10 });

/** A single namenode with two name directories. */
function twoDirectories(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'rfs-names-'));
  const [first, second] = [join(root, 'first'), join(root, 'second')];
  const wordsFor = (directories: readonly string[]) => [
    ...['--name-dir', directories.join(), '--rpc-address', '127.0.0.1:0', '--http-address', '127.0.0.1:0'],
    ...FORGETFUL,
  ];
  const started: NamenodeProcess[] = [];
  t.after(async () => {
    for (const namenode of started) await namenode.end('SIGKILL');
    lose(root);
  });
  const start = (directories: readonly string[], ...more: string[]): NamenodeProcess => {
    const namenode = new NamenodeProcess([...wordsFor(directories), ...more]);
    started.push(namenode);
    return namenode;
  };
  const loads: AcknowledgedLoad[] = [];
  /** Checks that all earlier changes are there, and kills the namenode in the middle of new ones. */
  const run = async (isDone: () => boolean = () => true, directories = [first, second]): Promise<void> => {
    const namenode = start(directories);
    const rpc = await namenode.rpc();
    // Unlike a real client, the caller does not repeat a call that meets the safe mode of the start.
    const isSafe = async () =>
      (await runRfs(['dfsadmin', '-fs', `hdfs://${rpc}`, '-safemode', 'get'])).out.includes('ON');
    await until('the namenode has left safe mode', async () => !(await isSafe()));
    const caller = new CrashTolerantNamenodeClient(rpc);
    for (const load of loads) assert.deepEqual(await load.missing(caller), []);
    const load = new AcknowledgedLoad(caller, `/load${loads.length}`);
    loads.push(load);
    const working = load.run();
    await until('enough is acknowledged', () => load.acknowledged >= 50 && isDone());
    await namenode.end('SIGKILL');
    load.stop();
    await working;
    caller.close();
  };
  const refusal = async (directories: readonly string[], ...more: string[]) =>
    (await runRfs(['namenode', ...wordsFor(directories), ...more])).err;
  return { root, first, second, run, start, refusal };
}

test('either name directory can be lost or damaged: no acknowledged change is missing, and it is filled again', async (t) => {
  const { root, first, second, run } = twoDirectories(t);
  await run(() => isCompacted(first));
  const secret = readFileSync(join(first, 'cluster-secret'), 'utf8');
  for (const directory of [first, second, first]) {
    lose(directory);
    await run();
  }
  assert.equal(readFileSync(join(first, 'cluster-secret'), 'utf8'), secret);

  const old = join(root, 'old');
  cpSync(first, old, { recursive: true });
  writeFileSync(join(first, 'journal', segmentsIn(first)[0] as string), 'damaged'.repeat(1000));
  lose(join(first, 'store'));
  await run();
  await run(undefined, [old, second]);
  await run(undefined, [old]);
});

test('a namenode goes on when its second directory fails, and never starts from that one alone', async (t) => {
  const { root, first, second, run, refusal } = twoDirectories(t);
  let isBroken = false;
  await run(() => {
    // The next checkpoint cannot be moved into its place.
    if (!isBroken) lose(join(second, 'store'));
    isBroken = true;
    return existsSync(join(second, 'out-of-date')) && segmentsIn(first).at(-1) !== segmentsIn(second).at(-1);
  });
  assert.match(await refusal([join(root, 'new'), second]), /second has missed changes/);
  assert.match(await refusal([second]), /second has missed changes/);
  await run();
  await run(undefined, [second]);
});

test('dfs.namenode.edits.dir is a name directory, and the namenode stops when one that is required fails', async (t) => {
  const { first, second, run, start, refusal } = twoDirectories(t);
  await run(undefined, [first]);
  const required = ['-D', `dfs.namenode.edits.dir.required=${second}`];
  assert.match(await refusal([first], ...required), /second, which is not a working name directory/);
  const namenode = start([first], ...required, '-D', `dfs.namenode.edits.dir=${second}`);
  await namenode.rpc();
  renameSync(second, `${second}-unmounted`);
  await namenode.ended;
  assert.match(namenode.log, /second, which is not a working name directory/);
  await run(undefined, [`${second}-unmounted`]);
});

test('directories of another namenode, and those of Apache HDFS, are refused and left as they are', async (t) => {
  const ours = twoDirectories(t);
  const other = twoDirectories(t);
  await ours.run();
  await other.run();
  assert.match(await ours.refusal([ours.first, other.second]), /belong to different namenodes or file systems/);
  await other.run(undefined, [other.second]);
  const apache = join(ours.root, 'apache');
  mkdirSync(join(apache, 'current'), { recursive: true });
  writeFileSync(join(apache, 'current', 'VERSION'), 'storageType=NAME_NODE\n');
  assert.match(await ours.refusal([apache]), /contains a file system of Apache HDFS/);
  assert.deepEqual(readdirSync(apache), ['current']);
});

test('a snapshot from the leader goes into both directories of a member, which then needs only the second', async (t) => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '0', '--no-restart', ...FORGETFUL);
  const started: NamenodeProcess[] = [];
  t.after(async () => {
    for (const namenode of started) await namenode.end('SIGKILL');
    await cluster.stop();
  });
  const { namenodes } = cluster.description;
  const leader = namenodes.find(({ state }) => state === 'active') as (typeof namenodes)[number];
  const { pid, dir, rpc, id } = namenodes.find((each) => each !== leader) as typeof leader;
  const [first, second] = [join(dir, 'name'), join(dir, 'second')];
  const caller = new CrashTolerantNamenodeClient(leader.rpc);
  const load = new AcknowledgedLoad(caller, '/load');
  const working = load.run();
  await until('the journal is compacted', () => isCompacted(join(leader.dir, 'name')));
  load.stop();
  await working;
  caller.close();
  killHard(pid);
  for (const name of ['journal', 'store']) lose(join(first, name));
  const start = async (): Promise<unknown> => {
    const namenode = new NamenodeProcess(['--conf', join(dir, 'conf'), '--name-dir', `${first},${second}`]);
    started.push(namenode);
    await namenode.rpc();
    const own = async () => (await fetchRaftMembers(cluster)).find(({ name }) => name === id);
    await until('it has caught up', () => own().then((member) => member?.votes === true && member.lag === 0));
    const reader = new CrashTolerantNamenodeClient(rpc);
    assert.deepEqual(await load.missing(reader), []);
    reader.close();
    await namenode.end('SIGKILL');
    return (await own())?.id;
  };
  const raftId = await start();
  assert.ok(existsSync(join(second, 'installed-state')));
  lose(first);
  assert.equal(await start(), raftId);
});
