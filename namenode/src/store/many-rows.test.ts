import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Store } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import { openLmdbStore } from './index.js';

/** More rows, and more bytes of values, than fit into the memory that a store has at first. */
const ROWS = 60_000;
/** The rows of a visit. Only about a thousand of those in memory are sorted at a time. */
const VISITED = 9999;

function keyOf(row: number): Buffer {
  const key = Buffer.alloc(9);
  key[0] = 17;
  key.writeUInt32BE(row, 5);
  return key;
}

/** A value of 30 to 59 bytes for each row and round. */
function contentOf(row: number, round: number): Buffer {
  return Buffer.alloc(30 + (row % 30), row + round);
}

/**
 * Checks the rows: those below `upTo` have their value of `round`, the others their value of the first round, and every
 * seventh row is missing.
 */
function check(store: Store, upTo: number, round: number): void {
  for (let row = 0; row < ROWS; row++) {
    const found = store.get(keyOf(row));
    if (row % 7 === 0) assert.equal(found, undefined);
    else if (found === undefined || !contentOf(row, row < upTo ? round : 0).equals(found)) assert.fail(`row ${row}`);
  }
}

test('rows keep their values while their memory grows, while they are written to disk, and afterwards', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-many-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const flushOptions = { clock: new VirtualClock(), flushIntervalMs: 1000, flushBytes: 1 << 28 };
  const store = openLmdbStore(directory, flushOptions);
  store.write((writer) => {
    for (let row = 0; row < ROWS; row++) writer.put(keyOf(row), contentOf(row, 0));
    for (let row = 0; row < ROWS; row += 7) writer.delete(keyOf(row));
  });
  check(store, 0, 0);
  assert.throws(() =>
    store.write((writer) => {
      for (let row = 0; row < ROWS; row++) writer.put(keyOf(row), contentOf(row, 1));
      for (let row = ROWS; row < ROWS + 1000; row++) writer.put(keyOf(row), keyOf(row));
      throw new Error('taken back');
    }),
  );
  check(store, 0, 0);
  assert.equal(store.get(keyOf(ROWS)), undefined);

  const onFlushed = settled((done) => store.whenDurable(done));
  store.write((writer) => {
    for (let row = 0; row < 1000; row++) if (row % 7 !== 0) writer.put(keyOf(row), contentOf(row, 2));
  });
  check(store, 1000, 2);
  await onFlushed;
  check(store, 1000, 2);
  await settled((done) => store.close(done));
  const again = openLmdbStore(directory);
  check(again, 1000, 2);
  await settled((done) => again.close(done));
});

test('a range scan finds all rows in order, however many of them are still in memory', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-many-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const flushOptions = { clock: new VirtualClock(), flushIntervalMs: 1000, flushBytes: 1 << 28 };
  const store = openLmdbStore(directory, flushOptions);
  const wanted = new Map<number, Buffer>();
  const change = (round: number, step: number): void =>
    store.write((writer) => {
      // From the last row to the first one, so that the rows do not come in order.
      for (let row = VISITED; row >= 0; row -= step) {
        if (row % 5 === round) {
          writer.delete(keyOf(row));
          wanted.delete(row);
        } else {
          writer.put(keyOf(row), contentOf(row, round));
          wanted.set(row, contentOf(row, round));
        }
      }
    });
  const compare = (from: number, to: number, reverse: boolean): void => {
    const rows = [...wanted.keys()].filter((row) => row >= from && row < to).sort((a, b) => a - b);
    if (reverse) rows.reverse();
    let at = 0;
    store.range(
      keyOf(from),
      keyOf(to),
      (key, value) => {
        const row = rows[at++]!;
        if (!keyOf(row).equals(key) || !wanted.get(row)!.equals(value)) assert.fail(`not row ${row} at ${at}`);
        return true;
      },
      reverse,
    );
    assert.equal(at, rows.length);
  };
  change(0, 3);
  await settled((done) => store.whenDurable(done));
  change(1, 1);
  // This is on its way to the disk, while more is collected.
  const onFlushed = settled((done) => store.whenDurable(done));
  change(2, 2);
  for (const [from, to] of [
    [0, VISITED + 1],
    [3, 4],
    [VISITED - 2500, VISITED],
  ] as const) {
    compare(from, to, false);
    compare(from, to, true);
  }
  await onFlushed;
  compare(0, VISITED + 1, false);
  await settled((done) => store.close(done));
});

function settled(begin: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === null ? resolve() : reject(error))));
}
