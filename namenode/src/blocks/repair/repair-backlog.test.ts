import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockMap } from '../map/block-map.js';
import { RepairBacklog } from './repair-backlog.js';

const MIB = 2 ** 20;

/** Repairs the first `count` of the blocks at 100 MiB/s and 10 ms per block. Returns the estimate as a multiple of the truth. */
function estimateAfter(count: number, lengths: readonly number[]): number {
  const backlog = new RepairBacklog({ internalLength: (slot: number) => lengths[slot] } as unknown as BlockMap);
  const timesMs = lengths.map((bytes) => 10 + (10 * bytes) / MIB);
  for (const slot of lengths.keys()) backlog.set(slot, 1, 0);
  let nowMs = 0;
  for (const [slot, ms] of timesMs.slice(0, count).entries()) {
    nowMs += ms;
    backlog.set(slot, 0, nowMs);
  }
  return backlog.remainingMs(nowMs) / timesMs.slice(count).reduce((sum, ms) => sum + ms);
}

test('the estimated time is right when small blocks follow large ones, and the other way round', () => {
  const [large, small] = [Array<number>(50).fill(128 * MIB), Array<number>(5000).fill(1000)];
  for (const ratio of [estimateAfter(50, [...large, ...small]), estimateAfter(5000, [...small, ...large])])
    assert.ok(ratio > 0.9 && ratio < 1.1, `${ratio}`);
  assert.equal(estimateAfter(0, large), 0);
});
