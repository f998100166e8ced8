import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import type { DescribeGroupResponseProto, GroupClaimProto } from '../../generated/raft.js';
import { ConflictingGroupMonitor } from './conflicting-group-monitor.js';

/** The claim of the leader of three members, whose addresses are `groupID:1` to `groupID:3`. */
function leaderOf(id: number, ancestors: number[] = [], clusterId = 'CID'): GroupClaimProto {
  const members = [1, 2, 3].map((each) => ({ member: { id: each, peer: `group${id}:${each}` }, voter: true }));
  const group = { clusterId, leader: 1, members, incarnation: { id, restoredMs: 0, index: 0, ancestors } };
  return { group: group as DescribeGroupResponseProto, hasLease: true, isTentative: false };
}

const [ORIGINAL, RESTORED, SIBLING, DESCENDANT] = [leaderOf(0), leaderOf(1), leaderOf(2), leaderOf(3, [1])];
const STOPPED = failure('ConnectException', 'refused', 'CONNECTION_REFUSED');

function memberOf(own: GroupClaimProto) {
  const responses = new Map<string, GroupClaimProto | Failure>();
  const events: string[] = [];
  const monitor = new ConflictingGroupMonitor({
    clock: systemClock,
    claim: () => own,
    unlinkedAddresses: () => ['contact:1'],
    exchange: async (address) => responses.get(address) ?? failure('ConnectException', 'timed out'),
    checkRollback: () => undefined,
    onSuperseded: () => events.push('stops'),
    onStray: () => events.push('exits'),
    onConflict: (reason) => events.push(reason === undefined ? 'resumes' : 'refuses'),
  });
  return { monitor, responses, events };
}

function reaction(own: GroupClaimProto, other: GroupClaimProto): string {
  const { monitor, events } = memberOf(own);
  monitor.onClaim(other);
  return events.join() || 'serves';
}

const reactions = (one: GroupClaimProto, other: GroupClaimProto) => `${reaction(one, other)} ${reaction(other, one)}`;

test('a Raft group stops when it finds a group restored from its backup, and unrelated restores both refuse writes', () => {
  assert.equal(reactions(ORIGINAL, RESTORED), 'stops serves');
  assert.equal(reactions(RESTORED, DESCENDANT), 'stops serves');
  assert.equal(reactions(RESTORED, SIBLING), 'refuses refuses');
  assert.equal(reactions(SIBLING, DESCENDANT), 'refuses refuses');
  assert.equal(reactions(RESTORED, RESTORED), 'serves serves');
  assert.equal(reactions(ORIGINAL, leaderOf(1, [], 'another')), 'serves serves');
});

test('neither a member without a quorum nor a single restored namenode in safe mode affects a working group', () => {
  for (const stray of [SIBLING, DESCENDANT]) {
    assert.equal(reaction(RESTORED, { ...stray, hasLease: false }), 'serves');
    assert.equal(reactions(RESTORED, { ...stray, isTentative: true }), 'serves exits');
  }
});

test('a rival Raft group is detected through a follower; the conflict survives a partition, until the rival loses quorum', async () => {
  const { monitor, responses, events } = memberOf(RESTORED);
  responses.set('contact:1', { ...SIBLING, hasLease: false }).set('group2:1', SIBLING);
  await monitor.poll();
  await monitor.poll();
  responses.clear();
  responses.set('group2:1', STOPPED).set('contact:1', STOPPED);
  await monitor.poll();
  assert.deepEqual(events, ['refuses']);
  responses.set('group2:2', RESTORED);
  await monitor.poll();
  assert.deepEqual(events, ['refuses', 'resumes']);
});
