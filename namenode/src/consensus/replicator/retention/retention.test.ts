import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex } from '@rfs/base/ids';
import { SimulatedRaftGroup, testRaftMember } from '../group.fixture.js';
import { encodeRoster, type ReplicatorOptions } from '../index.js';
import { ResponseRecorder } from '../replicator-harness.fixture.js';

const MIB = 1 << 20;

/** Two namenodes and the journal node 3. They keep almost nothing that is not needed. */
function groupWithJournalNode(limits: ReplicatorOptions['limits'] = {}): {
  group: SimulatedRaftGroup;
  onJournalGrowth: number[];
} {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  const onJournalGrowth: number[] = [];
  for (const id of [1, 2, 3]) {
    const options = {
      limits: { retainedBytes: 0, segmentBytes: 4200, ...limits },
      onJournalGrowth: (bytes: number) => onJournalGrowth.push(bytes),
      ...(id === 3 ? { isJournalNode: true } : {}),
    };
    group.open(id, options).start();
  }
  group.run(3000);
  const leader = group.leader!.replicator;
  const members = [testRaftMember(1), testRaftMember(2), { ...testRaftMember(3), role: 'journal' as const }];
  const context = encodeRoster({ clusterId: 'CID-test', lastId: 3, members });
  leader.changeMembership({ voters: [1, 2, 3], learners: [], context }, new ResponseRecorder().sink());
  group.run(500);
  return { group, onJournalGrowth };
}

/** Each member tells all others its state, as the links do with each message. */
function exchangeReports(group: SimulatedRaftGroup): void {
  for (const [from, { replicator }] of group.benches) {
    if (group.down.has(from)) continue;
    const { durableIndexReport } = replicator.retention;
    for (const [to, harness] of group.benches) {
      if (to !== from && !group.down.has(to)) harness.replicator.retention.onReport(from, durableIndexReport);
    }
  }
}

function change(group: SimulatedRaftGroup, count: number, responses = new ResponseRecorder()): ResponseRecorder {
  for (let i = 0; i < count; i++) {
    group.leader!.replicator.propose(Buffer.alloc(200, 'x'), responses.sink());
    group.run(100);
  }
  return responses;
}

/** Makes the states of `ids` durable. */
function flush(group: SimulatedRaftGroup, ids: readonly number[]): void {
  for (const id of ids) {
    const { replicator } = group.benches.get(id)!;
    replicator.compactBelow((replicator.appliedIndex + 1) as LogIndex);
  }
  exchangeReports(group);
  exchangeReports(group);
  group.run(500);
}

function firstIndexes(group: SimulatedRaftGroup): number[] {
  return [...group.benches.values()].map(({ replicator }) => replicator.firstIndex);
}

test('with a journal node in the group, every member keeps what the namenode with the older state needs', () => {
  const { group } = groupWithJournalNode();
  const leader = group.leader!.replicator.self;
  const other = leader === 1 ? 2 : 1;
  change(group, 20);
  flush(group, [leader]);
  assert.deepEqual(firstIndexes(group), [1, 1, 1]);
  flush(group, [other]);
  for (const first of firstIndexes(group)) assert.ok(first > 10, `the journal starts with ${first}`);
});

test('while one namenode is down, members first warn, then refuse changes, and never drop entries it needs', () => {
  const { group, onJournalGrowth } = groupWithJournalNode({ maxJournalBytes: 100_000 });
  const leader = group.leader!;
  const other = leader.replicator.self === 1 ? 2 : 1;
  flush(group, [1, 2]);
  const held = group.benches.get(other)!.replicator.appliedIndex;
  group.down.add(other);
  const responses = new ResponseRecorder();
  for (let i = 0; i < 60 && responses.failures.length === 0; i++) {
    change(group, 1, responses);
    flush(group, [leader.replicator.self]);
  }
  assert.match(responses.failures[0]!.message, /SafeModeException|rfs haadmin -remove/);
  assert.ok(onJournalGrowth.length >= 3);
  assert.ok(onJournalGrowth[0]! < 60_000, `first warning at ${onJournalGrowth[0]}`);
  for (const first of firstIndexes(group)) assert.ok(first <= held + 1);

  group.down.clear();
  group.run(2000);
  flush(group, [1, 2]);
  const after = change(group, 3);
  assert.equal(after.failures.length, 0);
  assert.equal(after.events.length, 3);
});

test('without journal nodes a member that is down does not prevent others from removing old entries', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  for (const id of [1, 2, 3]) group.open(id, { limits: { retainedBytes: 0, segmentBytes: 4200 } }).start();
  group.run(3000);
  group.down.add(group.followers[0]!.replicator.self);
  change(group, 20);
  flush(group, [group.leader!.replicator.self]);
  assert.ok(group.leader!.replicator.firstIndex > 10);
});

test('old log entries are removed even if there is space, except those after a snapshot that is being fetched', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  const limits = { retainedBytes: MIB, retainedMs: 60_000, segmentBytes: 4200 };
  for (const id of [1, 2, 3]) group.open(id, { limits }).start();
  group.run(3000);
  const { replicator } = group.leader!;
  change(group, 20);
  flush(group, [replicator.self]);
  assert.equal(replicator.firstIndex, 1);
  const release = replicator.retention.pinAbove(5 as LogIndex);
  group.run(61_000);
  flush(group, [replicator.self]);
  assert.ok(replicator.firstIndex <= 6, `the journal starts with ${replicator.firstIndex}`);
  release();
  flush(group, [replicator.self]);
  assert.ok(replicator.firstIndex > 10, `the journal starts with ${replicator.firstIndex}`);
});

test('log entries that are retained for a snapshot transfer never block writes', () => {
  const limits = { retainedBytes: 0, segmentBytes: 4200, maxJournalBytes: 60_000 };
  const group = new SimulatedRaftGroup([1, 2, 3], { limits });
  group.run(2000);
  const { replicator } = group.leader!;
  replicator.retention.pinAbove(0 as LogIndex);
  const responses = new ResponseRecorder();
  let longest = 0;
  for (let i = 0; i < 100; i++) {
    change(group, 1, responses);
    flush(group, [replicator.self]);
    longest = Math.max(longest, replicator.journalBytes);
  }
  assert.equal(responses.events.length, 100);
  assert.ok(longest > 25_000 && longest < 40_000, `the journal had up to ${longest} bytes`);
});
