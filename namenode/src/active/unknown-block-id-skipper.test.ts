import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SafeModeActionProto as Action } from '@rfs/protocol/messages';
import { encodeTestBlockReport } from '../blocks/cluster.fixture.js';
import { TestDatanode } from '../datanodes/datanode.fixture.js';
import { CommandKind, CURRENT_RELEASE_LOG_VERSIONS, LogCommandEncoder } from '../namespace/index.js';
import { TestGroupNamenode, TestNamenodeGroup } from '../node/group.fixture.js';

/** A group, and a datanode that reports to the namenode with this number. Ids and stamps count from the log's last. */
function reporting(number: number, group = new TestNamenodeGroup()) {
  const node = group.node(number);
  const { blocks, machine } = node;
  const datanode = new TestDatanode(blocks, group.clock);
  const { lastBlockId, lastStamp } = machine.state;
  const replica = (ahead: number) => ({ id: lastBlockId + ahead, stamp: lastStamp + ahead, lengthBytes: 5 });
  const full = (...ahead: number[]): void => {
    const report = encodeTestBlockReport(datanode.storage.id, ahead.map(replica), 1000);
    const context = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };
    blocks.datanodeHandler.fullReport('dn', [report], context, group.clock.monotonicMs(), () => {});
    group.clock.advance(5000);
  };
  const received = (ahead: number): void => {
    const block = replica(ahead) as never;
    const entry = { block, status: 'RECEIVED', deleteHint: '', fingerprint: undefined, verified: false } as const;
    blocks.datanodeHandler.incrementalReport('dn', datanode.storage, [entry], group.clock.monotonicMs());
    group.clock.advance(5000);
  };
  const deletions = () => datanode.beat().commands.flatMap((each) => (each.kind === 'invalidate' ? each.blocks : []));
  const setSafeMode = (action: Action) =>
    node.call('setSafeMode', { action, checked: false }, { user: 'root' }).response;
  const skipped = () => Math.min(machine.state.lastStamp - lastStamp, machine.state.lastBlockId - lastBlockId);
  return { group, node, blocks, full, received, deletions, setSafeMode, skipped };
}

test('a leader with an outdated namespace changes and deletes nothing until forceExit, and then skips ids already issued', () => {
  const { node, blocks, full, received, deletions, setSafeMode, skipped } = reporting(1);
  received(10);
  full(10, 20);
  full(10, 20);
  assert.equal(blocks.stats(0).bytesInFuture, 10);
  assert.deepEqual(setSafeMode(Action.SAFEMODE_LEAVE), { result: true });
  const refusal = node.services.clients.checkStartup(() => 'Cannot create');
  assert.match(refusal?.message ?? '', /generation stamps in future.* 10 byte.*forceExit/);
  full(10, 20);
  assert.deepEqual([deletions(), skipped()], [[], 0]);

  assert.deepEqual(setSafeMode(Action.SAFEMODE_FORCE_EXIT), { result: false });
  assert.ok(skipped() > 20);
  assert.deepEqual([blocks.safeMode.on, blocks.stats(0).bytesInFuture], [false, 0]);
  full(10, 20);
  assert.equal(deletions().length, 2);
});

test('forceExit also skips ids that are too high to be believed from a report', () => {
  const group = new TestNamenodeGroup();
  const ids = { lastBlockId: 2 ** 48, lastStamp: 0, releasesSkippedStamps: false };
  const sink = { applied: () => undefined, refused: () => assert.fail('the skip was refused') };
  group.node(1).services.runtime.proposer.proposeInternal(CommandKind.SKIP_IDS, ids, sink);
  group.commit();
  const { full, setSafeMode, skipped } = reporting(1, group);
  full(2 ** 21);
  assert.deepEqual(setSafeMode(Action.SAFEMODE_FORCE_EXIT), { result: false });
  assert.ok(skipped() > 2 ** 21, String(skipped()));
});

/** Appends the first entry after a restore of a backup with this age. */
function restore(group: TestNamenodeGroup, ageMs = 0): void {
  const timeMs = group.clock.nowMs();
  const header = { timeMs, user: '', groups: [], superuser: true, callId: -1 };
  const message = { on: true, restore: { backupMs: timeMs - ageMs } };
  const entry = new LogCommandEncoder().encode(CommandKind.SET_SAFE_MODE, header, message);
  group.node(1).propose(entry, { applied: () => undefined, refused: () => assert.fail('the restore was refused') });
  group.commit();
}

for (const exit of [Action.SAFEMODE_LEAVE, Action.SAFEMODE_FORCE_EXIT]) {
  test(`a restore skips the lost generation stamps, and a late replica with such a stamp causes safe mode again (exit ${exit})`, () => {
    const { group, blocks, full, deletions, setSafeMode, skipped } = reporting(1);
    restore(group);
    assert.ok(skipped() >= 2 ** 31);
    assert.deepEqual(setSafeMode(exit), { result: false });
    full(10);
    full(10);
    assert.deepEqual([blocks.safeMode.needsForceExit, deletions()], [true, []]);
    assert.deepEqual(setSafeMode(Action.SAFEMODE_FORCE_EXIT), { result: false });
    full(10);
    assert.equal(deletions().length, 1);
  });
}

test('a later restore of the same backup skips more ids and stamps than an earlier restore can have issued', () => {
  const [earlier, later] = [reporting(1), reporting(1)];
  restore(earlier.group, 1000);
  restore(later.group, 2000);
  assert.ok(later.skipped() - earlier.skipped() > 100_000);
});

test('forceExit ends the startup safe mode of each running namenode, but not that of one that replays it', () => {
  const { group, setSafeMode } = reporting(1);
  const restart = (number: number): void => {
    group.nodes[number - 1] = new TestGroupNamenode(group, number, true, CURRENT_RELEASE_LOG_VERSIONS);
    group.elect(group.node(1));
    group.commit();
    group.clock.advance(1000);
  };
  restart(2);
  assert.equal(group.node(2).blocks.safeMode.on, true);
  setSafeMode(Action.SAFEMODE_FORCE_EXIT);
  restart(3);
  assert.deepEqual(
    group.nodes.map(({ blocks }) => blocks.safeMode.on),
    [false, false, true],
  );
});

test('a follower, whose log may lag, ignores future generation stamps until it becomes leader', () => {
  const { group, node, blocks, full } = reporting(2);
  full(10);
  assert.equal(blocks.safeMode.on, false);
  group.elect(node);
  assert.equal(blocks.safeMode.needsForceExit, true);
});

test('a future generation stamp that a client writes later, or a corrupt replica file name, does not stop the cluster', () => {
  const { blocks, full, received, skipped } = reporting(1);
  full(2 ** 52);
  assert.equal(skipped(), 0);
  received(20);
  const once = skipped();
  assert.ok(once > 20 && once < 2 ** 30, String(once));
  full(20);
  assert.deepEqual([blocks.safeMode.on, skipped()], [false, once]);
});

test('a refusal because of safe mode names the host of the namenode', () => {
  const { node, setSafeMode } = reporting(1);
  setSafeMode(Action.SAFEMODE_ENTER);
  const { refusal } = node.call('mkdirs', { src: '/a', masked: { perm: 0o755 }, createParent: true }, { user: 'root' });
  assert.match(refusal?.message ?? '', /turned on manually.* NamenodeHostName:nn1$/);
});

test('-safemode leave also ends the startup safe mode of a standby, so that a failover does not undo it', () => {
  const { group, setSafeMode } = reporting(1);
  const { safeMode } = group.node(2).blocks;
  group.clock.advance(1000);
  safeMode.reenter();
  assert.deepEqual(setSafeMode(Action.SAFEMODE_LEAVE), { result: false });
  group.node(2).catchUp();
  assert.equal(safeMode.on, false);
});
