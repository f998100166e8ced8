import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness, testDatanodeIndexOf, testDatanodeIp } from '../cluster.fixture.js';
import { DEFAULT_PLACEMENT_REQUEST } from '../placement/policy.js';

const BLOCK = 1_073_741_825 as BlockId;
const HOST = testDatanodeIp(0);

const silentOf = ({ blocks }: BlockManagerHarness): number[] => [...blocks.topology.silent].map(testDatanodeIndexOf);

function place({ blocks, nowMs }: BlockManagerHarness): number[] {
  const writer = blocks.clients.locate(HOST, 'write');
  const request = {
    ...DEFAULT_PLACEMENT_REQUEST,
    blockId: BLOCK,
    blockSizeBytes: 100,
    policy: HOT_STORAGE_POLICY,
    replicas: 3,
    newBlock: true,
    writer,
  };
  return blocks.chooseTargets(request, nowMs).map(({ datanode }) => testDatanodeIndexOf(datanode));
}

test('a datanode is silent after two heartbeats and at least 6 s, or the configured time, until its next heartbeat', () => {
  for (const [config, limitMs] of [
    [{}, 6000],
    [{ heartbeatIntervalMs: 200 }, 6000],
    [{ heartbeatIntervalMs: 10_000 }, 20_000],
    [{ explicitSilenceMs: 30_000 }, 30_000],
  ] as const) {
    const cluster = new BlockManagerHarness(config).start(3).lead();
    cluster.silence(limitMs - 1000, 0);
    assert.deepEqual(silentOf(cluster), []);
    cluster.silence(1000, 0);
    assert.deepEqual(silentOf(cluster), [0]);
    cluster.heartbeat(0);
    assert.deepEqual(silentOf(cluster), []);
  }
});

test('a namenode that was paused or cut off suspects no datanode', () => {
  for (const wasPaused of [true, false]) {
    const cluster = new BlockManagerHarness().start(3).lead();
    cluster.nowMs += 20_000;
    if (wasPaused) cluster.blocks.resetHeartbeatExpiry(cluster.nowMs);
    else cluster.settle();
    cluster.silence(5000, 0);
    assert.deepEqual(silentOf(cluster), []);
    cluster.silence(1000, 0);
    assert.deepEqual(silentOf(cluster), [0]);
  }
});

test('unless configured otherwise, even a client on its host avoids a silent datanode, whose replicas stay', () => {
  for (const avoids of [true, false]) {
    const cluster = new BlockManagerHarness(avoids ? {} : { avoidStaleForRead: false, avoidStaleForWrite: false })
      .start(4)
      .lead();
    const { blocks } = cluster;
    cluster.write(BLOCK, 3, 0, 1, 2);
    cluster.silence(60_000, 0);
    assert.equal(place(cluster).includes(0), !avoids);
    const { storages } = blocks.locations(BLOCK, blocks.clients.locate(HOST, 'read'), 'read')!;
    assert.equal(storages[avoids ? 2 : 0]?.datanode.uuid, 'dn0');
    for (const holders of [[], ['dn0']])
      assert.equal(blocks.clients.proxyFor(HOST, holders, () => true)?.isSilent, !avoids);
    assert.deepEqual([...cluster.heartbeats().values()].flat(), []);
  }
});

test('a block avoids a silent rack, and is copied there afterwards', () => {
  for (const placementPolicy of ['default', 'ring'] as const) {
    const cluster = new BlockManagerHarness({ placementPolicy }).start(5, 2).lead();
    cluster.silence(6000, 1, 3);
    assert.deepEqual(place(cluster).sort(), [0, 2, 4]);
    cluster.write(BLOCK, 3, 0, 2, 4);
    cluster.silence(3000, 1, 3);
    cluster.silence(3000);
    const targets = [...cluster.heartbeats().values()]
      .flat()
      .flatMap((command) => (command.kind === 'transfer' ? command.items[0]!.targets : []));
    assert.deepEqual(
      targets.map(({ datanode }) => datanode.rack.path),
      ['/r1'],
    );
  }
});

test('only readers get a block group without its silent datanodes, and only while an internal block is spare', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const { id } = new TestBlockGroup(cluster).write();
  const counts = () =>
    (['read', 'list', 'repair'] as const).map(
      (purpose) => cluster.blocks.locations(id, undefined, purpose)?.storages.length,
    );
  cluster.silence(6000, 4);
  assert.deepEqual(counts(), [5, 5, 5], 'the reader needs no parity yet');
  cluster.silence(6000, 0);
  assert.deepEqual(counts(), [4, 5, 5]);
  cluster.silence(6000, 0, 1);
  assert.deepEqual(counts(), [5, 5, 5]);
});
