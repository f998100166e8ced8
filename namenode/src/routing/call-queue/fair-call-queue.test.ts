import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import type { ClientMethod, ReplySink } from '@rfs/protocol/service';
import { internalCallContext } from '../../clients/index.js';
import { type CallQueueSettings, FairCallQueue, MAX_WINDOW_MS } from './index.js';

const SETTINGS: CallQueueSettings = {
  weights: [8, 4, 2, 1],
  thresholds: [0.13, 0.25, 0.5],
  decayPeriodMs: 5000,
  decayFactor: 0.5,
  serviceUsers: [],
  changeCost: 1,
  backoffAtCalls: Number.POSITIVE_INFINITY,
  shownUsers: 10,
};

interface TestCall {
  readonly ms?: number;
  readonly count?: number;
  readonly method?: ClientMethod;
  readonly src?: string;
  readonly requestBytes?: number;
  /** The test answers it. */
  readonly isSlow?: boolean;
  readonly holdWhileUnread?: (resume: () => void) => boolean;
}

/** A queue in front of a service whose calls take the time that the test says. */
function namenode(settings: Partial<CallQueueSettings> = {}, journalWriteMs = 0) {
  const clock = new VirtualClock();
  let spentMs = 0;
  const working = {
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs() + spentMs,
    setTimer: (ms: number, action: () => void) => clock.setTimer(ms, action),
  };
  const deferred: (() => void)[] = [];
  const queue = new FairCallQueue(
    {
      clock: working,
      defer: (next) => deferred.push(next),
      logger: silentLogger,
      isSuperuser: (user) => user === 'root',
      maxWindowMs: MAX_WINDOW_MS,
      journalWriteMs: () => journalWriteMs,
    },
    { ...SETTINGS, ...settings },
  );
  const begun: string[] = [];
  const refused: string[] = [];
  const unanswered: ReplySink<unknown>[] = [];
  const work = (ms: number): void => {
    spentMs += ms;
  };
  const call = (user: string, what: TestCall = {}): void => {
    const { ms = 0.25, count = 1, method = 'getListing', src = '/', requestBytes = 0, holdWhileUnread } = what;
    const client = {
      reply: () => undefined,
      fail: ({ code }: { code: string }) => void refused.push(`${user} ${code}`),
      ...(holdWhileUnread && { holdWhileUnread }),
    };
    for (let i = 0; i < count; i++) {
      queue.admit(method, { src }, { ...internalCallContext(user), requestBytes }, client, (_m, _r, _c, sink) => {
        if (src === '/bug') throw new TypeError('a bug');
        begun.push(user);
        work(ms);
        if (what.isSlow) unanswered.push(sink);
        else sink.reply({});
      });
    }
  };
  const turns = (count: number): void => {
    for (let i = 0; i < count; i++) for (const action of deferred.splice(0)) action();
  };
  const callsOf = (user: string): number => begun.filter((each) => each === user).length;
  return { clock, queue, begun, refused, unanswered, call, turns, callsOf, work };
}

test("a light user's call runs next and waits at most one time slice, however many calls a heavy user has queued", () => {
  const { call, turns, begun, queue } = namenode();
  call('light');
  call('heavy', { count: 1000 });
  turns(10);
  for (let round = 0; round < 5; round++) {
    begun.length = 0;
    call('light');
    turns(1);
    assert.ok(begun.slice(0, 2).includes('light') && begun.length <= 4, begun.join());
  }
  turns(1000);
  assert.deepEqual([queue.length, queue.total('calls')], [0, 1006]);
  assert.ok(queue.total('waitedMs') > 100_000);
});

test('users with queued calls get equal processing time, not equal numbers of calls', () => {
  const { call, turns, callsOf } = namenode();
  call('costly', { ms: 1, count: 1000 });
  call('cheap', { ms: 1 / 64, count: 20_000 });
  turns(40);
  const ratio = callsOf('cheap') / callsOf('costly');
  assert.ok(ratio > 55 && ratio < 70, String(ratio));
});

test('the user with the highest recent cost gets the lowest weight, unless they are a service user or a superuser', () => {
  const shareOf = (heavy: string, serviceUsers: string[]): number => {
    const { call, turns, callsOf, clock, begun } = namenode({ serviceUsers });
    call(heavy, { ms: 1000 });
    clock.advance(5000);
    turns(1);
    call(heavy, { count: 5000 });
    call('new', { count: 5000 });
    turns(1);
    begun.length = 0;
    turns(180);
    return Math.round(Math.log2(callsOf(heavy) / callsOf('new')) + 100) - 100;
  };
  assert.deepEqual([shareOf('etl', []), shareOf('etl', ['etl']), shareOf('root', [])], [-3, 0, 3]);
});

test('a superuser goes before users who have arrived earlier, and the renewal of a lease does not wait', () => {
  const { call, turns, begun } = namenode();
  call('heavy', { ms: 10, count: 10 });
  begun.length = 0;
  for (const user of ['ann', 'bob', 'root']) call(user);
  call('heavy', { method: 'renewLease' });
  turns(1);
  assert.deepEqual(begun.slice(0, 4), ['heavy', 'root', 'ann', 'bob']);
});

test('changes of deep paths are proposed one at a time, so that they do not delay the changes of other users', () => {
  const { call, turns, callsOf, unanswered, clock } = namenode();
  call('light');
  call('deep', { method: 'mkdirs', src: '/d'.repeat(990), ms: 0, count: 60, isSlow: true });
  turns(5);
  call('light');
  assert.deepEqual([callsOf('deep'), callsOf('light')], [1, 2]);
  unanswered[0]?.reply({});
  turns(5);
  assert.equal(callsOf('deep'), 2);
  // A call that never gets its response does not stop its user.
  clock.advance(50);
  turns(5);
  assert.equal(callsOf('deep'), 3);
});

test('the time for applying a change is charged to its user, and limits their changes in flight', () => {
  const { call, turns, callsOf, unanswered, queue, work } = namenode({ changeCost: 10 });
  call('light');
  call('writer', { ms: 0, isSlow: true });
  queue.applying('writer', true);
  work(1);
  queue.applying('', true);
  unanswered[0]?.reply({});
  call('writer', { ms: 0, isSlow: true, count: 100 });
  turns(5);
  assert.equal(callsOf('writer'), 4);
  assert.equal(queue.accounts().find(({ user }) => user === 'writer')?.totalMs, 10);
});

test('a throttled user gets their rate until the throttle ends, and a superuser can end their own', () => {
  const { call, turns, callsOf, queue, clock } = namenode();
  queue.setThrottles(new Map(Object.entries({ etl: 10, root: 1 })));
  call('etl', { ms: 0, count: 100 });
  call('ann', { ms: 0, count: 100 });
  for (let ms = 0; ms < 2000; ms += 10) {
    clock.advance(10);
    turns(1);
  }
  assert.ok(callsOf('etl') >= 20 && callsOf('etl') <= 27, String(callsOf('etl')));
  call('root', { ms: 0, count: 10 });
  const before = callsOf('root');
  call('root', { ms: 0, method: 'setXAttr' });
  assert.deepEqual([callsOf('ann'), callsOf('root') - before], [100, 1]);
  queue.setThrottles(new Map());
  turns(1);
  assert.equal(queue.length, 0);
});

test('only the user with too many or too large waiting calls gets a retriable error', () => {
  const { call, refused, queue } = namenode({ backoffAtCalls: 100 });
  call('many', { ms: 10, count: 102 });
  call('large', { count: 17, requestBytes: 4 << 20 });
  call('root', { count: 200 });
  call('ann');
  assert.deepEqual(refused, ['many RetriableException', 'large RetriableException']);
  queue.close();
  assert.deepEqual([queue.length, refused.at(-1)], [0, 'ann StandbyException']);
});

test('the waiting HTTP requests of a throttled user count with the memory of their headers', () => {
  const { queue } = namenode();
  queue.setThrottles(new Map([['eve', 1]]));
  const refusals = new Set<string>();
  for (let i = 0; i < 2000; i++)
    queue.awaitAdmission(
      internalCallContext('eve'),
      () => false,
      (refusal) => refusal && refusals.add(refusal.code),
    );
  assert.deepEqual([...refusals], ['RetriableException']);
  assert.ok(queue.length > 1000 && queue.length <= 1024, `${queue.length} requests wait`);
});

test('a call whose client does not read responses yields to other calls, and a call that hits a bug fails alone', () => {
  const { call, turns, callsOf, refused } = namenode();
  const held: (() => void)[] = [];
  call('ann', { ms: 10 });
  call('ann', { holdWhileUnread: (resume) => held.push(resume) === 1 });
  call('ann', { src: '/bug' });
  call('ann');
  turns(5);
  assert.deepEqual([callsOf('ann'), refused.length], [2, 1]);
  held[0]?.();
  turns(5);
  assert.equal(callsOf('ann'), 3);
});

test('users who have stopped calling are forgotten', () => {
  const { call, turns, queue, clock } = namenode();
  for (let i = 0; i < 100; i++) call(`user${i}`);
  turns(100);
  assert.equal(queue.accounts().length, 100);
  clock.advance(5000);
  assert.equal(queue.accounts().length, 0);
});

test('neither a process pause nor time used while another user is throttled penalizes a user for long', () => {
  const { call, turns, callsOf, queue } = namenode();
  queue.setThrottles(new Map([['etl', 1]]));
  call('etl', { ms: 0, count: 10 });
  call('ann', { ms: 4000 });
  call('heavy', { count: 10_000 });
  call('ann');
  turns(110);
  assert.equal(callsOf('ann'), 2);
});

test("the changes that a follower applies count as their user's cost, but do not limit that user's calls in flight", () => {
  const { call, turns, queue, work, unanswered } = namenode();
  queue.applying('writer', false);
  work(1000);
  queue.applying('', false);
  turns(1);
  call('writer', { ms: 0, count: 100, isSlow: true });
  turns(10);
  assert.equal(unanswered.length, 100);
  assert.equal(queue.accounts()[0]?.totalMs, 1000);
});

/** A change whose estimate is 1 ms, and which stays in flight. */
const CHANGE = { method: 'mkdirs', src: '/d'.repeat(200), ms: 0, isSlow: true } as const;

test("a user's work in flight is limited by the demand of the lightest other user, and by that user's pause", () => {
  const inFlightBeside = (lightCalls: number, pauseMs: number, journalWriteMs = 0): number => {
    const { call, turns, callsOf, work } = namenode({}, journalWriteMs);
    call('light', { ...CHANGE, count: lightCalls });
    work(pauseMs);
    call('heavy', { ...CHANGE, count: 1000 });
    turns(10);
    return callsOf('heavy');
  };
  assert.deepEqual(
    [
      inFlightBeside(0, 0),
      inFlightBeside(1, 0),
      inFlightBeside(41, 0),
      inFlightBeside(1, 500),
      inFlightBeside(1, 9000),
    ],
    [160, 3, 40, 50, 159],
  );
  // A change waits for the disk anyway.
  assert.deepEqual([inFlightBeside(1, 0, 6), inFlightBeside(1, 0, 500)], [12, 20]);
});

test('a light user who calls again limits a heavy one at once, and many heavy users share one large window', () => {
  const { call, turns, unanswered, callsOf } = namenode();
  const heavy = ['ann', 'bob', 'cy', 'di'];
  for (let round = 0; round < 500; round++) for (const user of heavy) call(user, CHANGE);
  for (const sink of unanswered.splice(0)) sink.reply({});
  turns(10);
  assert.ok(unanswered.length >= 160 && unanswered.length <= 160 + 3 * heavy.length, String(unanswered.length));
  call('light');
  assert.equal(callsOf('light'), 1);
  for (const sink of unanswered.splice(0)) sink.reply({});
  turns(10);
  assert.equal(unanswered.length, 3 * heavy.length);
});

test('reads whose wait ends together run in slices, beside other users, and only while their client reads', () => {
  const { queue, call, turns, work, begun, callsOf } = namenode();
  const held: (() => void)[] = [];
  let isUnread = false;
  const context = {
    ...internalCallContext('heavy'),
    holdWhileUnread: (resume: () => void) => isUnread && held.push(resume) > 0,
  };
  const serve = queue.resuming(
    queue.metered(() => {
      begun.push('heavy');
      work(1);
    }),
  );
  call('light');
  turns(1);
  for (let i = 0; i < 100; i++) serve('getListing', {}, context, { reply: () => undefined, fail: assert.ifError });
  call('light');
  turns(2);
  assert.ok(callsOf('light') === 2 && callsOf('heavy') <= 3, begun.join());

  const before = callsOf('heavy');
  isUnread = true;
  turns(200);
  assert.deepEqual([callsOf('heavy'), held.length], [before, 100 - before]);
  isUnread = false;
  for (const resume of held) resume();
  turns(200);
  assert.equal(callsOf('heavy'), 100);
});
