import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { BlockManager, DEFAULT_BLOCK_MANAGER_CONFIG, StorageType } from '../../blocks/index.js';
import {
  CLUSTER_IDENTITY_ENTRY_KIND,
  COMMAND_ENTRY_KIND,
  CommandKind,
  LogCommandEncoder,
  NEWEST_LOG_VERSION,
  StateMachine,
} from '../../namespace/index.js';
import { MemoryStore } from '../../store/index.js';
import { StateMachineStatusView } from './index.js';
import { TEST_NAMENODE_STATUS } from './namenode-status.fixture.js';

const HEADER = {
  timeMs: 1,
  user: 'root',
  groups: [],
  superuser: true,
  clientId: undefined,
  callId: -1,
  clientMachine: '',
};

function setUp() {
  const clock = new VirtualClock(1_700_000_000_000);
  const blocks = new BlockManager(DEFAULT_BLOCK_MANAGER_CONFIG, seededRandom(1));
  const machine = new StateMachine(new MemoryStore(), blocks.events);
  const calls = { protocol: 'ClientProtocol', name: 'mkdirs', calls: 4, failures: 0, seconds: 0.002 };
  const view = new StateMachineStatusView({
    machine,
    blocks,
    clock,
    role: () => 'standby',
    votes: () => true,
    fault: () => undefined,
    lastTransitionMs: () => 5,
    hostAndPort: 'nn:8020',
    hostName: 'nn',
    version: '3.4.1',
    minFreeRatio: 0.1,
    isSecure: false,
    usesKerberos: false,
    startedMs: clock.nowMs(),
    deletesFromMs: 0,
    process: TEST_NAMENODE_STATUS.process,
    corruptFiles: TEST_NAMENODE_STATUS.corruptFiles,
    maxObjects: 0,
    nameDirs: () => ({ active: ['/name'], failed: [] }),
    staleIntervalMs: 30_000,
    rpc: () => ({
      port: 8020,
      authenticationFailures: 0,
      authorizationFailures: 0,
      connections: 3,
      connectionsByUser: { ann: 3 },
      connectionsRefused: 0,
      queue: { lengthOnWorkers: 0, length: 0, total: () => 0 },
      callsInFlight: 1,
      receivedBytes: 8,
      sentBytes: 9,
      methods: [calls],
    }),
    journal: () => ({ syncs: 2, syncSeconds: 0.003, entries: 9, storedIndex: 4, storedMs: 7 }),
  });
  return { clock, blocks, machine, view, calls };
}

test('the average time of calls covers the last ones, and is renewed every ten seconds', () => {
  const { clock, view, calls } = setUp();
  const averageMs = (): number => Number(view.snapshot().rpc.averageMs.toFixed(6));
  assert.equal(averageMs(), 0.5);
  Object.assign(calls, { calls: 6, seconds: 0.012 });
  clock.advance(9_999);
  assert.equal(averageMs(), 0.5);
  clock.advance(1);
  assert.equal(averageMs(), 5);
  clock.advance(10_000);
  assert.equal(averageMs(), 0, 'no calls since then');
});

test('a namenode without a filesystem still provides a monitoring view', () => {
  const { view } = setUp();
  const { filesystem, inodes, datanodes, safeMode } = view.snapshot();
  assert.deepEqual({ filesystem, inodes, datanodes }, { filesystem: undefined, inodes: 0, datanodes: [] });
  assert.match(safeMode ?? '', /Safe mode will be turned off automatically/);
});

test('the monitoring view reflects changes of the namespace, the datanodes and the clock', () => {
  const { clock, blocks, machine, view } = setUp();
  const encoder = new LogCommandEncoder();
  const bootstrap = {
    clusterId: 'CID-1',
    namespaceId: 7,
    blockPoolId: 'BP-1',
    creationTimeMs: 1,
    rootOwner: 'root',
    rootGroup: 'supergroup',
    rootMode: 0o755,
    version: NEWEST_LOG_VERSION,
  };
  const mkdirs = { path: '/a/b', mode: 0o755, createParent: true };
  const root = { path: '/a' };
  const [first, second] = [
    { ...root, name: 's' },
    { ...root, name: 't' },
  ];
  machine.applyBatch(
    [
      {
        index: 1,
        term: 1,
        kind: CLUSTER_IDENTITY_ENTRY_KIND,
        data: encoder.encode(CommandKind.BOOTSTRAP, HEADER, bootstrap),
      },
      { index: 2, term: 1, kind: COMMAND_ENTRY_KIND, data: encoder.encode(CommandKind.MKDIRS, HEADER, mkdirs) },
      { index: 3, term: 1, kind: COMMAND_ENTRY_KIND, data: encoder.encode(CommandKind.ALLOW_SNAPSHOT, HEADER, root) },
      { index: 4, term: 1, kind: COMMAND_ENTRY_KIND, data: encoder.encode(CommandKind.CREATE_SNAPSHOT, HEADER, first) },
      {
        index: 5,
        term: 1,
        kind: COMMAND_ENTRY_KIND,
        data: encoder.encode(CommandKind.CREATE_SNAPSHOT, HEADER, second),
      },
    ],
    [],
  );
  const registration = {
    uuid: 'u1',
    ipAddr: '10.0.0.1',
    hostName: 'dn1',
    peerHostName: '10.0.0.1',
    xferPort: 9866,
    infoPort: 9864,
    infoSecurePort: 0,
    ipcPort: 9867,
    softwareVersion: '3.4.1',
  };
  blocks.datanodeHandler.register(registration, clock.monotonicMs());
  const storage = { id: 'DS-1', type: StorageType.DISK, health: 'NORMAL' } as const;
  const report = {
    storage,
    failed: false,
    capacityBytes: 1000,
    usedBytes: 100,
    remainingBytes: 700,
    blockPoolUsedBytes: 50,
    nonDfsUsedBytes: 200,
  };
  blocks.datanodeHandler.heartbeat(
    'u1',
    '10.0.0.1',
    9866,
    {
      reports: [report],
      xceiverCount: 3,
      xmitsInProgress: 0,
      failedVolumes: 1,
      failures: { directories: ['/d1'], lastMs: 5, lostBytes: 500 },
      cacheCapacityBytes: 0,
      cacheUsedBytes: 0,
      requestFullReportLease: false,
    },
    clock.monotonicMs(),
  );
  clock.advance(40_000);
  const snapshot = view.snapshot();
  assert.equal(snapshot.filesystem?.blockPoolId, 'BP-1');
  assert.equal(snapshot.inodes, 3, 'the root, a and b');
  assert.equal(snapshot.appliedIndex, 5);
  assert.deepEqual([snapshot.snapshottableDirectories, snapshot.snapshots], [1, 2]);
  assert.equal(snapshot.role, 'standby');
  assert.equal(snapshot.nowMs - snapshot.startedMs, 40_000);
  const [node] = snapshot.datanodes;
  assert.ok(node !== undefined);
  assert.equal(node.lastContactMs, 40_000);
  assert.deepEqual([node.alive, node.stale, node.failedVolumes, node.staleStorages], [true, true, 1, 1]);
  assert.deepEqual(node.storagePercents, [5]);
  assert.equal(node.failures?.lostBytes, 500);
  assert.equal(snapshot.stats.capacityBytes, 1000);
});
