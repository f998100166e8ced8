import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { NextBlockIdPredictor } from './next-block-id-predictor.js';

test('the prediction of the next block id counts in-flight allocations, and recovers after a failed allocation', () => {
  const state = { lastBlockId: 100 };
  const forecast = new NextBlockIdPredictor({ state });
  const outcomes: string[] = [];
  const sink = { applied: () => void outcomes.push('applied'), refused: () => void outcomes.push('refused') };
  const [first, second] = [forecast.track(sink), forecast.track(sink)];
  assert.equal(forecast.next(3), 103);
  state.lastBlockId++;
  first.applied(true, 1 as LogIndex);
  assert.equal(forecast.next(3), 103);
  second.refused(failure('IOException', 'no'));
  assert.equal(forecast.next(3), 102);
  assert.deepEqual(outcomes, ['applied', 'refused']);
});
