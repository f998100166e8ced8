import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness, testCallerOf } from './harness.fixture.js';
import { CommandKind, elapsedMsByLeaderClock, findToken, getFileInfo } from './index.js';
import type { AllocatedBlock } from './ops/files/add-block.js';
import type { IssuedToken } from './ops/tokens.js';

const NOW_MS = 1_800_000_000_000;
const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/**
 * The times of directories that are created one after another. For each one, the leader's clock shows the next value of
 * `times`.
 */
function timesOf(harness: NamespaceHarness, times: readonly number[]): (number | undefined)[] {
  return times.map((timeMs, i) => {
    harness.run('root', CommandKind.MKDIRS, { path: `/d${i}`, mode: 0o755 }, { timeMs });
    const status = getFileInfo(harness.machine.tree, testCallerOf('root'), `/d${i}`);
    return status !== undefined && 'mtimeMs' in status ? status.mtimeMs : undefined;
  });
}

test("namespace timestamps are wrong only while the leader's clock is wrong", () => {
  const times = [NOW_MS, NOW_MS + DAY_MS, NOW_MS + MINUTE_MS, NOW_MS - DAY_MS, NOW_MS + 2 * MINUTE_MS];
  assert.deepEqual(timesOf(NamespaceHarness.made(), times), times);
});

test('times do not go back because of small differences between the clocks of leaders', () => {
  const times = [NOW_MS, NOW_MS - 500, NOW_MS - MINUTE_MS, NOW_MS + 1];
  assert.deepEqual(timesOf(NamespaceHarness.made(), times), [NOW_MS, NOW_MS, NOW_MS, NOW_MS + 1]);
});

test('a truncate by a leader whose clock is behind does not set the time of its file back', () => {
  const harness = NamespaceHarness.made();
  const file = { path: '/f', fileId: 0, clientName: 'client' };
  const at = { timeMs: NOW_MS };
  const settings = { mode: 0o644, flags: 1, createParent: true, replication: 1, blockSizeBytes: 100 };
  harness.run('root', CommandKind.CREATE, { ...file, ...settings }, at);
  const targets = [{ datanodeUuid: 'dn-1', storageId: 'DS-1' }];
  const { id, stamp } = harness.run(
    'root',
    CommandKind.ADD_BLOCK,
    { ...file, targets, minimal: [] },
    at,
  ) as AllocatedBlock;
  const last = { blockId: id, stamp, lengthBytes: 60 };
  harness.run('root', CommandKind.COMPLETE, { ...file, last, minimal: [last] }, at);
  assert.equal(
    harness.run('root', CommandKind.TRUNCATE, { ...file, newLengthBytes: 0, storages: [] }, { timeMs: NOW_MS - 500 }),
    true,
  );
  const status = getFileInfo(harness.machine.tree, testCallerOf('root'), '/f');
  assert.ok(status !== undefined && 'mtimeMs' in status);
  assert.deepEqual([status.lengthBytes, status.mtimeMs], [0, NOW_MS]);
});

test('an invalid timestamp in a log entry is ignored', () => {
  assert.deepEqual(timesOf(NamespaceHarness.made(), [NOW_MS, 2 ** 53, 2 ** 63, NOW_MS + 1]), [
    NOW_MS,
    NOW_MS,
    NOW_MS,
    NOW_MS + 1,
  ]);
});

test('a clock jump does not expire retry cache entries', () => {
  const harness = NamespaceHarness.made();
  const call = { clientId: new Uint8Array(16).fill(1), callId: 1 };
  harness.run('root', CommandKind.MKDIRS, { path: '/p', mode: 0o755 });
  const rename = (timeMs: number): unknown =>
    harness.run('root', CommandKind.RENAME, { source: '/p', destination: '/q' }, { ...call, timeMs });
  assert.equal(rename(NOW_MS), true);
  for (let i = 0; i < 200; i++) timesOf(harness, [NOW_MS + DAY_MS + i]);
  assert.equal(rename(NOW_MS + DAY_MS), true);
  assert.equal(rename(NOW_MS + MINUTE_MS), true);
});

test('many elections among leaders with clock skew do not expire retry cache entries', () => {
  const harness = NamespaceHarness.made();
  timesOf(harness, [NOW_MS]);
  const { agedMs } = harness.machine.state;
  for (; harness.term < 50;) timesOf(harness, [NOW_MS + (++harness.term % 2 === 0 ? DAY_MS : 0)]);
  assert.equal(harness.machine.state.agedMs, agedMs);
  assert.ok(elapsedMsByLeaderClock(harness.machine.state, NOW_MS, NOW_MS + DAY_MS) <= 0);
});

test('the age of a trash checkpoint leaves out the difference between the clocks of two leaders', () => {
  const harness = NamespaceHarness.made();
  const ageAt = (nowMs: number): number => elapsedMsByLeaderClock(harness.machine.state, NOW_MS, nowMs);
  timesOf(harness, [NOW_MS, NOW_MS + 5 * MINUTE_MS]);
  assert.equal(ageAt(NOW_MS + DAY_MS), DAY_MS, 'one leader trusts its own clock');
  harness.term++;
  timesOf(harness, [NOW_MS + DAY_MS]);
  assert.equal(ageAt(NOW_MS + DAY_MS + MINUTE_MS), 6 * MINUTE_MS);
  harness.term++;
  timesOf(harness, [NOW_MS + DAY_MS + 1000]);
  assert.equal(ageAt(NOW_MS + DAY_MS + 2 * MINUTE_MS), 7 * MINUTE_MS);
  assert.equal(elapsedMsByLeaderClock(harness.machine.state, NOW_MS + DAY_MS, NOW_MS + 2 * DAY_MS), DAY_MS);
});

test('a revocation ends the tokens from a leader whose clock was ahead', () => {
  const harness = NamespaceHarness.made();
  const wanted = { owner: 'alice', renewer: '', issuers: [], lifetimeMs: DAY_MS, intervalMs: DAY_MS, limit: 10 };
  const token = harness.run('root', CommandKind.ISSUE_TOKEN, wanted, { timeMs: NOW_MS + DAY_MS }) as IssuedToken;
  assert.notEqual(findToken(harness.machine.tree.store, token), undefined);
  harness.term++;
  harness.run('root', CommandKind.REVOKE_TOKENS, { owner: 'alice' }, { timeMs: NOW_MS });
  assert.equal(findToken(harness.machine.tree.store, token), undefined);
});
