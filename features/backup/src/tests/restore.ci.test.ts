import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { dfsClientOf, NamenodeProcess, ProcessCluster, RFS_PROGRAM_PATH, runRfs, until } from '@rfs/testing/cluster';
import { CrashTolerantNamenodeClient } from '@rfs/testing/load';
import { RecoveryGuideRunner } from '@rfs/testing/recovery/guide.fixture';

const root = mkdtempSync(join(tmpdir(), 'rfs-restore-'));
const [backup, scheduled] = [join(root, 'namespace.backup'), join(root, 'scheduled')];
const settingsFor = (name: string): string[] => [
  ...['--name-dir', name.replace(/\w+/g, (each) => join(root, each))],
  ...['--rpc-address', '127.0.0.1:0', '--http-address', '127.0.0.1:0'],
];
const restore = (file: string, name: string, ...more: string[]) =>
  runRfs(['restore', file, ...settingsFor(name), ...more]);
let cluster: ProcessCluster;
let environment: Record<string, string>;

before(async () => {
  const schedule = ['-D', `rfs.backup.dir=${scheduled}`];
  cluster = await ProcessCluster.start('--dir', join(root, 'up'), '--datanodes', '0', '--no-flight', ...schedule);
  environment = { HADOOP_CONF_DIR: cluster.description.conf };
  const caller = new CrashTolerantNamenodeClient(cluster.rpc);
  await caller.mkdirs('/precious');
  caller.close();
  const client = dfsClientOf(cluster);
  await (await client.create('/open')).abort();
  await client.close();
  const command = 'umask 022; "$0" "$1" backup - > "$2" 2> /dev/null';
  execFileSync('sh', ['-c', command, process.execPath, RFS_PROGRAM_PATH, backup], {
    env: { ...process.env, ...environment },
  });
});

after(async () => {
  await cluster.stop();
  rmSync(root, { recursive: true });
});

test('a backup that is redirected from standard output to a file is made unreadable for other users', () => {
  assert.equal(statSync(backup).mode & 0o777, 0o600);
});

test('with a directory in the settings there is a backup, and doctor and a metric show its age', async () => {
  await until(
    'there is one',
    () => existsSync(scheduled) && readdirSync(scheduled).some((name) => name.endsWith('.backup')),
  );
  const ageOf = async () =>
    /^rfs_backup_age_seconds (.*)$/m.exec(await (await fetch(`${cluster.description.webhdfs}/metrics`)).text());
  await until('the metric has it', async () => Number((await ageOf())?.[1]) < 3600);
  const guide = new RecoveryGuideRunner('Scheduled backups');
  assert.match(await guide.run('rfs doctor', environment), /The last good backup in \S+ is \d+ min old/);
  guide.checkAllRan();
});

test('a damaged backup, and one without this nameservice, are refused before anything is written', async () => {
  const damaged = join(root, 'damaged.backup');
  const bytes = readFileSync(backup);
  writeFileSync(damaged, bytes.with(-20, ~bytes.at(-20)!));
  assert.match((await restore(damaged, 'never')).err, /damaged\.backup is damaged/);
  const additional = ['-D', 'dfs.nameservice.id=ns2', '-D', 'rfs.federation.root=127.0.0.1:1'];
  assert.match((await restore(backup, 'never', ...additional)).err, /namespace\.backup has no nameservice ns2/);
  assert.ok(!existsSync(join(root, 'never')));
});

test('the file system of another cluster is never overwritten', async (t) => {
  const other = new NamenodeProcess(settingsFor('other'));
  t.after(() => other.end('SIGKILL'));
  await other.rpc();
  assert.match((await restore(backup, 'other', '--overwrite')).err, /is locked by/);
  await other.end('SIGTERM');
  assert.match((await restore(backup, 'other', '--dry-run')).out, /^Affected paths: unknown\n.*cannot be compared/m);
  assert.match(
    (await restore(backup, 'other', '--overwrite')).err,
    /is a backup of cluster CID-.* contains cluster CID-/,
  );
});

test("a restore overwrites its own cluster's file system only on request, and no namenode starts from a partial restore", async (t) => {
  assert.match((await restore(backup, 'one,two')).out, /is a new cluster secret/);
  assert.match((await restore(backup, 'one,two')).err, /contains a file system.*--overwrite/);
  assert.equal((await restore(backup, 'one,two', '--overwrite')).code, 0);

  writeFileSync(join(root, 'one', 'restoring'), '');
  assert.match((await runRfs(['namenode', ...settingsFor('one,two')])).err, /a restore into .* has not finished/);
  assert.equal((await restore(backup, 'one,two')).code, 0);
  const namenode = new NamenodeProcess(settingsFor('one,two'));
  t.after(() => namenode.end('SIGKILL'));
  const caller = new CrashTolerantNamenodeClient(await namenode.rpc());
  t.after(() => caller.close());
  assert.equal(await caller.exists('/precious'), true);
  assert.ok(existsSync(join(root, 'two', 'journal')));

  const http = /"http":"([^"]*)"[^\n]*namenode serves/.exec(namenode.log)?.[1];
  const at = ['-fs', `hdfs://${await namenode.rpc()}`, '-D', `dfs.namenode.http-address=${http}`];
  await runRfs(['dfsadmin', ...at, '-safemode', 'forceExit']);
  assert.match((await runRfs(['restore', '--report', ...at])).out, /^ {2}open +\/open: /m);
});

test('the restore of the right backup finds the replicas that the restore of an older one has discarded', async () => {
  const directory = join(root, 'twice');
  const [older, newer] = [join(root, 'older.backup'), join(root, 'newer.backup')];
  const withCluster = async (work: (rfs: (...words: string[]) => Promise<string>) => Promise<void>): Promise<void> => {
    const running = await ProcessCluster.start('--dir', directory, '--datanodes', '1', '--no-flight');
    const rfs = async (...words: string[]) => (await runRfs(words, { HADOOP_CONF_DIR: running.description.conf })).out;
    await work(rfs).finally(() => running.stop());
  };
  const restoreOver = async (file: string): Promise<void> => {
    const { code, err } = await runRfs([
      'restore',
      file,
      '--conf',
      join(directory, 'namenode1', 'conf'),
      '--overwrite',
    ]);
    assert.equal(code, 0, err);
  };
  writeFileSync(join(root, 'text'), 'precious');
  await withCluster(async (rfs) => {
    await rfs('backup', older);
    await rfs('fs', '-put', join(root, 'text'), '/text');
    await rfs('backup', newer);
  });
  await restoreOver(older);
  await withCluster((rfs) =>
    until('the replica is in the trash', async () => {
      await rfs('dfsadmin', '-safemode', 'forceExit');
      const trash = await rfs('dfsadmin', '-replicaTrash', 'status');
      await rfs('dfsadmin', '-triggerBlockReport', trash.split(': ')[0]!);
      return trash.includes(': 1 replicas in the trash');
    }),
  );
  await restoreOver(newer);
  await withCluster(async (rfs) => {
    await until('no file is lost', async () => /^Affected paths: 0$/m.test(await rfs('restore', '--report')));
    assert.equal(await rfs('fs', '-cat', '/text'), 'precious');
  });
});

test('a local cluster with S3 starts in the safe mode that follows a restore, which has revoked its key', async () => {
  const directory = join(root, 'with-s3');
  const up = () => ProcessCluster.start('--dir', directory, '--datanodes', '0', '--no-flight', '--s3');
  const before = await up();
  const file = join(root, 'with-s3.backup');
  const saved = await runRfs(['backup', file], { HADOOP_CONF_DIR: before.description.conf }).finally(() =>
    before.stop(),
  );
  const restored = await runRfs(['restore', file, '--conf', join(directory, 'namenode1', 'conf'), '--overwrite']);
  assert.deepEqual([saved.code, restored.code], [0, 0], saved.err + restored.err);
  const later = await up();
  await later.stop();
  assert.deepEqual([typeof before.description.s3!.accessKey, later.description.s3!.accessKey], ['string', undefined]);
});
