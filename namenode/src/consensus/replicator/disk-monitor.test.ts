import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedRaftGroup, TEST_RAFT_TICK_MS } from './group.fixture.js';
import { ResponseRecorder } from './replicator-harness.fixture.js';

const COMMAND = Buffer.from('a');

/** Makes the disk of member `id` ignore all requests until the returned function is called. */
function silence(group: SimulatedRaftGroup, id: number): () => void {
  const disk = group.disks.get(id)!;
  disk.step = () => false;
  return () => Reflect.deleteProperty(disk, 'step');
}

test('when all disks are busy, no leader steps down', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  group.run(2000);
  const { replicator } = group.leader!;
  const { term } = replicator;
  const responses = new ResponseRecorder();
  const ends = [1, 2, 3].map((id) => silence(group, id));
  replicator.propose(COMMAND, responses.sink());
  group.run(3000);
  assert.equal(replicator.disks.shouldStepDown, false);
  for (const end of ends) end();
  group.run(200);
  assert.deepEqual(responses.events, ['did a']);
  assert.deepEqual([replicator.leading, replicator.term], [true, term]);
});

test('a leader without a possible successor reports the problem, refuses changes, and continues with its disk', () => {
  const onChange: (string | undefined)[] = [];
  const group = new SimulatedRaftGroup([1], { hung: (disk) => onChange.push(disk) });
  group.run(1000);
  const { replicator } = group.leader!;
  const responses = new ResponseRecorder();
  const end = silence(group, 1);
  replicator.propose(COMMAND, responses.sink());
  group.run(4000);
  assert.deepEqual([onChange, responses.failures], [[], []], 'a busy disk is not reported');
  group.run(2000);
  assert.deepEqual(onChange, ['journal']);
  assert.match(replicator.disks.fault ?? '', /^The disk of the journal has not responded for [56] s$/);
  replicator.propose(COMMAND, responses.sink());
  assert.equal(responses.failures.length, 2, 'waiting callers are refused, and new ones too');
  for (const { message } of responses.failures) assert.match(message, /SafeModeException: The disk of the journal/);
  end();
  group.run(200);
  assert.deepEqual(onChange, ['journal', undefined]);
  assert.deepEqual([replicator.disks.fault, replicator.disks.stalledMs], [undefined, 0]);
  replicator.propose(COMMAND, responses.sink());
  group.run(200);
  assert.deepEqual(responses.events, ['did a']);
});

test('after a process pause, pending disk completions are handled before the disk is considered hung', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  group.run(2000);
  const { replicator, clock } = group.leader!;
  const end = silence(group, replicator.self);
  replicator.propose(COMMAND, new ResponseRecorder().sink());
  group.run(500);
  const real = clock.monotonicMs.bind(clock);
  clock.monotonicMs = () => real() + 3000;
  clock.advance(TEST_RAFT_TICK_MS);
  assert.equal(replicator.disks.shouldStepDown, false, 'its first check');
  clock.advance(TEST_RAFT_TICK_MS);
  assert.equal(replicator.disks.shouldStepDown, true, 'and no answer has arrived since then');
  end();
  group.run(200);
  assert.equal(replicator.disks.shouldStepDown, false);
});

test('a pause of the process does not count toward the time after which a disk is hung', () => {
  const group = new SimulatedRaftGroup([1]);
  group.run(1000);
  const { replicator, clock } = group.leader!;
  silence(group, 1);
  replicator.propose(COMMAND, new ResponseRecorder().sink());
  group.run(100);
  const real = clock.monotonicMs.bind(clock);
  clock.monotonicMs = () => real() + 60_000;
  group.run(4000);
  assert.equal(replicator.disks.fault, undefined);
  group.run(2000);
  assert.match(replicator.disks.fault ?? '', /has not responded/);
});

test('a leader steps down when its state machine stalls completely, but not while it still makes progress', () => {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  group.run(2000);
  const { replicator } = group.leader!;
  const applier = group.appliers.get(replicator.self)!;
  const responses = new ResponseRecorder();
  for (let i = 0; i < 5; i++) {
    applier.congested = true;
    replicator.propose(COMMAND, responses.sink());
    group.run(4000);
    applier.congested = false;
    group.run(100);
  }
  assert.equal(responses.events.length, 5);
  applier.congested = true;
  replicator.propose(COMMAND, responses.sink());
  group.run(5200);
  assert.equal(replicator.disks.shouldStepDown, true);
  assert.match(replicator.disks.fault ?? '', /disk of the state/);
});
