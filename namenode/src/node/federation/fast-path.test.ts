import assert from 'node:assert/strict';
import { Session } from 'node:inspector/promises';
import { test } from 'node:test';
import { TestFederation } from './federation.fixture.js';

const CREATE = {
  masked: { perm: 0o644 },
  clientName: 'c',
  createFlag: 1,
  createParent: true,
  replication: 1,
  blockSize: 1 << 20,
  cryptoProtocolVersion: [],
};

/** How often each function of the namenode runs for one create at the leader, by `file#function`. */
async function countsOfCreate(cluster: TestFederation): Promise<Map<string, number>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true });
  const response = cluster.root.leader?.call('create', { ...CREATE, src: '/d/file' }, { user: 'root' });
  const { result } = await session.post('Profiler.takePreciseCoverage');
  await session.post('Profiler.stopPreciseCoverage');
  session.disconnect();
  assert.notEqual(response?.response, undefined);
  const counts = new Map<string, number>();
  for (const { url, functions } of result) {
    const file = url.split('/namenode/dist/')[1];
    for (const { functionName, ranges } of functions) {
      if (file !== undefined && ranges[0]?.count) counts.set(`${file}#${functionName}`, ranges[0].count);
    }
  }
  return counts;
}

test('a create in a cluster with one nameservice executes no federation code', async () => {
  const ran = [...(await countsOfCreate(new TestFederation(1))).keys()];
  assert.ok(ran.includes('clients/dispatcher.js#serve'));
  // node/federation has this test and its fixture.
  assert.deepEqual(
    ran.filter((name) => /^(?!node\/federation\/)[^#]*(federat|mounts)/.test(name)),
    [],
  );
});
