import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { type CallContext, EncodedResponse, type ReplySink } from '@rfs/protocol/service';
import { NameserviceOwnershipGate, Refreshed } from '../../federation/index.js';
import { MoveState } from '../../generated/mounts.js';
import { RETRY_CACHE_EXPIRY_MS, WRONG_NAMESERVICE_REFUSAL } from '../../namespace/index.js';
import {
  TEST_SERVICE_CONFIG,
  type TestCallResponse,
  type TestGroupNamenode,
  type TestNamenodeGroup,
} from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

/** Two nameservices. ns2 owns /far, and each of these directories has ten in it. */
function twoGroups(): TestFederation {
  const federation = new TestFederation(2);
  for (const top of ['near', 'far']) for (let i = 0; i < 10; i++) mkdirs(federation, `/${top}/d${i}/below`);
  assert.equal(federation.move('/far', 'ns2').state, MoveState.DONE);
  return federation;
}

function mkdirs(federation: TestFederation, src: string, user = 'root') {
  return federation.call('mkdirs', { src, masked: { perm: 0o777 }, createParent: true }, { user });
}

function idOf(federation: TestFederation, src: string): number | undefined {
  const { response, refusal } = federation.call('getFileInfo', { src });
  assert.equal(refusal, undefined);
  return response?.fs?.fileId;
}

function rename(federation: TestFederation, src: string, dst: string): string | undefined {
  return federation.call('rename2', { src, dst, overwriteDest: false }).refusal?.message;
}

function ownerOf(federation: TestFederation, path: string): string {
  return federation.table.nameOf(federation.table.ownerOf(path.split('/').slice(1)));
}

test('a move and a rename between nameservices preserve the ids, and the source keeps no rows', () => {
  const federation = twoGroups();
  const id = idOf(federation, '/near/d1/below') as number;
  assert.equal(rename(federation, '/near/d1', '/far/new'), undefined);
  federation.settle();
  assert.equal(idOf(federation, '/far/new/below'), id);
  assert.equal(idOf(federation, `/.reserved/.inodes/${id}`), id);
  assert.equal(federation.root.node(1).machine.tree.entryOf(id), undefined);
  assert.equal(rename(federation, `/.reserved/.inodes/${id}`, '/near/back'), undefined);
  assert.equal(idOf(federation, '/near/back'), id);
});

test('a read that ends after its directory has moved away is refused, in whichever form it responds', () => {
  const federation = twoGroups();
  const leader = federation.root.leader as TestGroupNamenode;
  const handlers: ReplySink<unknown>[] = [];
  const gate = new NameserviceOwnershipGate({
    machine: leader.machine,
    find: () => undefined,
    group: leader,
    outdated: () => undefined,
    coordinated: () => assert.fail('it is a read'),
    whenPublished: () => assert.fail('it is a read'),
    count: () => undefined,
  });
  const responses: unknown[] = [];
  const take = (response: unknown): number => responses.push(response);
  const request = { src: '/near', startAfter: new Uint8Array(0), needLocation: false };
  for (let i = 0; i < 2; i++)
    gate.admit(
      'getListing',
      request,
      { retryCount: 0 } as CallContext,
      { reply: take, fail: take },
      (...[, , , sink]) => handlers.push(sink),
    );
  federation.move('/near', 'ns2');
  handlers[0]?.reply({});
  handlers[1]?.reply(new EncodedResponse(new Uint8Array(0)));
  assert.deepEqual(responses, [WRONG_NAMESERVICE_REFUSAL, WRONG_NAMESERVICE_REFUSAL]);
});

test('a call that is repeated after a move gets its first response, and is not done again', () => {
  const federation = twoGroups();
  const remove = (retryCount: number) =>
    federation.call('delete', { src: '/far/d1', recursive: true }, { callId: 9999, retryCount }).response;
  assert.deepEqual(remove(0), { result: true });
  mkdirs(federation, '/far/d1');
  federation.move('/far', 'ns1');
  assert.deepEqual(remove(1), { result: true });
  assert.notEqual(idOf(federation, '/far/d1'), undefined);
});

test('a call retried after a move is not re-executed despite a clock jump, and needs the source for only ten minutes', () => {
  const federation = twoGroups();
  const remove = (callId: number, retryCount: number) =>
    federation.call('delete', { src: '/far/d1', recursive: true }, { callId, retryCount }, federation.root).response;
  assert.deepEqual(remove(9999, 0), { result: true });
  mkdirs(federation, '/far/d1');
  federation.move('/far', 'ns1');
  federation.settle();
  federation.clock.jumpWallClock(5 * 3_600_000);
  assert.deepEqual(remove(9999, 1), { result: true });
  assert.notEqual(idOf(federation, '/far/d1'), undefined);
  federation.clock.advance(RETRY_CACHE_EXPIRY_MS);
  federation.down.add(federation.groups[1] as TestNamenodeGroup);
  assert.deepEqual(remove(10_000, 1), { result: true });
});

test('a retried attribute change is not re-executed after its directory became or ceased to be shared by nameservices', () => {
  const federation = twoGroups();
  const chmod = (perm: number, callId: number, retryCount: number) =>
    assert.ok(
      federation.call('setPermission', { src: '/far/d1', permission: { perm } }, { callId, retryCount }).response,
    );
  for (const [callId, target] of [
    [9000, 'ns1'],
    [9010, 'ns2'],
  ] as const) {
    federation.clock.advance(RETRY_CACHE_EXPIRY_MS);
    chmod(0o777, callId, 0);
    chmod(0o700, callId + 1, 0);
    federation.move('/far/d1/below', target);
    federation.until(() => (federation.table.sharedAt(['far', 'd1']) === undefined) === (target === 'ns2'));
    chmod(0o777, callId, 1);
    assert.equal(federation.call('getFileInfo', { src: '/far/d1' }).response?.fs?.permission.perm, 0o700);
  }
});

test('a repeated call gets its first response at every nameservice when its inode is gone', () => {
  const federation = twoGroups();
  for (const top of ['near', 'far']) {
    federation.clock.advance(RETRY_CACHE_EXPIRY_MS);
    const request = { src: `/.reserved/.inodes/${idOf(federation, `/${top}/d1`)}`, recursive: true };
    const callId = top === 'near' ? 9000 : 9001;
    assert.deepEqual(federation.call('delete', request, { callId }).response, { result: true });
    for (const group of federation.groups)
      assert.deepEqual(federation.call('delete', request, { callId, retryCount: 1 }, group).response, { result: true });
  }
});

test('a retried call is not re-executed through a namenode that has no mount table yet', () => {
  const federation = new TestFederation(1);
  const behind = federation.root.node(2);
  behind.lags = true;
  federation.add();
  const leader = federation.root.node(1);
  const at = (node: TestGroupNamenode, method: 'mkdirs' | 'delete', callId: number, retryCount = 0) => {
    const request = { src: '/far/d', recursive: true, masked: { perm: 0o777 }, createParent: true };
    const response = node.call(method, request, { user: 'root', callId, retryCount });
    federation.until(() => response.response !== undefined || response.refusal !== undefined);
    return response;
  };
  at(leader, 'mkdirs', 1);
  federation.move('/far', 'ns2');
  assert.deepEqual(at(leader, 'delete', 2).response, { result: true });
  at(leader, 'mkdirs', 3);
  federation.move('/far', 'ns1');
  assert.equal(at(behind, 'delete', 2, 1).refusal?.code, 'RetriableException');
  behind.catchUp(true);
  behind.lags = false;
  assert.deepEqual(at(behind, 'delete', 2, 2).response, { result: true });
  assert.notEqual(idOf(federation, '/far/d'), undefined);
});

test('a retried call is not re-executed by a nameservice that is queried for the cached response and owns the path again', () => {
  const federation = twoGroups();
  const request = { src: '/far/d1', recursive: true };
  federation.move('/far', 'ns1');
  assert.deepEqual(federation.call('delete', request, { callId: 9999 }).response, { result: true });
  mkdirs(federation, '/far/d1');
  const behind = federation.root.node(2);
  behind.lags = true;
  federation.move('/far', 'ns2');
  behind.call('delete', request, { user: 'root', callId: 9999, retryCount: 1 });
  federation.clock.advance(100);
  behind.lags = false;
  behind.catchUp();
  assert.notEqual(idOf(federation, '/far/d1'), undefined);
});

test('a retried rename between nameservices is not re-executed', () => {
  const federation = twoGroups();
  const attempt = (retryCount: number) =>
    federation.call('rename', { src: '/far/d1', dst: '/near/x' }, { callId: 9999, retryCount }).response;
  assert.deepEqual(attempt(0), { result: true });
  mkdirs(federation, '/far/d1');
  assert.deepEqual(attempt(1), { result: true });
  assert.notEqual(idOf(federation, '/far/d1'), undefined);
});

test('a delete that reuses the call id of a rename between nameservices is not treated as its retry', () => {
  const federation = twoGroups();
  for (const [at, src] of ['/near/d2', '/far'].entries()) {
    const call = { callId: 9990 + at };
    assert.ok(federation.call('rename', { src: `/near/d${at}`, dst: `/far/new${at}` }, call).response?.result);
    assert.ok(federation.call('delete', { src, recursive: true }, call).response?.result);
    assert.equal(idOf(federation, src), undefined);
  }
});

test('a subtree move completes despite a leader failover at any of its messages', () => {
  for (const group of [0, 1]) {
    for (let fatal = 1, isReached = true; isReached; fatal++) {
      const federation = twoGroups();
      const failing = federation.groups[group] as TestNamenodeGroup;
      const ids = [idOf(federation, '/far/d0/below'), idOf(federation, '/far/d9/below')];
      assert.ok(!isFailure(federation.request('/far', 'ns1')));
      let count = 0;
      federation.onMessage = () => {
        if (++count === fatal) federation.clock.setTimer(0, () => failing.elect(failing.node(2)));
        return count !== fatal;
      };
      federation.settle();
      isReached = count >= fatal;
      assert.equal(ownerOf(federation, '/far/d0'), 'ns1');
      assert.deepEqual([idOf(federation, '/far/d0/below'), idOf(federation, '/far/d9/below')], ids);
    }
  }
});

test('a cancelled subtree move leaves the entries where they were, and nothing at its target', () => {
  const federation = twoGroups();
  const id = idOf(federation, '/near/d0') as number;
  const target = (federation.groups[1] as TestNamenodeGroup).node(1).machine;
  const moveId = federation.request('/near', 'ns2') as number;
  federation.until(() => target.tree.entryOf(id) !== undefined);
  assert.equal(
    federation.coordinate((coordinator) => coordinator.cancel(moveId)),
    undefined,
  );
  federation.settle();
  assert.equal(ownerOf(federation, '/near/d0'), 'ns1');
  assert.equal(target.tree.entryOf(id), undefined);
});

test('a rename out of a moving subtree, to the target of the move, does not wait for it', () => {
  const federation = twoGroups();
  for (let i = 0; i < 300; i++) mkdirs(federation, `/near/d${i % 10}/e${i}/below`);
  const target = (federation.groups[1] as TestNamenodeGroup).node(1).machine;
  const copied = [idOf(federation, '/near/d9/e9/below'), idOf(federation, '/near/d8/e8/below')] as number[];
  const moveId = federation.request('/near', 'ns2');
  federation.until(() => copied.every((id) => target.tree.entryOf(id) !== undefined));
  assert.equal(rename(federation, '/near/d9', '/far/taken'), undefined);
  assert.match(rename(federation, '/near/d8', '/far/d1') ?? '', /already exists/);
  assert.equal(federation.table.table.moves.find(({ id }) => id === moveId)?.state, MoveState.PENDING);
  federation.settle();
  assert.deepEqual([idOf(federation, '/far/taken/e9/below'), idOf(federation, '/near/d8/e8/below')], copied);
  assert.equal(federation.call('getContentSummary', { path: '/near' }).response?.summary.directoryCount, 1 + 9 * 62);
});

test('the permissions above a mount point hold in its nameservice as soon as they are acknowledged', () => {
  const federation = twoGroups();
  assert.equal(mkdirs(federation, '/far/d1/a', 'alice').refusal, undefined);
  federation.call('setPermission', { src: '/', permission: { perm: 0o700 } });
  assert.equal(mkdirs(federation, '/far/d1/b', 'alice').refusal?.code, 'AccessControlException');
});

test('while one nameservice is down the others continue, and calls about it say which one it is', () => {
  const federation = twoGroups();
  const { root } = federation;
  federation.down.add(federation.groups[1] as TestNamenodeGroup);
  const list = (src: string) =>
    federation.call('getListing', { src, startAfter: new Uint8Array(0), needLocation: false }, {}, root);
  assert.equal(list('/').response?.dirList?.partialListing.length, 2);
  assert.match(list('/far').refusal?.message ?? '', /No leader responds in the nameservice ns2/);
  assert.equal(
    federation.call('rename', { src: '/near/d1', dst: '/far' }, {}, root).refusal?.code,
    'RetriableException',
  );
  assert.equal(list('/near/d1').response?.dirList?.partialListing.length, 1);
});

test('a quota moves with its directory, and no quota can be set on a directory that spans nameservices', () => {
  const federation = twoGroups();
  const setQuota = (path: string) =>
    federation.call('setQuota', { path, namespaceQuota: 21, storagespaceQuota: -1 }).refusal;
  assert.equal(setQuota('/far'), undefined);
  assert.match(setQuota('/')?.message ?? '', /rfs federation merge \//);
  assert.match(federation.move('/far', 'spread').reason ?? '', /\/far has a quota/);
  federation.move('/far', 'ns1');
  assert.equal(mkdirs(federation, '/far/more').refusal?.code, 'NSQuotaExceededException');
});

test('nothing that a snapshot has leaves its nameservice, wherever it was renamed to', () => {
  const federation = twoGroups();
  federation.call('allowSnapshot', { snapshotRoot: '/near/d1' });
  mkdirs(federation, '/near/d1/below/a/b/c');
  federation.call('createSnapshot', { snapshotRoot: '/near/d1', snapshotName: 's' });
  assert.match(federation.move('/near', 'ns2').reason ?? '', /\/near\/d1 is snapshottable/);
  assert.equal(rename(federation, '/near/d1/below', '/near/d2/out'), undefined);
  for (const path of ['/near/d2', '/near/d2/out', '/near/d2/out/a']) {
    assert.match(federation.move(path, 'ns2').reason ?? '', /a snapshot has/, path);
  }
  assert.match(rename(federation, '/near/d2/out/a/b/c', '/far/c') ?? '', /a snapshot has/);
});

test('an ordinary user cannot exhaust the limit of shared directories by renaming a mount point into a deep tree', () => {
  const federation = twoGroups();
  const deep = '/x'.repeat(600);
  mkdirs(federation, deep, 'alice');
  const request = { src: '/far', dst: `${deep}/far`, overwriteDest: false };
  assert.match(
    federation.call('rename2', request, { user: 'alice' }).refusal?.message ?? '',
    /alice may cause at most 64/,
  );
  mkdirs(federation, '/bob/x', 'bob');
  const other = { src: '/far', dst: '/bob/x/far', overwriteDest: false };
  assert.equal(federation.call('rename2', other, { user: 'bob' }).refusal, undefined);
  request.src = other.dst;
  assert.equal(federation.call('rename2', request).refusal, undefined);
});

test('nothing uses up a quota between the check of a rename and its commit', () => {
  const federation = twoGroups();
  federation.call('setQuota', { path: '/far/d1', namespaceQuota: 4, storagespaceQuota: -1 });
  federation.settle();
  const racing: TestCallResponse<unknown>[] = [];
  federation.onMessage = (method, target) => {
    const request = { src: '/far/d1/below/racing', masked: { perm: 0o777 }, createParent: false };
    if (method === 'installTable' && racing.length === 0)
      racing.push(target.node(1).call('mkdirs', request, { user: 'root' }));
    return true;
  };
  assert.equal(rename(federation, '/near/d1', '/far/d1/new'), undefined);
  federation.clock.advance(1000);
  assert.equal(racing[0]?.refusal?.code, 'NSQuotaExceededException');
});

test('a reserved path gets the same refusal as in one nameservice', () => {
  const [federation, alone] = [twoGroups(), new TestFederation(1)];
  mkdirs(alone, '/far/d1');
  for (const dst of ['/.reserved', '/.reserved/foo', '/.reserved/.inodes/999999', '/.reserved/.inodes/x']) {
    for (const src of ['/far/d1', '/far']) assert.equal(rename(federation, src, dst), rename(alone, src, dst));
    for (const group of federation.groups) {
      const request = { src: dst, masked: { perm: 0o777 }, createParent: true };
      assert.equal(federation.call('mkdirs', request, {}, group).refusal?.message, mkdirs(alone, dst).refusal?.message);
    }
  }
});

test('a directory is spread over many nameservices, and each gets a part', () => {
  const federation = new TestFederation(6);
  mkdirs(federation, '/wide');
  assert.equal(federation.move('/wide', 'spread').state, MoveState.DONE);
  assert.equal(federation.table.sharedAt(['wide'])?.owners.length, 6);
});

test('a leader that the mount table does not have yet is found through its followers', () => {
  const federation = twoGroups();
  const far = federation.groups[1] as TestNamenodeGroup;
  const listed = (): number | undefined => federation.table.table.nameservices[1]?.members.length;
  far.node(3).isMember = false;
  federation.until(() => listed() === 2);
  far.node(3).isMember = true;
  far.elect(far.node(3));
  assert.equal(federation.call('getFileInfo', { src: '/far/d1' }, {}, federation.root).refusal, undefined);
  federation.until(() => listed() === 3);
});

test('a refresh of rights reaches every namenode of the other nameservices, or names the one that is down', () => {
  const federation = twoGroups();
  const far = federation.groups[1] as TestNamenodeGroup;
  const refresh = (): string | undefined => {
    const responses: (string | undefined)[] = [];
    federation.root
      .node(2)
      .services.federation.refreshAll(Refreshed.PROXY_USERS, (refusal) => responses.push(refusal?.message));
    federation.until(() => responses.length > 0);
    return responses[0];
  };
  assert.equal(refresh(), undefined);
  for (const { refreshed } of far.nodes) assert.deepEqual(refreshed, [Refreshed.PROXY_USERS]);
  federation.down.add(far);
  assert.match(refresh() ?? 'it has worked', /nameservice ns2/);
});

test('a rename between nameservices has a size limit', () => {
  const federation = twoGroups();
  for (let i = 0; i < 10; i++) mkdirs(federation, `/near/d1/${i}${'/x'.repeat(100)}`);
  assert.match(
    rename(federation, '/near/d1', '/far/big') ?? '',
    /1012 entries, and rfs.federation.rename.max-entries allows 1000/,
  );
});

test('a new nameservice gets half of a range of a spread directory, whose listing stays whole', () => {
  const federation = twoGroups();
  for (let i = 0; i < 240; i++) mkdirs(federation, `/far/e${i}`);
  federation.move('/far', 'spread');
  federation.add();
  federation.settle();
  const ranges = federation.table.sharedAt(['far'])?.ranges.map(({ first, end }) => end - first);
  assert.deepEqual(ranges, [16_384, 16_384, 32_768]);
  const names: string[] = [];
  for (let more = true; more;) {
    const request = { src: '/far', startAfter: Buffer.from(names.at(-1) ?? ''), needLocation: false };
    const page = federation.call('getListing', request).response?.dirList;
    for (const { path } of page?.partialListing ?? []) names.push(Buffer.from(path).toString());
    more = page?.remainingEntries !== 0;
  }
  assert.deepEqual(names, [...new Set(names)].sort());
  assert.equal(names.length, 250);
});

test('copying a deep tree to another nameservice does not walk up to its root for each entry', (context) => {
  const config = { ...TEST_SERVICE_CONFIG, federation: { ...TEST_SERVICE_CONFIG.federation, pageEntries: 1000 } };
  const federation = new TestFederation(2, config);
  const depth = 200;
  mkdirs(federation, '/d'.repeat(depth));
  const lookups = context.mock.method((federation.groups[1] as TestNamenodeGroup).node(1).machine.tree, 'entryOf');
  assert.equal(federation.move('/d', 'ns2').state, MoveState.DONE);
  assert.ok(lookups.mock.callCount() > depth / 2 && lookups.mock.callCount() < 10 * depth);
});

test('an idle root group asks each nameservice for its status once a second', () => {
  const federation = twoGroups();
  federation.settle();
  let polls = 0;
  federation.onMessage = (method) => {
    if (method === 'status') polls++;
    return true;
  };
  federation.clock.advance(10_000);
  assert.ok(polls >= 9 && polls <= 22, `${polls} polls`);
});

test('a check of the permissions in a subtree does not hold for entries that have arrived since', () => {
  const federation = twoGroups();
  const { machine } = federation.root.node(1);
  let indexBeforeCommit = 0;
  federation.onMessage = () => {
    if (federation.table.sharedAt(['far'])?.isUndivided) indexBeforeCommit = machine.appliedIndex;
    return true;
  };
  federation.move('/far', 'spread');
  assert.ok(indexBeforeCommit > 0 && (machine.tree.root()?.accessChangedIndex ?? 0) > indexBeforeCommit);
});
