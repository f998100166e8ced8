import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BlockManagerHarness } from '../cluster.fixture.js';
import { DEFAULT_BLOCK_MANAGER_CONFIG, heartbeatExpiryMs } from '../config.js';

const dead = ({ blocks }: BlockManagerHarness): string[] =>
  blocks.datanodeReport('DEAD').map(({ hostAndPort }) => hostAndPort);

/** Lets time pass while these datanodes send heartbeats. */
function pass(cluster: BlockManagerHarness, ms: number, ...running: readonly number[]): void {
  cluster.nowMs += ms;
  for (const i of running) cluster.heartbeat(i);
  cluster.settle();
}

function withBlock(): BlockManagerHarness {
  const cluster = new BlockManagerHarness().start(3).lead();
  cluster.write(1, 3, 0, 1, 2);
  return cluster;
}

test('a silent datanode counts as dead as soon as another one registers under its name', () => {
  const cluster = withBlock();
  pass(cluster, 7000, 0, 1);
  cluster.register(3, { hostName: 'host2' });
  assert.deepEqual(dead(cluster), ['host2:9866']);
  cluster.settle();
  assert.deepEqual(cluster.where(1), [0, 1]);
  assert.equal(cluster.blocks.stats(cluster.nowMs).lowRedundancyBlocks, 1);
  pass(cluster, heartbeatExpiryMs(DEFAULT_BLOCK_MANAGER_CONFIG), 0, 1, 3);
  assert.deepEqual(dead(cluster), [], 'it is forgotten when its heartbeats expire');
});

test('if its replacement registers first, a datanode is declared dead when it misses heartbeats, and may return', () => {
  const cluster = withBlock();
  cluster.register(3, { hostName: 'host2' });
  assert.deepEqual(dead(cluster), []);
  pass(cluster, 7000, 0, 1, 3);
  assert.deepEqual(dead(cluster), ['host2:9866']);
  cluster.register(2);
  cluster.heartbeat(2);
  cluster.received(1, 1001, 100, 2);
  assert.deepEqual([dead(cluster), cluster.where(1)], [[], [0, 1, 2]]);
  assert.deepEqual(cluster.livenessChanges, ['host2:9866 dead', 'host2:9866 alive']);
});

test('a datanode that has run beside another one of the same name is not replaced by it', () => {
  const cluster = withBlock();
  cluster.register(3, { hostName: 'host2' });
  pass(cluster, 1000, 0, 1, 2, 3);
  pass(cluster, 7000, 0, 1, 3);
  assert.deepEqual(dead(cluster), []);
});

test('a datanode in the default rack moves to its rack as soon as that is known', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  cluster.register(1, { hostName: 'late' });
  cluster.blocks.topology.setTable(new Map([['late', '/zone']]));
  cluster.heartbeat(1);
  assert.equal(cluster.blocks.topology.findRack('/zone')?.datanodes.length, 1);
});

test('datanodes that a namenode forgets for a new state are not reported as dead', () => {
  const cluster = withBlock();
  cluster.blocks.datanodes.forget();
  assert.deepEqual([cluster.blocks.datanodeReport('ALL'), cluster.livenessChanges], [[], []]);
});
