import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '@rfs/protocol/exceptions';
import { NOT_A_MEMBER_EXCEPTION } from '@rfs/protocol/rpc';
import type { DescribeGroupResponseProto } from '../../generated/raft.js';
import { type RaftGroupConflictContender, resolveRaftGroupConflict } from './conflicting-groups.js';

const restored = (id: number, backupMs: number | undefined, lastIndex = 12): RaftGroupConflictContender => ({
  clusterId: 'CID',
  lastIndex,
  incarnation: { id, restoredMs: 1000 + id, index: 12, backupMs, ancestors: [] },
});

const MEMBERS = {
  original: { clusterId: 'CID', lastIndex: 50, incarnation: { id: 0, restoredMs: 0, index: 0, ancestors: [] } },
  used: restored(1, 500, 13),
  unused: restored(2, 500),
  twin: restored(3, 500),
  otherBackup: restored(4, 400),
  inPlace: restored(5, undefined),
  otherInPlace: restored(6, undefined),
} satisfies Record<string, RaftGroupConflictContender>;

function outcome(own: RaftGroupConflictContender, other: RaftGroupConflictContender, isStarting: boolean): string {
  try {
    return resolveRaftGroupConflict(own, [
      { address: 'nn2:8021', response: { ...other, isStarting } as DescribeGroupResponseProto },
    ]);
  } catch (error) {
    assert.match((error as Error).message, /two Raft groups of cluster CID.*nn2:8021/);
    return 'refuse';
  }
}

test('of two starting members of different Raft groups, exactly one yields to the other', () => {
  for (const one of Object.values(MEMBERS)) {
    for (const other of Object.values(MEMBERS)) {
      const outcomes = [outcome(one, other, true), outcome(other, one, true)].sort().join();
      assert.match(outcomes, one === other ? /^start,start$/ : /^(refuse|rejoin),wait$/);
    }
  }
  assert.equal(outcome(MEMBERS.original, MEMBERS.unused, true), 'refuse');
  assert.equal(outcome(MEMBERS.twin, MEMBERS.used, true), 'rejoin');
});

test('a member that meets a running rival group rejoins it if it is an unused restore of its backup, or else is refused', () => {
  const rejoining = Object.entries(MEMBERS).flatMap(([name, own]) =>
    Object.entries(MEMBERS).flatMap(([otherName, other]) =>
      own === other || outcome(own, other, false) === 'refuse'
        ? []
        : [`${name} ${outcome(own, other, false)} ${otherName}`],
    ),
  );
  assert.deepEqual(rejoining, ['unused rejoin used', 'unused rejoin twin', 'twin rejoin used', 'twin rejoin unused']);
  assert.equal(outcome(MEMBERS.used, { ...MEMBERS.original, clusterId: 'another' }, false), 'start');
});

test('a member with another secret stops only the first start after a restore', () => {
  const others = [{ address: 'nn2:8021', response: failure(NOT_A_MEMBER_EXCEPTION, 'another secret') }];
  assert.throws(() => resolveRaftGroupConflict(MEMBERS.unused, others), /another cluster secret/);
  assert.equal(resolveRaftGroupConflict(MEMBERS.used, others), 'start');
});

const running = (member: RaftGroupConflictContender, facts: object) => ({
  address: 'nn2:8021',
  response: { ...member, members: [], ...facts } as unknown as DescribeGroupResponseProto,
});

test('a member of a rival Raft group does not prevent the members of a working group from restarting', () => {
  const { original, used, unused } = MEMBERS;
  assert.equal(resolveRaftGroupConflict(used, [running(original, { leader: 0 })]), 'start');
  assert.equal(
    resolveRaftGroupConflict(original, [running(used, { leader: 1 }), running(original, { leader: 0 })]),
    'start',
  );
  assert.throws(() => resolveRaftGroupConflict(used, [running(original, { leader: 1 })]), /two Raft groups/);
  assert.throws(() => resolveRaftGroupConflict(unused, [running(original, { leader: 0 })]), /two Raft groups/);
});

test('a sole voter does not start if another voter proves that its journal was rolled back', () => {
  const beside = (facts: object) =>
    resolveRaftGroupConflict({ ...MEMBERS.original, soleVoter: { lastId: 2, members: [{ id: 2 }] } }, [
      running(MEMBERS.original, facts),
    ]);
  assert.throws(() => beside({ self: 3, committedIndex: 0 }), /rolled back/);
  assert.throws(() => beside({ self: 2, committedIndex: 51 }), /rolled back/);
  assert.equal(beside({ self: 2, committedIndex: 40 }), 'start');
  assert.equal(beside({ self: 1, committedIndex: 51 }), 'start', 'a removed member that has continued alone');
  assert.equal(beside({ self: 3, members: [{ member: { id: 3 }, voter: false }] }), 'start', 'a learner');
});
