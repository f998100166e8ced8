import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../system/index.js';
import { MAX_UNREPORTED_CONNECTIONS, UnreportedConnections } from './unreported-connections.js';

function start() {
  const clock = new VirtualClock();
  const deferred: number[] = [];
  const posted: number[] = [];
  const channel = { flush: (): void => void posted.push(...deferred.splice(0)) };
  return { clock, posted, unreported: new UnreportedConnections<number>(clock, channel, (id) => deferred.push(id)) };
}

test('a connection is reported within a second, unless it closes before', () => {
  const { clock, posted, unreported } = start();
  for (const id of [1, 2, 3]) unreported.add(id);
  assert.deepEqual([unreported.delete(2), posted], [true, []]);
  clock.advance(1000);
  assert.deepEqual([posted, unreported.has(1), unreported.delete(1)], [[1, 3], false, false]);
  unreported.add(4);
  clock.advance(1000);
  assert.deepEqual(posted, [1, 3, 4]);
});

test('many connections are reported at once, oldest first', () => {
  const { posted, unreported } = start();
  const ids = [...Array(MAX_UNREPORTED_CONNECTIONS).keys()];
  for (const id of ids) unreported.add(id);
  assert.deepEqual(posted, ids);
});
