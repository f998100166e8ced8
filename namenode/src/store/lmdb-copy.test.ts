import assert from 'node:assert/strict';
import fs, { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { checkLmdbFile, LMDB_FILE, openLmdbStore } from './index.js';

/** A store with one large row, whose earlier value is in free pages. */
async function storeWithFreePages(t: TestContext) {
  const top = mkdtempSync(join(tmpdir(), 'rfs-copy-'));
  const store = openLmdbStore(join(top, 'store'));
  t.after(async () => {
    await promisify(store.close.bind(store))();
    rmSync(top, { recursive: true });
  });
  const put = (text: string): Promise<void> => {
    store.write((writer) => writer.put(Buffer.of(1), Buffer.alloc(100_000, text)));
    return promisify(store.whenDurable.bind(store))();
  };
  await put('earlier');
  await put('present');
  /** Resolves with the bytes of a copy and their damage. `beforeRead` may reject with the error of a read. */
  const copy = async (beforeRead: (position: number, length: number) => Promise<void>) => {
    const { read } = fs;
    const mock = t.mock.method(fs, 'read', (...args: [number, Buffer, number, number, number, () => void]) => {
      beforeRead(args[4], args[3]).then(() => read(...args), args[5]);
    });
    syncBuiltinESMExports();
    await promisify(store.hotCopy.bind(store))(join(top, 'copy')).finally(() => {
      mock.mock.restore();
      syncBuiltinESMExports();
    });
    const bytes = readFileSync(join(top, 'copy', LMDB_FILE));
    const steps = checkLmdbFile({ size: () => bytes.length, readSync: (into, at) => bytes.copy(into, 0, at) }, 1e9);
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return { bytes, damage: step.value };
  };
  return { put, copy, path: join(store.directory, LMDB_FILE) };
}

for (const [text, isUsed] of [
  ['earlier', false],
  ['present', true],
] as const) {
  test(`a copy is ${isUsed ? 'rejected' : 'intact'} if a ${isUsed ? 'used' : 'free'} page is unreadable`, async (t) => {
    const { copy, path } = await storeWithFreePages(t);
    const sector = readFileSync(path).lastIndexOf(text) - 50_000;
    const { bytes, damage } = await copy(async (position, length) => {
      if (position <= sector && sector < position + length) throw Object.assign(new Error('sector'), { code: 'EIO' });
    });
    assert.deepEqual([bytes[sector], damage !== undefined], [0, isUsed]);
  });
}

test('a copy has the rows from its start, although later transactions replace them', async (t) => {
  const { put, copy } = await storeWithFreePages(t);
  const { bytes, damage } = await copy(async () => {
    for (let i = 0; i < 5; i++) await put('later');
  });
  assert.deepEqual([damage, bytes.includes('present')], [undefined, true]);
});
