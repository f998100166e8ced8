import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { NamenodeProcess, ProcessCluster, runRfs, until } from '@rfs/testing/cluster';
import { CrashTolerantNamenodeClient } from '@rfs/testing/load';

const POSTGRES = fileURLToPath(new URL('../../../tools/testing/compat/postgres.sh', import.meta.url));

test('a group refuses a trial copy of its store, and rfs restore refuses the store of a running group', async (t) => {
  const [database, root] = ['postgres', 'stores'].map((name) => mkdtempSync(join(tmpdir(), `rfs-${name}-`))) as [
    string,
    string,
  ];
  const url = execFileSync(POSTGRES, ['up', database], { encoding: 'utf8' }).trim();
  const copyUrl = `${url}?table=copy`;
  const started: NamenodeProcess[] = [];
  const start = (words: readonly string[]) => started[started.push(new NamenodeProcess(words)) - 1] as NamenodeProcess;
  let cluster: ProcessCluster | undefined;
  t.after(async () => {
    await cluster?.stop();
    for (const namenode of started) await namenode.end('SIGKILL');
    execFileSync(POSTGRES, ['down', database]);
    rmSync(root, { recursive: true });
  });
  const trial = ['--name-dir', join(root, 'trial'), '--rpc-address', '127.0.0.1:0', '--http-address', '127.0.0.1:0'];
  const force = (store: string) => runRfs(['restore', ...trial, '--store', store, '--in-place']);

  cluster = await ProcessCluster.start(
    '--dir',
    join(root, 'real'),
    '--namenodes',
    '3',
    '--datanodes',
    '0',
    '--store',
    url,
    '--no-restart',
  );
  const { namenodes } = cluster.description;
  assert.match((await force(url)).err, /a running group of namenodes uses the remote store/);
  await cluster.stopNamenodes();

  const copy = 'CREATE TABLE copy (LIKE rfs_namespace INCLUDING ALL); INSERT INTO copy SELECT * FROM rfs_namespace';
  execFileSync('psql', [url, '--command', copy]);
  assert.equal((await force(copyUrl)).code, 0);
  const tried = start([...trial, '--store', copyUrl]);
  const caller = new CrashTolerantNamenodeClient(await tried.rpc());
  await runRfs(['dfsadmin', '-fs', `hdfs://${await tried.rpc()}`, '-safemode', 'forceExit']);
  for (let number = 0; number < 50; number++) await caller.mkdirs(`/only-in-the-copy/${number}`);
  caller.close();
  await tried.end('SIGTERM');

  const startWith = (stores: readonly string[]) =>
    stores.map((store, at) => start(['--conf', join(namenodes[at]?.dir as string, 'conf'), '--store', store]));
  const refuses = ({ isGone, log }: NamenodeProcess) =>
    isGone && log.includes('which is not in the log of this namenode');
  const allWrong = startWith([copyUrl, copyUrl, copyUrl]);
  // The last one has no majority any more.
  await until('two have refused the store', () => allWrong.filter(refuses).length >= 2);
  for (const namenode of allWrong) await namenode.end('SIGKILL');

  const [wrong, right] = startWith([copyUrl, url, url]) as [NamenodeProcess, NamenodeProcess];
  await until('the one with the copy has refused it', () => refuses(wrong));
  const reader = new CrashTolerantNamenodeClient(await right.rpc());
  t.after(() => reader.close());
  await until('the others serve', async () => (await reader.exists('/only-in-the-copy')) === false);
});
