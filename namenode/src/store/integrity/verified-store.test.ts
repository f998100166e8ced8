import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreCorruption, type StoreWriter } from '@rfs/base/store';
import { seededRandom } from '@rfs/base/system';
import { MemoryStore } from '../memory-store.js';
import { computeStoreDigest, DIGEST_RANGE_END_KEY, DIGEST_RANGE_START_KEY, STORE_DIGEST_KEY } from './digest.js';
import { appendRowChecksum, isRowChecksumValid, rowChecksum } from './row-checksum.js';
import { VerifiedStore } from './verified-store.js';

const keyOf = (number: number): Buffer => Buffer.of(1, number);

function filled(): VerifiedStore<MemoryStore> {
  const store = new VerifiedStore(new MemoryStore());
  store.write((writer) => {
    for (let i = 0; i < 100; i++) writer.put(keyOf(i), Buffer.from(`value ${i}`));
  });
  return store;
}

test('the row checksum has a stable format, and changes with each bit of the key and the value', () => {
  const [key, value] = [Buffer.from('a key'), Buffer.from('and a value')];
  const stored = appendRowChecksum(key, value);
  assert.equal(stored.subarray(value.length).toString('hex'), '573e3c094d1d');
  for (const bytes of [key, stored]) {
    for (let bit = 0; bit < 8 * bytes.length; bit++) {
      bytes[bit >> 3]! ^= 1 << (bit & 7);
      assert.equal(isRowChecksumValid(key, stored), false);
      bytes[bit >> 3]! ^= 1 << (bit & 7);
    }
  }
  assert.notEqual(rowChecksum(Buffer.of(1, 0), Buffer.of()), rowChecksum(Buffer.of(1), Buffer.of(0)));
});

test('a change in one word of a row is not cancelled by a change in the next word', () => {
  const rowCount = 400_000;
  const bytes = seededRandom(1).bytes(rowCount + 48);
  for (let at = 0; at < rowCount; at++) {
    const key = bytes.subarray(at, at + 16);
    const stored = appendRowChecksum(key, bytes.subarray(at + 16, at + 48));
    stored[3]! ^= 128;
    stored[6]! ^= 1;
    stored[7]! ^= 128;
    assert.ok(!isRowChecksumValid(key, stored));
  }
});

test('a bug in the engine is a fault of the node, but a bug in a visitor is not', () => {
  const store = filled();
  const fail = (): never => {
    throw new TypeError('a bug');
  };
  assert.throws(() => store.range(keyOf(0), keyOf(9), fail), TypeError);
  const local = { name: 'Error', message: /store engine of this node/ };
  store.engine.put = fail;
  assert.throws(() => store.write((writer) => writer.put(keyOf(0), keyOf(0))), local);
  Object.assign(store.engine, { get: fail, range: fail });
  assert.throws(() => store.get(keyOf(0)), local);
  assert.throws(() => store.range(keyOf(0), keyOf(9), () => true), local);
  assert.equal(store.get(Buffer.alloc(5000, 1)), undefined);
});

test('writes, deletions and failed transactions during a scrub cause no false alarm', () => {
  const store = filled();
  const random = seededRandom(1);
  const change = (writer: StoreWriter): void => {
    writer.put(keyOf(random.below(200)), random.bytes(random.below(20)));
    writer.delete(keyOf(random.below(200)));
  };
  for (let scrubs = 0; scrubs < 10; scrubs += Number(store.scrub(7))) {
    store.write(change);
    assert.throws(() => store.write((writer) => assert.fail(`${change(writer)}`)));
  }
  assert.deepEqual([store.damage, store.digest], [undefined, computeStoreDigest(store)]);
});

test('a scrub finds a missing row, an outdated row and a missing digest', () => {
  const faults: ((writer: StoreWriter) => void)[] = [
    (writer) => writer.delete(keyOf(5)),
    (writer) => writer.put(keyOf(5), appendRowChecksum(keyOf(5), Buffer.from('older'))),
    (writer) => writer.delete(STORE_DIGEST_KEY),
  ];
  for (const fault of faults) {
    const store = filled();
    store.engine.write(fault);
    assert.throws(() => store.scrub(1000), /rows are missing or outdated/);
    assert.ok(store.damage);
  }
});

test('a damaged row fails the reads that need it, and no others', () => {
  const store = filled();
  store.engine.write((writer) => writer.put(keyOf(5), Buffer.from('x')));
  for (const reader of [store, store.snapshot()]) {
    assert.throws(() => reader.get(keyOf(5)), /the row 0105 has a wrong checksum.*rfs restore/);
    assert.throws(() => computeStoreDigest(reader), StoreCorruption);
    assert.equal(`${reader.get(keyOf(6))}`, 'value 6');
    let count = 0;
    reader.range(DIGEST_RANGE_START_KEY, DIGEST_RANGE_END_KEY, () => ++count > 0, false, true);
    assert.equal(count, 99);
  }
});
