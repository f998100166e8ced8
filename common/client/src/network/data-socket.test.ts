import assert from 'node:assert/strict';
import net, { type AddressInfo } from 'node:net';
import { test } from 'node:test';
import { systemNetwork } from '@rfs/base/network';
import { VirtualClock } from '@rfs/base/system';
import { dialDatanode } from './data-socket.js';

test('a datanode whose machine is gone is given up long before the read timeout', async (t) => {
  const server = net.createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const clock = new VirtualClock();
  const events = { bytes: () => false, closed: () => undefined };
  const dialled = dialDatanode(
    '127.0.0.1',
    (server.address() as AddressInfo).port,
    60_000,
    { clock, network: systemNetwork },
    events,
  );
  // No response can arrive before the end of this turn.
  clock.advance(8000);
  assert.match(String(await dialled), /could not connect within 8000 ms/);
});
