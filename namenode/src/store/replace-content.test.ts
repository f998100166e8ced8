import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Store } from '@rfs/base/store';
import { openLmdbStore } from './index.js';

const bytes = (text: string): Uint8Array => Buffer.from(text);

function textAt(store: Store, key: string): string | undefined {
  const value = store.get(bytes(key));
  return value === undefined ? undefined : Buffer.from(value).toString();
}

function settled(begin: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === null ? resolve() : reject(error))));
}

test('a store in use continues with the content of another store’s copy', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'rfs-exchange-'));
  t.after(() => rmSync(top, { recursive: true, force: true }));
  const source = openLmdbStore(join(top, 'source'));
  source.write((writer) => writer.put(bytes('a'), bytes('theirs')));
  await settled((done) => source.hotCopy(join(top, 'copy'), done));
  await settled((done) => source.close(done));

  const store = openLmdbStore(join(top, 'own'));
  store.write((writer) => writer.put(bytes('a'), bytes('ours')));
  await settled((done) => store.whenDurable(done));
  // Rows that are still being written to the old files must not appear in the new ones.
  for (let i = 0; i < 1000; i++) store.write((writer) => writer.put(bytes(`late ${i}`), bytes('ours')));
  const snapshot = store.snapshot();
  const exchanged = settled((done) => store.exchange(openLmdbStore(join(top, 'copy')), done));
  assert.equal(textAt(store, 'a'), 'theirs');
  assert.equal(textAt(store, 'late 7'), undefined);
  assert.equal(store.backlogBytes, 0);
  assert.throws(() => snapshot.get(bytes('a')), /the snapshot is closed/);
  store.write((writer) => writer.put(bytes('late 7'), bytes('after')));
  await exchanged;
  rmSync(join(top, 'own'), { recursive: true });
  await settled((done) => store.whenDurable(done));
  await settled((done) => store.close(done));

  const again = openLmdbStore(join(top, 'copy'));
  assert.equal(textAt(again, 'a'), 'theirs');
  assert.equal(textAt(again, 'late 7'), 'after');
  assert.equal(textAt(again, 'late 8'), undefined);
  await settled((done) => again.close(done));
});

test('a store that is being copied is closed after the copy', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'rfs-exchange-'));
  t.after(() => rmSync(top, { recursive: true, force: true }));
  const store = openLmdbStore(join(top, 'own'));
  store.write((writer) => {
    for (let i = 0; i < 2000; i++) writer.put(bytes(`row ${i}`), bytes('x'.repeat(10_000)));
  });
  await settled((done) => store.whenDurable(done));
  const ended: string[] = [];
  await Promise.all([
    settled((done) => store.hotCopy(join(top, 'copy'), done)).then(() => ended.push('copy')),
    settled((done) => store.close(done)).then(() => ended.push('close')),
  ]);
  assert.deepEqual(ended, ['copy', 'close']);
  const copy = openLmdbStore(join(top, 'copy'));
  assert.equal(textAt(copy, 'row 1999')?.length, 10_000);
  await settled((done) => copy.close(done));
});

test('a key beyond the end of its table is found after a flush, and after an exchange', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'rfs-exchange-'));
  t.after(() => rmSync(top, { recursive: true, force: true }));
  const source = openLmdbStore(join(top, 'source'));
  source.write((writer) => writer.put(bytes('t9'), bytes('theirs')));
  await settled((done) => source.close(done));

  const store = openLmdbStore(join(top, 'own'));
  for (const key of ['t1', 't2', 't3']) {
    assert.equal(textAt(store, key), undefined);
    store.write((writer) => writer.put(bytes(key), bytes('ours')));
    await settled((done) => store.whenDurable(done));
    assert.deepEqual([store.backlogBytes, textAt(store, 't9'), textAt(store, key)], [0, undefined, 'ours']);
  }
  await settled((done) => store.exchange(openLmdbStore(join(top, 'source')), done));
  assert.equal(textAt(store, 't9'), 'theirs');
  await settled((done) => store.close(done));
});
