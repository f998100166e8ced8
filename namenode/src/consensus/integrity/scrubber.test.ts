import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { MemoryStore, VerifiedStore } from '../../store/index.js';
import { EMPTY_INTEGRITY_HISTORY, type IntegrityHistory } from './history.js';
import { MetadataScrubber } from './scrubber.js';

const INTERVAL_MS = 60_000;
const SEGMENTS = 5;
const keyOf = (row: number): Buffer => Buffer.of(1, row >> 16, row >> 8, row);

/** A member whose store has rows for ten steps. Each step takes 3 ms. */
class Member {
  readonly clock = new VirtualClock();
  store = new VerifiedStore(new MemoryStore());
  scrubber!: MetadataScrubber;
  isFinished = false;
  private rows = 0;

  constructor() {
    this.add(5000);
  }

  add(count: number): void {
    this.store.write((writer) => {
      for (let left = count; left > 0; left--) writer.put(keyOf(this.rows++), Buffer.of());
    });
  }

  restart({ isShared = false, ...history }: { isShared?: boolean } & Partial<IntegrityHistory> = {}): void {
    this.scrubber?.stop();
    const store = new VerifiedStore(this.store.engine);
    const scrub = store.scrub.bind(store);
    store.scrub = (maxRows) => {
      this.clock.advance(3);
      return scrub(maxRows);
    };
    this.store = store;
    this.scrubber = new MetadataScrubber({
      store,
      isShared,
      journal: {
        damage: undefined,
        *scrub(from = SEGMENTS) {
          for (let segment = from; segment > 0; segment--) yield segment;
        },
      },
      history: {
        update: () => undefined,
        current: { ...EMPTY_INTEGRITY_HISTORY, ...history, scrub: this.scrubber?.progress },
      },
      intervalMs: INTERVAL_MS,
      clock: this.clock,
      onFinished: () => {
        this.isFinished = true;
      },
    });
    this.scrubber.startIfDue();
  }

  steps(count: number): void {
    for (let left = count; left > 0; left--) this.clock.fireNext();
  }
}

test('a scrub ends across restarts, with changes on both sides of its position', () => {
  for (const isShared of [false, true]) {
    const member = new Member();
    for (let runs = 0; runs < 8 && !member.isFinished; runs++) {
      member.restart({ isShared });
      member.store.write((writer) => writer.delete(keyOf(runs)));
      member.steps(3);
      member.add(1);
    }
    assert.deepEqual([member.isFinished, member.store.damage], [true, undefined]);
  }
});

test('a scrub of an idle store finds a missing row across restarts', () => {
  const member = new Member();
  member.store.engine.write((writer) => writer.delete(keyOf(1)));
  for (let runs = 0; runs < 8 && member.store.damage === undefined; runs++) {
    member.restart();
    member.steps(3);
  }
  assert.match(String(member.store.damage), /rows are missing or outdated/);
});

test('after known damage, a scrub begins again', () => {
  const member = new Member();
  member.restart();
  member.steps(8);
  member.restart({ isDamaged: true });
  assert.deepEqual([member.store.scrubPosition, member.scrubber.progress?.segment], [null, undefined]);
});

test('a scrub is due after a crash, so that the crash does not count for long', () => {
  const member = new Member();
  const verifiedMs = member.clock.nowMs();
  member.restart({ verifiedMs });
  assert.equal(member.scrubber.isRunning, false);
  member.restart({ verifiedMs, unexplainedCrashes: 1 });
  assert.equal(member.scrubber.isRunning, true);
});

test('clients that add rows faster than the share allows do not outrun a scrub', () => {
  const member = new Member();
  member.restart();
  for (let turns = 0; turns < 20 && !member.isFinished; turns++) {
    member.add(1000);
    do member.steps(1);
    while (member.clock.nextDueMs() === member.clock.monotonicMs());
  }
  assert.ok(member.isFinished);
});

test('a late scrub is overdue across a restart, until it ends', () => {
  const member = new Member();
  member.restart();
  member.scrubber.stop();
  member.clock.advance(3 * INTERVAL_MS);
  member.clock.jumpWallClock(-1e9);
  member.restart();
  assert.equal(member.scrubber.overdueMs, INTERVAL_MS);
  member.steps(20);
  assert.equal(member.scrubber.overdueMs, 0);
});
