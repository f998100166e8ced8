import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Failure, FailureError } from '../failure/index.js';
import { ChannelClosed, channelPair, ThreadChannel, withTransferList } from './index.js';

class DiskFull extends Error {
  readonly code = 'ENOSPC';
}

const calls = {
  same: (value: unknown) => value,
  raise(error: Error): never {
    throw error;
  },
  never: () => new Promise<void>(() => undefined),
};

function open(): ThreadChannel<typeof calls> {
  const [near, far] = channelPair<typeof calls, object>({ DiskFull });
  queueMicrotask(() => far.serve(calls));
  assert.ok(near instanceof ThreadChannel);
  return near;
}

test('errors and Failures keep their class and their fields', async () => {
  const channel = open();
  const failure = new Failure('IOException', 'no', 'sub');
  assert.deepEqual(await channel.call('same', failure), failure);
  for (const error of [new FailureError(failure), new DiskFull('full', { cause: new TypeError('why') })]) {
    const thrown = await channel.call('raise', error).catch((caught: Error) => caught);
    assert.equal(thrown.constructor, error.constructor);
    for (const key of ['message', 'stack', 'code', 'failure'])
      assert.deepEqual(Reflect.get(thrown, key), Reflect.get(error, key));
    assert.equal(thrown.cause instanceof TypeError, error instanceof DiskFull);
  }
});

test('buffers marked as transferable are transferred between threads instead of copied', async () => {
  const bytes = Uint8Array.of(1, 2);
  assert.deepEqual(await open().call('same', withTransferList(bytes, [bytes.buffer])), Uint8Array.of(1, 2));
  assert.equal(bytes.length, 0);
});

test('closing rejects waiting calls and later ones', async () => {
  const channel = open();
  const waiting = channel.call('never');
  channel.close('gone');
  await assert.rejects(waiting, ChannelClosed);
  await assert.rejects(channel.call('same', 1), ChannelClosed);
});

test('a deferred notification keeps its place before a later call, and arrives also without one', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const seen: number[] = [];
  const [near, far] = channelPair<{ add(value: number): number }, object>();
  far.serve({ add: (value: number) => seen.push(value) });
  near.notifyLater('add', 1);
  await near.call('add', 2);
  near.notifyLater('add', 3);
  assert.deepEqual(seen, [1, 2]);
  t.mock.timers.tick(20);
  await new Promise(setImmediate);
  assert.deepEqual(seen, [1, 2, 3]);
  for (let count = 0; count < 64; count++) near.notifyLater('add', 4);
  await new Promise(setImmediate);
  assert.equal(seen.length, 67, 'a full batch does not wait for the timer');
});
