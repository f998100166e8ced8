import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import {
  type ClusterDescription,
  isProcessAlive,
  RFS_PROGRAM_PATH,
  runRfs,
  saveClusterLogs,
  until,
} from '@rfs/testing/cluster';
import { startCluster } from 'rfs-hdfs-client/testing';
import { examplePath, nodeEvalArguments, PACKAGE_DIRECTORY, runNode } from './target.fixture.js';

function scratch(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-client-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe('the test cluster', { concurrency: true }, () => {
  test('the test cluster says what to install when rfs-hdfs is missing', async () => {
    await assert.rejects(startCluster(), /npm install --save-dev rfs-hdfs$/);
  });

  test('the test cluster is found in rfs-hdfs, runs its example, and ignores the environment variables of a real cluster', async (t) => {
    const [modules, temporary] = [scratch(t), scratch(t)];
    symlinkSync(join(PACKAGE_DIRECTORY, '..'), join(modules, 'rfs-hdfs'));
    const env = { NODE_PATH: modules, TMPDIR: temporary, RFS_STORE: 'postgres://production', HADOOP_USER_NAME: 'eve' };
    assert.match(await runNode(['--test-reporter=tap', examplePath('cluster')], env), /^# pass 1$/m);
    assert.deepEqual(readdirSync(temporary), []);
  });

  test('the test cluster leaves nothing behind when the process of the test is killed', async (t) => {
    const temporary = scratch(t);
    const program = `
      import { startCluster } from 'rfs-hdfs-client/testing';
      const { env } = await startCluster({ datanodes: 0, program: ${JSON.stringify(RFS_PROGRAM_PATH)} });
      process.stdout.write(env.HADOOP_CONF_DIR);
      process.stdin.resume();`;
    const env = { ...process.env, TMPDIR: temporary };
    const child = spawn(process.execPath, nodeEvalArguments(program), {
      cwd: PACKAGE_DIRECTORY,
      env,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const [conf] = await once(child.stdout, 'data');
    const { namenodes } = JSON.parse(readFileSync(join(`${conf}`, '../cluster.json'), 'utf8')) as ClusterDescription;
    child.kill('SIGKILL');
    await until('the cluster is gone', () => readdirSync(temporary).length === 0 && !isProcessAlive(namenodes[0]!.pid));
  });

  test('the test cluster can be secure and have several datanodes, on which the client writes erasure-coded files', async () => {
    const config = { 'dfs.namenode.ec.system.default.policy': 'XOR-2-1-1024k' };
    await using cluster = await startCluster({ program: RFS_PROGRAM_PATH, secure: true, datanodes: 3, config });
    saveClusterLogs(cluster.env.HADOOP_CONF_DIR!);
    await assert.rejects(cluster.connect({ env: {} }), { code: 'EACCES' });
    await using fs = await cluster.connect();
    await fs.mkdir('/coded');
    const { code, err } = await runRfs(['ec', '-setPolicy', '-path', '/coded'], cluster.env);
    assert.equal(code, 0, err);
    const handle = await fs.open('/coded/a', 'w');
    await handle.write('striped');
    await assert.rejects(handle.hflush(), { code: 'ENOTSUP' });
    await handle.close();
    await assert.rejects(fs.appendFile('/coded/a', '!'), { code: 'ENOTSUP' });
    await fs.appendFile('/coded/a', ' twice', { newBlock: true });
    assert.equal(await fs.readFile('/coded/a', 'utf8'), 'striped twice');
    assert.equal((await fs.stat('/coded/a')).erasureCoded, true);
  });
});
