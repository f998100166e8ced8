import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { SimulatedRaftGroup, testRaftMember } from '../replicator/group.fixture.js';
import { RaftGroupView } from '../replicator/index.js';
import { type AdmittedMember, LEADERSHIP_TRANSFER_MS, MembershipManager } from './membership-manager.js';

const VOTERS = [1, 2, 3];
/** The version of the log's rules that is valid, and that nodes know. */
const VERSION = 6;
const NEW_MEMBER = { ...testRaftMember(0), name: 'n9', rpc: 'n9:8020', http: 'n9:9870' };

/** A group with a leader, and that leader's membership manager. */
class ManagedGroup {
  readonly group: SimulatedRaftGroup;
  readonly membershipManager: MembershipManager;
  readonly view: RaftGroupView;
  /** While true, a new leader responds that it is not active yet. */
  isSuccessorApplying = false;
  /** The members that are in their startup safe mode. */
  readonly starting = new Set<number>();

  constructor(voters: readonly number[] = VOTERS, isJournalNode = false) {
    this.group = new SimulatedRaftGroup(voters);
    this.group.run(2000);
    const bench = this.group.leader!;
    this.view = new RaftGroupView(bench.replicator);
    this.membershipManager = new MembershipManager({
      replicator: bench.replicator,
      group: this.view,
      clusterId: () => 'CID-test',
      versions: { known: VERSION, valid: VERSION },
      clock: bench.clock,
      log: silentLogger,
      isJournalNode,
      probeActive: ({ id }, done) => done(this.group.leader?.replicator.self === id && !this.isSuccessorApplying),
      isStarting: (peer) => this.starting.has(peer),
    });
  }

  get leaderId(): number {
    return this.view.self;
  }

  get followerIds(): number[] {
    return this.group.followers.map(({ replicator }) => replicator.self);
  }

  join(node: Parameters<MembershipManager['join']>[0], knownVersion = VERSION): AdmittedMember | Failure | undefined {
    let result: AdmittedMember | Failure | undefined;
    this.membershipManager.join(node, knownVersion, (found) => {
      result = found;
    });
    this.group.run(200);
    return result;
  }

  /** Starts the node that was admitted. */
  begin({ id, membership }: AdmittedMember): void {
    this.group.open(id, { joins: true }).replicator.join(id, membership);
    this.group.run(500);
  }
}

function admitted(result: AdmittedMember | Failure | undefined): AdmittedMember {
  assert.ok(result !== undefined && !isFailure(result), JSON.stringify(result));
  return result;
}

test('a node joins as a learner under a new id and may vote when it has caught up', () => {
  const managed = new ManagedGroup();
  managed.membershipManager.start();
  const taken = admitted(managed.join(NEW_MEMBER));
  assert.equal(taken.id, 4);
  assert.deepEqual(managed.group.leader!.replicator.membership!.learners, [4]);
  managed.begin(taken);
  assert.deepEqual(managed.group.leader!.replicator.membership!.voters, [...VOTERS, 4]);
  assert.equal(managed.view.members.find(({ id }) => id === 4)?.name, 'n9');
  managed.membershipManager.close();
});

test('a learner gets no vote while it lacks entries that journals may delete: a journal node could not send them', () => {
  const managed = new ManagedGroup();
  const { group, membershipManager } = managed;
  const { replicator } = group.leader!;
  managed.begin(admitted(managed.join(NEW_MEMBER)));
  const disk = group.disks.get(4)!;
  disk.step = () => false;
  replicator.propose(new Uint8Array([97]), { applied: () => undefined, refused: () => undefined });
  group.run(100);
  replicator.compactBelow((replicator.appliedIndex + 1) as LogIndex);
  membershipManager.start();
  group.run(500);
  assert.deepEqual(replicator.membership!.learners, [4]);
  Reflect.deleteProperty(disk, 'step');
  group.run(500);
  assert.deepEqual(replicator.membership!.voters, [...VOTERS, 4]);
  membershipManager.close();
});

test('nodes that have caught up at the same time may vote after one change', () => {
  const managed = new ManagedGroup([1]);
  const { replicator } = managed.group.leader!;
  const taken = [4, 5].map((port) => admitted(managed.join({ ...NEW_MEMBER, name: `n${port}`, rpc: `n${port}:8020` })));
  for (const each of taken) managed.begin(each);
  const before = replicator.lastIndex;
  managed.membershipManager.start();
  managed.group.run(500);
  assert.deepEqual(replicator.membership!.voters, [1, ...taken.map(({ id }) => id)]);
  // One entry begins the joint change, the other one ends it.
  assert.equal(replicator.lastIndex - before, 2);
  managed.membershipManager.close();
});

test('a node that lost its disk rejoins under a new id, and the same change removes its old id', () => {
  const managed = new ManagedGroup();
  const lost = managed.followerIds[0]!;
  const early = managed.join({ ...testRaftMember(lost), id: 0 });
  assert.ok(isFailure(early as Failure), 'a member that is alive is not removed');
  managed.group.down.add(lost);
  managed.group.run(2000);
  const { id, membership } = admitted(managed.join({ ...testRaftMember(lost), id: 0 }));
  assert.equal(id, 4);
  assert.deepEqual(membership.learners, [4]);
  assert.ok(!membership.voters.includes(lost));
  assert.deepEqual(managed.view.members.map((member) => member.id).sort(), [...membership.voters, 4].sort());
});

test('a node whose release cannot apply the log is not admitted, and the response names both versions', () => {
  const managed = new ManagedGroup();
  for (const known of [VERSION - 1, 0]) {
    const { code, message } = managed.join(NEW_MEMBER, known) as Failure;
    assert.equal(code, 'AccessControlException');
    assert.match(message, new RegExp(`has version ${VERSION}, .* on n9 supports only version ${known}\\. Install`));
  }
  assert.deepEqual(managed.group.leader!.replicator.membership!.learners, []);
});

test('a member id is never reused', () => {
  const managed = new ManagedGroup();
  const first = admitted(managed.join(NEW_MEMBER));
  let refusal: Failure | undefined;
  managed.membershipManager.remove('n9', (found) => {
    refusal = found;
  });
  managed.group.run(200);
  assert.equal(refusal, undefined);
  assert.equal(admitted(managed.join(NEW_MEMBER)).id, first.id + 1);
});

test('the new address of a member is recorded', () => {
  const managed = new ManagedGroup();
  const moved = { ...testRaftMember(managed.followerIds[0]!), rpc: 'elsewhere:1' };
  assert.equal(admitted(managed.join(moved)).id, moved.id);
  assert.equal(managed.view.members.find(({ id }) => id === moved.id)?.rpc, 'elsewhere:1');
  assert.deepEqual([...managed.group.leader!.replicator.membership!.voters].sort(), VOTERS);
});

test('a member that was removed does not come back under its old id', () => {
  const managed = new ManagedGroup();
  const gone = managed.followerIds[0]!;
  managed.membershipManager.remove(`n${gone}`, () => undefined);
  managed.group.run(200);
  const response = managed.join(testRaftMember(gone));
  assert.ok(isFailure(response as Failure));
});

test('leadership goes to the chosen member, and the leader itself cannot be removed', () => {
  const managed = new ManagedGroup();
  const before = managed.leaderId;
  const responses: (Failure | undefined)[] = [];
  managed.membershipManager.remove(`n${before}`, (refusal) => responses.push(refusal));
  assert.match(responses[0]?.message ?? '', /transfer leadership first/);
  const target = managed.followerIds[0]!;
  managed.membershipManager.transfer(String(target), (refusal) => responses.push(refusal));
  managed.group.run(1000);
  assert.deepEqual(responses.slice(1), [undefined]);
  assert.equal(managed.group.leader!.replicator.self, target);
});

test('a transfer ends only when the elected member is active, or fails at its time limit', () => {
  for (const becomesActive of [true, false]) {
    const managed = new ManagedGroup();
    const target = managed.followerIds[0]!;
    const responses: (string | undefined)[] = [];
    managed.isSuccessorApplying = true;
    managed.membershipManager.transfer(String(target), (refusal) => responses.push(refusal?.code));
    managed.group.run(1000);
    assert.deepEqual([managed.view.leader?.id, responses], [target, []]);
    managed.isSuccessorApplying = !becomesActive;
    managed.group.run(LEADERSHIP_TRANSFER_MS);
    assert.deepEqual(responses, [becomesActive ? undefined : 'ServiceFailedException']);
  }
});

test('a command that would leave nobody able to lead is refused, with the reason and the next step', () => {
  const managed = new ManagedGroup();
  const [dead = 0, alive = 0] = managed.followerIds;
  managed.group.down.add(dead);
  const { replicator } = managed.group.leader!;
  replicator.propose(new Uint8Array([97]), { applied: () => undefined, refused: () => undefined });
  managed.group.run(2000);
  const responses: (Failure | undefined)[] = [];
  const order = (give: (done: (refusal: Failure | undefined) => void) => void): Failure | undefined => {
    give((refusal) => responses.push(refusal));
    managed.group.run(200);
    return responses.pop();
  };
  const remove = (id: number) => order((done) => managed.membershipManager.remove(`n${id}`, done));
  const refusal = remove(alive);
  assert.match(refusal?.message ?? '', new RegExp(`n${dead} does not respond; start it again, or remove it first`));
  assert.match(
    order((done) => managed.membershipManager.transfer(`n${dead}`, done))?.message ?? '',
    /does not respond/,
  );
  assert.equal(replicator.leading, true);

  assert.equal(remove(dead), undefined, 'the dead member can be removed');
  assert.equal(remove(alive), undefined, 'and then the other one can be removed too');
  assert.deepEqual(replicator.membership!.voters, [managed.leaderId]);
  assert.equal(replicator.leading, true);
});

test('a member whose disk does not respond does not count as alive, and leadership is not transferred to it', () => {
  const managed = new ManagedGroup();
  const [hung = 0, alive = 0] = managed.followerIds;
  const { replicator } = managed.group.leader!;
  managed.group.disks.get(hung)!.step = () => false;
  replicator.propose(new Uint8Array([97]), { applied: () => undefined, refused: () => undefined });
  managed.group.run(2000);
  assert.equal(replicator.progressOf(hung)?.reachable, true);
  const responses: (Failure | undefined)[] = [];
  managed.membershipManager.remove(`n${alive}`, (refusal) => responses.push(refusal));
  managed.membershipManager.transfer(`n${hung}`, (refusal) => responses.push(refusal));
  managed.group.run(1100);
  assert.match(responses[0]?.message ?? '', new RegExp(`n${hung} must catch up first`));
  assert.match(responses[1]?.message ?? '', /must catch up first/);
});

test('a transfer waits for a target that catches up soon', () => {
  const managed = new ManagedGroup();
  const [slow = 0] = managed.followerIds;
  const disk = managed.group.disks.get(slow)!;
  disk.step = () => false;
  managed.group.leader!.replicator.propose(new Uint8Array([97]), {
    applied: () => undefined,
    refused: () => undefined,
  });
  managed.group.run(2000);
  const responses: (Failure | undefined)[] = [];
  managed.membershipManager.transfer(`n${slow}`, (refusal) => responses.push(refusal));
  Reflect.deleteProperty(disk, 'step');
  managed.group.run(1000);
  assert.deepEqual([responses, managed.view.leader?.id], [[undefined], slow]);
});

test('a namenode in its startup safe mode is the successor only if there is no other', () => {
  for (const [starting, successor] of [
    [[0], 1],
    [[1], 0],
    [[0, 1], 0],
  ] as const) {
    const managed = new ManagedGroup();
    const { followerIds } = managed;
    for (const at of starting) managed.starting.add(followerIds[at]!);
    managed.membershipManager.transfer('', (refusal) => assert.equal(refusal, undefined));
    managed.group.run(1000);
    assert.equal(managed.view.leader?.id, followerIds[successor]);
  }
});

test('when two admin commands arrive together, the second must be retried', () => {
  const managed = new ManagedGroup();
  const [first = 0, second = 0] = managed.followerIds;
  const responses: string[] = [];
  for (const id of [first, second]) {
    managed.membershipManager.remove(`n${id}`, (refusal) => responses.push(`${id} ${refusal?.code ?? 'done'}`));
  }
  managed.membershipManager.transfer(`n${second}`, (refusal) => responses.push(`transfer ${refusal?.code ?? 'done'}`));
  managed.group.run(300);
  assert.deepEqual(responses.sort(), [`${first} done`, `${second} RetriableException`, 'transfer RetriableException']);
});

test('a journal node that leads transfers leadership by itself', () => {
  const managed = new ManagedGroup(VOTERS, true);
  const before = managed.leaderId;
  managed.membershipManager.start();
  managed.group.run(1000);
  assert.notEqual(managed.group.leader!.replicator.self, before);
  managed.membershipManager.close();
});

test('a leader with a full disk transfers leadership to a member with free space', () => {
  const managed = new ManagedGroup();
  const before = managed.group.leader!;
  const disk = managed.group.disks.get(managed.leaderId)!;
  managed.membershipManager.start();
  disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'ENOSPC' : undefined));
  before.replicator.propose(new Uint8Array([97]), { applied: () => undefined, refused: () => undefined });
  managed.group.run(1500);
  assert.equal(before.replicator.spaceGuard.isFull, true);
  assert.notEqual(managed.group.leader?.replicator.self, before.replicator.self);
  disk.setFaults(undefined);
  managed.group.run(3000);
  assert.equal(before.replicator.spaceGuard.isFull, false);
  managed.membershipManager.close();
});

test('a leader with a nearly full disk hands over only once, because the other disks may be as full', () => {
  const { group, membershipManager } = new ManagedGroup();
  const { replicator } = group.leader!;
  replicator.spaceGuard.wantsHandover = true;
  membershipManager.start();
  group.run(1500);
  assert.equal(replicator.leading, false);
  group.leader!.replicator.transferTo(replicator.self);
  group.run(1500);
  assert.equal(replicator.leading, true);
  membershipManager.close();
});

test('a leader with a hung disk transfers leadership in time, is no candidate again, and follows later', () => {
  const managed = new ManagedGroup();
  const { group, membershipManager, leaderId } = managed;
  const before = group.leader!.replicator;
  const disk = group.disks.get(leaderId)!;
  membershipManager.start();
  disk.step = () => false;
  before.propose(new Uint8Array([97]), { applied: () => undefined, refused: () => undefined });
  group.run(900);
  assert.equal(before.leading, true, 'it may be busy');
  group.run(300);
  const after = group.leader!.replicator;
  assert.notEqual(after.self, leaderId);
  group.down.add(after.self);
  group.run(5000);
  assert.equal(before.leading, false, 'it is not a candidate to replace the dead leader');
  group.down.clear();
  group.run(2000);
  const { replicator } = group.leader!;
  assert.notEqual(replicator.self, leaderId);
  Reflect.deleteProperty(disk, 'step');
  group.run(1000);
  assert.equal(before.appliedIndex, replicator.appliedIndex);
  membershipManager.close();
});

test('a read-only member stays a learner, even at a new address, and only a non-voting member can be released', () => {
  const managed = new ManagedGroup();
  const { replicator } = managed.group.leader!;
  managed.membershipManager.start();
  managed.begin(admitted(managed.join({ ...NEW_MEMBER, isReader: true })));
  admitted(managed.join({ ...NEW_MEMBER, id: 4, rpc: 'elsewhere:1' }));
  managed.group.run(2000);
  assert.deepEqual([replicator.membership!.voters, replicator.membership!.learners], [VOTERS, [4]]);
  const responses: (string | undefined)[] = [];
  for (const name of [testRaftMember(managed.followerIds[0]!).name, 'n9'])
    managed.membershipManager.release(name, (refusal) => responses.push(refusal?.code));
  assert.equal((managed.join({ ...NEW_MEMBER, id: 4 }) as Failure).code, 'RetriableException', 'not committed yet');
  assert.deepEqual(responses, ['IOException', undefined]);
  assert.equal((managed.join({ ...NEW_MEMBER, id: 4 }) as Failure).code, 'AccessControlException');
  managed.membershipManager.close();
});

for (const comesBack of [false, true]) {
  test(`a substitute that has caught up ${comesBack ? 'leaves if the member is back' : "gets the dead member's vote"}`, () => {
    const managed = new ManagedGroup();
    const { replicator } = managed.group.leader!;
    const dead = managed.followerIds[0]!;
    managed.membershipManager.start();
    managed.group.down.add(dead);
    const taken = admitted(managed.join({ ...NEW_MEMBER, replaces: testRaftMember(dead).name }));
    managed.group.run(2000);
    assert.deepEqual(replicator.membership!.voters, VOTERS, 'nobody is removed before that');
    if (comesBack) managed.group.down.delete(dead);
    managed.group.run(2000);
    managed.begin(taken);
    const voters = comesBack ? VOTERS : [...VOTERS.filter((id) => id !== dead), 4];
    assert.deepEqual([replicator.membership!.voters, replicator.membership!.learners], [voters, []]);
    assert.deepEqual(
      managed.view.members.map(({ id, replaces }) => [id, replaces]),
      voters.map((id) => [id, undefined]),
    );
    managed.membershipManager.close();
  });
}
