import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { Journal } from '../journal/index.js';
import { type RaftSnapshotMeta, singleNodeMembership } from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import { RaftSnapshotInstaller } from './snapshot-installer.js';
import type { RaftSnapshotRequirement } from './types.js';

function markAt(index: number): RaftSnapshotMeta {
  return { index: index as LogIndex, term: 1 as Term, membership: singleNodeMembership(1) };
}

test('a snapshot is refused if it ends below entries that came during its transfer, even before they are in the journal', () => {
  let requirement: RaftSnapshotRequirement | undefined;
  const transfer = {
    fetch: (wanted: RaftSnapshotRequirement) => {
      requirement = wanted;
    },
    install: () => assert.fail('nothing was fetched'),
    close: () => {},
  };
  const journal = { lastIndex: 5 } as Journal;
  const loop = { appliedIndex: 3, hold: () => {} } as ApplyLoop;
  const member = {
    lastIndex: 5 as LogIndex,
    restored: () => {},
    requestEntries: () => {},
    receiveAll: () => {},
    failed: assert.ifError,
  };
  new RaftSnapshotInstaller(transfer, journal, loop, member).begin(markAt(10), 2);
  member.lastIndex = 8 as LogIndex;
  assert.equal(requirement?.accept(markAt(7)), false);
  assert.equal(requirement?.accept(markAt(8)), true);
});
