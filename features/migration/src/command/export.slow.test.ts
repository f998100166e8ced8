import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  dfsClientOf,
  isProcessAlive,
  killHard,
  NamenodeProcess,
  ProcessCluster,
  runRfs,
  until,
} from '@rfs/testing/cluster';

/** A cluster, by default without datanodes, and the means to export its first namenode. */
async function start(t: TestContext, ...words: readonly string[]) {
  const top = mkdtempSync(join(tmpdir(), 'rfs-export-'));
  const none = words.includes('--datanodes') ? [] : ['--datanodes', '0'];
  const cluster = await ProcessCluster.start('--dir', top, ...none, '--no-restart', ...words);
  t.after(async () => {
    if (cluster.pids.some(isProcessAlive)) await cluster.stop();
    rmSync(top, { recursive: true });
  });
  const { conf, namenodes } = cluster.description;
  const directory = namenodes[0]?.dir as string;
  return {
    cluster,
    current: join(directory, 'name', 'current'),
    rfs: (...args: readonly string[]) => runRfs(args, { HADOOP_CONF_DIR: conf }),
    namenode: (...args: readonly string[]) => runRfs(['namenode', '--conf', join(directory, 'conf'), ...args]),
    kill: async (killed = namenodes) => {
      for (const { pid } of killed) killHard(pid);
      await until('the namenodes have ended', () => !killed.some(({ pid }) => isProcessAlive(pid)));
    },
  };
}

test('an export after a crash has what only the journal has, can be repeated, and never undoes what Apache has done', async (t) => {
  const { rfs, namenode, kill, current } = await start(t, '-D', 'rfs.namenode.store.flush-interval=1h');
  assert.equal((await rfs('fs', '-mkdir', '/last-change')).code, 0);
  await kill();
  for (const _ of [1, 2]) {
    const { out, err } = await namenode('--export');
    assert.match(out, /^Wrote 2 inodes/m, err);
  }
  const [, image = '', ...others] = readdirSync(current).sort();
  assert.deepEqual(others, [`${image}.md5`, 'seen_txid']);
  assert.ok(readFileSync(join(current, image)).includes('last-change'));
  assert.ok(!existsSync(join(current, '..', 'final-state')));
  assert.match((await namenode()).err, /was exported to Apache HDFS/);

  writeFileSync(join(current, 'seen_txid'), '1000\n');
  assert.match((await namenode('--export', '--force')).err, /Apache has reached transaction 1000/);
});

test('a member of a group is exported only after all have stopped, and only with --force', async (t) => {
  const { cluster, rfs, namenode, kill, current } = await start(t, '--namenodes', '3');
  const { namenodes } = cluster.description;
  assert.equal((await rfs('dfsadmin', '-safemode', 'enter')).code, 0);
  await kill(namenodes.slice(0, 1));
  assert.match((await namenode('--export', '--force')).err, /the rfs namenode .* is running/);
  await kill(namenodes.slice(1));
  const { code, out } = await namenode('--export');
  assert.match(out, /has other voters.*\n {2}remedy: rfs haadmin -remove NAME/);
  assert.deepEqual([code, existsSync(current)], [1, false]);
  assert.equal((await namenode('--export', '--force')).code, 0);
});

test('the members that were removed before an export elect no leader when they start again', async (t) => {
  const { cluster, rfs, namenode, kill } = await start(t, '--namenodes', '3');
  const [first, ...others] = cluster.description.namenodes;
  const removals = others.map(({ id }) => `haadmin -remove ${id}`);
  for (const command of [`haadmin -transfer ${first!.id}`, 'dfsadmin -safemode enter', ...removals]) {
    const { code, err } = await rfs(...command.split(' '));
    assert.equal(code, 0, `${command}: ${err}`);
  }
  await kill();
  assert.match((await namenode('--export')).out, /^Wrote 1 inodes/m);
  const restarted = others.map(({ dir }) => new NamenodeProcess(['--conf', join(dir, 'conf')]));
  t.after(() => Promise.all(restarted.map((process) => process.end('SIGKILL'))));
  await Promise.all(restarted.map((process) => process.rpc()));
  assert.notEqual((await rfs('haadmin', '-transitionToActive', others[0]!.id)).code, 0);
  for (const { log } of restarted) assert.doesNotMatch(log, /the group has a leader/);
});

test('replicas that were left compressed stop an export, although no path has compression', async (t) => {
  const { cluster, rfs, namenode, current } = await start(t, '--datanodes', '1');
  const client = dfsClientOf(cluster);
  const out = await client.create('/logs/a');
  await out.write(Buffer.alloc(1 << 20));
  await out.close();
  await client.close();
  const run = async (...commands: string[]): Promise<void> => {
    for (const command of commands) assert.equal((await rfs(...command.split(' '))).code, 0, command);
  };
  const record = join(current, '..', 'compressed-replicas');
  await run('storage set /logs --compression lz4', 'storage optimize /logs');
  await until('the datanode is recorded', () => existsSync(record));
  await run('storage set /logs --compression none', 'storage optimize /logs');
  await until('the record is empty', () => statSync(record).size === 0);
  await run('storage set /logs --compression lz4', 'storage optimize /logs', 'dfsadmin -allowSnapshot /');
  await run('fs -createSnapshot / s', 'fs -rm -skipTrash /logs/a', 'storage set /logs --compression none');
  await until('the datanode is recorded again', () => statSync(record).size > 0);
  await cluster.stop();
  const { code, out: report } = await namenode('--export');
  assert.equal(code, 1);
  assert.match(report, /lost +\/\.snapshot\/s\/logs\/a: .*These datanodes have compressed replicas/s);
});

test('a federation has no image, also not with --force', async (t) => {
  const { rfs, namenode, kill, current } = await start(t, '--nameservices', '2');
  assert.match((await rfs('dfsadmin', '-fetchImage', current)).err, /several nameservices/);
  await kill();
  assert.match((await namenode('--export', '--force')).out, /remedy: rfs federation remove ns2/);
  assert.ok(!existsSync(current));
});

test('files stay open through an export and an import: a writer goes on, and a recovery keeps what datanodes have', async (t) => {
  const { cluster, rfs, namenode, kill, current } = await start(t, '--datanodes', '3');
  const [writer, other] = [dfsClientOf(cluster), dfsClientOf(cluster)];
  t.after(() => [writer, other].map((client) => client.close()));
  await rfs('ec', '-enablePolicy', '-policy', 'XOR-2-1-1024k');
  const [continued, left] = [await writer.create('/goes-on'), await writer.create('/left')];
  for (const out of [continued, left]) await out.write(Buffer.from('flushed')).then(() => out.hflush());
  const striped = await writer.create('/striped', { ecPolicyName: 'XOR-2-1-1024k' });
  await striped.write(Buffer.alloc(7 << 20, 'striped'));
  const top = join(cluster.description.conf, '..');
  const hasStripe = (name: string) => /rbw\/.*blk_-\d+$/.test(name) && statSync(join(top, name)).size >= 1 << 20;
  const names = () => readdirSync(top, { recursive: true, encoding: 'utf8' });
  await until('a stripe is on the disks', () => names().filter(hasStripe).length === 3);
  await kill();
  assert.equal((await namenode('--export')).code, 0);
  const name = join(current, '..');
  for (const entry of readdirSync(name)) if (entry !== 'current') rmSync(join(name, entry), { recursive: true });

  const adopted = new NamenodeProcess(['--adopt', '--conf', join(name, '..', 'conf')]);
  t.after(() => adopted.end('SIGKILL'));
  await adopted.rpc();
  const hasReported = async () => (await other.datanodeReport()).filter(({ numBlocks }) => numBlocks).length === 3;
  await continued.write(Buffer.from(' and more'));
  await continued.close();
  await until('all datanodes have reported', hasReported);
  for (const path of ['/left', '/striped']) await until(`${path} is recovered`, () => other.recoverLease(path));
  assert.equal((await rfs('fs', '-cat', '/goes-on', '/left')).out, 'flushed and moreflushed');
  assert.ok(((await other.getFileInfo('/striped'))?.lengthBytes ?? 0) >= 2 << 20);
  for (const out of [left, striped]) out.abort();
});
