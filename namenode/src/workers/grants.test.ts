import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreCorruption } from '@rfs/base/store';
import type { GetFileInfoResponseProto } from '@rfs/protocol/messages';
import { CommandKind, LogCommandEncoder } from '../namespace/index.js';
import { type TestGroupNamenode, TestNamenodeGroup } from '../node/group.fixture.js';
import { NamenodeWorker } from './namenode-worker.fixture.js';
import type { WorkerCallContext } from './worker-reads.js';

function mkdir(node: TestGroupNamenode, src: string, perm = 0o755): void {
  assert.equal(node.call('mkdirs', { src, masked: { perm }, createParent: true }, { user: 'root' }).refusal, undefined);
}

/** The outcome of a getFileInfo on the worker. */
function stat(threads: NamenodeWorker, src: string, context: Partial<WorkerCallContext> = {}): () => string {
  const result = threads.call('getFileInfo', { src }, context);
  return () => {
    threads.exchangeMessages();
    if (result.isRelayed) return 'relayed';
    if (result.stateId === undefined) return 'waiting';
    return result.refusal?.code ?? ((result.response as GetFileInfoResponseProto).fs ? 'found' : 'absent');
  };
}

test("a standby's worker waits for the changes that the leader has acknowledged", () => {
  const group = new TestNamenodeGroup();
  const standby = group.node(2);
  const threads = new NamenodeWorker(standby);
  const { appliedIndex } = standby.machine;
  standby.lags = true;
  mkdir(group.node(1), '/a');
  const newest = stat(threads, '/a');
  assert.equal(newest(), 'waiting');
  assert.equal(stat(threads, '/a', { stateId: appliedIndex })(), 'absent');
  standby.catchUp(true);
  assert.equal(newest(), 'found');
});

test('a worker relays a read that its namenode must forward or hold', () => {
  const group = new TestNamenodeGroup();
  const threads = new NamenodeWorker(group.node(2));
  group.node(2).lags = true;
  mkdir(group.node(1), '/a');
  const late = stat(threads, '/a');
  assert.equal(late(), 'waiting');
  group.clock.advance(2 * group.config.routing.observerWaitMs);
  assert.equal(late(), 'relayed');
  group.loseLeader();
  assert.equal(stat(threads, '/a')(), 'relayed');
});

test('a permission that is revoked while a read waits for its grant is denied', () => {
  const group = new TestNamenodeGroup();
  const leader = group.node(1);
  const threads = new NamenodeWorker(leader);
  mkdir(leader, '/a/b');
  assert.equal(stat(threads, '/a/b')(), 'found');
  const read = stat(threads, '/a/b');
  leader.call('setPermission', { src: '/a', permission: { perm: 0o700 } }, { user: 'root' });
  assert.equal(read(), 'AccessControlException');
});

test('a worker relays the reads of a connection that fails its checks, and of a user whose groups are not known', () => {
  const leader = new TestNamenodeGroup().node(1);
  const threads = new NamenodeWorker(leader);
  const read = stat(threads, '/');
  threads.worker.connections.clear();
  assert.equal(read(), 'relayed');
  assert.equal(stat(threads, '/', { groups: ['asserted'] })(), 'relayed');
  assert.equal(stat(threads, '/', { user: 'carol' })(), 'relayed');
  leader.call('getFileInfo', { src: '/' }, { user: 'carol' });
  assert.equal(stat(threads, '/', { user: 'carol' })(), 'found');
});

test("a user's rate limit applies to the reads of workers", () => {
  const group = new TestNamenodeGroup();
  const threads = new NamenodeWorker(group.node(1));
  group.node(1).services.routing.callQueue.setThrottles(new Map([['alice', 10]]));
  const reads = Array.from({ length: 30 }, () => stat(threads, '/'));
  const served = (): number => reads.filter((read) => read() === 'found').length;
  assert.ok(served() < 15, `${served()} reads at once`);
  group.clock.advance(1000);
  assert.ok(served() >= 10 && served() < 25, `${served()} reads after a second`);
});

test('granted reads are relayed if they would block the worker, or if their client reads no responses', () => {
  const threads = new NamenodeWorker(new TestNamenodeGroup().node(1));
  assert.equal(stat(threads, '/')(), 'found');
  let resume = (): void => undefined;
  const holdWhileUnread = (later: () => void): boolean => {
    resume = later;
    return true;
  };
  const unread = stat(threads, '/', { holdWhileUnread });
  assert.equal(unread(), 'waiting');
  resume();
  assert.equal(unread(), 'relayed');

  threads.readMs = 20;
  const outcomes = Array.from({ length: 5 }, () => stat(threads, '/')).map((read) => read());
  assert.deepEqual(outcomes, ['found', 'found', 'found', 'relayed', 'relayed']);
  assert.equal(stat(threads, '/')(), 'found');
});

test('a worker that is far behind gets no more rows, and starts over when it has caught up', () => {
  const group = new TestNamenodeGroup();
  const leader = group.node(1);
  for (const standby of group.nodes.slice(1)) standby.lags = true;
  const threads = new NamenodeWorker(leader);
  const header = { timeMs: group.clock.nowMs(), user: 'root', groups: [], superuser: true, callId: -1 };
  const value = new Uint8Array(32_000);
  const command = { path: '/', namespace: 0, name: 'large', value, flags: 3, limit: 1 };
  const entry = new LogCommandEncoder().encode(CommandKind.SET_XATTR, header, command);
  for (let count = 0; count < 2200; count++) leader.propose(entry, { applied() {}, refused() {} });
  mkdir(leader, '/a');
  assert.equal(stat(threads, '/a')(), 'relayed');
  group.clock.advance(500);
  assert.equal(stat(threads, '/a')(), 'found');
});

test('a worker that cannot open the store drops its rows, and relays its reads until it can', () => {
  const group = new TestNamenodeGroup();
  const threads = new NamenodeWorker(group.node(1));
  const tick = (): void => {
    group.clock.advance(1000);
    threads.exchangeMessages();
  };
  mkdir(group.node(1), '/a');
  assert.equal(stat(threads, '/a')(), 'found');
  threads.openError = new StoreCorruption('a page is unreadable');
  tick();
  mkdir(group.node(1), '/b');
  assert.equal(stat(threads, '/b')(), 'relayed');
  tick();
  threads.openError = undefined;
  tick();
  tick();
  assert.equal(stat(threads, '/b')(), 'found');
});
