import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CallContext } from '@rfs/protocol/service';
import { type TestGroupNamenode, TestNamenodeGroup } from '../node/group.fixture.js';

/** A follower that applies nothing, so that a response shows whose state it was read from. */
function laggingFollower(): { group: TestNamenodeGroup; follower: TestGroupNamenode } {
  const group = new TestNamenodeGroup();
  const follower = group.node(2);
  follower.lags = true;
  return { group, follower };
}

function mkdirs(group: TestNamenodeGroup, src: string): number {
  return group.node(1).call('mkdirs', { src, masked: { perm: 0o755 }, createParent: true }).stateId as number;
}

/** A client that does not read its responses until `read` is called. */
function slowClient(): Pick<CallContext, 'holdWhileUnread'> & { read(): number } {
  const held: (() => void)[] = [];
  let isUnread = true;
  return {
    holdWhileUnread: (resume) => isUnread && held.push(resume) > 0,
    read: () => {
      isUnread = false;
      for (const resume of held) resume();
      return held.length;
    },
  };
}

test('a read that is held for its client goes to the leader if its member has withdrawn in the meantime', () => {
  const { group, follower } = laggingFollower();
  const stateId = mkdirs(group, '/before');
  const client = slowClient();
  const found = follower.call('getFileInfo', { src: '/a' }, { stateId, ...client });
  const refused = follower.call('getAclStatus', { src: '/a' }, { stateId, ...client });
  follower.catchUp(true);
  follower.isWithdrawn = true;
  mkdirs(group, '/a');
  assert.equal(client.read(), 2);
  assert.ok(found.response?.fs);
  assert.equal(refused.refusal, undefined);
  assert.equal(follower.router.counts.readsForwarded, 2);
});

test('a read that began at once and has waited in its handler goes to the leader if its member has withdrawn', (t) => {
  const { group, follower } = laggingFollower();
  const stateId = follower.machine.appliedIndex;
  const scans = t.mock.method(follower.services.runtime.scans, 'addSnapshotScan', () => undefined);
  group.node(1).call('allowSnapshot', { snapshotRoot: '/' }, { user: 'root' });
  const request = { snapshotRoot: '/', fromSnapshot: 's', toSnapshot: '' };
  const diff = follower.call('getSnapshotDiffReport', request, { stateId });
  group.node(1).call('createSnapshot', { snapshotRoot: '/', snapshotName: 's' }, { user: 'root' });
  follower.isWithdrawn = true;
  scans.mock.restore();
  follower.services.runtime.scans.addSnapshotScan(...(scans.mock.calls[0]!.arguments as [never, never]));
  assert.deepEqual(diff.response?.diffReport.diffReportEntries, []);
  assert.equal(follower.router.counts.readsForwarded, 1);
});

test('a call for the leader is not held for its client, because the leadership could end during that wait', () => {
  const group = new TestNamenodeGroup();
  const leader = group.node(1);
  leader.lags = true;
  leader.hasLease = false;
  mkdirs(group, '/a');
  leader.catchUp(true);
  const client = slowClient();
  const renewal = leader.call('renewLease', { clientName: 'writer', namespaces: [] }, client);
  assert.deepEqual([renewal.response, client.read()], [{}, 0]);
});
