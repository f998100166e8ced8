import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { VirtualClock } from '../system/index.js';
import { DnsCache, RESOLVE_TIMEOUT_MS, resolveUncached } from './resolver.js';

const EXPIRED_MS = 60_000;

/** A cache whose queries the test answers. */
function setUp() {
  const clock = new VirtualClock();
  const queries: { respond(addresses: string[]): void; fail(error: Error): void }[] = [];
  const cache = new DnsCache(() => new Promise((respond, fail) => queries.push({ respond, fail })), clock);
  const respond = async (...addresses: string[]): Promise<void> => {
    queries.at(-1)!.respond(addresses);
    await settle();
  };
  const resolveTo = async (...addresses: string[]) =>
    (await Promise.all([cache.resolve('a'), respond(...addresses)]))[0];
  return { clock, queries, cache, respond, resolveTo };
}

test('callers share one DNS query, and its response is used until it expires', async () => {
  const { clock, queries, cache, resolveTo } = setUp();
  const first = cache.resolve('a');
  await resolveTo('10.0.0.1');
  assert.deepEqual([await first, await cache.resolve('a'), queries.length], [['10.0.0.1'], ['10.0.0.1'], 1]);
  clock.advance(EXPIRED_MS);
  assert.deepEqual(await resolveTo('10.0.0.2'), ['10.0.0.2']);
});

test('the last successful result is used when a query fails or is slow, and a late response replaces it', async () => {
  const { clock, queries, cache, respond, resolveTo } = setUp();
  await resolveTo('10.0.0.1');
  clock.advance(EXPIRED_MS);
  const failed = cache.resolve('a');
  queries.at(-1)!.fail(new Error('EAI_AGAIN'));
  assert.deepEqual(await failed, ['10.0.0.1']);
  const slow = cache.resolve('a');
  clock.advance(500);
  assert.deepEqual([await slow, await cache.resolve('a')], [['10.0.0.1'], ['10.0.0.1']]);
  await respond('10.0.0.2');
  assert.deepEqual(await cache.resolve('a'), ['10.0.0.2']);
});

test('a first query that times out names the host, and its late response is kept', async () => {
  const { clock, cache, respond } = setUp();
  const first = cache.resolve('a');
  clock.advance(RESOLVE_TIMEOUT_MS);
  await assert.rejects(first, { code: 'ETIMEOUT', message: /could not resolve a / });
  await respond('10.0.0.1');
  assert.deepEqual(await cache.resolve('a'), ['10.0.0.1']);
});

test('an address that has worked stays first after a refresh', async () => {
  const { clock, cache, resolveTo } = setUp();
  await resolveTo('10.0.0.1', '2001:db8::1');
  cache.prefer('a', '2001:db8::1');
  clock.advance(EXPIRED_MS);
  assert.deepEqual(await resolveTo('10.0.0.1', '2001:db8::1'), ['2001:db8::1', '10.0.0.1']);
});

test('the system resolves IPv4 first, and an IP address to itself', async () => {
  assert.equal((await resolveUncached('localhost'))[0], '127.0.0.1');
  assert.deepEqual(await resolveUncached('2001:db8::1'), ['2001:db8::1']);
});
