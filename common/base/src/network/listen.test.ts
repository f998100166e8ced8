import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { listenOn } from './listen.js';

const CLIENTS = 100;

/** Fills the listen queue while the event loop of this process is blocked. */
function connectAll(port: number): void {
  const program = `for (let i = 0; i < ${CLIENTS}; i++) net.connect(${port}, '127.0.0.1', function () { this.destroy(); })`;
  execFileSync(process.execPath, ['-e', program]);
}

const options = { skip: process.platform !== 'linux' };

for (const kind of ['sockets', 'descriptors']) {
  test(`all waiting connections are accepted as ${kind} in one event-loop iteration`, options, async (t) => {
    let accepted = 0;
    const server = createServer((socket) => socket.destroy() && accepted++);
    const more = kind === 'descriptors' && { onDescriptor: () => accepted++ };
    const opened = await listenOn(server, { host: '127.0.0.1', port: 0, ...more });
    t.after(() => opened.close());
    connectAll(opened.port);
    while (accepted === 0) await nextIteration();
    assert.equal(accepted, CLIENTS);
  });
}

test('a port that is closed during a batch accepts no more connections', options, async () => {
  let accepted = 0;
  const server = createServer((socket) => socket.destroy() && ++accepted === 3 && server.close());
  connectAll((await listenOn(server, { host: '127.0.0.1', port: 0 })).port);
  while (accepted === 0) await nextIteration();
  assert.equal(accepted, 3);
});
