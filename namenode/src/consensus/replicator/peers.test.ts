import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '@rfs/base/failure';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { ElectionClock } from './election-clock.js';
import { SimulatedRaftGroup, TEST_ELECTION_TICKS, TEST_RAFT_TICK_MS } from './group.fixture.js';
import { RaftGroupView } from './index.js';
import { RecordingApplier, type ReplicatorHarness, ResponseRecorder } from './replicator-harness.fixture.js';

const VOTERS = [1, 2, 3];

/** Sends a read to a member. Returns the responses. */
function read(harness: ReplicatorHarness): { readable: number[]; refused: Failure[] } {
  const received = { readable: [] as number[], refused: [] as Failure[] };
  harness.replicator.readIndex({
    readable: (index) => received.readable.push(index),
    refused: (failure) => received.refused.push(failure),
  });
  return received;
}

test('three members elect a leader, commit by majority, and continue when the leader dies', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  const responses = new ResponseRecorder();
  group.run(2000);
  const first = group.leader;
  assert.ok(first !== undefined);
  for (const command of ['a', 'b']) first.replicator.propose(Buffer.from(command), responses.sink());
  group.run(200);
  assert.deepEqual(responses.events, ['did a', 'did b']);

  const dead = first.replicator.self;
  group.down.add(dead);
  group.run(3000);
  const second = group.leader;
  assert.ok(second !== undefined && second !== first);
  second.replicator.propose(Buffer.from('c'), responses.sink());
  group.run(200);

  // The dead member restarts with the data on its disk, and follows the new leader.
  group.disks.set(dead, group.disks.get(dead)!.crash(seededRandom(5)));
  group.appliers.set(dead, new RecordingApplier());
  group.open(dead).start();
  group.down.clear();
  group.run(1000);
  for (const applier of group.appliers.values()) assert.deepEqual(applier.commands, ['a', 'b', 'c']);
  assert.equal(group.leader, second);
});

test('proposals during a journal write are sent as one message, which also contains the commit index', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  const responses = new ResponseRecorder();
  group.run(2000);
  const leader = group.leader!;
  const disk = group.disks.get(leader.replicator.self)!;
  const propose = (command: string): void => {
    leader.replicator.propose(Buffer.from(command), responses.sink());
    while (leader.turns.run());
  };
  propose('a');
  group.sent.length = 0;
  for (const command of ['b', 'c', 'd']) propose(command);
  assert.equal(group.sent.length, 0);
  disk.step();
  while (leader.turns.run());
  const counts = group.sent.map((message) => (message.type === 'appendEntries' ? message.entries.length : -1));
  assert.deepEqual(counts, [3, 3]);
  group.settle();
  assert.deepEqual(responses.events, ['did a', 'did b', 'did c', 'did d']);
  const notices = group.sent.filter((message) => message.type === 'appendEntries' && message.noReply);
  assert.equal(notices.length, 2, 'one for each member when no more messages follow');
  for (const applier of group.appliers.values()) assert.deepEqual(applier.commands, ['a', 'b', 'c', 'd']);
});

test('a leader that loses its majority refuses waiting calls and serves no more calls', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  const responses = new ResponseRecorder();
  group.run(2000);
  const leader = group.leader!;
  for (const follower of group.followers) group.down.add(follower.replicator.self);
  leader.replicator.propose(Buffer.from('lost'), responses.sink());
  group.run(2000);
  assert.deepEqual(
    responses.failures.map(({ code }) => code),
    ['StandbyException'],
  );
  leader.replicator.propose(Buffer.from('refused'), responses.sink());
  assert.equal(responses.failures.length, 2);
  assert.equal(leader.replicator.leading, false);
});

test('a follower read sees everything that any member had committed before the read', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const responses = new ResponseRecorder();
  group.leader!.replicator.propose(Buffer.from('a'), responses.sink());
  group.settle();
  const [follower] = group.followers;
  const received = read(follower!);
  group.run(200);
  assert.equal(received.readable.length, 1);
  assert.ok(received.readable[0]! >= responses.indexes[0]!);
});

test('a read is refused when the leader does not respond, and at once when there is no leader', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const [requester, other] = group.followers;
  group.down.add(group.leader!.replicator.self).add(other!.replicator.self);
  const unanswered = read(requester!);
  group.run(3 * TEST_ELECTION_TICKS * TEST_RAFT_TICK_MS);
  assert.equal(unanswered.refused.length, 1);
  assert.equal(read(requester!).refused.length, 1);
});

test("a leader's lease expires by the clock, also while its process is paused", () => {
  const clock = new VirtualClock();
  const elections = new ElectionClock(
    clock,
    { send: () => {}, tickMs: 50, electionTicks: 10 },
    { checkIntervalMs: 110 },
    () => {},
  );
  clock.advance(300);
  assert.equal(elections.holdsLease(0), true);
  // The process was paused, so none of its timers has fired and no tick has passed.
  clock.advance(100);
  assert.equal(elections.holdsLease(0), false);
  assert.equal(elections.holdsLease(-1), false);
});

test('a leader has a lease while a quorum answers, and loses it once the quorum is silent', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const leader = group.leader!;
  assert.equal(leader.replicator.leased(), true);
  for (const follower of group.followers) group.down.add(follower.replicator.self);
  group.run((TEST_ELECTION_TICKS - 1) * TEST_RAFT_TICK_MS);
  assert.equal(leader.replicator.leased(), false);
});

test('listeners on every member are notified of the new leader', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  const views = [...group.benches.values()].map((harness) => new RaftGroupView(harness.replicator));
  const received = views.map(() => 0);
  for (const [i, view] of views.entries()) {
    view.watch(() => {
      received[i] = (received[i] ?? 0) + 1;
    });
  }
  group.run(2000);
  assert.ok(received.every((count) => count > 0));
  const leader = group.leader!.replicator.self;
  assert.deepEqual(
    views.map((view) => view.leader?.name),
    VOTERS.map(() => `n${leader}`),
  );
});

test('a learner that joins with an empty journal catches up, and remembers its id after a restart', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const responses = new ResponseRecorder();
  const leader = group.leader!.replicator;
  leader.propose(Buffer.from('a'), responses.sink());
  group.settle();
  const { voters, context } = leader.membership!;
  leader.changeMembership({ voters, learners: [4], context }, responses.sink());
  group.run(200);
  const joiner = group.open(4, { joins: true });
  assert.equal(joiner.replicator.mustJoin, true);
  joiner.replicator.join(4, leader.membership!);
  group.run(500);
  assert.deepEqual(group.appliers.get(4)!.commands, ['a']);
  assert.equal(new RaftGroupView(joiner.replicator).votes, false);
  assert.equal(new RaftGroupView(leader).votes, true);
  leader.changeMembership({ voters: [...voters, 4], learners: [], context }, responses.sink());
  group.run(500);
  assert.equal(new RaftGroupView(joiner.replicator).votes, true);

  const again = group.open(4, { joins: true });
  assert.equal(again.replicator.mustJoin, false);
  assert.equal(again.replicator.self, 4);
});

test('an elected journal node serves no calls', () => {
  const group = new SimulatedRaftGroup([1]);
  group.open(1, { isJournalNode: true }).start();
  group.run(2000);
  assert.equal(group.benches.get(1)!.replicator.leader, 1);
  assert.equal(group.leader, undefined);
});

test('a member without work sleeps for a third of the election timeout, but wakes up for work that comes meanwhile', () => {
  const clock = new VirtualClock();
  const counts: number[] = [];
  const core = { idleTicks: 60, isSoleVoter: false };
  const elections = new ElectionClock(
    clock,
    { send: () => {}, tickMs: 10, electionTicks: 60 },
    { checkIntervalMs: 1000 },
    (count) => counts.push(count),
  );
  elections.start(core);
  clock.advance(410);
  assert.deepEqual(counts, [20, 20]);
  core.idleTicks = 5;
  elections.wakeEarlier();
  clock.advance(100);
  assert.deepEqual(counts, [20, 20, 5, 5]);
});

test('a leader with a lease is not up to date until it has applied all committed entries, which followers may have served', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const { replicator } = group.leader!;
  const view = new RaftGroupView(replicator);
  const applier = group.appliers.get(replicator.self)!;
  const applyBatch = applier.applyBatch.bind(applier);
  const beforeApply: { leased: boolean; current: boolean }[] = [];
  applier.applyBatch = (entries, results) => {
    beforeApply.push({ leased: view.leased(), current: view.current });
    applyBatch(entries, results);
  };
  replicator.propose(Buffer.from('a'), new ResponseRecorder().sink());
  group.run(TEST_RAFT_TICK_MS);
  assert.deepEqual(beforeApply, [{ leased: true, current: false }]);
  assert.equal(view.current, true);
});

test("a leader confirms a follower's read by its lease, and with a round of heartbeats once that has expired", () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const leader = group.leader!;
  const [follower, other] = group.followers as [ReplicatorHarness, ReplicatorHarness];
  const messagesForRead = (): string[] => {
    group.sent.length = 0;
    const { readable } = read(follower);
    group.settle();
    assert.deepEqual(readable, [leader.replicator.committedIndex]);
    return group.sent.map(({ type }) => type);
  };
  assert.deepEqual(messagesForRead(), ['readIndex', 'readIndexReply']);

  for (const { replicator } of [follower, other]) group.down.add(replicator.self);
  group.run((TEST_ELECTION_TICKS - 2) * TEST_RAFT_TICK_MS);
  group.down.clear();
  assert.deepEqual([leader.replicator.leading, leader.replicator.leased()], [true, false]);
  assert.ok(messagesForRead().includes('heartbeatReply'));
});

test('a read at a follower does not wait for the commit of a later entry', () => {
  const group = new SimulatedRaftGroup(VOTERS);
  group.run(2000);
  const leader = group.leader!;
  const [follower, other] = group.followers as [ReplicatorHarness, ReplicatorHarness];
  // The follower gets the entry, but misses the message that it is committed.
  const receiveAll = follower.replicator.receiveAll.bind(follower.replicator);
  follower.replicator.receiveAll = (messages) =>
    receiveAll(messages.filter((message) => message.type !== 'appendEntries' || message.entries.length > 0));
  group.down.add(other.replicator.self);
  leader.replicator.propose(Buffer.from('a'), new ResponseRecorder().sink());
  group.settle();
  assert.equal(follower.replicator.committedIndex, leader.replicator.committedIndex - 1);
  const { readable } = read(follower);
  group.settle();
  assert.deepEqual(readable, [leader.replicator.committedIndex]);
});
