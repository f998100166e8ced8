import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Store } from '@rfs/base/store';
import fc from 'fast-check';
import { openLmdbStore, openLmdbView } from '../index.js';
import { StoredPages } from './stored-pages.js';

type Row = [key: Uint8Array, value: Uint8Array | null];

const key = fc.oneof(fc.uint8Array({ minLength: 1, maxLength: 3 }), fc.uint8Array({ minLength: 1, maxLength: 511 }));
/** Values of more than about 2000 bytes have pages of their own. */
const value = fc.oneof(
  fc.uint8Array({ maxLength: 90 }),
  fc.integer({ min: 0, max: 9000 }).map((length) => Buffer.alloc(length, length)),
);
const rows: fc.Arbitrary<Row[]> = fc.array(fc.tuple(key, fc.option(value, { freq: 10 })), {
  maxLength: 150,
  size: 'max',
});

function put(store: Store, changes: readonly Row[]): void {
  store.write((writer) => {
    for (const [changed, to] of changes) {
      if (to === null) writer.delete(changed);
      else writer.put(changed, to);
    }
  });
}

function durable(store: Store): Promise<void> {
  return new Promise((resolve, reject) => store.whenDurable((error) => (error === null ? resolve() : reject(error))));
}

/** Rows as text. */
function ranged(store: Store, from: Uint8Array, to: Uint8Array): string[] {
  const found: string[] = [];
  store.range(
    from,
    to,
    (at, of) => found.push(`${Buffer.from(at).toString('hex')} ${Buffer.from(of).toString('hex')}`) > 0,
  );
  return found;
}

function stored(pages: StoredPages, from: Uint8Array, to: Uint8Array, most = 1e9): string[] {
  const found: string[] = [];
  pages.visit(from, to, (row, at, of, end) => {
    found.push(`${row.toString('hex', at, of)} ${row.toString('hex', of, end)}`);
    return found.length < most;
  });
  return found;
}

/** A store that is closed and removed after the test. */
function openStore(t: TestContext): { store: Store; folder: string } {
  const folder = mkdtempSync(join(tmpdir(), 'rfs-stored-'));
  const store = openLmdbStore(folder);
  t.after(async () => {
    await new Promise((resolve) => store.close(resolve));
    rmSync(folder, { recursive: true, force: true });
  });
  return { store, folder };
}

test('the pages have the rows that are on disk, in order', async (t) => {
  const { store, folder } = openStore(t);
  await fc.assert(
    fc.asyncProperty(rows, key, key, fc.integer({ min: 1, max: 100 }), async (some, from, to, most) => {
      put(store, some);
      await durable(store);
      const wanted = ranged(store, from, to);
      const pages = new StoredPages(folder);
      assert.deepEqual(stored(pages, from, to), wanted);
      assert.deepEqual(stored(pages, from, to, most), wanted.slice(0, most));
      pages.close();
    }),
    { numRuns: 30 },
  );
});

test('the rows stay the same while a view is open, although transactions replace them', async (t) => {
  const { store, folder } = openStore(t);
  const [from, to] = [Buffer.of(0), Buffer.of(255)];
  const write = (round: number): Promise<void> => {
    const some = Array.from(
      { length: 5000 },
      (_, row): Row => [Buffer.from(`${row}`), Buffer.alloc(20 + round, round)],
    );
    put(store, some);
    return durable(store);
  };
  await write(0);
  const view = openLmdbView(folder);
  // The pages may be those of a later transaction than the view's.
  await write(1);
  const wanted = ranged(store, from, to);
  const pages = new StoredPages(folder);
  for (let round = 2; round < 8; round++) {
    await write(round);
    assert.deepEqual(stored(pages, from, to), wanted);
  }
  pages.close();
  view?.close();
});
