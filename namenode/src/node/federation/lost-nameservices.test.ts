import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import { RfsMismatchKindProto as Kind, SafeModeActionProto as SafeMode } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import { MoveState } from '../../generated/mounts.js';
import type { TestNamenodeGroup } from '../group.fixture.js';
import { FederatedTestCluster } from './datanodes.fixture.js';
import { restartWithTruncatedLog, TestFederation } from './federation.fixture.js';

const MKDIR = { masked: { perm: 0o777 }, createParent: true };

function remove(federation: TestFederation, request: RequestOf<'rfsRemoveNameservice'>) {
  return federation.coordinate((coordinator) => coordinator.remove(request, 'root'));
}

function recover(federation: TestFederation, isConfirmed: boolean) {
  return orThrow(federation.coordinate((coordinator) => coordinator.recover(isConfirmed)));
}

function setSafeMode(federation: TestFederation, action: SafeMode) {
  return federation.call('setSafeMode', { action, checked: false }, {}, federation.root);
}

function namesIn(cluster: FederatedTestCluster, src: string): string[] {
  const { dirList } = cluster.must('getListing', { src, startAfter: new Uint8Array(0) }, cluster.root);
  return dirList?.partialListing.map(({ path }) => Buffer.from(path).toString()) ?? assert.fail(`${src} is gone`);
}

function lose(federation: TestFederation, group: TestNamenodeGroup): void {
  federation.down.add(group);
  group.loseLeader();
}

test('a nameservice is emptied and removed, is notified, and its blocks are deleted with their files', () => {
  const cluster = new FederatedTestCluster();
  cluster.move('/d', 'ns2');
  const [kept, deleted] = [cluster.write('/d/kept'), cluster.write('/d/deleted')];
  assert.match((remove(cluster, { name: 'ns1' }) as Failure).message, /is the root group/);
  assert.match((remove(cluster, { name: 'ns2', isLost: true }) as Failure).message, /is not lost/);
  assert.ok(orThrow(remove(cluster, { name: 'ns2' })).moveId);
  cluster.settle();
  assert.equal(orThrow(remove(cluster, { name: 'ns2' })).moveId, undefined);
  cluster.until(() => /was removed/.test(cluster.second.leader?.blocks.safeMode.outdated ?? ''));
  assert.match((cluster.request('/d', 'ns2') as Failure).message, /There is no nameservice ns2/);

  lose(cluster, cluster.second);
  cluster.must('delete', { src: '/d/deleted' }, cluster.root);
  cluster.must('getFsReplicatedBlockStats', {}, cluster.root);
  cluster.must('listCorruptFileBlocks', { path: '/' }, cluster.root);
  cluster.until(() => !cluster.datanode.replicas.has(deleted.id));
  assert.deepEqual(namesIn(cluster, '/d'), ['kept']);
  assert.ok(cluster.datanode.replicas.has(kept.id));
});

test('a lost nameservice that owns nothing is removed, and then nothing waits for it', () => {
  const federation = new TestFederation(3);
  federation.call('mkdirs', { src: '/d', ...MKDIR });
  lose(federation, federation.groups.splice(1, 1)[0] as TestNamenodeGroup);
  assert.equal(setSafeMode(federation, SafeMode.SAFEMODE_GET).response?.result, false);
  assert.deepEqual(orThrow(remove(federation, { name: 'ns2' })).lost, []);
  assert.equal(federation.move('/d', 'spread').state, MoveState.DONE);
  assert.equal(federation.call('delete', { src: '/d', recursive: true }).response?.result, true);
  restartWithTruncatedLog(federation.root, federation.root.log.length);
  federation.until(() => federation.root.leader?.blocks.safeMode.isEpochConfirmed === true);
});

test('an abandoned nameservice keeps its blocks even if it owns no path, because it may retain deleted files', () => {
  const federation = new TestFederation(2);
  lose(federation, federation.groups[1] as TestNamenodeGroup);
  orThrow(remove(federation, { name: 'ns2', isLost: true, isConfirmed: true }));
  assert.deepEqual(federation.table.abandoned, ['ns2']);
});

test('abandoning a nameservice first reports what will be lost, and its blocks stay until the operator releases them', () => {
  const cluster = new FederatedTestCluster();
  const moved = cluster.write('/d/moved');
  const other = cluster.write('/other');
  cluster.move('/d', 'ns2');
  const own = cluster.write('/d/own');
  cluster.settle();
  lose(cluster, cluster.second);
  const request = { name: 'ns2', isLost: true };
  assert.match((remove(cluster, { name: 'ns2' }) as Failure).message, /remove ns2 --lost/);
  assert.deepEqual(
    orThrow(remove(cluster, request)).lost.map(({ path }) => path),
    ['/d'],
  );
  assert.deepEqual(cluster.table.numbers, [0, 1]);

  orThrow(remove(cluster, { ...request, isConfirmed: true }));
  cluster.must('mkdirs', { src: '/d/new', ...MKDIR }, cluster.root);
  assert.deepEqual(namesIn(cluster, '/d'), ['new']);
  cluster.report();
  assert.deepEqual([...cluster.datanode.replicas.keys()], [moved.id, other.id, own.id]);
  orThrow(remove(cluster, { ...request, isConfirmed: true, deletesBlocks: true }));
  cluster.report();
  assert.deepEqual([...cluster.datanode.replicas.keys()], [other.id]);
});

for (const [old, present] of [
  ['ns1', 'ns2'],
  ['ns2', 'ns1'],
] as const) {
  test(`${old}, restored alone, is recovered: nothing stays duplicated, and no live file loses a replica`, () => {
    const cluster = new FederatedTestCluster();
    const group = old === 'ns1' ? cluster.root : cluster.second;
    const blocks = ['/a/stays', '/a/renamed', '/b/moved', '/c/x'].map((path) => cluster.write(path));
    cluster.write('/e/missing');
    for (const path of ['/a', '/b']) cluster.move(path, old);
    for (const path of ['/c', '/e']) cluster.move(path, present);
    cluster.settle();
    const backup = group.log.length;
    cluster.must('rename', { src: '/a/renamed', dst: '/c/renamed' });
    cluster.move('/b', present);
    cluster.move('/e', old);
    cluster.must('rename', { src: '/a', dst: '/c/a' });
    cluster.settle();
    restartWithTruncatedLog(group, backup);
    cluster.datanode.join(group);
    cluster.clock.advance(2000);

    const { outdated, mismatches } = recover(cluster, false);
    const listed = (kind: Kind) => mismatches.filter((each) => each.kind === kind).map(({ path }) => path);
    assert.deepEqual(outdated, [old]);
    assert.deepEqual(listed(Kind.DOUBLED).sort(), old === 'ns1' ? ['/a', '/b/moved'] : ['/a/renamed', '/b']);
    assert.ok(listed(Kind.MISSING).includes(old === 'ns1' ? '/' : '/e'));
    assert.match(group.leader?.blocks.safeMode.outdated ?? '', /rfs federation recover/);

    recover(cluster, true);
    assert.match(
      cluster.call('mkdirs', { src: old === 'ns1' ? '/early' : '/c/a/early', ...MKDIR }).refusal?.message ?? '',
      /safe mode/,
    );
    setSafeMode(cluster, SafeMode.SAFEMODE_FORCE_EXIT);
    cluster.settle();
    cluster.report();
    assert.deepEqual(recover(cluster, false).outdated, []);
    assert.deepEqual(
      ['/b', '/c', '/c/a'].map((path) => namesIn(cluster, path)),
      [['moved'], ['a', 'renamed', 'x'], ['stays']],
    );
    assert.ok(blocks.every(({ id }) => cluster.datanode.replicas.has(id)));
    assert.ok(cluster.must('rename', { src: '/c/renamed', dst: '/c/a/renamed' }).result);
  });
}

test('a recovery names each entry whose only copy is below a duplicated directory, also in additional responses', () => {
  const cluster = new FederatedTestCluster();
  // The deepest directory is the oldest, so its entries come before the directories above it.
  for (const path of ['/d/old/f', '/d/in/kept', '/d/in/sub/g']) cluster.write(path);
  cluster.must('rename', { src: '/d/old', dst: '/d/in/sub/old' });
  cluster.move('/d', 'ns2');
  cluster.settle();
  const backup = cluster.second.log.length;
  cluster.must('rename', { src: '/d/in/sub', dst: '/d/archive' });
  cluster.must('rename', { src: '/d/in', dst: '/in' });
  cluster.settle();
  restartWithTruncatedLog(cluster.second, backup);
  cluster.datanode.join(cluster.second);
  cluster.clock.advance(2000);
  const { mismatches, mismatchCount } = recover(cluster, false);
  const dropped = mismatches.filter(({ kind }) => kind === Kind.DROPPED).map(({ path }) => path);
  assert.deepEqual(dropped.sort(), ['/d/in/sub', '/d/in/sub/g', '/d/in/sub/old', '/d/in/sub/old/f']);
  const rest = orThrow(cluster.coordinate((coordinator) => coordinator.recover(false, 2)));
  assert.deepEqual([rest.mismatches, rest.mismatchCount], [mismatches.slice(2), mismatchCount]);
  assert.deepEqual(recover(cluster, true).mismatches, mismatches);
});

test('a root nameservice that was recovered without another nameservice does not trust that one when it returns', () => {
  const cluster = new FederatedTestCluster();
  const { root, second } = cluster;
  cluster.write('/d/f');
  cluster.settle();
  const backup = root.log.length;
  cluster.move('/d', 'ns2');
  cluster.settle();
  lose(cluster, second);
  restartWithTruncatedLog(root, backup);
  cluster.datanode.join(root);
  assert.deepEqual(recover(cluster, true).absent, ['ns2']);
  assert.ok(root.leader?.blocks.safeMode.isEpochConfirmed);

  cluster.down.clear();
  second.elect(second.node(1));
  cluster.until(() => second.leader?.blocks.safeMode.outdated !== undefined);
  assert.deepEqual(
    recover(cluster, true).mismatches.map(({ path }) => path),
    ['/d'],
  );
});

test('a nameservice is not recovered while another nameservice that may have its files is unavailable', () => {
  const federation = new TestFederation(3);
  const [, second, third] = federation.groups as [TestNamenodeGroup, TestNamenodeGroup, TestNamenodeGroup];
  for (const src of ['/b/renamed', '/c']) federation.call('mkdirs', { src, ...MKDIR });
  federation.move('/b', 'ns2');
  federation.move('/c', 'ns3');
  federation.settle();
  const backup = second.log.length;
  assert.ok(federation.call('rename', { src: '/b/renamed', dst: '/c/renamed' }).response?.result);
  federation.settle();
  restartWithTruncatedLog(second, backup);
  federation.down.add(third);
  assert.deepEqual(recover(federation, false).absent, ['ns3']);
  const refusal = federation.coordinate((coordinator) => coordinator.recover(true));
  assert.match(isFailure(refusal) ? refusal.message : 'it was done', /ns3 does not respond.*remove ns3 --lost/);

  federation.down.clear();
  assert.deepEqual(
    recover(federation, true)
      .mismatches.filter(({ kind }) => kind === Kind.DOUBLED)
      .map(({ path }) => path),
    ['/b/renamed'],
  );
});

test('a federation recovery that would remove a file from a snapshot is refused, and lists the alternatives', () => {
  const cluster = new FederatedTestCluster();
  cluster.write('/d/f');
  cluster.move('/d', 'ns2');
  cluster.must('allowSnapshot', { snapshotRoot: '/d' });
  cluster.must('createSnapshot', { snapshotRoot: '/d', snapshotName: 's' });
  cluster.settle();
  const backup = cluster.second.log.length;
  cluster.must('deleteSnapshot', { snapshotRoot: '/d', snapshotName: 's' });
  cluster.must('rename', { src: '/d/f', dst: '/f' });
  cluster.settle();
  restartWithTruncatedLog(cluster.second, backup);
  const refusal = cluster.coordinate((coordinator) => coordinator.recover(true));
  assert.match(isFailure(refusal) ? refusal.message : 'it was done', /cannot discard \/d\/f.*--lost/);
});

test('in safe mode, moves and purges wait, and no mount point is made', () => {
  const cluster = new FederatedTestCluster();
  cluster.write('/d/f');
  cluster.move('/d', 'ns2');
  cluster.write('/gone/deep/f');
  cluster.settle();
  const { root } = cluster;
  // Safe mode begins before the first purge.
  root.flows = false;
  root.node(1).call('delete', { src: '/gone', recursive: true }, { user: 'root' });
  root.node(1).call('setSafeMode', { action: SafeMode.SAFEMODE_ENTER, checked: false }, { user: 'root' });
  cluster.until(() => root.proposed.length === 2);
  root.flows = true;
  root.commit();
  orThrow(cluster.request('/d', 'ns1'));
  cluster.clock.advance(5000);
  assert.ok(root.node(1).machine.needsPurge);
  assert.equal(cluster.table.ownerOf(['d', 'f']), 1);
  assert.equal((cluster.request('/d/f', 'ns2') as Failure).code, 'SafeModeException');
  setSafeMode(cluster, SafeMode.SAFEMODE_LEAVE);
  cluster.settle();
  assert.equal(cluster.table.ownerOf(['d', 'f']), 0);
});
