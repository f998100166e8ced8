import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import type { ControllerRpcDeps } from '@rfs/namenode/federation';
import { MoveState } from '@rfs/namenode/generated/mounts';
import { TestFederation } from '@rfs/namenode/node/federation/federation.fixture';
import type { TestNamenodeGroup } from '@rfs/namenode/node/group.fixture';
import type { RfsControllerStatusProto } from '@rfs/protocol/messages';
import { Controller } from './controller.js';
import type { ControllerSettings } from './settings.js';

const HOST: ControllerRpcDeps['host'] = {
  busyMs: () => 0,
  term: () => 1,
  standingOf: () => ({ votes: true, isResponsive: true }),
  release: () => assert.fail('there is no spare'),
};

function start(settings: Partial<ControllerSettings>, ...directories: string[]): TestFederation {
  const usual = {
    acts: 'never',
    maxCalls: 100,
    maxEntries: 1000,
    stabilizationWindowMs: 3000,
    deadMemberMs: 5000,
  } as const;
  const federation = new TestFederation(2, undefined, (clock) => ({
    host: HOST,
    createController: (coordinator, survey) =>
      new Controller({ settings: { ...usual, ...settings }, coordinator, survey, clock, logger: silentLogger }),
  }));
  for (const src of directories) federation.call('mkdirs', { src, masked: { perm: 0o755 }, createParent: true });
  return federation;
}

/** 70 reads a second of each path, at any namenode. */
function read(federation: TestFederation, seconds: number, ...paths: string[]): void {
  for (let second = 0; second < seconds; second++) {
    const endMs = federation.clock.monotonicMs() + 1000;
    for (let call = 0; call < 70; call++) for (const src of paths) federation.call('getFileInfo', { src });
    federation.clock.advance(Math.max(0, endMs - federation.clock.monotonicMs()));
  }
}

function statusOf(federation: TestFederation, user = 'root'): RfsControllerStatusProto {
  return federation.call('rfsFederationStatus', {}, { user }).response?.controller as RfsControllerStatusProto;
}

test('by default the controller only advises, leaves out what cannot move, and shows paths only to superusers', () => {
  const federation = start({}, '/quota/a', '/free/b');
  federation.call('setQuota', { path: '/quota', namespaceQuota: 100, storagespaceQuota: 1 << 30 });
  federation.call('allowSnapshot', { snapshotRoot: '/quota' });
  read(federation, 8, '/quota/a', '/free/b');
  const { advice, loads } = statusOf(federation);
  assert.deepEqual(
    advice.map(({ action }) => action),
    ['Move /free to ns2.'],
  );
  assert.equal(Math.round((loads[0]?.calls ?? 0) / 10), 14);
  assert.deepEqual(federation.table.table.moves, []);
  assert.doesNotMatch(JSON.stringify(statusOf(federation, 'alice')), /free/);
  const request = { id: advice[0]?.id ?? '' };
  assert.equal(federation.call('rfsFollowAdvice', request, { user: 'alice' }).refusal?.code, 'AccessControlException');
  assert.equal(federation.call('rfsFollowAdvice', request).refusal, undefined);
  assert.match(federation.call('rfsFollowAdvice', request).refusal?.message ?? '', /advice is no longer current/);
  federation.settle();
  assert.deepEqual(
    [federation.table.ownerOf(['free', 'b']), federation.table.sharedAt(['free'])?.isAutomatic],
    [1, false],
  );
});

test('an enabled controller makes one subtree move, and the next leader does not start another', () => {
  const federation = start({ acts: 'always' }, '/a', '/b');
  read(federation, 8, '/a/f', '/b/f');
  federation.root.elect(federation.root.node(2));
  read(federation, 16, '/a/f', '/b/f');
  const moves = federation.table.table.moves.map(({ user, state }) => [user, state]);
  assert.deepEqual(moves, [['the controller', MoveState.DONE]]);
  assert.deepEqual(statusOf(federation).advice, []);
});

test('the controller detects a large flat directory without any client traffic', () => {
  const federation = start({ maxEntries: 50 }, ...Array.from({ length: 60 }, (_, at) => `/x/flat/${at}`));
  federation.clock.advance(16_000);
  assert.deepEqual(
    statusOf(federation).advice.map(({ action }) => action),
    ['Spread /x/flat over all nameservices.'],
  );
});

test('every namenode learns when another nameservice or the controller is unresponsive', () => {
  const federation = start({});
  const [root, other] = federation.groups as [TestNamenodeGroup, TestNamenodeGroup];
  federation.clock.advance(3000);
  assert.equal(other.node(3).services.federation.view.neighbours()?.others[0]?.facts?.term, 1);
  federation.down.add(other);
  federation.clock.advance(8000);
  assert.ok(root.node(3).services.federation.view.neighbours()?.others[0]?.silentMs);
  assert.ok(other.node(3).services.federation.view.neighbours()?.silentMs);
});
