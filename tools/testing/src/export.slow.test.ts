import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isAlive, killHard, ProcessCluster, runRfs, until } from './cluster/index.js';

/** A cluster without datanodes, and the means to export its first namenode. */
async function start(t: TestContext, ...words: readonly string[]) {
  const top = mkdtempSync(join(tmpdir(), 'rfs-export-'));
  const cluster = await ProcessCluster.start('--dir', top, '--datanodes', '0', '--no-restart', ...words);
  t.after(async () => {
    if (cluster.pids.some(isAlive)) await cluster.stop();
    rmSync(top, { recursive: true });
  });
  const { conf, namenodes } = cluster.description;
  const directory = namenodes[0]?.dir as string;
  return {
    cluster,
    current: join(directory, 'name', 'current'),
    rfs: (...args: readonly string[]) => runRfs(args, { HADOOP_CONF_DIR: conf }),
    namenode: (...args: readonly string[]) => runRfs(['namenode', '--conf', join(directory, 'conf'), ...args]),
    kill: async () => {
      for (const { pid } of namenodes) killHard(pid);
      await until('the namenodes have ended', () => !namenodes.some(({ pid }) => isAlive(pid)));
    },
  };
}

test('an export after a crash has what only the journal has, can be repeated, and never undoes what Apache has done', async (t) => {
  const { rfs, namenode, kill, current } = await start(t, '-D', 'rfs.namenode.store.flush-interval=1h');
  assert.equal((await rfs('fs', '-mkdir', '/last-change')).code, 0);
  await kill();
  for (const _ of [1, 2]) {
    const { out, err } = await namenode('--export');
    assert.match(out, /^Wrote 2 inodes/, err);
  }
  const [, image = '', ...others] = readdirSync(current).sort();
  assert.deepEqual(others, [`${image}.md5`, 'seen_txid']);
  assert.ok(readFileSync(join(current, image)).includes('last-change'));
  assert.ok(!existsSync(join(current, '..', 'final-state')));
  assert.match((await namenode()).err, /was exported to Apache HDFS/);

  writeFileSync(join(current, 'seen_txid'), '1000\n');
  assert.match((await namenode('--export', '--force')).err, /Apache has reached transaction 1000/);
});

test('a member of a group that was not in safe mode is exported only with --force', async (t) => {
  const { namenode, kill, current } = await start(t, '--namenodes', '3');
  await kill();
  const { code, err } = await namenode('--export');
  assert.match(err, /may lack the last changes\.\n {2}what helps: rfs dfsadmin -safemode enter/);
  assert.deepEqual([code, existsSync(current)], [1, false]);
  assert.equal((await namenode('--export', '--force')).code, 0);
});

test('a federation has no image, also not with --force', async (t) => {
  const { rfs, namenode, kill, current } = await start(t, '--nameservices', '2');
  assert.match((await rfs('dfsadmin', '-fetchImage', current)).err, /several nameservices/);
  await kill();
  assert.match((await namenode('--export', '--force')).err, /what helps: rfs federation remove ns2/);
  assert.ok(!existsSync(current));
});
