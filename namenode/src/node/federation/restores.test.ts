import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '@rfs/base/failure';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../../namespace/index.js';
import { TestGroupNamenode, type TestNamenodeGroup } from '../group.fixture.js';
import { FederatedTestCluster } from './datanodes.fixture.js';
import { restartWithTruncatedLog, TestFederation } from './federation.fixture.js';

for (const [former, present] of [
  ['ns1', 'ns2'],
  ['ns2', 'ns1'],
] as const) {
  test(`${former}, restored from before it moved a directory to another nameservice, refuses changes and names the remedy`, () => {
    const federation = new TestFederation(2);
    const group = federation.groups[former === 'ns1' ? 0 : 1] as TestNamenodeGroup;
    federation.call('mkdirs', { src: '/d/living', masked: { perm: 0o777 }, createParent: true });
    federation.move('/d', former);
    federation.settle();
    const backup = group.log.length;
    federation.move('/d', present);
    federation.settle();
    restartWithTruncatedLog(group, backup);
    federation.clock.advance(1500);

    const advice = new RegExp(`${former} has epoch .* Start it from its newest directory`);
    federation.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_FORCE_EXIT, checked: false }, {}, group);
    const { refusal } = federation.call('delete', { src: '/d/living', recursive: true }, {}, group);
    assert.match(refusal?.message ?? 'it was deleted', advice);
    if (group === federation.root) assert.match((federation.request('/', 'ns2') as Failure).message, advice);
  });

  test(`${former}, restored while ${present} is down, changes no file that it has moved to another nameservice`, () => {
    const cluster = new FederatedTestCluster();
    const [group, other] = (former === 'ns1' ? cluster.groups : cluster.groups.toReversed()) as [
      TestNamenodeGroup,
      TestNamenodeGroup,
    ];
    cluster.move('/d', former);
    cluster.write('/d/f');
    cluster.settle();
    const backup = group.log.length;
    cluster.move('/d', present);
    cluster.settle();
    cluster.down.add(other);
    // Nor does the other one call.
    other.loseLeader();
    restartWithTruncatedLog(group, backup);
    cluster.datanode.join(group);
    cluster.clock.advance(40_000);

    const file = { src: '/d/f', clientName: 'c', newLength: 1, recursive: false };
    const waits = new RegExp(`waits until ${present} confirms its mount table`);
    for (const method of ['delete', 'truncate', 'append'] as const)
      assert.match(cluster.call(method, file, {}, group).refusal?.message ?? 'it was done', waits);
    if (group === cluster.root) assert.match((cluster.request('/d', 'ns1') as Failure).message, waits);
    cluster.down.clear();
    other.elect(other.node(1));
    cluster.clock.advance(5000);
    assert.ok(group.leader?.blocks.safeMode.outdated);
  });
}

test('a root group that was restored from the middle of a rename does not abort it', () => {
  const cluster = new FederatedTestCluster();
  cluster.move('/d', 'ns2');
  cluster.write('/f');
  cluster.settle();
  let backup = 0;
  cluster.onMessage = (method) => {
    if (method === 'prepare') backup = cluster.root.log.length;
    return true;
  };
  cluster.must('rename', { src: '/f', dst: '/d/f' });
  cluster.settle();
  restartWithTruncatedLog(cluster.root, backup);
  cluster.datanode.join(cluster.root);
  cluster.clock.advance(5000);
  assert.match(cluster.root.leader?.blocks.safeMode.outdated ?? 'it works', /ns1 has epoch/);
});

test('a root group that was restored from before a change of shared attributes changes none', () => {
  const federation = new TestFederation(2);
  const { root } = federation;
  const chmod = (perm: number) => federation.call('setPermission', { src: '/', permission: { perm } }, {}, root);
  federation.settle();
  const backup = root.log.length;
  chmod(0o755);
  restartWithTruncatedLog(root, backup);
  federation.clock.advance(1500);
  assert.match(chmod(0o700).refusal?.message ?? 'it was changed', /lacks changes of the attributes/);
});

test('a nameservice is found at new addresses, also by a root group that has just started', () => {
  const federation = new TestFederation(2);
  const { root } = federation;
  federation.settle();
  (federation.groups[1] as TestNamenodeGroup).port = 9020;
  restartWithTruncatedLog(root, root.log.length);
  federation.until(() => federation.table.table.nameservices[1]?.members[0]?.rpc.endsWith(':9020') === true);
  assert.ok(root.leader?.blocks.safeMode.isEpochConfirmed);
});

test('while a nameservice is down, only a full restart of the root nameservice waits in safe mode for it or an operator', () => {
  const federation = new TestFederation(3);
  const [root, second, third] = federation.groups as [TestNamenodeGroup, TestNamenodeGroup, TestNamenodeGroup];
  const isConfirmed = (group: TestNamenodeGroup): boolean => {
    federation.clock.advance(1000);
    return group.nodes.every(({ blocks }) => blocks.safeMode.isEpochConfirmed);
  };
  assert.ok(federation.groups.every(isConfirmed));
  federation.down.add(third);
  restartWithTruncatedLog(second, second.log.length);
  assert.ok(isConfirmed(second));
  root.nodes[0] = new TestGroupNamenode(root, 1, false, CURRENT_RELEASE_LOG_VERSIONS);
  root.elect(root.node(1));
  root.commit();
  assert.ok(isConfirmed(root));

  restartWithTruncatedLog(root, root.log.length);
  const leave = (action: SafeModeActionProto) => federation.call('setSafeMode', { action, checked: false }, {}, root);
  leave(SafeModeActionProto.SAFEMODE_LEAVE);
  assert.ok(!isConfirmed(root));
  leave(SafeModeActionProto.SAFEMODE_FORCE_EXIT);
  assert.ok(isConfirmed(root));
});

test('a root nameservice that was restored from before the federation began makes no changes', () => {
  const federation = new TestFederation(1);
  federation.call('mkdirs', { src: '/d/living', masked: { perm: 0o777 }, createParent: true });
  const { root } = federation;
  const backup = root.log.length;
  federation.add();
  federation.move('/d', 'ns2');
  federation.settle();
  restartWithTruncatedLog(root, backup);
  federation.clock.advance(1500);
  const { refusal } = federation.call('delete', { src: '/d/living', recursive: true }, {}, root);
  assert.match(refusal?.message ?? 'it was deleted', /ns1 has epoch 0, .* Start it from its newest directory/);
});
