import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import type { PeerId, RaftSnapshotMeta } from '../raft/index.js';
import { SimulatedRaftGroup } from './group.fixture.js';
import type { RaftSnapshotRequirement, StateTransfer } from './index.js';
import { RecordingApplier, ResponseRecorder } from './replicator-harness.fixture.js';

const VOTERS = [1, 2, 3];
const LIMITS = { retainedBytes: 0, segmentBytes: 4200 };

/** Provides the state of another member in one piece, when the test tells it to. */
class TestTransfer implements StateTransfer {
  fetches = 0;
  refuses = false;
  private readonly group: SimulatedRaftGroup;
  private readonly applier: RecordingApplier;
  private got: RecordingApplier | undefined;

  constructor(group: SimulatedRaftGroup, applier: RecordingApplier) {
    this.group = group;
    this.applier = applier;
  }

  fetch(requirement: RaftSnapshotRequirement, from: PeerId, done: (got: RaftSnapshotMeta | null) => void): void {
    this.fetches++;
    const { replicator } = this.group.benches.get(from)!;
    const source = this.group.appliers.get(from)!;
    if (this.refuses) {
      done(null);
      return;
    }
    const index = source.appliedIndex;
    this.got = new RecordingApplier([...source.commands], index);
    const mark = { index, term: replicator.term, membership: replicator.membershipAt(index)! };
    done(requirement.accept(mark) ? mark : null);
  }

  install(done: (error: Error | null) => void): void {
    this.applier.commands = this.got!.commands;
    this.applier.appliedIndex = this.got!.appliedIndex;
    done(null);
  }

  close(): void {}
}

/** A group whose member 3 was down while the others continued and removed the start of their journals. */
function groupWithSleeper(): { group: SimulatedRaftGroup; responses: ResponseRecorder; transfer: TestTransfer } {
  const group = new SimulatedRaftGroup(VOTERS);
  const applier = group.appliers.get(3)!;
  const transfer = new TestTransfer(group, applier);
  for (const id of VOTERS) group.open(id, { limits: LIMITS, ...(id === 3 ? { transfer } : {}) }).start();
  const responses = new ResponseRecorder();
  group.run(2000);
  group.down.add(3);
  group.run(3000);
  for (let i = 0; i < 20; i++) {
    group.leader!.replicator.propose(Buffer.from(`command ${i}`), responses.sink());
    group.run(100);
  }
  for (const id of [1, 2]) group.benches.get(id)!.replicator.compactBelow(group.appliers.get(id)!.appliedIndex);
  group.run(1000);
  return { group, responses, transfer };
}

test('a member behind the compacted log installs a snapshot, resets its journal and follows the leader again', () => {
  const { group, responses, transfer } = groupWithSleeper();
  const leader = group.leader!.replicator;
  assert.ok(leader.firstIndex > 10, `the journal starts with ${leader.firstIndex}`);
  group.down.clear();
  group.run(2000);
  group.leader!.replicator.propose(Buffer.from('after'), responses.sink());
  group.run(500);
  assert.equal(transfer.fetches, 1);
  assert.deepEqual(group.appliers.get(3)!.commands, group.appliers.get(1)!.commands);
  const restored = group.benches.get(3)!.replicator;
  assert.ok(restored.firstIndex > 10, `its journal starts with ${restored.firstIndex}`);

  // After a power loss it continues with the data on its disk.
  const { appliedIndex, commands } = group.appliers.get(3)!;
  group.disks.set(3, group.disks.get(3)!.crash(seededRandom(9)));
  group.appliers.set(3, new RecordingApplier([...commands], appliedIndex));
  group.open(3, { limits: LIMITS }).start();
  group.leader!.replicator.propose(Buffer.from('later'), responses.sink());
  group.run(1000);
  assert.equal(group.appliers.get(3)!.commands.at(-1), 'later');
});

test('a Raft snapshot that could not be fetched is requested again', () => {
  const { group, transfer } = groupWithSleeper();
  transfer.refuses = true;
  group.down.clear();
  group.run(2000);
  assert.ok(transfer.fetches > 1);
  assert.equal(group.appliers.get(3)!.commands.length, 0);
  transfer.refuses = false;
  group.run(1000);
  assert.equal(group.appliers.get(3)!.commands.length, 20);
});

test('an empty learner starts after it has installed its first Raft snapshot', () => {
  const { group } = groupWithSleeper();
  const leader = group.leader!.replicator;
  const { voters } = leader.membership!;
  const { context } = leader.membership!;
  leader.changeMembership({ voters, learners: [4], context }, new ResponseRecorder().sink());
  group.run(200);
  const disk = new SimulatedDisk();
  const applier = new RecordingApplier();
  group.disks.set(4, disk);
  group.appliers.set(4, applier);
  const { replicator } = group.open(4, { joins: true, limits: LIMITS, transfer: new TestTransfer(group, applier) });
  replicator.join(4, leader.membership!);
  group.run(1000);
  assert.equal(applier.commands.length, 20);
  assert.equal(replicator.appliedIndex, leader.appliedIndex);
  assert.equal(leader.progressOf(4)?.match, leader.lastIndex as LogIndex);
});
