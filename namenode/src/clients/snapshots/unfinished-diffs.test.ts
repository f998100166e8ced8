import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { type UnfinishedDiff, UnfinishedDiffs } from './unfinished-diffs.js';

/** A diff that takes about `count` times 256 bytes. */
function diffOf(count: number): UnfinishedDiff {
  const changes = Array.from({ length: count }, (_, id) => ({
    id,
    path: [],
    isDirectory: false,
    created: [],
    deleted: [],
  }));
  return { changes, appliedIndex: 1, passedScans: '', nextCursor: '' };
}

test('unfinished diffs are dropped at the limit of memory, except the newest, and when they are abandoned', () => {
  const clock = new VirtualClock();
  const diffs = new UnfinishedDiffs(clock, 60_000);
  const keptKeys = (): string => [...'abcd'].filter((key) => diffs.get(key) !== undefined).join('');
  for (const key of 'abac') diffs.set(key, diffOf(100));
  assert.equal(keptKeys(), 'ac');
  diffs.set('d', diffOf(1000));
  assert.equal(keptKeys(), 'd');
  for (const key of 'ab') {
    diffs.set(key, diffOf(100));
    clock.advance(30_000);
  }
  diffs.expire();
  assert.equal(keptKeys(), 'b');
});
