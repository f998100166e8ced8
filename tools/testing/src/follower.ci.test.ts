import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { seededRandom, systemClock, systemRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { callAsync, protocols, RpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import {
  dfsClientOf,
  killHard,
  ProcessCluster,
  resumeProcess,
  rpcClientOf,
  STABLE_LEADER_ARGS,
  suspendProcess,
  until,
} from './cluster/index.js';
import { AcknowledgedLoad, CrashTolerantNamenodeClient } from './load/index.js';

const BLOCK_BYTES = 1024 * 1024;
const BYTES = Buffer.from(seededRandom(1).bytes(2.5 * BLOCK_BYTES));
const HALF = 1.3 * BLOCK_BYTES;
// On a busy machine a leader election may take seconds.
const LONG_TIMEOUT_ARGS = ['-D', 'rfs.namenode.held-call.timeout=30s'];
const SETTINGS = [...LONG_TIMEOUT_ARGS, '-D', `dfs.blocksize=${BLOCK_BYTES}`, '-D', 'dfs.replication=2'];
/** Number of acknowledged changes before and after the leader is killed. */
const PER_ROUND = 1500;
const FIRST_CALL_ID = 10_000;

async function start(): Promise<ProcessCluster> {
  return ProcessCluster.start('--namenodes', '3', '--datanodes', '2', ...STABLE_LEADER_ARGS, ...SETTINGS);
}

function inState(cluster: ProcessCluster, state: string) {
  const found = cluster.now().namenodes.find((namenode) => namenode.state === state);
  assert.ok(found, state);
  return found;
}

async function readAll(client: DfsClient, path: string): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  for await (const piece of (await client.open(path)).stream()) pieces.push(Uint8Array.from(piece));
  return Buffer.concat(pieces);
}

/** A new connection on which no call has been made. */
function connected(rpc: string, identity = new RpcClientIdentity(systemRandom())): Promise<RpcClient> {
  const [host, port] = rpc.split(':') as [string, string];
  const { client: protocol } = protocols;
  return new Promise((resolve, reject) => {
    const options = { host, port: Number(port), user: userInfo().username, protocol, identity, clock: systemClock };
    RpcClient.connect(options, (result) => (isFailure(result) ? reject(new Error(result.message)) : resolve(result)));
  });
}

/** The value of a metric of a namenode. */
async function metric(http: string, name: string): Promise<number> {
  const text = await (await fetch(`http://${http}/metrics`)).text();
  return Number(new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1]);
}

test('a client that knows only one follower keeps working when the leader is killed', async () => {
  const cluster = await start();
  const follower = inState(cluster, 'standby');
  const client = dfsClientOf(cluster, follower.rpc);
  const caller = new CrashTolerantNamenodeClient(follower.rpc);
  const load = new AcknowledgedLoad(caller, '/load');
  const rpc = rpcClientOf(cluster, follower.rpc);
  try {
    const written = await client.create('/before', { overwrite: true });
    await written.write(BYTES);
    await written.close();
    assert.ok(BYTES.equals(await readAll(client, '/before')));
    const listed = await callAsync(rpc, protocols.client, 'getListing', {
      src: '/',
      startAfter: new Uint8Array(0),
      needLocation: true,
    });
    assert.ok(!isFailure(listed));
    assert.equal(listed.dirList?.partialListing.length, 1);
    assert.deepEqual(await callAsync(rpc, protocols.client, 'msync', {}), {});

    const open = await client.create('/during', { overwrite: true });
    await open.write(BYTES.subarray(0, HALF));
    await open.hsync();
    const working = load.run();
    await until('enough is acknowledged', () => load.acknowledged >= PER_ROUND);
    killHard(inState(cluster, 'active').pid);
    const before = load.acknowledged;
    await until('changes go on', () => load.acknowledged > before + 64);
    await open.write(BYTES.subarray(HALF));
    await open.close();
    await until('enough is acknowledged', () => load.acknowledged >= 2 * PER_ROUND);
    load.stop();
    await working;
    assert.deepEqual(await load.missing(), []);
    assert.ok(BYTES.equals(await readAll(client, '/during')));
    assert.ok((await metric(follower.http, 'rfs_reads_served_total')) > 0);
    assert.equal(await metric(follower.http, 'rfs_calls_without_leader_total'), 0);
  } finally {
    for (const each of [client, caller, rpc]) each.close();
    await cluster.stop();
  }
});

test('a leader that was paused gives no outdated answers when it continues', async () => {
  const cluster = await start();
  const paused = inState(cluster, 'active');
  const other = rpcClientOf(cluster, inState(cluster, 'standby').rpc);
  const callers = await Promise.all(Array.from({ length: 4 }, () => connected(paused.rpc)));
  try {
    // Half of the clients have seen a state id; the others send none. All must see the newest state.
    for (const caller of callers.slice(2)) await callAsync(caller, protocols.client, 'getFileInfo', { src: '/' });
    suspendProcess(paused.pid);
    const directory = { src: '/new', masked: { perm: 0o755 }, createParent: true };
    assert.deepEqual(await callAsync(other, protocols.client, 'mkdirs', directory), { result: true });
    const pendingCalls = callers.map((caller) => callAsync(caller, protocols.client, 'getFileInfo', { src: '/new' }));
    resumeProcess(paused.pid);
    for (const answer of await Promise.all(pendingCalls)) {
      assert.ok(!isFailure(answer), String(answer));
      assert.ok(answer.fs !== undefined, 'an old answer');
    }
  } finally {
    resumeProcess(paused.pid);
    for (const each of [other, ...callers]) each.close();
    await cluster.stop();
  }
});

test('when answers are lost with the leader, the next leader gives the same answers to repeated calls', async (t) => {
  const cluster = await start();
  const identity = new RpcClientIdentity(systemRandom());
  const leader = inState(cluster, 'active');
  const [toLeader, toOther] = await Promise.all([
    connected(leader.rpc, identity),
    connected(inState(cluster, 'standby').rpc, identity),
  ]);
  const numbers = Array.from({ length: 3000 }, (_, i) => i);
  const path = (i: number): string => `/tmp-${i}`;
  try {
    const masked = { perm: 0o777 };
    const makers = rpcClientOf(cluster, leader.rpc);
    await Promise.all(
      numbers.map((i) => callAsync(makers, protocols.client, 'mkdirs', { src: path(i), masked, createParent: true })),
    );
    makers.close();
    const remove = (client: RpcClient, i: number, retryCount: number, callId = FIRST_CALL_ID + i) =>
      callAsync(client, protocols.client, 'delete', { src: path(i), recursive: true }, { callId, retryCount });
    let answered = 0;
    const first = numbers.map(async (i) => {
      const answer = await remove(toLeader, i, 0);
      if (isFailure(answer)) return false;
      assert.equal(answer.result, true);
      if (++answered === 1) killHard(leader.pid);
      return true;
    });
    const known = await Promise.all(first);
    // A directory can be deleted only once. An answer of false would mean that the change was applied twice.
    const again = await Promise.all(numbers.map((i) => remove(toOther, i, 1)));
    for (const [i, answer] of again.entries()) assert.deepEqual(answer, { result: true }, `delete ${i}: ${known[i]}`);
    // A call with a new id is executed. As a first attempt, it could be refused as a copy of a hedged call.
    const newCall = await remove(toOther, 0, 1, FIRST_CALL_ID + numbers.length);
    assert.deepEqual(newCall, { result: false });
    t.diagnostic(`${known.filter((each) => !each).length} of ${known.length} answers were lost`);
  } finally {
    for (const each of [toLeader, toOther]) each.close();
    await cluster.stop();
  }
});
