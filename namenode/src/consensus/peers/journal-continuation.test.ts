import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { IncarnationProto } from '../../generated/raft.js';
import type { JournalRemains } from '../journal/index.js';
import { encodeMembership } from '../raft/index.js';
import { SimulatedRaftGroup, testRaftMember } from '../replicator/group.fixture.js';
import { encodeRoster } from '../replicator/index.js';
import { fitsJournalRemains, offerJournalContinuation } from './journal-continuation.js';

function membershipOf(voters: number[], clusterId = 'CID-test', incarnation?: IncarnationProto): Uint8Array {
  const context = encodeRoster({ clusterId, lastId: 3, members: voters.map(testRaftMember), incarnation });
  return encodeMembership({ voters, outgoing: [], learners: [], learnersNext: [], context });
}

const restored = (id: number, ...ancestors: number[]): IncarnationProto => ({ id, restoredMs: 1, index: 1, ancestors });

test('a namenode that leads offers a continuation only while it is withdrawn', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  group.run(3000);
  assert.ok(group.leader!.replicator.lastOwnCommit);
  for (const { replicator } of group.benches.values())
    for (const name of ['n1', 'n2', 'n3']) assert.equal(offerJournalContinuation(replicator, name), undefined);
  const { replicator } = group.leader!;
  const other = group.followers[0]!.replicator.self;
  replicator.withdraw(true);
  const owners = [other, replicator.self, 9].map((id) => offerJournalContinuation(replicator, `n${id}`)?.owner);
  assert.deepEqual(owners, [other, undefined, undefined]);
});

test('an offer must be meant for the owner of the journal, and come from its group', () => {
  const fits = (membership: Uint8Array, own?: Uint8Array, owner = 1): boolean =>
    fitsJournalRemains({ owner, index: 9, term: 2, membership }, {
      lastSequence: 1,
      header: own && { owner: 1, membership: own },
    } as JournalRemains);
  const voters = [1, 2, 3];
  const original = membershipOf(voters);
  const [first, second] = [restored(5), restored(6, 5)].map((each) => membershipOf(voters, 'CID-test', each));
  assert.ok(fits(original) && fits(original, new Uint8Array(0)) && fits(original, membershipOf([1])));
  assert.ok(fits(first!, original) && fits(first!, first) && fits(second!, first));
  assert.ok(!fits(original, first) && !fits(first!, second));
  assert.ok(!fits(membershipOf(voters, 'CID-other'), original));
  assert.ok(!fits(original, original, 2));
  assert.ok(!fits(membershipOf([1])) && !fits(membershipOf([2, 3])) && !fits(Buffer.from('malformed')));
});
