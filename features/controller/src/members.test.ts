import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FederationState } from '@rfs/namenode/namespace';
import type { RfsMemberLoadProto } from '@rfs/protocol/messages';
import { proposeMembershipChanges } from './members.js';
import { TEST_CONTROLLER_SETTINGS } from './simulation.fixture.js';

const DEAD = { deadMs: TEST_CONTROLLER_SETTINGS.deadMemberMs };
const READER = { votes: false, isReader: true };

/** What is proposed for a group whose members nn1, nn2 ... differ like this from idle voters. */
function proposed(changed: Partial<RfsMemberLoadProto>[], { spares = 1, changes = 0, expecting = '' } = {}): string[] {
  const idle = { isJournal: false, isLeader: false, votes: true, isReader: false, cpu: 0 };
  const members = changed.map((member, at) => ({ ...idle, name: `nn${at + 1}`, ...member }));
  const counts = { term: 1, directories: 0, files: 0, blocks: 0, missingBlocks: 0, changes };
  const facts = { ...counts, areBlocksKnown: true, isInSafeMode: false, members };
  const loads = [{ name: 'ns1', calls: 100, facts, subtrees: [] }];
  const clusterState = {
    settings: TEST_CONTROLLER_SETTINGS,
    nowMs: 0,
    federation: FederationState.empty('ns1'),
    loads,
    moves: [],
    spares,
  };
  return proposeMembershipChanges({ ...clusterState, advice: [], expecting: new Set([expecting]) }).map(
    ({ action }) => action,
  );
}

test('a member that has been dead for long enough gets one substitute', () => {
  assert.deepEqual(proposed([{}, {}, { deadMs: DEAD.deadMs - 1 }]), []);
  assert.deepEqual(proposed([{}, {}, DEAD]), ['Replace nn3 of ns1 with a spare.']);
  assert.deepEqual(proposed([{}, {}, DEAD], { expecting: 'ns1' }), []);
  const substitute = { votes: false, replaces: 'nn3' };
  assert.deepEqual(proposed([{}, {}, DEAD, substitute]), []);
  assert.deepEqual(proposed([{}, {}, DEAD, { ...substitute, ...DEAD }]), ['Remove the spare nn4 from ns1.']);
});

test('without a spare namenode, a busy read-only member is released so that a voter can be replaced', () => {
  const busy = { cpu: 1 };
  assert.deepEqual(proposed([busy, busy, DEAD, { ...READER, ...busy }], { spares: 0 }), [
    'Start nn3 of ns1 again, or start a spare.',
    'Remove the spare nn4 from ns1.',
  ]);
});

test('no load makes the controller both add and remove a read-only member, and write load adds none', () => {
  for (let total = 0; total <= 300; total++) {
    const voters = (count: number) => Array.from({ length: 3 }, () => ({ cpu: total / 100 / count }));
    const adds = proposed(voters(3)).length > 0;
    const removes = proposed([...voters(4), { ...READER, cpu: total / 400 }]).length > 0;
    if (total !== 285 && total !== 255) assert.deepEqual([adds, removes], [total > 285, total < 255], `${total} %`);
  }
  assert.deepEqual(proposed([{ cpu: 1 }], { changes: 60 }), []);
});
