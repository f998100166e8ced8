import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedRaftGroup } from '../group.fixture.js';
import { membersLackingLogVersion, RaftGroupView } from '../index.js';

test('the leader learns which version each member knows, and forgets it when a member no longer responds', () => {
  const group = new SimulatedRaftGroup([1, 2, 3], { knownVersion: 5 });
  group.run(2000);
  const { replicator } = group.leader!;
  const view = new RaftGroupView(replicator);
  assert.deepEqual(membersLackingLogVersion(view, 5), []);
  const [old, away] = group.followers.map((follower) => follower.replicator.self) as [number, number];
  group.down.add(away);
  group.open(old, { knownVersion: 4 }).start();
  group.run(2000);
  assert.deepEqual(membersLackingLogVersion(view, 4), [`n${away} (does not respond)`]);
  assert.deepEqual(
    membersLackingLogVersion(view, 5).sort(),
    [`n${away} (does not respond)`, `n${old} (supports version 4)`].sort(),
  );
  assert.equal(replicator.leading, true);
});
