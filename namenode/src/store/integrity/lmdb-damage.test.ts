import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { RowMissScope, type Store, StoreCorruption } from '@rfs/base/store';
import { seededRandom } from '@rfs/base/system';
import { LMDB_FILE, openLmdbStore } from '../lmdb.js';
import { computeStoreDigest } from './digest.js';
import { checkLmdbFile } from './lmdb-file-check.js';

const ROWS = 300;
const keyOf = (number: number): Buffer => Buffer.from(`key-${String(number).padStart(4, '0')}`);
const close = (store: Store) => promisify(store.close.bind(store))();

function check(bytes: Buffer): StoreCorruption | undefined {
  const readSync = (into: Uint8Array, position: number) => bytes.subarray(position).copy(into);
  for (const steps = checkLmdbFile({ size: () => bytes.length, readSync }, bytes.length); ;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** A store with the even keys, some large rows and free pages. `open` opens a copy with other bytes. */
async function written(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-damage-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const random = seededRandom(1);
  const store = openLmdbStore(directory);
  const file = join(directory, LMDB_FILE);
  for (let round = 0; round < 8; round++) {
    assert.equal(check(readFileSync(file)), undefined, `before transaction ${round}`);
    store.write((writer) => {
      for (let i = 0; i < ROWS; i++) {
        if (round < 7 && random.below(2) === 0) writer.delete(keyOf(2 * i));
        else writer.put(keyOf(2 * i), random.bytes(i % 100 === 0 ? 5000 : random.below(60)));
      }
    });
    await promisify(store.whenDurable.bind(store))();
  }
  const { digest } = store;
  await close(store);
  const open = (bytes: Buffer) => {
    writeFileSync(file, bytes);
    return openLmdbStore(directory);
  };
  return { intact: readFileSync(file), digest, open, random };
}

test('a damaged key, in a leaf or in a branch, never makes a row seem absent', async (t) => {
  const { intact, open, random } = await written(t);
  const found = new Set<string>();
  const keys = [...intact.toString('latin1').matchAll(/key-\d{4}/g)].map(({ index }) => index);
  const isInBranch = (at: number): boolean => intact[at - (at % intact.readUInt32LE(48)) + 18] === 1;
  for (const at of keys.filter((each) => isInBranch(each) || random.below(40) === 0)) {
    const bytes = Buffer.from(intact);
    bytes[at + 5 + random.below(2)]! ^= 1 << random.below(4);
    if (check(bytes) === undefined) continue;
    const store = open(bytes);
    const expect = (expected: unknown, read: () => unknown): void => {
      const result = new RowMissScope().orMiss(read);
      if (result instanceof StoreCorruption) found.add(result.finding.replace(/^the row \w+ /, ''));
      else assert.equal(result, expected);
    };
    for (let i = 0; i < 2 * ROWS - 4; i++) {
      expect(i % 2 === 0, () => store.get(keyOf(i)) !== undefined);
      expect(2, () => {
        let count = 0;
        store.range(keyOf(i), keyOf(i + 4), () => ++count > 0, i % 4 < 2);
        return count;
      });
    }
    assert.throws(() => {
      while (!store.scrub(50));
    }, StoreCorruption);
    await close(store);
  }
  assert.deepEqual([...found].sort(), ['cannot be found by its key', 'has a wrong checksum']);
});

test('a flipped bit in the structure of a page is found, or changes no row', async (t) => {
  const { intact, digest, open, random } = await written(t);
  const pageBytes = intact.readUInt32LE(48);
  let found = 0;
  for (let i = 0; i < 400; i++) {
    const bytes = Buffer.from(intact);
    bytes[(2 + random.below(bytes.length / pageBytes - 2)) * pageBytes + random.below(32)]! ^= 1 << random.below(8);
    if (check(bytes) !== undefined) found++;
    else {
      const store = open(bytes);
      assert.equal(computeStoreDigest(store), digest);
      await close(store);
    }
  }
  assert.ok(found > 40, `${found} were found`);
  for (const length of [0, 100, 3 * pageBytes]) assert.ok(check(intact.subarray(0, length)) instanceof StoreCorruption);
});

test('the sizes of a store can be read after a pointer to a missing page', async (t) => {
  const { intact: bytes, open } = await written(t);
  const pageBytes = bytes.readUInt32LE(48);
  // The first node of a branch begins with the number of its child.
  for (let page = 2 * pageBytes; page < bytes.length; page += pageBytes)
    if (bytes.readUInt16LE(page + 18) === 1) bytes.writeUInt32LE(1 << 30, page + 24 + bytes.readUInt16LE(page + 24));
  const store = open(bytes);
  assert.throws(() => store.get(keyOf(0)), StoreCorruption);
  assert.equal(store.space.pageBytes, pageBytes);
  await close(store);
});
