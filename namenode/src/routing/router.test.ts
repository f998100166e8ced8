import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { DatanodeReportTypeProto } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import { TestDatanode } from '../datanodes/datanode.fixture.js';
import { type TestCallResponse, type TestGroupNamenode, TestNamenodeGroup } from '../node/group.fixture.js';

const masked = { perm: 0o755 };

function mkdirs(src: string): RequestOf<'mkdirs'> {
  return { src, masked, createParent: true };
}

/** Without overwrite, so that a second create of the same file would be refused. */
function create(src: string): RequestOf<'create'> {
  const sizes = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  return { src, masked, clientName: 'writer', createFlag: 1, createParent: true, ...sizes };
}

function exists(node: TestGroupNamenode, src: string, stateId = -1): TestCallResponse<{ fs?: unknown }> {
  return node.call('getFileInfo', { src }, { stateId });
}

test('the leader makes a change that a follower received, for the same caller, and the response has its state id', () => {
  const group = new TestNamenodeGroup();
  const follower = group.node(2);
  follower.lags = true;
  const response = follower.call('mkdirs', mkdirs('/made'), { user: 'alice' });
  assert.deepEqual(response.response, { result: true });
  assert.equal(response.stateId, group.log.length);
  assert.ok(follower.machine.appliedIndex < group.log.length);
  const info = group.node(1).call('getFileInfo', { src: '/made' });
  assert.equal(info.response?.fs?.owner, 'alice');
  assert.equal(follower.router.counts.changesForwarded, 1);
  assert.equal(group.node(1).router.counts.changesServed, 1);
});

test("a follower returns the leader's error unchanged, with the state id at which the leader refused the call", () => {
  const group = new TestNamenodeGroup();
  group.node(3).lags = true;
  const response = group.node(3).call('setOwner', { src: '/', username: 'eve', groupname: '' });
  assert.equal(response.refusal?.code, 'AccessControlException');
  assert.equal(response.stateId, group.log.length);
});

test('a read is served by a follower that has applied what its client has seen', () => {
  const group = new TestNamenodeGroup();
  const { stateId } = group.node(2).call('mkdirs', mkdirs('/a'));
  const response = exists(group.node(3), '/a', stateId);
  assert.ok(response.response?.fs);
  assert.equal(group.node(3).router.counts.readsServed, 1);
});

test('a follower that is behind waits until its apply loop has caught up', () => {
  const group = new TestNamenodeGroup();
  const follower = group.node(2);
  follower.lags = true;
  const { stateId } = group.node(1).call('mkdirs', mkdirs('/a'));
  const response = exists(follower, '/a', stateId);
  group.clock.advance(90);
  assert.deepEqual(response, {});
  follower.lags = false;
  follower.catchUp();
  assert.ok(response.response?.fs);
  assert.deepEqual([follower.router.counts.readsBehind, follower.router.counts.readsForwarded], [1, 0]);
  group.clock.advance(1000);
});

test('a lagging follower forwards a read to the leader when catching up takes too long', () => {
  const group = new TestNamenodeGroup();
  const follower = group.node(2);
  follower.lags = true;
  const { stateId } = group.node(1).call('mkdirs', mkdirs('/a'));
  const response = exists(follower, '/a', stateId);
  group.clock.advance(101);
  assert.ok(response.response?.fs);
  assert.equal(response.stateId, group.log.length);
  assert.equal(follower.router.counts.readsForwarded, 1);
});

test('a client without a state id reads, at any replica, everything that any client has seen before', () => {
  const group = new TestNamenodeGroup();
  const follower = group.node(3);
  follower.lags = true;
  group.node(1).call('mkdirs', mkdirs('/a'));
  const response = exists(follower, '/a');
  assert.deepEqual(response, {});
  follower.catchUp(true);
  assert.ok(response.response?.fs);
  assert.equal(follower.router.counts.readIndexes, 1);
});

test('msync is served by any replica once it has the newest index', () => {
  const group = new TestNamenodeGroup();
  const follower = group.node(2);
  follower.lags = true;
  group.node(1).call('mkdirs', mkdirs('/a'));
  const response = follower.call('msync', {}, { stateId: 1 });
  assert.deepEqual(response, {});
  follower.catchUp(true);
  assert.equal(response.stateId, group.log.length);
});

test('calls are held while there is no leader, and are served by the next leader, whether local or remote', () => {
  const group = new TestNamenodeGroup();
  group.loseLeader();
  const here = group.node(2).call('mkdirs', mkdirs('/here'));
  const there = group.node(3).call('mkdirs', mkdirs('/there'));
  const read = exists(group.node(3), '/');
  group.clock.advance(3000);
  assert.deepEqual([here, there, read], [{}, {}, {}]);
  group.elect(group.node(2));
  assert.deepEqual(here.response, { result: true });
  assert.deepEqual(there.response, { result: true });
  assert.ok(read.response?.fs);
  assert.equal(group.node(3).router.waitingCount, 0);
});

test('when no leader is found, the client is told to look for one, with HDFS’s own exception', () => {
  const group = new TestNamenodeGroup();
  group.loseLeader();
  const plain = group.node(2).call('mkdirs', mkdirs('/a'));
  const observing = group.node(2).call('mkdirs', mkdirs('/a'), { stateId: 1 });
  group.clock.advance(4900);
  assert.deepEqual([plain, observing], [{}, {}]);
  group.clock.advance(200);
  assert.equal(plain.refusal?.code, 'StandbyException');
  assert.equal(observing.refusal?.code, 'ObserverRetryOnActiveException');
  assert.equal(group.node(2).router.counts.withoutLeader, 2);
});

test('a change whose response was lost with the leader gets the same response from the next leader', () => {
  const group = new TestNamenodeGroup();
  group.node(1).deaf = true;
  const response = group.node(2).call('create', create('/f'), { callId: 9 });
  assert.deepEqual(response, {});
  const made = group.node(3).machine.appliedIndex;
  group.loseLeader();
  group.elect(group.node(3));
  assert.equal(response.refusal, undefined);
  assert.equal(response.response?.fs?.length, 0);
  assert.ok((response.stateId ?? 0) > made);
  assert.equal(exists(group.node(2), '/f').response?.fs === undefined, false);
});

test('a change that is forwarded again is known as a later attempt', () => {
  const group = new TestNamenodeGroup();
  group.node(1).deaf = true;
  const remove = { src: '/out', recursive: true };
  const response = group.node(2).call('delete', remove, { callId: 9 });
  group.loseLeader();
  group.elect(group.node(3));
  assert.equal(response.response?.result, false);
  group.node(3).call('create', create('/out'));
  assert.equal(group.node(2).call('delete', remove, { callId: 9 }).refusal?.code, 'RetriableException');
  assert.notEqual(exists(group.node(3), '/out').response?.fs, undefined);
});

test('changes in flight at a leader that steps down go to the next, whether they were committed or not', () => {
  for (const committed of [false, true]) {
    const group = new TestNamenodeGroup();
    group.flows = false;
    const made = group.node(1).call('create', create('/f'), { callId: 3 });
    const directory = group.node(1).call('mkdirs', mkdirs('/d'), { callId: 4 });
    assert.deepEqual([made, directory], [{}, {}]);
    group.flows = true;
    group.loseLeader(committed);
    assert.deepEqual([made, directory], [{}, {}]);
    group.elect(group.node(2));
    assert.deepEqual(directory.response, { result: true });
    assert.equal(made.refusal, undefined);
    assert.ok(made.response?.fs);
  }
});

test('a call that the retry cache could not recognize is not repeated', () => {
  const group = new TestNamenodeGroup();
  group.flows = false;
  const response = group.node(1).call('create', create('/f'), { clientId: new Uint8Array(0), callId: 3 });
  group.loseLeader();
  assert.equal(response.refusal?.code, 'StandbyException');
});

test('a leader whose lease has expired gives no responses that may be outdated by another leader', () => {
  const group = new TestNamenodeGroup();
  const paused = group.node(1);
  paused.lags = true;
  group.leader = group.node(2);
  group.node(2).hears(group.node(2));
  group.node(3).hears(group.node(2));
  assert.deepEqual(group.node(2).call('mkdirs', mkdirs('/new')).response, { result: true });
  paused.hasLease = false;
  const reads = [exists(paused, '/new'), exists(paused, '/new', 1), paused.call('mkdirs', mkdirs('/x'))];
  assert.deepEqual(reads, [{}, {}, {}]);
  paused.hears(group.node(2));
  assert.ok(reads.slice(0, 2).every((read) => (read.response as { fs?: unknown } | undefined)?.fs !== undefined));
  assert.deepEqual(reads[2]?.response, { result: true });
});

test("a deposed leader serves no stale responses as a follower before it has applied the next leader's changes", () => {
  const group = new TestNamenodeGroup();
  const paused = group.node(1);
  paused.lags = true;
  group.leader = group.node(2);
  group.node(2).hears(group.node(2));
  group.node(2).call('mkdirs', mkdirs('/new'));
  paused.hears(group.node(2));
  const response = exists(paused, '/new', 1);
  assert.deepEqual(response, {});
  paused.catchUp(true);
  assert.ok(response.response?.fs);
  group.node(2).call('mkdirs', mkdirs('/newer'));
  assert.equal(exists(paused, '/newer', 1).response?.fs, undefined);
});

test('if a follower knows no replica of a block, the leader serves the call', () => {
  const group = new TestNamenodeGroup();
  const leader = group.node(1);
  for (const node of [leader, group.node(2)]) registerDatanode(node);
  leader.call('create', create('/f'), { callId: 1 });
  const added = leader.call('addBlock', {
    ...{ src: '/f', clientName: 'writer', excludeNodes: [], favoredNodes: [], flags: [] },
  });
  assert.equal(added.refusal, undefined);
  const request = { src: '/f', offset: 0, length: 1 << 20 };
  const stateId = group.log.length;
  const known = group.node(2).call('getBlockLocations', request, { stateId });
  assert.equal(known.response?.locations?.lastBlock?.locs.length, 1);
  assert.equal(group.node(2).router.counts.readsForwarded, 0);
  const unknown = group.node(3).call('getBlockLocations', request, { stateId });
  assert.equal(unknown.response?.locations?.lastBlock?.locs.length, 1);
  assert.equal(group.node(3).router.counts.readsForwarded, 1);
});

test('if a follower knows only the partial replica of a failed pipeline, the leader serves the call', () => {
  const group = new TestNamenodeGroup();
  const [leader, follower] = [group.node(1), group.node(2)];
  const [{ storage }] = group.nodes.map(registerDatanode) as [TestDatanode];
  const clientName = 'writer';
  leader.call('create', create('/f'), { callId: 1 });
  const placementHints = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { b, locs } = leader.call('addBlock', { src: '/f', clientName, ...placementHints }).response!.block;
  const report = ({ blocks }: TestGroupNamenode, uuid: string, status: 'RECEIVING' | 'RECEIVED', stamp: number) => {
    const block = { id: b.blockId as BlockId, stamp: stamp as GenerationStamp, lengthBytes: 5 };
    const entry = { block, status, deleteHint: '', fingerprint: undefined, verified: false };
    blocks.datanodeHandler.incrementalReport(
      uuid,
      { ...storage, id: `DS-${uuid}` },
      [entry],
      group.clock.monotonicMs(),
    );
  };
  new TestDatanode(follower.blocks, group.clock, 'failed', 9000);
  report(follower, 'failed', 'RECEIVING', b.generationStamp);
  const last = { ...leader.call('updateBlockForPipeline', { block: b, clientName }).response!.block.b, numBytes: 5 };
  const pipeline = { newNodes: locs.map(({ id }) => id), storageIDs: [storage.id] };
  leader.call('updatePipeline', { clientName, oldBlock: b, newBlock: last, ...pipeline }, { callId: 2 });
  report(leader, 'dn', 'RECEIVED', last.generationStamp);
  assert.deepEqual(leader.call('complete', { src: '/f', clientName, last }).response, { result: true });
  const response = follower.call(
    'getBlockLocations',
    { src: '/f', offset: 0, length: 5 },
    { stateId: group.log.length },
  );
  const located = response.response!.locations!.blocks[0]!;
  assert.deepEqual([located.corrupt, located.locs.map(({ id }) => id.datanodeUuid)], [false, ['dn']]);
});

test('the leader counts the blocks and lists the datanodes, also for those who ask a follower', () => {
  const group = new TestNamenodeGroup();
  registerDatanode(group.node(1));
  const follower = group.node(2);
  assert.equal(follower.call('getFsStats', {}).response?.capacity, 1e12);
  const listed = follower.call('getDatanodeReport', { type: DatanodeReportTypeProto.ALL }, { user: 'root' });
  assert.equal(listed.response?.di.length, 1);
});

test('a follower keeps reports of blocks that it has not applied yet, and continues their file when it leads', () => {
  const group = new TestNamenodeGroup();
  const [leader, next] = [group.node(1), group.node(2)];
  const [{ storage }] = group.nodes.map(registerDatanode) as [TestDatanode];
  leader.call('create', create('/f'), { callId: 1 });
  next.lags = true;
  const placementHints = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { b } = leader.call('addBlock', { src: '/f', clientName: 'writer', ...placementHints }).response!.block;
  const block = { id: b.blockId as BlockId, stamp: b.generationStamp as GenerationStamp, lengthBytes: 5 };
  const entry = { block, status: 'RECEIVED', deleteHint: '', fingerprint: undefined, verified: false } as const;
  for (const { blocks } of [leader, next]) {
    blocks.datanodeHandler.incrementalReport('dn', storage, [entry], group.clock.monotonicMs());
  }
  next.lags = false;
  next.catchUp();
  group.elect(next);
  group.clock.advance(1);
  next.blocks.tick(group.clock.monotonicMs(), 100);
  const last = { ...b, numBytes: 5 };
  const completed = group.node(3).call('complete', { src: '/f', clientName: 'writer', last });
  assert.deepEqual(completed.response, { result: true });
  const closed = group.node(3).call('isFileClosed', { src: '/f' }, { stateId: completed.stateId! });
  assert.deepEqual(closed.response, { result: true });
});

test('a leader that has just started lets its clients wait for its datanodes', () => {
  const group = new TestNamenodeGroup(2);
  const next = group.node(2);
  group.elect(next);
  const [here, there] = [next.call('mkdirs', mkdirs('/here')), group.node(3).call('mkdirs', mkdirs('/there'))];
  group.clock.advance(1000);
  assert.deepEqual([here, there], [{}, {}]);
  registerDatanode(next);
  next.blocks.tick(group.clock.monotonicMs(), 100);
  group.clock.advance(30);
  assert.deepEqual([here.response, there.response], [{ result: true }, { result: true }]);
});

test('a leader that has just started tells its clients the reason when no datanode registers', () => {
  const group = new TestNamenodeGroup(2);
  group.elect(group.node(2));
  const response = group.node(2).call('mkdirs', mkdirs('/here'));
  group.clock.advance(5100);
  assert.equal(response.refusal?.code, 'RetriableException');
  assert.match(String(response.refusal?.message), /SafeModeException: Cannot create directory/);
});

test('a leader whose lease has expired sends no commands to datanodes, but keeps them', () => {
  const { blocks, cluster } = new TestNamenodeGroup().node(1);
  const sender = registerDatanode({ blocks, cluster });
  const datanode = blocks.datanodes.get('dn')!;
  datanode.invalidates.push(7 as BlockId, 1001 as GenerationStamp);
  const ordersOf = (withholdCommands: boolean): string[] =>
    sender.beat({ withholdCommands }).commands.map(({ kind }) => kind);
  assert.deepEqual(ordersOf(true), []);
  assert.deepEqual(ordersOf(false), ['invalidate']);
});

function registerDatanode({ blocks, cluster }: Pick<TestGroupNamenode, 'blocks' | 'cluster'>): TestDatanode {
  return new TestDatanode(blocks, cluster.clock);
}

test('reading a file at a follower schedules its access time update at the leader', () => {
  const group = new TestNamenodeGroup();
  group.node(1).call('create', create('/f'));
  group.clock.advance(3_600_001);
  const response = group.node(2).call('getBlockLocations', { src: '/f', offset: 0, length: 1 }, { stateId: 1 });
  assert.ok(response.response);
  group.clock.advance(1000);
  assert.equal(group.node(1).touched.length, 1);
  group.clock.advance(1000);
  const status = group.node(3).call('getFileInfo', { src: '/f' }).response?.fs;
  assert.ok(Number(status?.access_time) > Number(status?.modification_time));
});

test('for a new leader, all leases count as just renewed', () => {
  const group = new TestNamenodeGroup();
  const next = group.node(2);
  next.leases.renew('writer', group.clock.monotonicMs() - 100_000);
  assert.equal(next.leases.softExpired('writer', group.clock.monotonicMs()), true);
  group.elect(next);
  assert.equal(next.leases.softExpired('writer', group.clock.monotonicMs()), false);
});

test('a namenode that is not the leader discards its lease renewal times', () => {
  const group = new TestNamenodeGroup();
  const { leases } = group.node(2);
  leases.renew('writer', group.clock.monotonicMs());
  group.clock.advance(100_000);
  assert.equal(leases.softExpired('writer', group.clock.monotonicMs()), false);
});

test('every replica follows the safe mode of the log', () => {
  const group = new TestNamenodeGroup();
  group.node(2).call('setSafeMode', { action: 2, checked: false }, { user: 'root' });
  const states = (): boolean[] => group.nodes.map(({ blocks }) => blocks.safeMode.manuallyOn);
  assert.deepEqual(states(), [true, true, true]);
  group.node(3).call('setSafeMode', { action: 1, checked: false }, { user: 'root' });
  assert.deepEqual(states(), [false, false, false]);
});

test('the number of waiting calls is limited', () => {
  const group = new TestNamenodeGroup();
  group.loseLeader();
  const response = Array.from({ length: 101 }, () => group.node(2).call('mkdirs', mkdirs('/a')));
  assert.deepEqual(
    response.map(({ refusal }) => refusal?.code).filter((code) => code !== undefined),
    ['StandbyException'],
  );
});

test('one user has at most half of the calls that wait for the response of the leader', () => {
  const group = new TestNamenodeGroup();
  group.node(1).deaf = true;
  const refusalOf = (user: string) => group.node(2).call('mkdirs', mkdirs('/a'), { user }).refusal?.code;
  const refusals = Array.from({ length: 100 }, () => refusalOf('eve'));
  assert.deepEqual([refusals.indexOf('RetriableException'), refusalOf('ann')], [50, undefined]);
});

test('calls from namenodes of other groups are refused', () => {
  const group = new TestNamenodeGroup();
  const response: string[] = [];
  const message = {
    ...{ clusterId: 'CID-1', member: 9, method: 'mkdirs', request: new Uint8Array(0), user: 'root' },
    ...{ clientId: new Uint8Array(0), callId: 1, retryCount: 0, clientAddress: '' },
  };
  const sink = { reply: () => response.push('carried out'), fail: ({ code }: { code: string }) => response.push(code) };
  group.node(1).forwarded.forward(message, sink);
  group.node(1).forwarded.forward({ ...message, member: 2, clusterId: 'CID-2' }, sink);
  group.node(1).forwarded.forward({ ...message, member: 2 }, sink);
  group.node(1).forwarded.forward({ ...message, member: 2, method: 'toString' }, sink);
  assert.deepEqual(response, [
    'UnregisteredNodeException',
    'AccessControlException',
    'IOException',
    'RpcNoSuchMethodException',
  ]);
});

test('clients of a namenode that was removed, and may not know it yet, are sent to other namenodes', () => {
  const group = new TestNamenodeGroup();
  group.node(3).isMember = false;
  assert.equal(group.node(3).call('mkdirs', mkdirs('/a')).refusal?.code, 'StandbyException');
});

test('closing refuses the waiting calls', () => {
  const group = new TestNamenodeGroup();
  group.loseLeader();
  const held = group.node(2).call('mkdirs', mkdirs('/a'));
  const behind = exists(group.node(2), '/', 99);
  group.node(2).router.close();
  assert.equal(held.refusal?.code, 'StandbyException');
  assert.equal(behind.refusal?.code, 'ObserverRetryOnActiveException');
});
