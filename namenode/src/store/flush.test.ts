import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { openLmdbStore, type ReplaceableLmdbStore } from './index.js';

const KEY = Buffer.from('key');

interface Flushing {
  readonly clock: VirtualClock;
  readonly store: ReplaceableLmdbStore;
  /** The value that the files contain now, without rows that are still collected in memory. */
  readonly written: (key: Uint8Array) => Promise<string | undefined>;
}

/** A store that collects rows for one second or up to 10,000 bytes. */
function openFlushing(t: TestContext, flushBytes = 10_000): Flushing {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-flush-'));
  const clock = new VirtualClock();
  const store = openLmdbStore(directory, { clock, flushIntervalMs: 1000, flushBytes });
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

test('buffered rows are flushed after the flush interval, or when enough have accumulated', async (t) => {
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

test('overwritten values do not fill the buffer, and a snapshot keeps the values that it has seen', (t) => {
  const { store } = openFlushing(t, 8 << 20);
  const put = (key: Uint8Array, fill: number) => store.write((writer) => writer.put(key, Buffer.alloc(4000, fill)));
  put(Buffer.from('constant'), 1);
  put(KEY, 2);
  const snapshot = store.snapshot();
  for (let i = 0; i < 1500; i++) put(KEY, 3);
  assert.ok(store.backlogBytes < 2 << 20, `${store.backlogBytes} bytes`);
  assert.deepEqual([store.get(Buffer.from('constant'))?.[0], snapshot.get(KEY)?.[0], store.get(KEY)?.[0]], [1, 2, 3]);
  snapshot.close();
});

test('a request for durability does not wait for the flush interval, and writes the last value of each key', async (t) => {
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
  return new Promise((resolve) => setImmediate(resolve));
}

function settled(begin: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === null ? resolve() : reject(error))));
}

test('rows that a range read has to sort in great numbers are flushed early', (t) => {
  const { store, clock } = openFlushing(t, 8 << 20);
  store.write((writer) => {
    for (let i = 0; i < 2000; i++) writer.delete(Buffer.from(`purged ${i}`));
  });
  clock.advance(300);
  assert.equal(store.engine.buffer.activeRows, 2000);
  store.range(Buffer.from('p'), Buffer.from('q'), () => true);
  clock.advance(300);
  assert.equal(store.engine.buffer.activeRows, 0);
});

test('a key that was found absent is found after it was written and flushed', async (t) => {
  const { store } = openFlushing(t);
  store.write((writer) => {
    assert.equal(writer.get(KEY), undefined);
    writer.put(KEY, KEY);
  });
  await settled((done) => store.whenDurable(done));
  assert.ok(store.get(KEY));
});
