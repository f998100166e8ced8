import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, systemRandom } from './random.js';

test('a seed always gives the same stream, and different seeds give different streams', () => {
  const draw = (seed: number | string) =>
    Array.from(
      { length: 50 },
      (
        (random) => () =>
          random.uint32()
      )(seededRandom(seed)),
    );
  assert.deepEqual(draw(7), draw(7));
  assert.notDeepEqual(draw(7), draw(8));
  // These numbers must not change: a seed printed by a failed run must repeat that run in later versions too.
  assert.deepEqual(draw('pin').slice(0, 3), [685103113, 1621726537, 1371480101]);
});

test('a fork depends on its name, but not on how many numbers its parent drew', () => {
  const early = seededRandom(1);
  const late = seededRandom(1);
  for (let i = 0; i < 1000; i++) late.uint32();
  assert.equal(early.fork('raft').uint32(), late.fork('raft').uint32());
  assert.notEqual(early.fork('raft').uint32(), early.fork('disk').uint32());
  assert.notEqual(early.fork('a').fork('b').uint32(), early.fork('ab').uint32());
});

test('below stays within its bound and returns each value about equally often', () => {
  const random = seededRandom(3);
  const counts = new Array<number>(10).fill(0);
  for (let i = 0; i < 100_000; i++) {
    const value = random.below(10);
    counts[value]!++;
  }
  for (const count of counts) assert.ok(count > 9_500 && count < 10_500, `${count}`);
  for (const bound of [1, 2, 2 ** 32, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER]) {
    for (let i = 0; i < 100; i++) {
      const value = random.below(bound);
      assert.ok(Number.isInteger(value) && value >= 0 && value < bound);
    }
  }
  assert.throws(() => random.below(0), RangeError);
});

test('bytes returns the requested number of bytes, and every value occurs', () => {
  const random = systemRandom();
  for (const length of [0, 1, 3, 4, 5, 17]) assert.equal(random.bytes(length).length, length);
  assert.equal(new Set(random.bytes(20_000)).size, 256);
  assert.notDeepEqual(systemRandom().bytes(16), systemRandom().bytes(16));
});

test('system-seeded random streams are independent of each other', () => {
  const random = systemRandom();
  assert.notDeepEqual(random.fork('client').bytes(16), random.fork('client').bytes(16));
});
