import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { type ImportedBlock, StoredBlockState as StoredState } from '../../namespace/index.js';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import type { Datanode } from '../datanodes/datanode.js';
import { BlockState, ReplicaState, StorageType } from '../types.js';

const BLOCK = 7 as BlockId;
/** This nameservice gives out the odd stamps. */
const THEIRS = 2000;
const REPLICA = { id: BLOCK, stamp: THEIRS, lengthBytes: 100 };

/** A block manager with four datanodes, in a federation whose state the test sets. */
class Member extends BlockManagerHarness {
  readonly hidden = new Set<number>();
  readonly view = {
    inherits: () => false,
    isExporting: false,
    isEvicting: false,
    isHidden: (inode: number) => this.hidden.has(inode),
    issues: (stamp: number) => stamp % 2 === 1,
  };

  constructor() {
    super();
    this.blocks.federate(this.view);
    this.start(4);
  }

  import(sources: readonly number[], more: Partial<ImportedBlock> = {}): void {
    const replicas = sources.map((i) => ({ storage: storageOf(i), blockIndex: 0 }));
    const file = { importId: 1, inode: 50 as InodeId, redundancy: 2, state: StoredState.COMPLETE, expected: null };
    const block = { ...REPLICA, stamp: THEIRS as GenerationStamp, ...file, replicas, ...more };
    this.hidden.add(block.inode);
    this.blocks.events.blockImported(block);
  }

  commit(inode = 50, importId = 1): void {
    this.hidden.delete(inode);
    this.blocks.events.importEnded(importId, true);
  }

  /** What the datanodes are told after `ms`, as "kind datanode". */
  orders(ms = 3000): string[] {
    this.advance(ms);
    return [...this.heartbeats()].flatMap(([i, commands]) => commands.map(({ kind }) => `${kind} ${i}`));
  }

  /** What a datanode is told about replicas with a new owner. */
  checks(i: number) {
    return this.blocks.pool.checksOf(this.blocks.datanodes.get(testDatanodeUuid(i)) as Datanode);
  }

  /** A datanode answers its checks. */
  respond(i: number, hasReplica = true): void {
    const datanode = this.blocks.datanodes.get(testDatanodeUuid(i)) as Datanode;
    this.blocks.pool.rechecked(datanode, this.checks(i)?.id, hasReplica ? [] : [BLOCK]);
  }

  /** What the response to a report says about the replica. */
  says(hasChanged: boolean): string {
    const ownership = this.blocks.pool.ownership();
    ownership?.add(BLOCK, hasChanged);
    const lists = Object.entries(ownership?.message() ?? {});
    return lists.find(([, [ids]]) => ids !== undefined && new ByteReader(ids).zigzagId() === BLOCK)?.[0] ?? 'nothing';
  }
}

function storageOf(i: number) {
  return { datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) };
}

test('generation stamps of another nameservice count as neither future nor lost, and its replicas are not touched', () => {
  const member = new Member();
  member.blocks.endRebuild(1001 as GenerationStamp);
  member.blocks.setLeader(true, member.nowMs);
  for (const stamp of [THEIRS, 1000]) {
    member.fullReport(0, [{ ...REPLICA, stamp }]);
    member.settle();
    member.received(8, stamp, 100, 1);
  }
  assert.deepEqual(member.orders(), []);
  assert.equal(member.blocks.safeMode.on, false);
  assert.deepEqual([member.blocks.highestPending.stamp, member.blocks.stats(0).queuedMessages], [0, 0]);
  assert.deepEqual(member.blocks.pool.orphans.take(9), []);
  member.fullReport(2, [{ ...REPLICA, stamp: 2001 }]);
  member.settle();
  assert.ok(member.blocks.safeMode.needsForceExit, 'its own stamps still count');
});

test('a follower that learns of the federation late discards the stamps that it mistook for future generation stamps', () => {
  const cluster = new BlockManagerHarness().start(1);
  cluster.blocks.endRebuild(1001 as GenerationStamp);
  cluster.fullReport(0, [REPLICA]);
  cluster.settle();
  cluster.blocks.federate(new Member().view);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.settle();
  const { safeMode, highestPending } = cluster.blocks;
  assert.deepEqual(
    [safeMode.needsForceExit, highestPending.stamp, cluster.blocks.stats(0).queuedMessages],
    [false, 0, 0],
  );
});

test("an orphan replica with this nameservice's stamp is deleted only after the other nameservices have been queried", () => {
  const member = new Member().lead();
  member.received(BLOCK, 999, 100, 2);
  assert.deepEqual(member.orders(), []);
  const { pool } = member.blocks;
  for (const candidate of pool.orphans.take(9)) pool.deleteOrphan(candidate);
  assert.deepEqual(member.heartbeat(2), [
    { kind: 'invalidate', blocks: [{ id: BLOCK, stamp: 999, lengthBytes: 0 }], toTrash: true },
  ]);
});

test('a block is readable during its import from another nameservice, but is repaired only afterwards', () => {
  const member = new Member().lead();
  member.import([1]);
  member.import([], { id: 8 as BlockId });
  member.blocks.setDecommissioning(member.blocks.datanodes.get(testDatanodeUuid(1)) as Datanode, true, member.nowMs);
  assert.deepEqual([member.where(BLOCK), member.orders()], [[1], []]);
  const { blocks, completeBlocks, lowRedundancyBlocks, missingBlocks } = member.blocks.stats(0);
  assert.deepEqual([blocks, completeBlocks, lowRedundancyBlocks, missingBlocks], [0, 0, 0, 0]);
  assert.equal(member.blocks.pool.released().length, 1);
  member.commit();
  assert.equal(member.blocks.pool.isSettled, false);
  assert.deepEqual(member.orders(), ['transfer 1']);
  assert.equal(member.blocks.missingBlocks, 1);
  assert.deepEqual(member.blocks.pool.released(), [], 'the block needs the datanode');
});

test('a decommissioning datanode that waits for other nameservices is rechecked when a second decommissioning starts', () => {
  const member = new Member().lead();
  const { blocks } = member;
  const [first, second] = [0, 1].map((i) => blocks.datanodes.get(testDatanodeUuid(i))) as [Datanode, Datanode];
  blocks.setDecommissioning(first, true, member.nowMs);
  member.write(BLOCK, 2, 0, 1, 2);
  member.orders();
  assert.equal(blocks.pool.allowsLeaving(first), true);
  blocks.setDecommissioning(second, true, member.nowMs);
  blocks.pool.finishLeaving(first);
  assert.deepEqual([blocks.pool.allowsLeaving(first), first.adminState], [false, 'DECOMMISSION_INPROGRESS']);
});

test('unconfirmed location hints do not allow a datanode to be decommissioned or stopped', () => {
  const member = new Member().lead();
  const { blocks } = member;
  const leaving = blocks.datanodes.get(testDatanodeUuid(0)) as Datanode;
  const verdicts = (): boolean[] => {
    member.orders(60_000);
    let mayStop = true;
    blocks.scanAtRisk(new Set([leaving]), 0, 100, () => {
      mayStop = false;
    });
    return [blocks.pool.allowsLeaving(leaving), mayStop];
  };
  blocks.setDecommissioning(leaving, true, member.nowMs);
  member.import([0, 1, 2]);
  member.commit();
  assert.deepEqual(verdicts(), [false, false]);
  for (const i of [0, 1, 2]) member.respond(i);
  assert.deepEqual(verdicts(), [true, true]);
});

test('location hints justify no deletion until datanodes confirm them, and wrong hints are removed without a full report', () => {
  for (const isThere of [true, false]) {
    const member = new Member().lead();
    member.import([0, 1, 2]);
    assert.equal(member.checks(0), undefined);
    member.commit();
    assert.deepEqual([member.orders(), member.checks(0)?.taken, member.checks(3)], [[], [BLOCK], undefined]);
    member.respond(0);
    member.respond(1);
    assert.deepEqual([member.orders(60_000), member.blocks.pool.unconfirmedBlocks], [[], 1]);
    member.respond(2, isThere);
    assert.deepEqual([member.orders().length, member.where(BLOCK).length], [Number(isThere), 2]);
    assert.deepEqual(
      [member.blocks.pool.unconfirmedBlocks, [0, 1, 2, 3].some((i) => member.wantsReport(i))],
      [0, false],
    );
  }
});

test('a late report about a block that has moved here must be confirmed too, and keeps its delete hint', () => {
  const member = new Member().lead();
  member.import([0, 1]);
  member.commit();
  member.orders();
  for (const i of [0, 1]) member.respond(i);
  const entry = {
    block: REPLICA,
    status: 'RECEIVED',
    deleteHint: testDatanodeUuid(1),
    fingerprint: undefined,
    verified: false,
  } as never;
  const storage = { id: testStorageId(2), type: StorageType.DISK, health: 'NORMAL' } as const;
  member.blocks.datanodeHandler.incrementalReport(testDatanodeUuid(2), storage, [entry], member.nowMs);
  assert.deepEqual(member.orders(), []);
  member.respond(2);
  assert.deepEqual(member.orders(), ['invalidate 1']);
});

test('a location hint survives a full report that lacks it, and a dead datanode is not waited for', () => {
  const member = new Member().lead();
  member.import([0, 1]);
  member.fullReport(0, []);
  member.settle();
  member.commit();
  member.orders();
  member.fullReport(0, []);
  member.settle();
  assert.deepEqual(member.where(BLOCK), [0, 1]);
  member.respond(0);
  member.blocks.expel(member.blocks.datanodes.get(testDatanodeUuid(1)) as Datanode);
  member.advance(2000);
  assert.deepEqual([member.where(BLOCK), member.blocks.pool.unconfirmedBlocks], [[0], 0]);
});

test('only a leader that is sure of a block claims its replicas', () => {
  const member = new Member().lead();
  const statuses = () => `${member.says(true)}, ${member.says(false)}`;
  assert.equal(statuses(), 'disowned, disowned');
  member.import([0]);
  assert.equal(statuses(), 'disowned, disowned');
  member.commit();
  member.orders();
  assert.equal(statuses(), 'disowned, nothing', 'it may have been restored');
  member.blocks.safeMode.confirmEpoch();
  assert.equal(statuses(), 'owned, owned');
  member.view.isExporting = true;
  assert.equal(statuses(), 'disowned, nothing');
  Object.assign(member.view, { isExporting: false, isEvicting: true });
  member.hidden.add(50);
  assert.equal(statuses(), 'disowned, disowned');
  member.blocks.setLeader(false, member.nowMs);
  assert.equal(statuses(), 'nothing, nothing');
});

test('the length of an imported open block is confirmed once its datanodes have said that they have restarted', () => {
  const member = new Member().lead();
  member.import([], { state: StoredState.UNDER_CONSTRUCTION, lengthBytes: 0, expected: [0, 1].map(storageOf) });
  member.commit();
  member.orders();
  const isLongest = (lengthBytes: number) =>
    member.blocks.isLongestReplica({ id: BLOCK, stamp: THEIRS as GenerationStamp, lengthBytes }, testDatanodeUuid(0));
  member.incremental(1, 'RECEIVING', REPLICA);
  assert.equal(isLongest(100), false, 'the other replica may still grow');
  member.incremental(1, 'RECEIVING', { ...REPLICA, state: ReplicaState.RWR });
  assert.deepEqual([isLongest(99), isLongest(100)], [false, true]);
});

test('block reports received between export and import override the location hints', () => {
  const member = new Member().lead();
  member.incremental(0, 'DELETED', REPLICA);
  member.incremental(1, 'RECEIVING', REPLICA);
  member.incremental(1, 'RECEIVED', { ...REPLICA, digest: 5 });
  member.incremental(2, 'RECEIVING', { ...REPLICA, stamp: 1998 });
  const progress = { stamp: THEIRS, lengthBytes: 0, finalized: false };
  const replicas = [0, 1, 2].map((i) => ({ storage: storageOf(i), blockIndex: 0, progress }));
  member.import([], { state: StoredState.UNDER_CONSTRUCTION, lengthBytes: 0, expected: [storageOf(1)], replicas });
  member.commit();
  assert.deepEqual(member.where(BLOCK), [1, 2]);
  assert.ok(member.blocks.isMinimallyReplicated(BLOCK, THEIRS as GenerationStamp, 100));
  assert.equal(member.blocks.digestOf(BLOCK), '0000000500000000');
  assert.deepEqual(
    member.blocks.pool
      .hintsOf(BLOCK)
      .map((hint) => hint.progress?.finalized)
      .sort(),
    [false, true],
  );
});

test('the destination nameservice reschedules a block recovery, but only once it owns the block', () => {
  const member = new Member().lead();
  const recovery = { recoveryStamp: 2002, truncateBytes: -1, copyId: 0 };
  member.import([], { state: StoredState.UNDER_RECOVERY, expected: [storageOf(1)], recovery });
  assert.deepEqual([member.orders(), member.blocks.recoveriesToRepeat(member.nowMs)], [[], []]);
  member.commit();
  assert.deepEqual([member.orders(), member.blocks.recoveriesToRepeat(member.nowMs)], [[], [50]]);
});

test('the source nameservice releases the replicas, after the destination has had time to claim them', () => {
  const member = new Member().lead();
  member.write(BLOCK, 2, 0, 1);
  member.blocks.events.blockReleased(BLOCK, 1 as InodeId);
  assert.equal(member.checks(0), undefined);
  member.orders(7000);
  assert.deepEqual(
    [0, 1, 2].map((i) => member.checks(i)?.released),
    [[BLOCK], [BLOCK], undefined],
  );
  member.respond(0);
  assert.equal(member.checks(0), undefined);
});

test('the source nameservice deletes no excess replica once it has prepared to transfer the block', () => {
  for (const end of ['aborted', 'evicting', 'evicted']) {
    const member = new Member().lead();
    member.write(BLOCK, 1, 0, 1);
    member.view.isExporting = true;
    assert.deepEqual(member.orders(), []);
    Object.assign(member.view, { isExporting: false, isEvicting: end === 'evicting' });
    member.hidden.add(1);
    if (end === 'evicted') member.blocks.events.blockReleased(BLOCK, 1 as InodeId);
    assert.equal([...member.orders(), ...member.orders()].length, end === 'aborted' ? 1 : 0, end);
  }
});

test('a block that several files list is assigned to the file that this nameservice owns', () => {
  const steps: Record<string, (member: Member) => void> = {
    a: (member) => member.import([0], { inode: 40 as InodeId, importId: 2 }),
    A: ({ blocks }) => blocks.events.blockReleased(BLOCK, 40 as InodeId),
    b: (member) => member.import([0, 1]),
    B: (member) => member.commit(),
    r: ({ blocks }) => blocks.restore(BLOCK, 50 as InodeId, THEIRS as GenerationStamp, 100, 2, BlockState.COMPLETE, []),
  };
  for (const order of ['aAbB', 'abAB', 'abBA', 'baAB', 'baBA', 'bBaA', 'abB', 'bBa', 'arA', 'raA', 'ar']) {
    const member = new Member().lead();
    for (const step of order) steps[step]?.(member);
    member.settle();
    assert.deepEqual([member.blocks.ownerOf(BLOCK), member.blocks.stats(0).blocks], [50, 1], order);
  }
});
