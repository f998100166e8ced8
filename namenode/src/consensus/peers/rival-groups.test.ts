import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '@rfs/protocol/exceptions';
import { NOT_A_MEMBER } from '@rfs/protocol/rpc';
import type { DescribeGroupResponseProto } from '../../generated/raft.js';
import { type Contender, decide } from './rival-groups.js';

const restored = (id: number, backupMs: number | undefined, lastIndex = 12): Contender => ({
  clusterId: 'CID',
  lastIndex,
  incarnation: { id, restoredMs: 1000 + id, index: 12, backupMs },
});

const MEMBERS = {
  original: { clusterId: 'CID', lastIndex: 50, incarnation: { id: 0, restoredMs: 0, index: 0 } },
  used: restored(1, 500, 13),
  unused: restored(2, 500),
  twin: restored(3, 500),
  otherBackup: restored(4, 400),
  inPlace: restored(5, undefined),
  otherInPlace: restored(6, undefined),
} satisfies Record<string, Contender>;

function outcome(own: Contender, other: Contender, isStarting: boolean): string {
  try {
    return decide(own, [{ address: 'nn2:8021', response: { ...other, isStarting } as DescribeGroupResponseProto }]);
  } catch (error) {
    assert.match((error as Error).message, /two Raft groups of cluster CID.*nn2:8021/);
    return 'refuse';
  }
}

test('of two starting members of different groups, exactly one gives way', () => {
  for (const one of Object.values(MEMBERS)) {
    for (const other of Object.values(MEMBERS)) {
      const outcomes = [outcome(one, other, true), outcome(other, one, true)].sort().join();
      assert.match(outcomes, one === other ? /^start,start$/ : /^(refuse|rejoin),wait$/);
    }
  }
  assert.equal(outcome(MEMBERS.original, MEMBERS.unused, true), 'refuse');
  assert.equal(outcome(MEMBERS.twin, MEMBERS.used, true), 'rejoin');
});

test('beside a running group, only an unused copy of its backup is deleted, and all others are refused', () => {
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
  const others = [{ address: 'nn2:8021', response: failure(NOT_A_MEMBER, 'another secret') }];
  assert.throws(() => decide(MEMBERS.unused, others), /another cluster secret/);
  assert.equal(decide(MEMBERS.used, others), 'start');
});
