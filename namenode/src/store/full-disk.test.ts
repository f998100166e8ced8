import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { VirtualClock } from '@rfs/base/system';
import { openLmdbStore, openLmdbView } from './lmdb.js';

function openStore(
  t: TestContext,
  measureDisk = async () => ({ totalBytes: 1 << 30, freeBytes: 1 << 30, availableBytes: 1 << 30 }),
) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-full-'));
  const clock = new VirtualClock();
  const store = openLmdbStore(directory, { clock, flushIntervalMs: 10, flushBytes: 1 << 20, measureDisk });
  t.after(async () => {
    await new Promise((done) => store.close(done));
    rmSync(directory, { recursive: true });
  });
  const put = (text: string): void => store.write((writer) => writer.put(Buffer.from(text), Buffer.from(text)));
  return { directory, clock, store, put, flush: () => promisify(store.whenDurable).call(store) };
}

/** A store whose first write fails with `status`. */
function failingOnce(t: TestContext, status: number) {
  const opened = openStore(t);
  const { env } = opened.store.engine.database;
  const { startWriting } = env;
  const replace = (value: typeof startWriting) =>
    Object.defineProperty(env, 'startWriting', { value, configurable: true });
  replace((_address, done) => {
    replace(startWriting);
    queueMicrotask(() => done(status));
  });
  return opened;
}

test('on a full disk the rows stay readable, and are written when there is space', async (t) => {
  const { directory, clock, store, put, flush } = failingOnce(t, constants.errno.ENOSPC);
  put('a');
  await assert.rejects(flush(), /No space/);
  put('b');
  await assert.rejects(flush(), /No space/);
  assert.deepEqual([store.isDiskFull, `${store.get(Buffer.from('a'))}`], [true, 'a']);
  clock.advance(1000);
  while (store.isDiskFull) await setImmediate();
  await flush();
  const view = openLmdbView(directory);
  assert.deepEqual(
    ['a', 'b'].map((key) => view?.get(Buffer.from(key))?.length),
    [1, 1],
  );
  view?.close();
});

test('an I/O error on a disk with free space fails the store permanently', async (t) => {
  const { store, put, flush } = failingOnce(t, constants.errno.EIO);
  put('a');
  await assert.rejects(flush());
  assert.equal(store.isDiskFull, false);
  assert.throws(() => put('b'), /Input\/output/);
});

test('a flush that may not fit is not attempted until there is space', async (t) => {
  const space = { totalBytes: 1 << 30, freeBytes: 1 << 30, availableBytes: 0 };
  const { clock, store, put, flush } = openStore(t, async () => space);
  put('a');
  await assert.rejects(flush(), /No space/);
  assert.deepEqual([store.isDiskFull, store.space.usedBytes], [true, 0]);
  space.availableBytes = 2 << 20;
  clock.advance(1000);
  while (store.isDiskFull) await setImmediate();
  assert.ok(store.space.usedBytes > 0);
});

test('the first flush begins early only if the disk is nearly full', async (t) => {
  for (const [availableBytes, earlyFlushes] of [
    [2 ** 30, 0],
    [4 << 20, 1],
  ] as const) {
    const measureDisk = t.mock.fn(async () => ({ totalBytes: 2 ** 30, freeBytes: 2 ** 30, availableBytes }));
    const { store } = openStore(t, measureDisk);
    await setImmediate();
    measureDisk.mock.resetCalls();
    store.write((writer) => writer.put(Buffer.from('a'), Buffer.alloc(600_000)));
    assert.equal(measureDisk.mock.callCount(), earlyFlushes);
  }
});
