import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { openLog } from '../log/index.js';
import { descriptorCalls } from '../network/index.js';
import { VirtualClock } from '../system/index.js';
import { AcceptTurn, newAcceptTurnMemory } from './accept-turn.js';
import { PortAcceptor } from './acceptor.js';
import { SharedPort } from './shared-port.js';

const skip = descriptorCalls === undefined && 'the native addon is not loaded';

test('without descriptors, an acceptor pauses and logs once, and it stops when its port closes', { skip }, async () => {
  const real = descriptorCalls!;
  const clock = new VirtualClock();
  const lines: string[] = [];
  const { EMFILE, EINVAL } = constants.errno;
  const results: number[] = [];
  const accept = (listening: number): number => {
    results.push(results.length < 2 ? -EMFILE : real.accept(listening));
    return results.at(-1)!;
  };
  const expectAttempts = async (count: number): Promise<void> => {
    while (results.length < count) await turn();
    for (let idle = 0; idle < 5; idle++) await turn();
    assert.equal(results.length, count);
  };
  const port = await SharedPort.open({ host: '127.0.0.1', port: 0 }, real);
  new PortAcceptor(port.descriptors, {
    ...{ clock, calls: { ...real, accept }, accept: (descriptor: number) => void real.closeSocket(descriptor) },
    turn: new AcceptTurn(newAcceptTurnMemory(1), 0, clock),
    log: openLog({ level: 'info', clock, sink: (line) => lines.push(line) }).logger,
  }).start();
  try {
    const closed = once(connect(port.port, '127.0.0.1').resume(), 'close');
    for (const count of [1, 2]) {
      await expectAttempts(count);
      clock.advance(100);
    }
    await closed;
  } finally {
    port.close();
  }
  await expectAttempts(4);
  port.release();
  assert.equal(results[3], -EINVAL);
  assert.deepEqual([lines.length, /accept EMFILE/.test(lines[0]!)], [1, true]);
});
