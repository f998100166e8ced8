import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DfsOutputStream } from '@rfs/client/writing';
import { testData } from '../client.fixture.js';
import { PipelineTestCluster } from './pipeline-test-cluster.fixture.js';

const DATA = testData(600_000);
const FLUSHED_BYTES = 100_100;

/** The operation that runs when a datanode fails. Each one writes all of DATA. */
const stages: Readonly<Record<string, (cluster: PipelineTestCluster, fail: () => Promise<void>) => Promise<void>>> = {
  async 'the set-up of a new block'(cluster, fail) {
    const failing = fail();
    await rest(cluster.writer(), 0);
    await failing;
  },
  async 'the set-up of an append'(cluster, fail) {
    await rest(cluster.writer(), 0, FLUSHED_BYTES);
    const failing = fail();
    await rest(cluster.writer(true), FLUSHED_BYTES);
    await failing;
  },
  async streaming(cluster, fail) {
    const out = await begun(cluster);
    const failing = fail();
    await rest(out, FLUSHED_BYTES);
    await failing;
  },
  async 'a flush'(cluster, fail) {
    const out = await begun(cluster);
    const failing = fail();
    await out.write(DATA.subarray(FLUSHED_BYTES, FLUSHED_BYTES + 10));
    await out.hsync();
    await rest(out, FLUSHED_BYTES + 10);
    await failing;
  },
  async 'the end of a block'(cluster, fail) {
    const out = cluster.writer();
    await out.write(DATA);
    await out.hflush();
    const failing = fail();
    await out.close();
    await failing;
  },
};

async function begun(cluster: PipelineTestCluster): Promise<DfsOutputStream> {
  const out = cluster.writer();
  await out.write(DATA.subarray(0, FLUSHED_BYTES));
  await out.hflush();
  return out;
}

async function rest(out: DfsOutputStream, from: number, to = DATA.length): Promise<void> {
  await out.write(DATA.subarray(from, to));
  await out.close();
}

/** Runs `work` when `method` of the namenode is called for the first time. */
function atFirst(cluster: PipelineTestCluster, method: string, work: () => Promise<void>): void {
  let called = false;
  cluster.onCall = (name) => {
    if (called || name !== method) return undefined;
    called = true;
    return work();
  };
}

for (const fault of ['dies', 'refuses', 'hangs'] as const) {
  for (const index of [0, 1, 2]) {
    test(`datanode ${index} of a pipeline ${fault} while it is set up again without another datanode`, async (t) => {
      const cluster = await PipelineTestCluster.start(t, 5);
      const first = (index + 1) % 3;
      atFirst(cluster, 'updateBlockForPipeline', async () => cluster[fault](index));
      await cluster.during(
        (async () => {
          const out = await begun(cluster);
          await cluster.dies(first);
          await rest(out, FLUSHED_BYTES);
        })(),
      );
      assert.deepEqual(cluster.leftOut, [`dn${first}`, `dn${index}`]);
      assert.equal(cluster.locations(DATA).length, 3);
    });
  }

  test(`a new datanode for a pipeline ${fault}: another one is used`, async (t) => {
    const cluster = await PipelineTestCluster.start(t, 5);
    atFirst(cluster, 'getAdditionalDatanode', async () => cluster[fault](3));
    await cluster.during(
      (async () => {
        const out = await begun(cluster);
        await cluster.dies(1);
        await rest(out, FLUSHED_BYTES);
      })(),
    );
    assert.deepEqual(cluster.leftOut, ['dn1', 'dn3']);
    assert.deepEqual(cluster.locations(DATA).sort(), ['dn0', 'dn2', 'dn4']);
  });
}

for (const fault of ['dies', 'hangs'] as const) {
  test(`a datanode that must copy a block to another one ${fault}: only that datanode is left out`, async (t) => {
    const cluster = await PipelineTestCluster.start(t, 5);
    atFirst(cluster, 'getAdditionalDatanode', async () => cluster[fault](0));
    await cluster.during(
      (async () => {
        const out = await begun(cluster);
        await cluster.dies(1);
        await rest(out, FLUSHED_BYTES);
      })(),
    );
    assert.deepEqual(cluster.leftOut, ['dn1', 'dn0']);
    assert.deepEqual(cluster.locations(DATA).sort(), ['dn2', 'dn3', 'dn4']);
  });
}

test('when the client times out, no datanode of the pipeline is blamed for a failure of its downstream datanode', async (t) => {
  const cluster = await PipelineTestCluster.start(t, 4);
  const out = await begun(cluster);
  await cluster.clientSleeps();
  await rest(out, FLUSHED_BYTES);
  assert.deepEqual(cluster.leftOut, ['dn0']);
  assert.equal(cluster.locations(DATA).length, 3);
});

const REPLACE = 'dfs.client.block.write.replace-datanode-on-failure';

for (const [policy, bestEffort, shouldContinue] of [
  ['DEFAULT', 'false', false],
  ['DEFAULT', 'true', true],
  ['NEVER', 'false', true],
] as const) {
  const outcome = shouldContinue ? 'continues with two datanodes' : 'fails';
  test(`without a replacement, with ${policy} and best effort ${bestEffort}, an append ${outcome}`, async (t) => {
    const cluster = await PipelineTestCluster.start(t, 3);
    await rest(cluster.writer(), 0, FLUSHED_BYTES);
    await cluster.dies(1);
    const out = cluster.writer(true, { [`${REPLACE}.policy`]: policy, [`${REPLACE}.best-effort`]: bestEffort });
    const appended = rest(out, FLUSHED_BYTES);
    if (shouldContinue) {
      await appended;
      assert.deepEqual(cluster.locations(DATA), ['dn0', 'dn2']);
    } else await assert.rejects(appended, /Failed to replace a bad datanode .* no more good datanodes being available/);
  });
}

test('without a replacement for a datanode, a new file continues with two until it is flushed', async (t) => {
  const cluster = await PipelineTestCluster.start(t, 3);
  const out = cluster.writer();
  atFirst(cluster, 'addBlock', async () => cluster.dies(2));
  await rest(out, 0);
  assert.deepEqual(cluster.locations(DATA), ['dn0', 'dn1']);
});

for (const [stage, work] of Object.entries(stages)) {
  for (const index of [0, 1, 2]) {
    for (const fault of ['dies', 'refuses', 'hangs'] as const) {
      test(`datanode ${index} of a pipeline ${fault} at ${stage}: only it is left out, no data is lost`, async (t) => {
        const cluster = await PipelineTestCluster.start(t, 4);
        await cluster.during(work(cluster, async () => cluster[fault](index)));
        assert.deepEqual(cluster.leftOut, [`dn${index}`]);
        assert.equal(cluster.locations(DATA).length, 3);
      });
    }
  }

  test(`a datanode that answers slowly at ${stage} stays in its pipeline`, async (t) => {
    const cluster = await PipelineTestCluster.start(t, 3);
    await cluster.during(work(cluster, () => cluster.pauses(1)));
    assert.deepEqual(cluster.leftOut, []);
    assert.equal(cluster.locations(DATA).length, 3);
  });
}
