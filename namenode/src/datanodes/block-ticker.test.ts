import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeriodicTask } from '@rfs/base/env';
import { RowMissScope } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import type { RaftMemberInfo } from '../consensus/replicator/index.js';
import { CooperativeScheduler } from '../runtime/scheduler.js';
import { BlockManagerTicker } from './block-ticker.js';

test('datanode heartbeat timeouts restart after a pause of the namenode, and while no leader is known', () => {
  const clock = new VirtualClock();
  const turns: (() => void)[] = [];
  const leader: RaftMemberInfo = { id: 1, name: 'nn1', role: 'namenode', rpc: '', http: '' };
  const group = { leader: leader as RaftMemberInfo | undefined };
  let resetTimes: number[] = [];
  let ticks = 0;
  const blocks = {
    resetHeartbeatExpiry: (nowMs: number) => void resetTimes.push(nowMs),
    safeMode: { startup: false },
    tick: () => {
      ticks++;
      return false;
    },
  };
  const ticker = new BlockManagerTicker(
    blocks,
    new CooperativeScheduler(new RowMissScope(), clock, (action) => turns.push(action), { error: assert.fail }),
    clock,
    group,
  );
  const run = (ms: number): void => {
    for (const endMs = clock.monotonicMs() + ms; clock.monotonicMs() < endMs; clock.advance(100)) turns.shift()?.();
  };
  new PeriodicTask(clock, ticker.intervalMs, () => ticker.wake()).start();
  run(10_000);
  assert.equal(resetTimes.length, 1, 'at its first check');
  assert.ok(ticks >= 9);

  resetTimes = [];
  clock.advance(5000);
  run(5000);
  assert.equal(resetTimes.length, 1, 'once after the pause');

  resetTimes = [];
  group.leader = undefined;
  run(9000);
  group.leader = leader;
  const lastMs = resetTimes.at(-1) ?? 0;
  run(5000);
  assert.ok(resetTimes.length >= 8);
  assert.equal(resetTimes.at(-1), lastMs);
});
