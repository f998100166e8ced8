import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  ReceivedDeletedBlockInfoProto_BlockStatus as BlockStatus,
  DatanodeCommandProto_Type as CommandType,
  NNHAStatusHeartbeatProto_State as HaState,
} from '@rfs/protocol/messages';
import { AsyncDeleter } from '../commands/index.js';
import { subdirOf } from '../store/index.js';
import { type FakeNamenode, invalidateCommand } from './fake-namenode.fixture.js';
import { createReportedBlock, ReportingFixture, TEST_ACTOR_INTERVALS } from './reports.fixture.js';

test('registers, requests a lease with the first heartbeat, and uses it to report all replicas', async () => {
  const fixture = new ReportingFixture([5, 6]).start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  assert.deepEqual(namenode.calls, ['versionRequest', 'registerDatanode', 'sendHeartbeat', 'blockReport']);
  await fixture.reportFinished();
  const [heartbeat] = namenode.heartbeats;
  const { connected, heartbeatMs, reportMs } = fixture.service.namenodes[0]!.contact;
  assert.deepEqual([connected, heartbeatMs, reportMs], [true, 0, 0]);
  assert.equal(heartbeat?.reports[0]?.storageUuid, fixture.volume.storageId);
  assert.deepEqual([heartbeat?.xmitsInProgress, heartbeat?.xceiverCount], [1, 2]);
  assert.deepEqual(fixture.notified, ['nn0:8020']);
  const [report] = namenode.reports;
  assert.equal(report?.context?.leaseId, 100n);
  const [storage] = report!.reports;
  assert.equal(storage?.numberOfBlocks, 2);
  const reader = new ByteReader(storage!.blocksBuffers[0]!);
  const blocks = [0, 1].map(() => [reader.zigzagId(), reader.varint64(), reader.varint64(), reader.varint32()]);
  assert.deepEqual(blocks.sort(), [
    [5, 5, 1001, 0],
    [6, 6, 1001, 0],
  ]);
  assert.equal(reader.remaining, 0);
  fixture.clock.advance(3000);
  await namenode.until(() => namenode.heartbeats.length === 2);
  assert.equal(namenode.heartbeats[1]?.requestFullBlockReportLease, false);
  fixture.clock.advance(60_000);
  await namenode.until(() => namenode.reports.length === 2);
  await fixture.end();
});

test('the first report to each namenode has the replicas of the trash, if the namespace has been restored', async () => {
  for (const [incarnationId, replicas] of [
    [0, 1],
    [9, 3],
  ] as const) {
    const fixture = new ReportingFixture([5]);
    fixture.trashed.push(6, 7);
    fixture.start(2, (namenode) => Object.assign(namenode, { incarnationId }));
    for (const namenode of fixture.namenodes) {
      await namenode.until(() => namenode.reports.length === 1);
      assert.equal(namenode.reports[0]!.reports[0]!.numberOfBlocks, replicas);
    }
    await fixture.end();
  }
});

test('the trash of a volume that is added to a restored namespace is in the next report to each namenode', async () => {
  const fixture = new ReportingFixture([5]).start(2, (namenode) => Object.assign(namenode, { incarnationId: 9 }));
  for (const namenode of fixture.namenodes) await namenode.until(() => namenode.reports.length === 1);
  await fixture.reportFinished();
  await fixture.addVolume([6, 7]);
  for (const namenode of fixture.namenodes) {
    await namenode.until(() => namenode.reports.length === 2);
    assert.deepEqual(
      namenode.reports[1]!.reports.map(({ numberOfBlocks }) => numberOfBlocks),
      [1, 2],
    );
  }
  await fixture.end();
});

test('the trash of a volume that is added during a registration is in the first report', async () => {
  const fixture = new ReportingFixture([5]).start(1, (namenode) => Object.assign(namenode, { incarnationId: 9 }));
  const [namenode] = fixture.namenodes as [FakeNamenode];
  const response = Promise.withResolvers<void>();
  await namenode.until(() => namenode.count('versionRequest') === 1);
  namenode.delay = response.promise;
  while (namenode.count('registerDatanode') === 0) await new Promise(setImmediate);
  await fixture.addVolume([6, 7]);
  response.resolve();
  await namenode.until(() => namenode.reports.length === 1);
  assert.deepEqual(
    namenode.reports[0]!.reports.map(({ numberOfBlocks }) => numberOfBlocks),
    [1, 2],
  );
  await fixture.end();
});

test('Hadoop 2.7 gets a full report without a lease, from the address that it has registered', async () => {
  const fixture = new ReportingFixture([5]).start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  await fixture.reportFinished();
  Object.assign(namenode, { version: '2.7.3', peerAddress: '10.0.0.7' });
  namenode.commands = [{ cmdType: CommandType.RegisterCommand }];
  fixture.clock.advance(3000);
  await namenode.until(() => namenode.reports.length === 2);
  const { context, registration } = namenode.reports[1]!;
  assert.deepEqual([context?.leaseId, registration.datanodeID.ipAddr], [0n, '10.0.0.7']);
  await fixture.end();
});

test('an empty cache is reported once after a registration, so that the namenode forgets that of the last process', async () => {
  const fixture = new ReportingFixture();
  fixture.cacheCapacityBytes = 4096;
  const [namenode] = fixture.start().namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  assert.equal(namenode.count('cacheReport'), 1);
  fixture.clock.advance(63_000);
  await namenode.until(() => namenode.reports.length === 2);
  assert.equal(namenode.count('cacheReport'), 1);
  await fixture.end();
});

test('replica events are sent at once; after a failure, only the newest one of each block is sent', async () => {
  const fixture = new ReportingFixture().start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  fixture.service.received(createReportedBlock(1), fixture.volume, Buffer.alloc(32, 9), 'uuid-2');
  await namenode.until(() => namenode.increments.length === 1);
  const [info] = namenode.increments[0]!.blocks[0]!.blocks;
  assert.deepEqual([info?.block.blockId, info?.status, info?.deleteHint], [1, BlockStatus.RECEIVED, 'uuid-2']);
  assert.deepEqual(info?.rfsDigest, Buffer.alloc(32, 9));

  namenode.reachable = false;
  const { volume } = fixture;
  fixture.service.receiving({ ...createReportedBlock(2), receivedBytes: 0, volume });
  fixture.service.received(createReportedBlock(3), volume, null, '');
  // Waking the actor causes an attempt that fails.
  await new Promise<void>((resolve) => setImmediate(() => setImmediate(resolve)));
  fixture.service.received(createReportedBlock(2), volume, null, '');
  namenode.reachable = true;
  fixture.clock.advance(5000);
  await namenode.until(() => namenode.increments.length >= 2);
  const sent = namenode.increments.slice(1).flatMap((one) => one.blocks.flatMap((each) => each.blocks));
  assert.deepEqual(
    sent.map((one) => [one.block.blockId, one.status]),
    [
      [3, BlockStatus.RECEIVED],
      [2, BlockStatus.RECEIVED],
    ],
  );
  await fixture.end();
});

test('when a namenode does not know the datanode any more, the datanode registers and reports again', async () => {
  const fixture = new ReportingFixture([5]).start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  namenode.commands = [{ cmdType: CommandType.RegisterCommand, registerCmd: {} }];
  fixture.clock.advance(3000);
  await namenode.until(() => namenode.reports.length === 2);
  assert.equal(namenode.count('registerDatanode'), 2);
  await fixture.end();
});

test('when the process of a namenode has ended, the datanode does not wait for its next regular heartbeat', async () => {
  const fixture = new ReportingFixture([5]).start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  fixture.service.namenodes[0]!.connectionLost();
  namenode.commands = [{ cmdType: CommandType.RegisterCommand, registerCmd: {} }];
  fixture.clock.advance(75);
  await namenode.until(() => namenode.reports.length === 2);
  await fixture.end();
});

test('only the active namenode is obeyed, and a new claim must have a higher id than the last one', async () => {
  const fixture = new ReportingFixture().start(2);
  const [first, second] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  second.state = HaState.OBSERVER;
  first.txid = 10;
  await first.until(() => first.reports.length === 1);
  await second.until(() => second.reports.length === 1);
  const beat = async (): Promise<void> => {
    const before = [first.heartbeats.length, second.heartbeats.length];
    fixture.clock.advance(3000);
    await first.until(() => first.heartbeats.length > before[0]!);
    await second.until(() => second.heartbeats.length > before[1]!);
    await new Promise<void>((resolve) => setImmediate(resolve));
  };
  const executed = () => fixture.executed.splice(0).map((command) => command.blkCmd?.blocks[0]?.blockId);
  first.commands = [invalidateCommand(1)];
  second.commands = [invalidateCommand(2)];
  await beat();
  assert.deepEqual(executed(), [1]);
  // A claim of another namenode with an older transaction id is ignored.
  second.state = HaState.ACTIVE;
  second.txid = 10;
  second.commands = [invalidateCommand(3)];
  await beat();
  assert.deepEqual(executed(), []);
  second.txid = 11;
  second.commands = [invalidateCommand(4)];
  first.state = HaState.OBSERVER;
  first.commands = [invalidateCommand(5)];
  await beat();
  assert.deepEqual(executed(), [4]);
  await beat();
  await second.until(() => second.reports.length === 2);
  assert.equal(first.reports.length, 1, 'only a new leader needs a full report at once');
  second.state = HaState.OBSERVER;
  await beat();
  second.state = HaState.ACTIVE;
  for (let i = 0; i < 3; i++) await beat();
  assert.equal(second.reports.length, 2, 'a leader that was unsure about its role for a moment needs none');
  await fixture.end();
});

test('a namenode that does not run is tried again forever, and gets each change at once when it is back', async () => {
  const fixture = new ReportingFixture().start(1, (namenode) => {
    namenode.reachable = false;
  });
  const [namenode] = fixture.namenodes as [FakeNamenode];
  for (let passed = 0; passed < 60_000; passed += 50) {
    fixture.clock.advance(50);
    await new Promise<void>((resolve) => setImmediate(() => setImmediate(resolve)));
  }
  namenode.reachable = true;
  fixture.clock.advance(1000);
  await namenode.until(() => namenode.reports.length === 1);
  // The outage is over with the first responses. The clock stands still, so this report does not wait for a heartbeat.
  await new Promise<void>((resolve) => setImmediate(() => setImmediate(resolve)));
  assert.equal(fixture.service.namenodes[0]?.contact.connected, true);
  fixture.service.received(createReportedBlock(1), fixture.volume, null, '');
  await namenode.until(() => namenode.increments.length === 1);
  await fixture.end();
});

test('a namenode with two addresses gets reports at one of them, and at the other when that fails', async () => {
  const fixture = new ReportingFixture([1]).start(2, (namenode) => Object.assign(namenode, { member: 3 }));
  const [first, second] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  const beatUntil = async (condition: () => boolean): Promise<void> => {
    for (; !condition(); await new Promise(setImmediate)) fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs);
  };
  await beatUntil(() => first.heartbeats.length === 3);
  assert.deepEqual(new Set(second.calls), new Set(['versionRequest']));
  first.reachable = false;
  second.commands = [invalidateCommand(1)];
  await beatUntil(() => second.reports.length === 1);
  assert.equal(fixture.executed.length, 1, 'it is still the active namenode');
  await fixture.end();
});

test('while namenodes of two Raft groups are active, none is obeyed', async () => {
  const fixture = new ReportingFixture([1]).start(2, (namenode, index) => {
    Object.assign(namenode, { incarnationId: index, txid: 9 - index });
  });
  const [kept, rival] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  await Promise.all([kept, rival].map((namenode) => namenode.until(() => namenode.reports.length === 1)));
  const executed = async (): Promise<number> => {
    for (const namenode of [kept, rival]) namenode.commands = [invalidateCommand(1)];
    for (const beats = kept.heartbeats.length + 3; kept.heartbeats.length < beats; await new Promise(setImmediate))
      fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs / 10);
    return fixture.executed.splice(0).length;
  };
  assert.equal(await executed(), 0);
  rival.reachable = false;
  await executed();
  assert.equal(await executed(), 1);
  await fixture.end();
});

test('each nameservice has an active namenode of its own, whatever their numbers are', async () => {
  const fixture = new ReportingFixture([1]).start(3, (namenode, index) => {
    Object.assign(namenode, { nameservice: index === 0 ? undefined : 'ns2', member: index === 2 ? 2 : 1 });
    namenode.txid = [500, 7, 6][index] as number;
  });
  const { namenodes } = fixture;
  await Promise.all(namenodes.map((namenode) => namenode.until(() => namenode.reports.length === 1)));
  for (const [index, namenode] of namenodes.entries()) namenode.commands = [invalidateCommand(index)];
  for (; namenodes.some(({ heartbeats }) => heartbeats.length < 3); await new Promise(setImmediate))
    fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs);
  const orders = fixture.executed.map(({ blkCmd }, at) => [
    blkCmd?.blocks[0]?.blockId,
    namenodes.indexOf(fixture.commanders[at]?.() as FakeNamenode),
  ]);
  assert.deepEqual(orders.sort(), [
    [0, 0],
    [1, 1],
  ]);
  const failures = namenodes.map(({ heartbeats }) => heartbeats.at(-1)?.rfsRepairs?.failed.length);
  assert.deepEqual(failures, [1, 1, 0]);
  await fixture.end();
});

test('a namenode that rejoins in another nameservice does not displace the active namenode of its former nameservice', async () => {
  const fixture = new ReportingFixture([1]).start(2, (namenode, index) => Object.assign(namenode, { txid: 9 - index }));
  const [active, spare] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  await Promise.all([active, spare].map((namenode) => namenode.until(() => namenode.reports.length === 1)));
  Object.assign(spare, { nameservice: 'ns2', txid: 500 });
  for (; spare.reports.length < 2; await new Promise(setImmediate))
    fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs / 10);
  assert.deepEqual(
    fixture.service.namenodes.map((actor) => fixture.service.isActive(actor)),
    [true, true],
  );
  await fixture.end();
});

test('a full report waits for the commands that another nameservice has sent', async () => {
  const fixture = new ReportingFixture([1]).start(2, (namenode, index) => {
    namenode.nameservice = index === 0 ? undefined : 'ns2';
  });
  const [former, owner] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  await Promise.all([former, owner].map((namenode) => namenode.until(() => namenode.reports.length === 1)));
  const beatUntil = async (condition: () => boolean): Promise<void> => {
    for (; !condition(); await new Promise(setImmediate)) fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs / 10);
  };
  let deliver!: () => void;
  former.delay = new Promise((resolve) => {
    deliver = resolve;
  });
  former.commands = [invalidateCommand(1)];
  await beatUntil(() => former.commands.length === 0);
  owner.wantsReport = true;
  const beats = owner.heartbeats.length;
  await beatUntil(() => owner.heartbeats.length > beats + 5);
  assert.deepEqual([owner.reports.length, fixture.executed.length], [1, 0]);
  deliver();
  await beatUntil(() => owner.reports.length > 1);
  assert.equal(fixture.executed.length, 1);
  await fixture.end();
});

test("the replica report to a destination nameservice waits for the source's commands, and omits what they delete", async () => {
  const fixture = new ReportingFixture([1, 2]).start(2, (namenode, number) => {
    Object.assign(namenode, { number, nameservice: number === 0 ? undefined : 'ns2' });
  });
  const [former, owner] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  const beatUntil = async (condition: () => boolean): Promise<void> => {
    for (; !condition(); await new Promise(setImmediate)) fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs / 100);
  };
  const respond = () => owner.increments.find(({ rfsRechecked }) => rfsRechecked?.checksId === 7);
  // The replicas without an owner are repeated once after the first full reports.
  await Promise.all([former, owner].map((namenode) => namenode.until(() => namenode.increments.length === 1)));
  let deliver!: () => void;
  former.delay = new Promise((resolve) => {
    deliver = resolve;
  });
  former.commands = [invalidateCommand(1)];
  await beatUntil(() => former.commands.length === 0);
  owner.checks = { id: 7, taken: [1, 2, 3], released: [] };
  const beats = owner.heartbeats.length;
  await beatUntil(() => owner.heartbeats.length > beats + 2);
  assert.equal(respond(), undefined);
  fixture.going.push(1);
  deliver();
  await beatUntil(() => respond() !== undefined);
  const present = respond()?.blocks.flatMap(({ blocks }) => blocks.map(({ block }) => block.blockId));
  assert.deepEqual([present, respond()?.rfsRechecked?.absent, fixture.executed.length], [[2], [1, 3], 1]);
  await fixture.end();
});

test('a replica that is reported to a nameservice again is marked if it awaits recovery', async () => {
  const fixture = new ReportingFixture([1, 2]);
  fixture.unfinalized.push(2);
  fixture.start(1, (namenode) => Object.assign(namenode, { number: 0 }));
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.increments.length === 1);
  await fixture.end();
  const infos = namenode.increments[0]!.blocks.flatMap(({ blocks }) => blocks);
  assert.deepEqual(infos.map((info) => [info.block.blockId, info.status, info.rfsAwaitsRecovery]).sort(), [
    [1, BlockStatus.RECEIVED, undefined],
    [2, BlockStatus.RECEIVING, true],
  ]);
});

test('a namenode of another namespace is refused', async () => {
  const fixture = new ReportingFixture().start(2, (namenode, index) => {
    namenode.namespaceId = 7 + index;
  });
  const [first, second] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  await first.until(() => first.reports.length === 1);
  while (second.count('versionRequest') < 5) {
    fixture.clock.advance(100);
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  assert.equal(second.count('registerDatanode'), 0);
  assert.deepEqual(fixture.warnings, ['this datanode currently cannot serve a namenode'], 'it is logged once');
  await fixture.end();
});

test('a full report leaves out replicas that will be deleted soon', async () => {
  const fixture = new ReportingFixture([5, 6]);
  fixture.going.push(5);
  const [namenode] = fixture.start().namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  assert.equal(namenode.reports[0]?.reports[0]?.numberOfBlocks, 1);
  await fixture.end();
});

test('a leader that requests a full report gets one soon, and is corrected when its command does not match', async () => {
  const fixture = new ReportingFixture([5]);
  const [namenode] = fixture.start().namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  namenode.wantsReport = true;
  fixture.clock.advance(3000);
  await namenode.until(() => namenode.heartbeats.length === 2);
  namenode.wantsReport = false;
  fixture.clock.advance(3000);
  await namenode.until(() => namenode.reports.length === 2);
  new AsyncDeleter(fixture.service.store!, (_, error) => fixture.fatal.push(error)).add(
    5 as BlockId,
    1009 as GenerationStamp,
    false,
  );
  await namenode.until(() => namenode.increments.length === 1);
  const [reported] = namenode.increments[0]!.blocks[0]!.blocks;
  assert.deepEqual(
    [reported?.block.blockId, reported?.block.genStamp, reported?.status],
    [5, 1001, BlockStatus.RECEIVED],
  );
  await fixture.end();
});

test('a damaged replica is reported again to a new leader and after a full report, until it is repaired or deleted', async () => {
  const fixture = new ReportingFixture([5, 6, 7, 8]).start(1, (namenode) => {
    namenode.state = HaState.STANDBY;
  });
  const { service, clock } = fixture;
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  for (const id of [5, 6, 7, 8]) service.reportBad(createReportedBlock(id), fixture.volume);
  await namenode.until(() => namenode.count('reportBadBlocks') === 1);
  service.namenodes[0]!.triggerBlockReport();
  await namenode.until(() => namenode.count('reportBadBlocks') === 2);

  namenode.state = HaState.ACTIVE;
  clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs);
  await namenode.until(() => namenode.badBlocks.length > 0);
  assert.deepEqual(namenode.badBlocks.splice(0), [5, 6, 7, 8]);

  service.reportBad(createReportedBlock(8), fixture.volume);
  await namenode.until(() => namenode.badBlocks.splice(0).length > 0);
  assert.equal(fixture.warnings.filter((message) => message === 'a replica is damaged').length, 4);

  service.received(createReportedBlock(8), fixture.volume, null, '');
  assert.deepEqual(fixture.verified, [8], 'an append is no repair');
  service.received(createReportedBlock(5), fixture.volume, new Uint8Array(32), '');
  service.verified(createReportedBlock(6), fixture.volume, new Uint8Array(0));
  service.deleted(7, 1001, fixture.volume);
  service.namenodes[0]!.triggerBlockReport();
  await namenode.until(() => namenode.badBlocks.length > 0);
  assert.deepEqual(namenode.badBlocks, [8]);
  assert.equal(namenode.reports.length, 3);
  await fixture.end();
});

test('a new leader gets more damaged replicas than fit into one report', async (t) => {
  const fixture = new ReportingFixture().start(1, (namenode) => {
    namenode.state = HaState.STANDBY;
  });
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  const store = fixture.service.store!;
  const blocks = Array.from({ length: 5000 }, (_, index) => createReportedBlock(index + 1));
  for (const { blockId, generationStamp } of blocks)
    store.whileLoading(blockId, (locked) => locked.adopt(fixture.volume, generationStamp, 10));
  t.mock.method(store.files, 'list', async () => blocks.map(({ blockId }) => String(blockId)), { times: 1 });
  await fixture.volume.damaged.load();
  namenode.state = HaState.ACTIVE;
  fixture.clock.advance(TEST_ACTOR_INTERVALS.heartbeatMs);
  await namenode.until(() => new Set(namenode.badBlocks).size === blocks.length);
  await fixture.end();
});

test('a namenode that compares digests gets all of them after the full report, and can order checks', async (t) => {
  const replicas = [5, 6];
  const fixture = new ReportingFixture(replicas).start(2, (namenode, index) => {
    namenode.comparesDigests = index === 0;
    if (index > 0) namenode.state = HaState.OBSERVER;
  });
  const [namenode, other] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  await fixture.reportFinished();
  const { volume } = fixture;
  for (const id of [...replicas, 99]) {
    const record = { ...createReportedBlock(id, 1001, id), digest: Buffer.alloc(32, id) };
    await volume.catalog.append(subdirOf(record.blockId), record);
  }
  const load = t.mock.method(volume.catalog, 'load');
  fixture.clock.advance(60_000);
  await namenode.until(() => namenode.reports.length === 2);
  namenode.verify.push({ blockId: 6, genStamp: 1001, numBytes: 6 });
  const reported = () => namenode.heartbeats.flatMap(({ rfsDigests }) => rfsDigests);
  // The order arrives with the response to a heartbeat, which may be the one that carries the digests.
  while (reported().length === 0 || fixture.verified.length === 0) {
    await new Promise(setImmediate);
    fixture.clock.advance(3000);
  }
  assert.deepEqual([reported()[0]?.storageUuid, reported()[0]?.count], [volume.storageId, 2]);
  const reader = new ByteReader(reported()[0]!.entries);
  const entry = () => [reader.zigzagId(), reader.varint64(), reader.varint64(), reader.uint32(), reader.uint32()];
  assert.deepEqual([entry(), entry()].sort(), [
    [5, 5, 1001, 0x05050505, 0x05050505],
    [6, 6, 1001, 0x06060606, 0x06060606],
  ]);
  assert.equal(reader.remaining, 0);
  assert.deepEqual(fixture.verified, [6]);
  const loaded = new Set(load.mock.calls.map((call) => call.arguments[0]));
  assert.deepEqual(
    [...loaded],
    [subdirOf(createReportedBlock(5).blockId)],
    'the catalogs of empty directories are not opened',
  );

  fixture.service.digestComputed(createReportedBlock(5), volume, Buffer.alloc(32, 5));
  fixture.service.verified(createReportedBlock(6), volume, Buffer.alloc(32, 6));
  await namenode.until(() => namenode.increments.length > 0);
  const infos = namenode.increments.flatMap(({ blocks }) => blocks.flatMap((storage) => storage.blocks));
  assert.deepEqual(
    infos.map(({ block: { blockId }, rfsVerified }) => [blockId, rfsVerified]),
    [
      [5, undefined],
      [6, true],
    ],
  );
  assert.deepEqual([other.increments.length, other.heartbeats.flatMap(({ rfsDigests }) => rfsDigests)], [0, []]);
  await fixture.end();
});

test('before its shutdown, a datanode reports to all namenodes that it is full, and all changes', async () => {
  const fixture = new ReportingFixture().start(2, (namenode, index) => {
    namenode.state = index === 0 ? HaState.ACTIVE : HaState.STANDBY;
  });
  const [active, standby] = fixture.namenodes as [FakeNamenode, FakeNamenode];
  for (const namenode of fixture.namenodes) await namenode.until(() => namenode.reports.length === 1);
  assert.ok(active.heartbeats[0]!.reports[0]!.remaining! > 0);
  fixture.service.announceShutdown();
  assert.equal(fixture.service.isShutdownKnown, false);
  fixture.service.received(createReportedBlock(1), fixture.volume, null, '');
  for (const namenode of [active, standby]) await namenode.until(() => namenode.increments.length === 1);
  await active.until(() => fixture.service.isShutdownKnown);
  for (const { heartbeats } of fixture.namenodes) {
    const last = heartbeats.at(-1);
    assert.deepEqual([last?.rfsShuttingDown, last?.reports[0]?.remaining], [true, 0]);
  }
  await fixture.end();
});

test('a namenode that was away for too many changes gets a registration and a full report instead of them', async () => {
  const fixture = new ReportingFixture().start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  namenode.reachable = false;
  for (let id = 1; id <= 40_000; id++) fixture.service.deleted(id, 1001, fixture.volume);
  while (fixture.warnings.length === 0) await new Promise(setImmediate);
  namenode.reachable = true;
  while (namenode.reports.length < 2) {
    await new Promise(setImmediate);
    fixture.clock.advance(100);
  }
  assert.equal(namenode.count('registerDatanode'), 2);
  const sent = namenode.increments.flatMap(({ blocks }) => blocks).reduce((sum, { blocks }) => sum + blocks.length, 0);
  assert.ok(sent < 10_000, `${sent} changes were kept`);
  await fixture.end();
});

test('a small replica needs one report, and a longer write is reported soon after its start', async () => {
  const fixture = new ReportingFixture().start();
  const [namenode] = fixture.namenodes as [FakeNamenode];
  await namenode.until(() => namenode.reports.length === 1);
  const { service, volume, clock } = fixture;
  service.receiving({ ...createReportedBlock(1), receivedBytes: 0, volume });
  await new Promise(setImmediate);
  service.received(createReportedBlock(1), volume, null, '');
  await namenode.until(() => namenode.increments.length === 1);
  service.receiving({ ...createReportedBlock(2), receivedBytes: 0, volume });
  await new Promise(setImmediate);
  clock.advance(200);
  await namenode.until(() => namenode.increments.length === 2);
  assert.deepEqual(
    namenode.increments.map(({ blocks }) => blocks[0]?.blocks.map(({ status }) => status)),
    [[BlockStatus.RECEIVED], [BlockStatus.RECEIVING]],
  );
  await fixture.end();
});
