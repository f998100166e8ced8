import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeriodicTask } from '@rfs/base/env';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import { NamespaceHarness } from '../namespace/harness.fixture.js';
import { CommandKind, listRetainedDeletions } from '../namespace/index.js';
import { DeleteRetentionMonitor, type DeleteRetentionMonitorDeps } from './delete-retention-monitor.js';

const HOUR_MS = 3_600_000;

/** A leader with deleted files /0, /1 ... of 100 bytes each, on datanodes with a capacity of 10,000. */
function setUp(count: number, maxInodes = 1000, diskBytes = Number.POSITIVE_INFINITY) {
  const h = NamespaceHarness.made();
  const clock = new VirtualClock();
  h.timeMs = clock.nowMs();
  const configure = (deleteRetentionMs: number) =>
    h.run('root', CommandKind.CONFIGURE, { ...h.machine.limits, deleteRetentionMs });
  const remove = (path: string) => {
    const file = { path, clientName: 'c', fileId: 0 };
    h.run('alice', CommandKind.CREATE, {
      ...file,
      mode: 0,
      flags: 1,
      createParent: true,
      replication: 1,
      blockSizeBytes: 100,
    });
    h.run('alice', CommandKind.ADD_BLOCK, { ...file, targets: [{ datanodeUuid: 'd', storageId: 's' }], minimal: [] });
    h.run('alice', CommandKind.DELETE, { path, recursive: false });
  };
  configure(HOUR_MS);
  for (let number = 0; number < count; number++) remove(`/${number}`);
  const stats = { capacityBytes: 10_000, restartingCapacityBytes: 0, remainingBytes: 5000, pendingDeletionBlocks: 0 };
  const proposeInternal = (kind: CommandKind, message: never, sink: { applied(): void }) => {
    h.timeMs = clock.nowMs();
    h.run('root', kind, message);
    sink.applied();
  };
  const fakes = {
    blocks: { stats: () => stats, safeMode: { startup: false } },
    proposer: { leading: true, proposeInternal },
    scans: {
      addForClient: (work: { step(): boolean }) => {
        while (!work.step());
      },
    },
    diskBytes: () => diskBytes,
  };
  const deps = { ...fakes, machine: h.machine, clock, logger: silentLogger, blockSizeBytes: 100 };
  const monitor = new DeleteRetentionMonitor(deps as unknown as DeleteRetentionMonitorDeps, {
    minFreeRatio: 0.1,
    maxInodes,
    maxMetadataBytes: 1 << 30,
  });
  new PeriodicTask(clock, 1000, () => monitor.check(), { isAligned: true }).start();
  const after = (ms: number): string => {
    clock.advance(ms);
    return listRetainedDeletions(h.machine.tree, 1000)
      .map(({ record }) => record.path)
      .join('');
  };
  return { h, stats, monitor, configure, remove, after };
}

test('deleted entries are purged when their own retention period expires, regardless of the current setting', () => {
  const { configure, after, monitor } = setUp(150);
  configure(0);
  assert.equal(after(HOUR_MS - 1000).split('/').length, 151);
  assert.deepEqual([after(10_000), monitor.purgedEarlyCount], ['', 0]);
});

test('when disks are full, the oldest retained deletions are purged, and only as many as needed', () => {
  const { stats, after, monitor } = setUp(6);
  stats.remainingBytes = 850;
  assert.deepEqual([after(1000), after(20_000)], ['/2/3/4/5', '/2/3/4/5']);
  stats.pendingDeletionBlocks = 2;
  assert.equal(after(60_000), '/2/3/4/5');
  stats.pendingDeletionBlocks = 1;
  assert.deepEqual([after(1000), monitor.purgedEarlyCount], ['/3/4/5', 3]);
});

test('the zero free space that stopping datanodes report does not trigger a purge of retained deletions', () => {
  const { stats, after } = setUp(2);
  Object.assign(stats, { remainingBytes: 0, restartingCapacityBytes: stats.capacityBytes });
  assert.equal(after(60_000), '/0/1');
});

test('above the limit of retained files, the oldest deletions are purged, except in safe mode', () => {
  const { h, after } = setUp(4, 2);
  h.run('root', CommandKind.SET_SAFE_MODE, { on: true });
  assert.equal(after(1000), '/0/1/2/3');
  h.run('root', CommandKind.SET_SAFE_MODE, { on: false });
  assert.equal(after(1000), '/2/3');
});

/** eve creates /eve/d with a subdirectory, which has so many bytes of attributes, and deletes it. */
function churn(h: NamespaceHarness, attributeBytes: number): void {
  h.run('root', CommandKind.MKDIRS, { path: '/eve/d/sub', mode: 0o755, createParent: true });
  const attribute = { namespace: 0, name: 'a', value: new Uint8Array(attributeBytes), flags: 3, limit: 32 };
  assert.equal(h.run('root', CommandKind.SET_XATTR, { path: '/eve/d/sub', ...attribute }), true);
  h.run('root', CommandKind.SET_OWNER, { path: '/eve/d', owner: 'eve' });
  h.run('root', CommandKind.DELETE, { path: '/eve/d', recursive: true });
}

test("when attributes of deleted files exceed their share of the disk, their owner's entries are purged, not the oldest", () => {
  const { h, after } = setUp(3, 1000, 4_000_000);
  for (let round = 0; round < 9; round++) churn(h, 10_000);
  assert.equal(after(1000), `/0/1/2${'/eve/d'.repeat(9)}`);
  for (let round = 0; round < 100; round++) churn(h, 10_000);
  assert.equal(after(1000), `/0/1/2${'/eve/d'.repeat(8)}`);
});

test('a user who deletes many entries does not shorten the retention of one who deletes few', () => {
  const { h, after } = setUp(3, 10);
  for (let round = 0; round < 300; round++) churn(h, 1);
  assert.equal(after(1000), `/0/1/2${'/eve/d'.repeat(3)}`);
});

test("a user who fills and deletes another user's directory does not shorten the retention of that user's deletions", () => {
  const { h, after } = setUp(0, 10);
  h.run('bob', CommandKind.MKDIRS, { path: '/own', mode: 0o755, createParent: false });
  h.run('bob', CommandKind.DELETE, { path: '/own', recursive: true });
  h.run('root', CommandKind.MKDIRS, { path: '/shared', mode: 0o777, createParent: false });
  h.run('root', CommandKind.SET_OWNER, { path: '/shared', owner: 'bob' });
  h.run('alice', CommandKind.MKDIRS, { path: `/shared${'/d'.repeat(20)}`, mode: 0o755, createParent: true });
  assert.equal(h.run('alice', CommandKind.DELETE, { path: '/shared', recursive: true }), true);
  assert.equal(after(1000), '/own');
});
