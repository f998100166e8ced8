import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, InodeId } from '@rfs/base/ids';
import { StorageType } from '../blocks/index.js';
import { type TestGroupNamenode, TestNamenodeGroup } from '../node/group.fixture.js';
import type { TimeSlicedWork } from '../runtime/index.js';
import { LeaseMonitor } from './lease-monitor.js';

const RECHECK_MS = 2000;
const HARD_LIMIT_MS = 1_200_000;

/** A datanode with space for blocks. All namenodes know it. */
function addDatanode(group: TestNamenodeGroup): void {
  const names = { uuid: 'dn1', ipAddr: '10.0.0.1', hostName: 'host1', peerHostName: 'host1' };
  const ports = { xferPort: 9866, infoPort: 9864, infoSecurePort: 0, ipcPort: 9867, softwareVersion: '3.4.1' };
  const storage = { id: 'DS-1', type: StorageType.DISK, health: 'NORMAL' as const };
  const room = { capacityBytes: 1e12, usedBytes: 0, remainingBytes: 1e12, blockPoolUsedBytes: 0, nonDfsUsedBytes: 0 };
  const load = {
    xceiverCount: 0,
    xmitsInProgress: 0,
    failedVolumes: 0,
    shuttingDown: false,
    requestFullReportLease: false,
  };
  for (const { blocks } of group.nodes) {
    const nowMs = group.clock.monotonicMs();
    blocks.datanodeHandler.register({ ...names, ...ports }, nowMs);
    const report = {
      reports: [{ storage, failed: false, ...room }],
      ...load,
      cacheCapacityBytes: 0,
      cacheUsedBytes: 0,
    };
    blocks.datanodeHandler.heartbeat('dn1', '10.0.0.1', 9866, report, nowMs);
  }
}

/** Creates an empty file of root, which stays open for writing. */
function createFile(node: TestGroupNamenode, src: string, clientName: string): void {
  const masked = { perm: 0o644 };
  const sizes = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  const open = { src, masked, clientName, createFlag: 1, createParent: true, ...sizes };
  assert.equal(node.call('create', open, { user: 'root' }).refusal, undefined);
}

/** Creates root's file, which is open for writing and has one block. Returns the id of the block. */
function writeFile(node: TestGroupNamenode, src = '/f'): BlockId {
  createFile(node, src, 'writer');
  const lists = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { response, refusal } = node.call('addBlock', { src, clientName: 'writer', ...lists }, { user: 'root' });
  assert.equal(refusal, undefined);
  return response?.block.b.blockId as BlockId;
}

const recover = (node: TestGroupNamenode, user: string) =>
  node.call('recoverLease', { src: '/f', clientName: 'other' }, { user });

test('a client that may not recover a file does not delay clients that may', () => {
  const group = new TestNamenodeGroup();
  const node = group.node(1);
  addDatanode(group);
  const block = writeFile(node);
  assert.equal(recover(node, 'alice').refusal?.code, 'AccessControlException');
  assert.ok(!node.blocks.isRecovering(block, group.clock.monotonicMs()));
  assert.deepEqual(recover(node, 'root').response, { result: false });
  assert.ok(node.blocks.isRecovering(block, group.clock.monotonicMs()));
});

test('a new leader repeats an unfinished lease recovery with a new generation stamp', () => {
  const group = new TestNamenodeGroup();
  group.clock.advance(RECHECK_MS);
  addDatanode(group);
  const block = writeFile(group.node(1));
  recover(group.node(1), 'root');
  const next = group.node(2);
  group.elect(next);
  assert.ok(!next.blocks.isRecovering(block, group.clock.monotonicMs()));
  const entries = group.log.length;
  group.clock.advance(RECHECK_MS);
  assert.ok(next.blocks.isRecovering(block, group.clock.monotonicMs()));
  assert.equal(group.log.length, entries + 1);
  group.clock.advance(RECHECK_MS);
  assert.equal(group.log.length, entries + 1, 'and only once');
});

test('files that cannot be recovered yet do not delay the release of other files', () => {
  const group = new TestNamenodeGroup();
  const node = group.node(1);
  const vanish = (writer: string): void => {
    node.leases.renew(writer, group.clock.monotonicMs() - 2 * HARD_LIMIT_MS);
    group.clock.advance(RECHECK_MS);
  };
  addDatanode(group);
  for (let i = 0; i < 1000; i++) writeFile(node, `/f${i}`);
  vanish('writer');
  assert.equal([...node.machine.leases.filesOf('HDFS_NameNode')].length, 1000);
  createFile(node, '/later', 'another');
  vanish('another');
  assert.deepEqual([...node.machine.leases.allHolders()], ['HDFS_NameNode']);
});

test('a leader that waits for its datanodes recovers no file', () => {
  const group = new TestNamenodeGroup();
  const node = group.node(1);
  addDatanode(group);
  createFile(node, '/f', 'writer');
  Object.defineProperty(node.blocks.safeMode, 'startup', { value: true });
  const entries = group.log.length;
  group.clock.advance(HARD_LIMIT_MS + 2 * RECHECK_MS);
  assert.equal(group.log.length, entries);
});

test('a writer may retry pipeline recovery while its block is not in the block map yet', () => {
  const group = new TestNamenodeGroup(2);
  group.elect(group.node(2));
  const block = { poolId: 'BP-1', blockId: 1073741825, generationStamp: 1001 };
  const request = { clientName: 'writer', block, oldBlock: block, newBlock: block, newNodes: [], storageIDs: [] };
  const responses = (['updateBlockForPipeline', 'updatePipeline'] as const).map((name) =>
    group.node(2).call(name, request),
  );
  group.clock.advance(5100);
  assert.deepEqual(
    responses.map(({ refusal }) => refusal?.code),
    ['RetriableException', 'RetriableException'],
  );
});

test('storages that a writer has invented for its pipeline do not reach the namespace', () => {
  const group = new TestNamenodeGroup();
  const node = group.node(1);
  addDatanode(group);
  const oldBlock = { poolId: 'BP-1', blockId: writeFile(node), generationStamp: 1001 };
  const asRoot = { user: 'root' };
  const { response } = node.call('updateBlockForPipeline', { clientName: 'writer', block: oldBlock }, asRoot);
  const datanode = { ipAddr: '10.0.0.1', hostName: 'host1', datanodeUuid: 'dn1', xferPort: 1, infoPort: 2, ipcPort: 3 };
  const storageIDs = ['DS-1', 'DS-invented'];
  const pipeline = { newBlock: response!.block.b, newNodes: [datanode, datanode], storageIDs };
  assert.equal(node.call('updatePipeline', { clientName: 'writer', oldBlock, ...pipeline }, asRoot).refusal, undefined);
  const isKnown = (storageId: string) => node.machine.tree.names.hasStorage({ datanodeUuid: 'dn1', storageId });
  assert.deepEqual(storageIDs.map(isKnown), [true, false]);
});

test('a check of many lease holders runs in steps, and spares a file whose lease is renewed in between', (t) => {
  const { clock, nodes } = new TestNamenodeGroup();
  const node = nodes[0] as TestGroupNamenode;
  const { machine, blocks, leases, services } = node;
  const { leaseManager } = services.clients;
  const ids = Array.from({ length: 2500 }, (_, i) => (1e6 + i) as InodeId);
  for (const id of ids) {
    machine.leases.set(id, `client${id}`);
    leases.renew(`client${id}`, -2 * HARD_LIMIT_MS);
  }
  const release = t.mock.method(leaseManager, 'release', () => undefined);
  const checked = t.mock.method(leases, 'softExpired');
  const queue: TimeSlicedWork[] = [];
  const scans = { add: (work: TimeSlicedWork) => queue.push(work) };
  const monitor = new LeaseMonitor({
    machine,
    blocks,
    proposer: services.runtime.proposer,
    leases,
    leaseManager,
    scans,
    clock,
  });
  monitor.check();
  monitor.check();
  assert.deepEqual([checked.mock.callCount(), queue.length], [1000, 1]);
  leases.renew(`client${ids[0]}`, clock.monotonicMs());
  while (!queue[0]?.step());
  assert.deepEqual(
    release.mock.calls.map(({ arguments: [id] }) => id),
    ids.slice(1, 1000),
  );
});
