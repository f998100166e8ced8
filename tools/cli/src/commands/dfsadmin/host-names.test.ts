import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import { lookUpHostNames } from './host-names.js';

test('host names are looked up concurrently, and all lookups share one time limit', async () => {
  const clock = new VirtualClock();
  const nodes = Array.from({ length: 100 }, (_, i) => ({ id: { ipAddr: `10.0.0.${i}` } }) as DatanodeInfoProto);
  const pending = new Map<string, (name: string) => void>();
  const result = lookUpHostNames(nodes, (address) => new Promise((resolve) => pending.set(address, resolve)), clock);
  await setImmediate();
  assert.equal(pending.size, 32);
  pending.get('10.0.0.9')?.('host');
  await setImmediate();
  clock.advance(5000);
  assert.deepEqual(['10.0.0.9', '10.0.0.91', '10.0.0.1'].map(await result), ['host', '10.0.0.91', '10.0.0.1']);
  pending.get('10.0.0.1')?.('late');
  await setImmediate();
  assert.equal(pending.size, 33);
});
