import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '../system/index.js';
import { retryDelayMs } from './retries.js';

const NOW_MS = Date.parse('2026-01-01T00:00:00Z');
const random = seededRandom(1);

const delayAfter = (status: number, retryAfter?: string) =>
  retryDelayMs({ status, retryAfter, body: new Uint8Array() }, 1, NOW_MS, random);

test('only the four statuses that OTLP names are retried', () => {
  const statuses = Array.from({ length: 400 }, (_, at) => 200 + at);
  assert.deepEqual(
    statuses.filter((status) => delayAfter(status) !== undefined),
    [429, 502, 503, 504],
  );
});

test('the delays double, with jitter, until the fifth attempt', () => {
  const delays = (attempts: number) =>
    Array.from({ length: 20 }, () => retryDelayMs(new Error('refused'), attempts, NOW_MS, random));
  for (const [at, leastMs] of [1000, 2000, 4000, 8000].entries()) {
    assert.ok(delays(at + 1).every((ms = 0) => ms >= leastMs && ms < leastMs * 1.5));
    assert.ok(new Set(delays(at + 1)).size > 1);
  }
  assert.deepEqual(new Set(delays(5)), new Set([undefined]));
});

test('Retry-After is obeyed up to a minute', () => {
  const texts = ['30', 'Thu, 01 Jan 2026 00:00:20 GMT', '86400', '0', 'soon'];
  assert.deepEqual(
    texts.map((text) => Math.floor(delayAfter(429, text)! / 1000)),
    [30, 20, 60, 1, 1],
  );
});
