import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { dfsClientOf, ProcessCluster, runRfs, STABLE_LEADER_ARGS, until } from './cluster/index.js';

describe('three namenodes and three datanodes', () => {
  let cluster: ProcessCluster;
  before(async () => {
    const settings = ['dfs.replication=2', 'dfs.namenode.decommission.interval=1', 'rfs.delete.retention=1d'].flatMap(
      (each) => ['-D', each],
    );
    cluster = await ProcessCluster.start(
      '--namenodes',
      '3',
      '--datanodes',
      '3',
      '--no-flight',
      ...STABLE_LEADER_ARGS,
      ...settings,
    );
  });
  after(() => cluster.stop());

  const rfs = (...words: readonly string[]) => runRfs(words, { HADOOP_CONF_DIR: cluster.description.conf });
  /** Writes a file, and returns the data addresses of its replicas. */
  async function write(path: string, replication: number): Promise<string[]> {
    const client = dfsClientOf(cluster);
    const file = await client.create(path, { replication });
    await file.write(Buffer.from(path));
    await file.close();
    const { blocks } = await client.blockLocations(path, 0, 1).finally(() => client.close());
    return blocks.flatMap(({ locs }) => locs.map(({ id }) => `${id.ipAddr}:${id.xferPort}`));
  }

  test('rfs doctor tests every daemon, says what the cluster survives, and leaves no file', async () => {
    await write('/file', 2);
    let out = '';
    await until('both replicas are known', async () => {
      out = (await rfs('doctor')).out;
      return /can tolerate now: 1 namenode, 1 datanode, 0 racks/.test(out);
    });
    assert.match(out, /^ok +The namenodes at .* are one Raft group/m);
    assert.equal(out.match(/A write through the namenode at .* took/g)?.length, 3);
    assert.match(out, /^ok +A block was written and read on 3 of 3 datanodes/m);
    assert.doesNotMatch((await rfs('fs', '-ls', '-R', '/')).out, /doctor/);
    assert.match(
      (await rfs('doctor')).out,
      /can tolerate now: 1 namenode, 1 datanode/,
      'undelete retains none of its blocks',
    );
  });

  test('rfs ok-to-stop refuses the last replica of a file, the quorum, and a datanode that is not decommissioned', async () => {
    const [holder = ''] = await write('/single', 1);
    const check = (...words: readonly string[]) => rfs('ok-to-stop', ...words);
    const refusal = await check('--datanode', holder);
    assert.deepEqual(
      [refusal.code, refusal.out],
      [1, `It is not safe to stop ${holder}. 1 block would become unreadable.\n  /single\n`],
    );
    assert.equal((await check('--datanode', holder, '--force')).code, 0);
    assert.equal((await check('--namenode', 'namenode1', '--wait')).code, 0);
    assert.match((await check('--namenode', 'namenode1', 'namenode2')).out, /1 of 3 voters would remain/);
    assert.equal((await check('--datanode', 'namenode1', '--namenode', 'namenode1')).code, 2);
    assert.match((await check('--datanode', holder, '--permanently')).out, /is not decommissioned/);
    assert.equal((await rfs('dfsadmin', '-decommission', holder)).code, 0);
    assert.equal((await check('--datanode', holder, '--permanently')).code, 0);
    assert.equal((await rfs('dfsadmin', '-recommission', holder)).code, 0);
  });

  test('rfs ok-to-stop names a file that only a snapshot has by its path there', async () => {
    const [holder = ''] = await write('/d/old', 1);
    await rfs('dfsadmin', '-allowSnapshot', '/d');
    const client = dfsClientOf(cluster);
    await client.snapshots.create('/d', 'with');
    await client.delete('/d/old', false);
    await client.snapshots.create('/d', 'without').finally(() => client.close());
    await rfs('dfsadmin', '-purgeDeleted', '/d');
    assert.match((await rfs('ok-to-stop', '--datanode', holder)).out, /^ {2}\/d\/\.snapshot\/with\/old$/m);
  });

  test('in safe mode, rfs doctor shows the checks that need a write as unknown', async () => {
    await rfs('dfsadmin', '-safemode', 'enter');
    const { out } = await rfs('doctor');
    await rfs('dfsadmin', '-safemode', 'leave');
    assert.match(out, /^unknown +The write and block checks were skipped/m);
    assert.match(out, /can tolerate now: 1 namenode/);
  });
});
