import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Store } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import { openLmdbStore } from './index.js';

const KEY = Buffer.from('key');

interface Flushing {
  readonly clock: VirtualClock;
  readonly store: Store;
  /** The value that the files contain now, without rows that are still collected in memory. */
  readonly written: (key: Uint8Array) => Promise<string | undefined>;
}

/** A store that collects rows for one second or up to 10,000 bytes. */
function openFlushing(t: TestContext): Flushing {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-flush-'));
  const clock = new VirtualClock();
  const store = openLmdbStore(directory, { clock, flushIntervalMs: 1000, flushBytes: 10_000 });
  t.after(async () => {
    await settled((done) => store.close(done));
    rmSync(directory, { recursive: true, force: true });
  });
  // The database is opened anew for each read, because a view that was read from may show the same old state again.
  const written = async (key: Uint8Array): Promise<string | undefined> => {
    const files = openLmdbStore(directory);
    const value = files.get(key);
    const text = value === undefined ? undefined : Buffer.from(value).toString();
    await settled((done) => files.close(done));
    return text;
  };
  return { clock, store, written };
}

test('rows are collected until their time is over, or until there are enough of them', async (t) => {
  const { clock, store, written } = openFlushing(t);
  store.write((writer) => writer.put(KEY, Buffer.from('1')));
  clock.advance(999);
  await turn();
  assert.ok(store.backlogBytes > 0);
  assert.equal(await written(KEY), undefined);
  clock.advance(1);
  while (store.backlogBytes > 0) await turn();
  assert.equal(await written(KEY), '1');

  store.write((writer) => writer.put(KEY, Buffer.alloc(9000, 'a')));
  await turn();
  assert.ok(store.backlogBytes > 0);
  store.write((writer) => writer.put(KEY, Buffer.alloc(9000, 'b')));
  while (store.backlogBytes > 0) await turn();
  assert.equal(await written(KEY), 'b'.repeat(9000));
});

test('beside a long reader, rows are collected for longer, because each flush enlarges the file', async (t) => {
  const { clock, store } = openFlushing(t);
  const setTimer = t.mock.method(clock, 'setTimer');
  const nextDelayMs = async (): Promise<number | undefined> => {
    store.write((writer) => writer.put(KEY, Buffer.from('value')));
    await settled((done) => store.whenDurable(done));
    return setTimer.mock.calls.at(-1)?.arguments[0];
  };
  const reader = store.snapshot();
  assert.deepEqual([await nextDelayMs(), await nextDelayMs()], [1000, 20_000]);
  reader.close();
  assert.equal(await nextDelayMs(), 1000);
});

test('a request for durability does not wait for that time, and writes the last value of each key', async (t) => {
  const { store, written } = openFlushing(t);
  for (let i = 0; i < 5; i++) {
    store.write((writer) => {
      writer.put(KEY, Buffer.from(`${i}`));
      writer.put(Buffer.from(`gone ${i}`), KEY);
      if (i > 0) writer.delete(Buffer.from(`gone ${i - 1}`));
    });
  }
  await settled((done) => store.whenDurable(done));
  assert.equal(store.backlogBytes, 0);
  assert.equal(await written(KEY), '4');
  assert.equal(await written(Buffer.from('gone 3')), undefined);
  assert.equal(await written(Buffer.from('gone 4')), 'key');
});

function turn(): Promise<void> {
  return new Promise(setImmediate);
}

function settled(begin: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === null ? resolve() : reject(error))));
}
