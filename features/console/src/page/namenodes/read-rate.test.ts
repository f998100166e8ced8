import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRate } from './read-rate.js';

test('the read rate is unknown at first, after a restart, and while the namenode is down', () => {
  const before = { atMs: 1000, startedMs: 1, readsServed: 50 };
  const now = { atMs: 6000, startedMs: 1, readsServed: 150 };
  assert.equal(readRate(before, now), 20);
  assert.equal(readRate(undefined, now), null);
  assert.equal(readRate(before, { ...now, startedMs: 2000 }), null);
  assert.equal(readRate(before, { ...now, readsServed: null }), null);
});
