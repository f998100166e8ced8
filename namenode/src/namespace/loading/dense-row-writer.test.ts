import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { LMDB_FILE, openLmdbStore } from '../../store/index.js';
import { DenseRowWriter } from './dense-row-writer.js';

test('a sorted bulk load of two tables stores all rows, with a fill factor above 80%', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-dense-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [count, value] = [20_000, new Uint8Array(35)];
  const keyOf = (table: number, id: number) => Uint8Array.of(table, 0, 0, id >> 8, id & 0xff);
  const store = openLmdbStore(directory);
  store.write((writer) => {
    const rows = new DenseRowWriter();
    for (let id = 0; id < count; id++) for (const table of [1, 2]) rows.put(writer, keyOf(table, id), value);
    rows.flush(writer);
  });
  await new Promise((resolve) => store.whenDurable(resolve));
  let found = 0;
  store.range(keyOf(1, 0), keyOf(3, 0), () => ++found > 0);
  await new Promise((resolve) => store.close(resolve));
  assert.equal(found, 2 * count);
  // LMDB adds ten bytes to each row, and its checksum has six.
  const fill = (found * (5 + value.length + 16)) / statSync(join(directory, LMDB_FILE)).size;
  assert.ok(fill > 0.8, String(fill));
});
