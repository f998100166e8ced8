import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import { FinalWriterCheck } from './final-writer-check.js';

function start(mayLeave: boolean) {
  const clock = new VirtualClock();
  const pending: (() => void)[] = [];
  const receiver = {
    awaitsSuccessor: true,
    postponements: 0,
    error: undefined as Error | undefined,
    postponeTimeouts: () => void receiver.postponements++,
    failWriterCheck: (error: Error) => {
      receiver.error = error;
    },
  };
  const ask = () => new Promise<void>((resolve) => pending.push(resolve));
  const check = new FinalWriterCheck({ clock, check: ask, mayLeave }, receiver);
  const confirm = async (): Promise<void> => {
    pending.shift()!();
    await nextIteration();
  };
  return { clock, receiver, check, confirm };
}

test('a datanode without a response leaves the pipeline after the ack of the next one, if the client can continue', () => {
  for (const mayLeave of [true, false]) {
    const { clock, receiver, check } = start(mayLeave);
    receiver.awaitsSuccessor = false;
    clock.advance(10_000);
    assert.equal(receiver.error, undefined);
    clock.advance(2000);
    assert.deepEqual([receiver.error !== undefined, check.isConfirmed, receiver.postponements], [mayLeave, false, 0]);
  }
});

test('an outage of the namenodes postpones the timeouts for ten minutes, also if it begins after the first response', async () => {
  for (const isConfirmed of [false, true]) {
    const { clock, receiver, confirm } = start(true);
    if (isConfirmed) await confirm();
    clock.advance(3_600_000);
    assert.deepEqual([receiver.postponements, receiver.error], [300, undefined]);
  }
});

test('a next datanode that does not respond keeps its timeout while the namenodes respond', async () => {
  const { clock, receiver, check, confirm } = start(true);
  for (let i = 0; i < 40; i++) {
    await confirm();
    clock.advance(2000);
  }
  assert.deepEqual([check.isConfirmed, receiver.postponements, receiver.error], [true, 0, undefined]);
});
