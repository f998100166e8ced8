import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ProcessCluster, runRfs, until } from '@rfs/testing/cluster';
import { runRestoreDrill } from './drill.fixture.js';

const POSTGRES = fileURLToPath(new URL('../../../../tools/testing/compat/postgres.sh', import.meta.url));
const database = mkdtempSync(join(tmpdir(), 'rfs-postgres-'));
let url: string;

before(() => {
  url = execFileSync(POSTGRES, ['up', database], { encoding: 'utf8' }).trim();
});

after(() => void execFileSync(POSTGRES, ['down', database]));

test('a backup of a PostgreSQL store is restored into LMDB, with more members than before', (t) =>
  runRestoreDrill(t, ['--store', url], ['--namenodes', '3']));

test('backup and restore work in a secure cluster with three members in each nameservice', (t) =>
  runRestoreDrill(t, ['--secure', '--namenodes', '3'], ['--secure']));

test('a remote store is overwritten only on demand, and not while a group uses it', async (t) => {
  const store = ['--store', `${url}?table=overwritten`];
  const { directory, rfs, restart } = await clusterOf(t, ...store);
  const file = join(directory, 'namespace.backup');
  await rfs('fs', '-mkdir', '/old');
  await rfs('backup', file);
  await rfs('fs', '-mkdir', '/new');
  const conf = ['--conf', join(directory, 'namenode1/conf'), ...store];
  const elsewhere = await runRfs(['restore', file, ...conf, '--name-dir', join(directory, 'elsewhere'), '--overwrite']);
  assert.match(elsewhere.err, /a running group of namenodes uses the remote store/);
  await restart(async () => {
    rmSync(join(directory, 'namenode1/name'), { recursive: true });
    assert.match((await runRfs(['restore', file, ...conf])).err, /the remote store contains a file system/);
    assert.match(await rfs('restore', file, ...conf, '--overwrite'), /^ {2}lost +\/new: created after/m);
  });
  await rfs('fs', '-mkdir', '/newest');
  assert.equal(await rfs('fs', '-ls', '-C', '/'), '/newest\n/old\n');
});

test('one nameservice that has missed no move is restored alone, and gets the addresses of the others', async (t) => {
  const { directory, rfs, restart } = await clusterOf(t, '--nameservices', '2');
  const file = join(directory, 'namespace.backup');
  await rfs('fs', '-mkdir', '-p', '/d/old', '/root');
  await rfs('federation', 'move', '/d', 'ns2');
  await rfs('backup', file);
  await rfs('fs', '-mkdir', '/d/new', '/root/new');
  const conf = join(directory, 'ns2-namenode1/conf');
  await restart(() => rfs('restore', file, '--conf', conf, '--overwrite'));
  const list = async () => (await runRfs(['fs', '-ls', '-C', '/d', '/root'], { HADOOP_CONF_DIR: conf })).out;
  await until('ns2 serves the whole tree', async () => (await list()) === '/d/old\n/root/new\n');
});

/** A cluster without datanodes. `restart` ends the safe mode of a restore. */
async function clusterOf(t: TestContext, ...words: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-restore-'));
  const up = () => ProcessCluster.start('--dir', directory, '--datanodes', '0', '--no-flight', ...words);
  let cluster = await up();
  t.after(async () => {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });
  const rfs = async (...command: string[]): Promise<string> => {
    const { code, out, err } = await runRfs(command, { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(code, 0, err);
    return out;
  };
  const restart = async (whileStopped: () => Promise<unknown>): Promise<void> => {
    await cluster.stop();
    await whileStopped();
    cluster = await up();
    await rfs('dfsadmin', '-safemode', 'forceExit');
  };
  return { directory, rfs, restart };
}
