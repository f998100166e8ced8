import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemberRole, type MemberStateProto } from '../../../generated/raft.js';
import { checkMembersOkToStop, type MemberHealth } from './ok-to-stop.js';

const READY = { ready: true, safeMode: false };

function member(
  id: number,
  more: Partial<MemberStateProto> = {},
  role: MemberRole = MemberRole.NAMENODE,
): MemberStateProto {
  const described = { id, name: `nn${id}`, role, rpc: `host${id}:8020`, http: `host${id}:9870` };
  return { member: described, voter: true, reachable: true, matchIndex: 50_000, ...more };
}

function reasons(
  members: MemberStateProto[],
  names: string[],
  health: (MemberHealth | undefined)[] = members.map(() => READY),
): string {
  return checkMembersOkToStop({ members, self: 1, committedIndex: 50_000 }, health, names, false).reasons.join(' ');
}

test('a member may stop if a quorum of able voters remains', () => {
  const three = [member(1), member(2), member(3)];
  const one = '1 of 3 voters would remain, and a quorum is 2.';
  assert.equal(reasons(three, ['nn1']), '');
  assert.equal(reasons(three, ['host2', 'host3:8020']), one);
  assert.equal(reasons(three, ['nn2'], [READY, READY, undefined]), `${one} nn3 is down or not ready.`);
  assert.equal(reasons(three, ['nn3'], [READY, READY, undefined]), '');
  assert.equal(reasons([member(1), member(2), member(3, { matchIndex: 1 })], ['nn2']), `${one} nn3 is catching up.`);
  assert.equal(reasons([member(1), member(2, { voter: false })], ['nn2']), '');
});

test('a namenode in safe mode counts only if the leader is in safe mode too', () => {
  const [three, safe] = [[member(1), member(2), member(3)], { ready: true, safeMode: true }];
  assert.match(reasons(three, ['nn1'], [READY, READY, safe]), /nn3 is still in safe mode/);
  assert.equal(reasons(three, ['nn1'], [safe, safe, safe]), '');
});

test('the leader may not stop while a voter in safe mode could succeed it, even if a quorum is ready', () => {
  const five = [1, 2, 3, 4, 5].map((id) => member(id));
  const health = [READY, { ready: true, safeMode: true }, READY, READY, READY];
  assert.equal(reasons(five, ['nn1'], health), 'nn2 is still in safe mode, and could become the leader.');
  assert.equal(reasons(five, ['nn1', 'nn2'], health), '');
  assert.equal(reasons(five, ['nn3'], health), '');
});

test('journal nodes alone cannot serve', () => {
  const members = [member(1), member(2, {}, MemberRole.JOURNAL), member(3, {}, MemberRole.JOURNAL)];
  assert.equal(reasons(members, ['nn1']), 'No namenode would remain.');
});

test('a member must leave its group before it stops permanently', () => {
  const verdict = checkMembersOkToStop(
    { members: [member(1), member(2)], self: 1, committedIndex: 0 },
    [],
    ['nn2', 'nn3'],
    true,
  );
  assert.deepEqual(verdict, {
    reasons: ['nn2 is a member of the Raft group.'],
    files: [],
    knownDatanodes: [],
    knownNamenodes: ['nn2'],
  });
});
