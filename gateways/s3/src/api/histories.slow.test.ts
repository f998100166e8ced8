import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killHard, ProcessCluster, runRfs } from '@rfs/testing/cluster';
import { TestGateway } from './gateway.fixture.js';
import { checkKeyLinearizability } from './histories.fixture.js';

/** Runs `use` with two gateways of a new cluster that has the bucket `histories`. */
async function withGateways(options: string, use: (gateways: TestGateway[], cluster: ProcessCluster) => Promise<void>) {
  const cluster = await ProcessCluster.start('--datanodes', '1', '--no-flight', ...options.split(' '));
  const gateways = await Promise.all([0, 1].map(() => new TestGateway(cluster).start()));
  try {
    await gateways[0]?.ok('PUT', '/histories');
    await use(gateways, cluster);
  } finally {
    for (const gateway of gateways) gateway.close();
    await cluster.stop();
  }
}

test('requests on one key are linearizable with three namenodes, also while the leader is killed', () =>
  withGateways('--namenodes 3', async (gateways, cluster) => {
    for (const seed of [1, 2, 3])
      await checkKeyLinearizability(gateways, `/histories/${seed}/a/key`, { seed, requestCount: 400 });
    const leader = cluster.now().namenodes.find(({ state }) => state === 'active') ?? assert.fail();
    await checkKeyLinearizability(gateways, '/histories/key', {
      seed: 4,
      requestCount: 400,
      midway: () => killHard(leader.pid),
    });
  }));

test('requests on one key are linearizable in a directory that is spread over two nameservices', () =>
  withGateways('--nameservices 2', async (gateways, cluster) => {
    const spread = await runRfs(['federation', 'spread', '/histories'], { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(spread.code, 0, spread.err);
    for (const seed of [5, 6])
      await checkKeyLinearizability(gateways, `/histories/${seed}`, { seed, requestCount: 300 });
  }));
