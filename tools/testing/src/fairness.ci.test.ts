// Needs the features: console

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { get as httpGet } from 'node:http';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import { fetchJmxBean, ProcessCluster, rpcClientOf, runRfs, STABLE_LEADER_ARGS, until } from './cluster/index.js';

describe('three namenodes that several users share', () => {
  let cluster: ProcessCluster;
  before(async () => {
    const longTimeoutArgs = [...STABLE_LEADER_ARGS, '-D', 'rfs.namenode.held-call.timeout=30s'];
    const oneFile = ['-D', 'rfs.namenode.open-files.max-per-user=1'];
    const oneCall = ['-D', 'rfs.rpc.connection.calls.max=1'];
    cluster = await ProcessCluster.start(
      '--namenodes',
      '3',
      '--datanodes',
      '1',
      ...longTimeoutArgs,
      ...oneFile,
      ...oneCall,
    );
  });
  after(() => cluster.stop());

  const rfs = (...words: readonly string[]) => runRfs(words, { HADOOP_CONF_DIR: cluster.description.conf });
  const first = () => cluster.description.namenodes[0]!;
  const port = (): string => first().rpc.split(':')[1] as string;
  const bean = (name: string) => fetchJmxBean(first().http, `Hadoop:service=NameNode,name=${name}`);
  const metric = async (name: string, { http } = first()): Promise<number> =>
    Number(new RegExp(`^${name} (.*)`, 'm').exec(await (await fetch(`http://${http}/metrics`)).text())?.[1]);
  /** A namenode reads the throttles periodically, so its count may still be that of an earlier test's. */
  const throttle = async (user: string, namenode = first()): Promise<void> => {
    await until('no throttle applies', async () => (await metric('rfs_throttled_users', namenode)) === 0);
    assert.equal(
      (await rfs('throttle', user, '1')).out,
      `${user} is limited to 1 calls per second on each namenode.\n`,
    );
    await until('the throttle applies', async () => (await metric('rfs_throttled_users', namenode)) === 1);
  };
  /** Throttles etl, and leaves a minute's calls in the queue of a namenode. Resolves to their answers. */
  const flood = async (namenode = first()) => {
    await throttle('etl', namenode);
    const calls = Array.from({ length: 60 }, () => {
      const client = rpcClientOf(cluster, namenode.rpc, 'etl');
      return callAsync(client, protocols.client, 'getFileInfo', { src: '/' }).finally(() => client.close());
    });
    await until('the calls wait', async () => (await metric('rfs_call_queue_length', namenode)) > 30);
    return calls;
  };

  test('rfs top and TopUserOpCounts count the calls at all namenodes', async () => {
    for (const [task, { rpc }] of cluster.description.namenodes.entries()) {
      const client = rpcClientOf(cluster, rpc, 'etl');
      const options = { callerContext: `mr_attempt_17_0004_m_00000${task}_0` };
      assert.ok(!isFailure(await callAsync(client, protocols.client, 'getFileInfo', { src: '/a' }, options)));
      client.close();
    }
    await until('all have answered in time', async () => {
      const { out, err } = await rfs('top');
      if (err === '') assert.match(out, /^etl +3 +getFileInfo +-$.*^application_17_0004 +3$/ms);
      return err === '';
    });
    await until('JMX has all calls', async () => {
      const text = String((await bean('FSNamesystemState')).TopUserOpCounts);
      return /"opType":"getfileinfo","topUsers":\[[^\]]*\{"user":"etl","count":3\}/.test(text);
    });
  });

  test('the calls of a throttled user wait, over RPC and WebHDFS, until the throttle ends', async () => {
    const calls = await flood();
    const status = (user: string) => fetch(`http://${first().http}/webhdfs/v1/?op=GETFILESTATUS&user.name=${user}`);
    const queued = async () => Number((await bean(`RpcActivityForPort${port()}`)).CallQueueLength);
    assert.ok((await queued()) > 0);
    let hasResponse = false;
    const slow = status('etl').finally(() => {
      hasResponse = true;
    });
    assert.equal((await status('ann')).status, 200);
    assert.match((await rfs('doctor')).out, /etl is throttled to 1 calls per second/);
    const plain = await runRfs(['throttle', 'etl', 'off'], {
      HADOOP_CONF_DIR: cluster.description.conf,
      HADOOP_USER_NAME: 'ann',
    });
    assert.match(plain.err, /Only a superuser may/);
    assert.ok(!hasResponse);
    assert.equal((await rfs('throttle', 'etl', 'off')).out, 'No user is throttled.\n');
    assert.ok(!(await Promise.all(calls)).some(isFailure));
    assert.deepEqual([(await slow).status, await queued()], [200, 0]);
    assert.ok((await metric('rfs_call_queue_wait_seconds_total')) > 0);
  });

  test("a user's throttle also applies to fsck and to the console API", async () => {
    const calls = await flood();
    const get = (path: string, user: string) => fetch(`http://${first().http}/${path}&user.name=${user}`);
    const paths = ['fsck?path=/', 'api/v1/space?path=/'];
    let answers = 0;
    const waiting = paths.map((path) => get(path, 'etl').finally(() => answers++));
    for (const path of paths) assert.equal((await get(path, 'ann')).status, 200);
    assert.equal(answers, 0);
    await rfs('throttle', 'etl', 'off');
    await Promise.all(calls);
    for (const answer of await Promise.all(waiting)) assert.equal(answer.status, 200);
  });

  test('the HTTP requests of clients that have disconnected do not use up the rate of a throttled user', async () => {
    await throttle('gone');
    // At one call per second, either half would outlast the test's timeout.
    const requests = ['fsck?path=/', 'webhdfs/v1/?op=GETFILESTATUS'].flatMap((path) =>
      Array.from({ length: 120 }, () =>
        httpGet(`http://${first().http}/${path}&user.name=gone`).on('error', () => undefined),
      ),
    );
    await until('the requests wait', async () => (await metric('rfs_call_queue_length')) > 210);
    for (const request of requests) request.destroy();
    await until('the queue is empty', async () => (await metric('rfs_call_queue_length')) === 0);
    await rfs('throttle', 'gone', 'off');
  });

  test('concurrent changes of throttles are all stored', async () => {
    const users = ['a', 'b', 'c', 'd', 'e', 'f'];
    await Promise.all(users.map((user) => rfs('throttle', user, '5')));
    assert.equal((await rfs('throttle')).out.match(/ is limited to 5 /g)?.length, users.length);
    await Promise.all(users.map((user) => rfs('throttle', user, 'off')));
    assert.equal((await rfs('throttle')).out, 'No user is throttled.\n');
  });

  test("a change that a standby forwards does not wait behind another user's", async () => {
    const { namenodes } = cluster.description;
    const leads = await Promise.all(namenodes.map((each) => metric('rfs_raft_is_leader', each)));
    const standby = namenodes[leads.indexOf(0)]!;
    const change = (user: string) => {
      const client = rpcClientOf(cluster, standby.rpc, user);
      return callAsync(client, protocols.client, 'delete', { src: '/none', recursive: false }).finally(() =>
        client.close(),
      );
    };
    await change('ann');
    const calls = await flood(namenodes[leads.indexOf(1)]);
    const begun = await metric('rfs_call_queue_calls_total', standby);
    const slow = change('etl');
    await until('it is forwarded', async () => (await metric('rfs_call_queue_calls_total', standby)) > begun);
    assert.equal(await Promise.race([slow.then(() => 'etl'), change('ann').then(() => 'ann')]), 'ann');
    await rfs('throttle', 'etl', 'off');
    await Promise.all([slow, ...calls]);
  });

  test('a user cannot open more files than the limit', async () => {
    const client = rpcClientOf(cluster, first().rpc);
    const file = { masked: { perm: 0o644 }, createFlag: 1, createParent: true, replication: 1, blockSize: 1 << 20 };
    const create = (src: string) =>
      callAsync(client, protocols.client, 'create', { ...file, src, clientName: src, cryptoProtocolVersion: [] });
    assert.ok(!isFailure(await create('/one')));
    const refusal = await create('/two');
    assert.match(isFailure(refusal) ? refusal.message : '', /has 1 files open for writing/);
    client.close();
  });

  test('dfsadmin -refreshCallQueue applies new settings, and refuses wrong ones', async () => {
    const file = join(first().dir, 'conf/hdfs-site.xml');
    const refresh = (key: string, value: string) => {
      const property = `<property><name>ipc.${port()}.${key}</name><value>${value}</value></property>`;
      writeFileSync(file, readFileSync(file, 'utf8').replace('</configuration>', `${property}$&`));
      return rfs('dfsadmin', '-refreshCallQueue');
    };
    const levels = async () => Object.keys(await bean(`ipc.${port()}.FairCallQueue`)).filter((key) => /Size/.test(key));
    assert.equal((await refresh('scheduler.priority.levels', '2')).code, 0);
    assert.deepEqual(await levels(), ['FairCallQueueSize_p0', 'FairCallQueueSize_p1']);
    const { code, out, err } = await refresh('faircallqueue.multiplexer.weights', '3,2,1');
    assert.ok(code !== 0 && /expected 2 numbers/.test(out + err), out + err);
    const again = await rfs('dfsadmin', '-reconfig', 'namenode', first().rpc, 'start');
    assert.match(again.out + again.err, /expected 2 numbers/);
  });
});
