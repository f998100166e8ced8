import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '../exceptions/index.js';
import type { GroupLookup } from './group-lookup.js';
import { GroupMapping } from './groups.js';

test('static groups have priority, and the operating system is not asked for them', () => {
  const groups = new GroupMapping('bob=dev, ops;diana=;', () => assert.fail('asked'), new VirtualClock(), 1000);
  assert.deepEqual(groups.cached('bob'), ['dev', 'ops']);
  assert.deepEqual(groups.cached('diana'), []);
});

test('one look-up serves all callers that wait, and its result expires', () => {
  const clock = new VirtualClock();
  const pendingLookups: ((groups: readonly string[]) => void)[] = [];
  const groups = new GroupMapping('', (_user, done) => pendingLookups.push(done), clock, 1000);
  const responses: unknown[] = [];
  groups.resolve('eve', (found) => responses.push(found));
  groups.resolve('eve', (found) => responses.push(found));
  assert.equal(pendingLookups.length, 1);
  pendingLookups[0]?.(['staff']);
  assert.deepEqual(responses, [['staff'], ['staff']]);
  assert.deepEqual(groups.cached('eve'), ['staff']);
  clock.advance(1001);
  assert.equal(groups.cached('eve'), undefined);
});

test('while look-ups fail, old groups are used for a limited time, and unknown groups are a failure', () => {
  const clock = new VirtualClock();
  const down = failure('IOException', 'LDAP is down');
  let next: readonly string[] | Failure = ['staff'];
  const groups = new GroupMapping('', (_user, done) => done(next), clock, 1000);
  const responses: unknown[] = [];
  const request = (user: string) => groups.resolve(user, (found) => responses.push(found));
  request('eve');
  next = down;
  clock.advance(9999);
  request('eve');
  request('bob');
  clock.advance(1);
  request('eve');
  next = ['ops'];
  request('bob');
  assert.deepEqual(responses, [['staff'], ['staff'], down, down, ['ops']]);
});

/** Lookups that end when the test says so. */
function slowMapping() {
  const begun: string[] = [];
  const running: (() => void)[] = [];
  const lookup: GroupLookup = (user, done) => {
    begun.push(user);
    running.push(() => done([]));
  };
  return { groups: new GroupMapping('', lookup, new VirtualClock(), 1000), begun, running };
}

test('for many new users, only a few look-ups run at a time, and all get their response', () => {
  const { groups, running } = slowMapping();
  let responses = 0;
  for (let i = 0; i < 40; i++) groups.resolve(`user${i}`, () => responses++);
  assert.equal(running.length, 8);
  while (running.length > 0) running.shift()?.();
  assert.equal(responses, 40);
});

test("one caller's look-ups are limited, delay nobody else, and end when the caller has left", () => {
  const { groups, begun, running } = slowMapping();
  let isGone = false;
  const eve = { user: 'eve', isGone: () => isGone };
  const refusals: string[] = [];
  const ask = (name: string) => groups.resolve(name, (found) => isFailure(found) && refusals.push(found.code), eve);
  for (let i = 0; i < 5000; i++) ask(i === 100 ? 'ann' : `nobody${i}`);
  assert.deepEqual(new Set(refusals), new Set(['RetriableException']));
  groups.resolve('ann', () => undefined);
  assert.equal(begun.at(-1), 'ann');
  isGone = true;
  while (running.length > 0) running.shift()?.();
  assert.deepEqual([begun.length, refusals.length], [7, 4994]);
});
