import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '@rfs/base/failure';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { RELEASE } from '../../namespace/index.js';
import { type TestGroup, TestNode } from '../group.fixture.js';
import { Cluster } from './datanodes.fixture.js';
import { TestFederation } from './federation.fixture.js';

/** Starts the namenodes of a group again with only the first entries of its log. */
function restore(group: TestGroup, logLength: number): void {
  group.loseLeader();
  group.log.length = logLength;
  for (const at of group.nodes.keys()) group.nodes[at] = new TestNode(group, at + 1, false, RELEASE);
  group.elect(group.node(1));
  group.commit();
}

for (const [former, present] of [
  ['ns1', 'ns2'],
  ['ns2', 'ns1'],
] as const) {
  test(`${former}, restored from before it gave a directory away, changes nothing and says what to do`, () => {
    const federation = new TestFederation(2);
    const group = federation.groups[former === 'ns1' ? 0 : 1] as TestGroup;
    federation.call('mkdirs', { src: '/d/living', masked: { perm: 0o777 }, createParent: true });
    federation.move('/d', former);
    federation.settle();
    const backup = group.log.length;
    federation.move('/d', present);
    federation.settle();
    restore(group, backup);
    federation.clock.advance(1500);

    const advice = new RegExp(`${former} has epoch .* Start it from its newest directory`);
    federation.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_FORCE_EXIT, checked: false }, {}, group);
    const { refusal } = federation.call('delete', { src: '/d/living', recursive: true }, {}, group);
    assert.match(refusal?.message ?? 'it was deleted', advice);
    if (group === federation.root) assert.match((federation.request('/', 'ns2') as Failure).message, advice);
  });

  test(`${former}, restored while ${present} is down, removes no byte of the files that it has given away`, () => {
    const cluster = new Cluster();
    const [group, other] = (former === 'ns1' ? cluster.groups : cluster.groups.toReversed()) as [TestGroup, TestGroup];
    cluster.move('/d', former);
    for (const path of ['/d/deleted', '/d/truncated']) cluster.write(path);
    cluster.settle();
    const backup = group.log.length;
    cluster.move('/d', present);
    cluster.settle();
    cluster.down.add(other);
    // Nor does the other one call.
    other.loseLeader();
    restore(group, backup);
    cluster.datanode.join(group);
    cluster.clock.advance(40_000);

    assert.ok(cluster.must('delete', { src: '/d/deleted', recursive: false }, group).result);
    assert.ok(!cluster.must('truncate', { src: '/d/truncated', newLength: 1, clientName: 'c' }, group).result);
    cluster.clock.advance(40_000);
    cluster.down.clear();
    other.elect(other.node(1));
    cluster.clock.advance(40_000);
    assert.deepEqual([...cluster.datanode.orders], []);
    assert.ok(group.leader?.blocks.safeMode.outdated);
  });
}

test('a group that starts while another is down deletes when that is back, and a failover does not wait', () => {
  const cluster = new Cluster();
  const { root, second, datanode } = cluster;
  for (const path of ['/first', '/second']) cluster.write(path);
  const deleteWhileDown = (src: string, change: () => void): number => {
    cluster.down.add(second);
    change();
    cluster.clock.advance(40_000);
    cluster.must('delete', { src, recursive: false }, root);
    cluster.clock.advance(5000);
    return datanode.replicas.size;
  };
  const failOver = (): void => {
    root.loseLeader();
    root.elect(root.node(2));
    root.commit();
  };
  const restart = (): void => {
    restore(root, root.log.length);
    datanode.join(root);
  };
  assert.deepEqual([deleteWhileDown('/first', failOver), deleteWhileDown('/second', restart)], [1, 1]);
  cluster.down.clear();
  cluster.until(() => datanode.replicas.size === 0);
});

test('nor does a root group that was restored from before the federation began', () => {
  const federation = new TestFederation(1);
  federation.call('mkdirs', { src: '/d/living', masked: { perm: 0o777 }, createParent: true });
  const { root } = federation;
  const backup = root.log.length;
  federation.add();
  federation.move('/d', 'ns2');
  federation.settle();
  restore(root, backup);
  federation.clock.advance(1500);
  const { refusal } = federation.call('delete', { src: '/d/living', recursive: true }, {}, root);
  assert.match(refusal?.message ?? 'it was deleted', /ns1 has epoch 0, .* Start it from its newest directory/);
});
