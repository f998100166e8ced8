import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { killHard, ProcessCluster, STABLE_LEADER_ARGS } from '@rfs/testing/cluster';
import { type FsShellRunResult, ROOT_AS_SUPERUSER_ARGS, runFsShellInProcess } from './shell.fixture.js';

const BLOCK_BYTES = 1024 * 1024;
const bytes = Buffer.from(seededRandom('web').bytes(3 * BLOCK_BYTES + 5));

let cluster: ProcessCluster;
let web: string;
const work = mkdtempSync(join(tmpdir(), 'rfs-web-'));

before(async () => {
  const settings = ['-D', `dfs.blocksize=${BLOCK_BYTES}`, '-D', 'dfs.replication=1', ...ROOT_AS_SUPERUSER_ARGS];
  cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '1', ...STABLE_LEADER_ARGS, ...settings);
  web = cluster.description.webhdfs.replace(/^http:/, 'webhdfs:');
  writeFileSync(join(work, 'local'), bytes);
});

after(async () => {
  await cluster.stop();
  rmSync(work, { recursive: true });
});

const fs = (...args: readonly string[]): Promise<FsShellRunResult> =>
  runFsShellInProcess(['--conf', cluster.description.conf, ...args], work);

async function good(...args: readonly string[]): Promise<FsShellRunResult> {
  const outcome = await fs(...args);
  assert.deepEqual({ code: outcome.code, err: outcome.err }, { code: 0, err: '' }, args.join(' '));
  return outcome;
}

test('files of several blocks are copied between this machine, webhdfs:// and hdfs://', async () => {
  await good('-put', 'local', `${web}/a`);
  await good('-cp', '-p', `${web}/a`, '/b');
  await good('-cp', '-p', '/b', `${web}/c`);
  await good('-get', `${web}/c`, 'back');
  assert.ok(readFileSync(join(work, 'back')).equals(bytes));
  assert.equal((await good('-stat', '%o %r %a %u', '/c')).out, `${BLOCK_BYTES} 1 644 root\n`);
  assert.ok((await good('-tail', `${web}/c`)).bytes.equals(bytes.subarray(-1024)));
  assert.equal((await fs('-mv', `${web}/a`, '/moved')).err, `mv: \`${web}/a': Does not match target filesystem\n`);
});

test('a directory is not copied into itself through another URL of its cluster', async () => {
  await good('-mkdir', '-p', '/tree/sub');
  const { code, err } = await fs('-cp', '/tree', `${web}/tree/sub`);
  assert.deepEqual([code, err], [1, `cp: \`/tree' to \`${web}/tree/sub/tree': is a subdirectory of itself\n`]);
  await good('-cp', '/tree', `${web}/tree2`);
});

test('a nameservice stands for its namenodes, also when one of them is dead', async () => {
  const { hdfs, namenodes } = cluster.description;
  killHard(namenodes[0]!.pid);
  const service = hdfs.replace(/^hdfs:/, 'webhdfs:');
  await good('-put', 'local', `${service}/service`);
  assert.ok((await good('-cat', `${service}/service`)).bytes.equals(bytes));
});

test('an upload that the filesystem refuses in the middle ends with its message, and leaves nothing behind', async () => {
  await good('-mkdir', '/limited');
  const quota = await fetch(
    `http://${cluster.description.namenodes[1]!.http}/webhdfs/v1/limited?op=SETQUOTA&storagespacequota=${2 * BLOCK_BYTES}&user.name=root`,
    { method: 'PUT' },
  );
  assert.equal(quota.status, 200);
  const service = cluster.description.hdfs.replace(/^hdfs:/, 'webhdfs:');
  const { code, err } = await fs('-put', 'local', `${service}/limited/x`);
  assert.equal(code, 1);
  assert.match(err, /^put: The DiskSpace quota of \/limited is exceeded: .*\n$/);
  assert.equal((await good('-ls', '/limited')).out, '');
});

test('a server that does not answer, or is not WebHDFS, is named', async () => {
  assert.match((await fs('-ls', 'webhdfs://127.0.0.1:1/')).err, /^ls: no response from 127\.0\.0\.1:1: /);
  assert.match((await fs('-ls', 'webhdfs://127.0.0.1:x/')).err, /^ls: Does not contain a valid host:port authority/);
});
