import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex, Term } from '@rfs/base/ids';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { Journal } from '../../journal/index.js';
import { decodeMembership, encodeMembership, LogEntryKind } from '../../raft/index.js';
import { encodeRoster, type RaftMemberInfo } from '../index.js';
import { type ForceNewClusterResult, forceNewCluster, type StoredCheckpoint } from './force-new-cluster.js';
import { decodeRoster } from './roster.js';

const DIRECTORY = '/name/journal';
const [first, second, third] = [1, 2, 3].map(
  (id): RaftMemberInfo => ({ id, name: `nn${id}`, role: 'namenode', rpc: `h${id}:8020`, http: `h${id}:9870` }),
) as [RaftMemberInfo, RaftMemberInfo, RaftMemberInfo];

const MOVED = { name: 'new', role: 'namenode', rpc: 'elsewhere:8020', http: 'elsewhere:9870' } as const;
const COMMAND = Uint8Array.of(7);

function options(disk: SimulatedDisk) {
  return { disk, directory: DIRECTORY, clock: new VirtualClock(), random: seededRandom(1) };
}

function open(disk: SimulatedDisk): Journal {
  const observer = { durable: () => {}, full: () => {}, failed: () => {}, wrote: () => {} };
  return Journal.open({ ...options(disk), observer });
}

function sole(disk: SimulatedDisk, checkpoint?: StoredCheckpoint): ForceNewClusterResult | Error | undefined {
  let outcome: ForceNewClusterResult | Error | undefined;
  forceNewCluster(options(disk), { node: MOVED, command: COMMAND, checkpoint }, (result) => {
    outcome = result;
  });
  disk.runAll();
  return outcome;
}

/** The journal of member 2 of three, with an entry that is not known to be committed. */
function ofSecond(members: readonly RaftMemberInfo[]): SimulatedDisk {
  const disk = new SimulatedDisk();
  const journal = open(disk);
  journal.initialize(2);
  const context = encodeRoster({ clusterId: 'CID', lastId: 7, members });
  const membership = { voters: [1, 2, 3], outgoing: [], learners: [], learnersNext: [], context };
  const term = 4 as Term;
  const entries = [
    { index: 1 as LogIndex, term, kind: LogEntryKind.membership, data: encodeMembership(membership) },
    { index: 2 as LogIndex, term, kind: LogEntryKind.normal, data: new Uint8Array(3) },
  ];
  journal.append(entries, { term, vote: 1, commit: 1 as LogIndex });
  disk.runAll();
  journal.close(() => {});
  return disk;
}

test('a member continues alone with all entries of its journal, under the name and addresses that it is given', () => {
  const disk = ofSecond([first, second, third]);
  const self = { ...MOVED, id: 2 };
  assert.deepEqual(sole(disk), { self, lost: [first, third], lastIndex: 2 });
  const journal = open(disk);
  assert.equal(journal.lastIndex, 4);
  assert.deepEqual(journal.hardState, { term: 5, vote: 2, commit: 4 });
  const { voters, outgoing, learners, context } = decodeMembership(journal.memberships.at(-1)?.data as Uint8Array);
  assert.deepEqual([voters, outgoing, learners], [[2], [], []]);
  // Ids that were given out are never given out again.
  const { incarnation, ...roster } = decodeRoster(context);
  assert.deepEqual(roster, { clusterId: 'CID', lastId: 7, members: [self] });
  assert.deepEqual([incarnation?.id !== 0, incarnation?.index], [true, 4]);
});

test('an empty journal is refused, and so is one whose owner is not in the group', () => {
  assert.match(String(sole(new SimulatedDisk())), /does not belong to a group/);
  assert.match(String(sole(ofSecond([first, third]))), /member 2, .* is not a member of its group/);
});

test('with a remote store, a journal that lacks the checkpoint continues from it, in a term that no lost member has', () => {
  const at = (index: number, clusterId = 'CID') => ({
    clusterId,
    index: index as LogIndex,
    term: 4 as Term,
    lastMemberId: 5,
  });
  for (const [disk, index, kept] of [
    [ofSecond([first, second]), 1, [1, 4]],
    [ofSecond([first, second]), 9, [10, 11]],
    [new SimulatedDisk(), 9, [10, 11]],
  ] as const) {
    assert.equal((sole(disk, at(index)) as ForceNewClusterResult).lastIndex, kept[1] - 2);
    const journal = open(disk);
    assert.deepEqual([journal.firstIndex, journal.lastIndex], kept);
    assert.ok(journal.hardState.term > 1000);
    const { voters, context } = decodeMembership(journal.memberships.at(-1)?.data as Uint8Array);
    assert.deepEqual([voters, decodeRoster(context).clusterId], [[journal.owner], 'CID']);
  }
  assert.equal((sole(new SimulatedDisk(), at(9)) as ForceNewClusterResult).self.id, 6);
  assert.match(String(sole(ofSecond([first, second]), at(9, 'other'))), /belongs to cluster other/);
});
