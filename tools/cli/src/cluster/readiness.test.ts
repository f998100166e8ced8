import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import { waitUntilServing } from './readiness.js';

/** Waits for the datanodes at a namenode whose beans stay as given. Returns the warnings. */
async function waitFor(t: TestContext, bean: object, datanodes = 1): Promise<string[]> {
  const namenode = createServer((_, response) => response.end(JSON.stringify({ beans: [bean] })));
  t.after(() => namenode.close());
  let connections = 0;
  namenode.on('connection', () => connections++);
  await once(namenode.listen(0, '127.0.0.1'), 'listening');
  let nowMs = 0;
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer(_, action) {
      nowMs += 10_000;
      const timer = setImmediate(action);
      return { cancel: () => clearImmediate(timer) };
    },
  };
  const warnings: string[] = [];
  const address = `127.0.0.1:${(namenode.address() as AddressInfo).port}`;
  await waitUntilServing(
    [{ address }],
    datanodes,
    clock,
    () => true,
    (text) => warnings.push(text),
  );
  assert.equal(connections, 1, 'all polls share a connection');
  return warnings;
}

test('a cluster with missing blocks keeps running in safe mode, and the user is told how to end it', async (t) => {
  const warnings = await waitFor(t, { NumLiveDataNodes: 1, FSState: 'safeMode' });
  assert.equal(warnings.length, 2);
  assert.match(warnings[0]!, /-replicaTrash restore.*-safemode leave/);
  assert.match(warnings[1]!, /Safe mode is still on/);
});

test('waiting for the cluster to become ready ends if datanodes have blocks that are newer than the namespace', async (t) => {
  const warnings = await waitFor(t, { NumLiveDataNodes: 1, FSState: 'safeMode', BytesWithFutureGenerationStamps: 5 });
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /-safemode forceExit/);
});

test('a datanode that never registers is an error', async (t) => {
  await assert.rejects(waitFor(t, { NumLiveDataNodes: 0, FSState: 'safeMode' }), /not ready after 60 s: 0 live/);
});

test('a larger cluster has more time to start', async (t) => {
  await assert.rejects(waitFor(t, { NumLiveDataNodes: 0, FSState: 'safeMode' }, 9), /not ready after 150 s/);
});
