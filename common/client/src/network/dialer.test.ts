import assert from 'node:assert/strict';
import net, { type AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { systemNetwork } from '@rfs/base/network';
import { VirtualClock } from '@rfs/base/system';
import type { DatanodeIDProto } from '@rfs/protocol/messages';
import { EMPTY_TOKEN } from '@rfs/protocol/tokens';
import { clientSettings } from '../settings/index.js';
import { DatanodeDialer } from './dialer.js';

/** Dials a port, and calls `interrupt` before any response can arrive. Returns the result as text. */
async function dialInterrupted(t: TestContext, interrupt: (clock: VirtualClock, abort: AbortController) => void) {
  const server = net.createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const [clock, abort] = [new VirtualClock(), new AbortController()];
  const connect: typeof systemNetwork.connect = (options) => {
    queueMicrotask(() => interrupt(clock, abort));
    return systemNetwork.connect(options);
  };
  const settings = clientSettings(loadConfig(clientOptions, {}));
  const dialer = new DatanodeDialer(settings, clock, async () => undefined, { ...systemNetwork, connect });
  const node = { ipAddr: '127.0.0.1', xferPort: (server.address() as AddressInfo).port } as DatanodeIDProto;
  return String(await dialer.dial(node, EMPTY_TOKEN, abort.signal));
}

test('a datanode whose machine is gone is given up long before the read timeout', async (t) => {
  assert.match(await dialInterrupted(t, (clock) => clock.advance(8000)), /could not connect within 8000 ms/);
});

test('a connection attempt can be aborted', async (t) => {
  assert.match(await dialInterrupted(t, (_, abort) => abort.abort()), /aborted/);
});
