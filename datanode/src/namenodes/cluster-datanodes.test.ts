import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import type { RpcCaller } from '@rfs/protocol/rpc';
import { KnownDatanodeAddresses } from './cluster-datanodes.js';

const datanode = (xferPort: number) => ({ ipAddr: '10.0.0.1', hostName: 'one', xferPort });

/** A namenode that answers in the next turn. It hangs when `respond` returns undefined. */
function namenode(respond: (method: string) => unknown) {
  const calls: string[] = [];
  const call = (_protocol: unknown, method: string, _request: unknown, done: (result: unknown) => void): void => {
    calls.push(method);
    const result = respond(method);
    if (result !== undefined) setImmediate(done, result);
  };
  return { name: 'nn', calls, caller: { call } as RpcCaller };
}

function clusterOf(...namenodes: ReturnType<typeof namenode>[]) {
  const [clock, warnings] = [new VirtualClock(), [] as string[]];
  const cluster = new KnownDatanodeAddresses(() => namenodes, clock, { warn: (text) => warnings.push(text) });
  return { cluster, clock, warnings };
}

test('a new datanode is known at once, also while one namenode hangs, and costs no additional calls', async () => {
  const datanodes = [datanode(1)];
  const working = namenode(() => ({ datanodes: [...datanodes] }));
  const { cluster } = clusterOf(
    namenode(() => undefined),
    working,
  );
  const first = cluster.has('10.0.0.1', 1);
  await Promise.resolve();
  datanodes.push(datanode(2));
  assert.deepEqual(await Promise.all([first, cluster.has('one', 2)]), [true, true]);
  assert.equal(await cluster.has('one', 1), true);
  assert.equal(working.calls.length, 2);
});

test('many unknown addresses share one query, and a removed datanode is forgotten', async () => {
  let datanodes = [datanode(1)];
  const one = namenode(() => ({ datanodes }));
  const { cluster, clock } = clusterOf(one);
  const responses = await Promise.all(Array.from({ length: 100 }, (_, port) => cluster.has('one', port)));
  assert.deepEqual([responses.filter(Boolean).length, one.calls.length], [1, 1]);
  datanodes = [];
  clock.advance(11 * 60_000);
  assert.equal(await cluster.has('one', 2), false);
  assert.equal(await cluster.has('one', 1), false);
});

test("peer addresses are checked against an Apache namenode's datanode report, unless the namenode refuses that request", async () => {
  let report: unknown = { di: [{ id: datanode(1) }] };
  const unknownMethod = failure('RpcNoSuchMethodException', 'Unknown method');
  const { cluster, warnings } = clusterOf(
    namenode((method) => (method === 'getDatanodeReport' ? report : unknownMethod)),
  );
  assert.deepEqual([await cluster.has('one', 1), await cluster.has('one', 2)], [true, false]);
  report = failure('ConnectException', 'nobody is there');
  assert.equal(await cluster.has('one', 2), false);
  report = failure('AccessControlException', 'Superuser privilege is required');
  assert.deepEqual([await cluster.has('one', 2), warnings.length], [true, 1]);
});
