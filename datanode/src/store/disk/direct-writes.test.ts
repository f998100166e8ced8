import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { DirectWrites } from './direct-writes.js';
import type { BlockFile } from './files.js';

/** Returns a function that writes once, with this result of a direct write. It tells in which ways the data went. */
function writing(clock: VirtualClock): (waitedMs: number) => string {
  const steps = new Int32Array(1);
  let result = 0;
  let ways: string[] = [];
  const direct = new DirectWrites(clock, steps, () => {
    ways.push(steps[0]! % 2 === 1 ? 'direct' : 'unwatched');
    return result;
  });
  const queued: Pick<BlockFile, 'write'> = {
    write(_pieces, _position, done) {
      ways.push('queued');
      done(null);
    },
  };
  const file = direct.of(queued as BlockFile);
  return (waitedMs) => {
    result = waitedMs;
    ways = [];
    file.write([], 0, () => ways.push('done'), { descriptor: 0, pieces: [], position: 0 });
    assert.equal(steps[0]! % 2, 0);
    return ways.join(' ');
  };
}

test('a direct write that fails is repeated in the queue, which describes the error', () => {
  const write = writing(new VirtualClock());
  assert.deepEqual([write(-5), write(0)], ['direct queued done', 'direct done']);
});

test('while the disk makes writes wait, they go through its queue', () => {
  const clock = new VirtualClock();
  const write = writing(clock);
  for (let second = 0; second < 5; second++) {
    assert.equal(write(30), 'direct done');
    clock.advance(1001);
  }
  assert.deepEqual([write(30), write(30), write(0)], ['direct done', 'direct done', 'queued done']);
  clock.advance(10_000);
  assert.equal(write(0), 'direct done');
});
