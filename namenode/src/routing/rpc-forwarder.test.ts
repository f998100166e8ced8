import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, systemClock } from '@rfs/base/system';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import { encodeMkdirsResponseProto } from '@rfs/protocol/messages';
import { ClusterSecret, ProtocolTable, RpcClientIdentity, RpcServer } from '@rfs/protocol/rpc';
import type { ServeCall } from '../clients/index.js';
import type { RaftMemberInfo } from '../consensus/replicator/index.js';
import type { ForwardedAccessesProto, ForwardedCallProto } from '../generated/forward.js';
import { forwardProtocol } from './forward-protocol.js';
import { ForwardedCallHandler } from './forwarded-calls.js';
import { RoutedCall } from './routed-call.js';
import { RpcForwarder } from './rpc-forwarder.js';

const SECRET = new ClusterSecret('1'.repeat(32));

const cleanUps: (() => Promise<void> | void)[] = [];
after(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

/**
 * A namenode that records the calls forwarded to it, and answers with the result of `respond`; undefined means no
 * response.
 */
async function leaderThat(respond: (call: ForwardedCallProto) => Uint8Array | HdfsFailure | undefined) {
  const calls: ForwardedCallProto[] = [];
  const accesses: ForwardedAccessesProto[] = [];
  const table = new ProtocolTable().add(forwardProtocol, {
    forward: (call, request) => {
      calls.push(request);
      const found = respond(request);
      if (found === undefined) return;
      if (isFailure(found)) call.fail(found);
      else call.reply({ response: found }, 77);
    },
    touchAccessTimes: (call, request) => {
      accesses.push(request);
      call.reply({});
    },
  });
  const server = await new Promise<RpcServer>((resolve, reject) => {
    const options = { host: '127.0.0.1', port: 0, table, clock: systemClock, secret: SECRET, stateId: () => 5 };
    RpcServer.listen(options, (result) => (result instanceof Error ? reject(result) : resolve(result)));
  });
  cleanUps.push(() => new Promise<void>((done) => server.close(done)));
  const peer = `127.0.0.1:${server.port}`;
  const member: RaftMemberInfo = { id: 2, name: 'nn2', role: 'namenode', rpc: '', http: '', peer };
  return { calls, accesses, member };
}

function link(clusterId = 'CID-1'): RpcForwarder {
  const identity = new RpcClientIdentity(seededRandom(3));
  const own = { identity, user: 'hdfs', secret: SECRET, clusterId: () => clusterId };
  const made = new RpcForwarder({ group: { self: 9 }, clock: systemClock, log: silentLogger, ...own });
  cleanUps.push(() => made.close());
  return made;
}

function mkdirs(src: string): RoutedCall {
  const context = {
    user: 'alice',
    realUser: 'proxy',
    authMethod: 'KERBEROS' as const,
    principal: 'proxy@R',
    groups: ['g'],
    qop: 'auth-int' as const,
    clientId: new Uint8Array(16).fill(4),
    callId: 11,
    retryCount: 2,
    resendCount: 1,
    clientAddress: '10.0.0.7',
    callerContext: 'job_1',
    protocol: 'webhdfs',
    stateId: 41,
    partEpoch: 5,
    isPart: true,
  };
  const request = { src, masked: { perm: 0o755 }, createParent: true };
  const nobody = {
    readable: () => undefined,
    unreadable: () => undefined,
    rejected: () => undefined,
    isWithdrawn: false,
  };
  const sink = { reply: () => undefined, fail: () => undefined };
  return new RoutedCall('mkdirs', request, context, 'CHANGE', () => assert.fail('it is forwarded'), sink, nobody);
}

function forward(by: RpcForwarder, leader: RaftMemberInfo, call: RoutedCall) {
  return new Promise<{ response: Uint8Array | HdfsFailure; stateId: number }>((resolve) => {
    by.forward(leader, call, (response, stateId) => resolve({ response, stateId }));
  });
}

function yes(): Uint8Array {
  const writer = new ByteWriter(8);
  encodeMkdirsResponseProto(writer, { result: true });
  return writer.copy();
}

test('the leader gets the complete call, and its response has the id of the state that it was read from', async () => {
  const { calls, member } = await leaderThat(yes);
  const way = link();
  const responses = await Promise.all(['/a', '/b'].map((src) => forward(way, member, mkdirs(src))));
  for (const { response, stateId } of responses) {
    assert.deepEqual([...(response as Uint8Array)], [...yes()]);
    assert.equal(stateId, 77);
  }
  const [first, second] = calls;
  assert.notDeepEqual(first?.request, second?.request);
  const { request: _request, ...rest } = first!;
  assert.deepEqual(
    { ...rest, clientId: [...rest.clientId] },
    {
      clusterId: 'CID-1',
      member: 9,
      nameservice: undefined,
      method: 'mkdirs',
      user: 'alice',
      realUser: 'proxy',
      authMethod: 'KERBEROS',
      principal: 'proxy@R',
      groups: { names: ['g'] },
      qop: 'auth-int',
      clientId: Array.from({ length: 16 }, () => 4),
      callId: 11,
      retryCount: 2,
      resendCount: 1,
      clientAddress: '10.0.0.7',
      callerContext: 'job_1',
      protocol: 'webhdfs',
      stateId: 41,
      partEpoch: 5,
      isPart: true,
    },
  );
  assert.equal(way.inFlight, 0);
});

test('the error of a forwarded call keeps its exception code', async () => {
  const { member } = await leaderThat(() => failure('AccessControlException', 'no'));
  const { response } = await forward(link(), member, mkdirs('/a'));
  assert.equal((response as HdfsFailure).code, 'AccessControlException');
});

test('calls forwarded to a former leader are aborted when another namenode becomes leader', async () => {
  const silent = await leaderThat(() => undefined);
  const next = await leaderThat(yes);
  const way = link();
  const lost = forward(way, silent.member, mkdirs('/a'));
  while (silent.calls.length < 1) await new Promise((done) => setImmediate(done));
  way.setLeader(silent.member);
  assert.equal(way.inFlight > 0, true);
  way.setLeader(next.member);
  assert.equal(((await lost).response as HdfsFailure).code, 'EOFException');
  assert.ok((await forward(way, next.member, mkdirs('/c'))).response instanceof Uint8Array);
});

test('forwarded calls are aborted when no leader is known any more', async () => {
  const silent = await leaderThat(() => undefined);
  const way = link();
  const lost = forward(way, silent.member, mkdirs('/a'));
  while (silent.calls.length < 1) await new Promise((done) => setImmediate(done));
  way.setLeader(undefined);
  assert.equal(((await lost).response as HdfsFailure).code, 'EOFException');
});

test('nothing is sent without a filesystem or after closing, and a closed port is reported', async () => {
  const { member, calls } = await leaderThat(yes);
  const closed = link();
  closed.close();
  const gone = { ...member, peer: '127.0.0.1:1' };
  const responses = [
    await forward(link(''), member, mkdirs('/a')),
    await forward(closed, member, mkdirs('/a')),
    await forward(link(), gone, mkdirs('/a')),
  ];
  for (const { response } of responses) assert.equal((response as HdfsFailure).code, 'ConnectException');
  assert.equal(calls.length, 0);
});

test('the leader is notified of files that were read on other namenodes', async () => {
  const { accesses, member } = await leaderThat(yes);
  const way = link();
  way.touchAccessTimes(member, [16_386, 2 ** 40]);
  await forward(way, member, mkdirs('/a'));
  assert.deepEqual(accesses, [{ clusterId: 'CID-1', member: 9, inodeIds: [16_386, 2 ** 40] }]);
});

test('the leader serves a forwarded call with the protection of the connection of its client', async () => {
  const { calls, member } = await leaderThat(yes);
  await forward(link(), member, mkdirs('/a'));
  const qops: unknown[] = [];
  const admit: ServeCall = (_method, _request, context) => void qops.push(context.qop);
  const group = { members: [{ ...member, id: 9 }] };
  const leader = new ForwardedCallHandler(group, admit, { addRemote: () => undefined }, () => 'CID-1');
  leader.forward(calls[0]!, { reply: () => undefined, fail: ({ message }) => assert.fail(message) });
  assert.deepEqual(qops, ['auth-int']);
});
