import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import type { HttpClient } from '@rfs/client/http';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import { DatanodeFlightLocator } from './index.js';

const DATANODES = [{ id: { ipAddr: '10.0.0.1', hostName: 'a', infoPort: 1 } }] as DatanodeInfoProto[];

test('a datanode that was slow or unreachable is listed as soon as it has named its port', async () => {
  const clock = new VirtualClock();
  const queries: { resolve(response: unknown): void; reject(error: Error): void }[] = [];
  const fetchWithoutLogin = () => new Promise((resolve, reject) => queries.push({ resolve, reject }));
  const http = { scheme: 'http', options: {}, urlOf: () => undefined, fetchWithoutLogin };
  const locations = new DatanodeFlightLocator(clock, http as unknown as HttpClient);

  const refused = locations.of(DATANODES);
  queries[0]?.reject(new Error('connection refused'));
  assert.deepEqual(await refused, []);
  clock.advance(5000);
  const slow = locations.of(DATANODES);
  clock.advance(1000);
  assert.deepEqual([await slow, await locations.of(DATANODES)], [[], []]);
  queries[1]?.resolve({ status: 200, text: async () => '{"host":"0.0.0.0","port":2}' });
  await setImmediate();
  clock.advance(50_000);
  assert.deepEqual([await locations.of(DATANODES), queries.length], [['grpc://10.0.0.1:2'], 2]);
});
