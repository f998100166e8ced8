import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forecastCapacity } from './space-growth.js';

const HOUR_MS = 3_600_000;

test('a short history gives a capacity forecast only if the cluster is about to be full', () => {
  const fullInMs = (historyHours: number, remainingBytes: number, bytesPerDay = 24) =>
    forecastCapacity({ bytesPerDay, basisMs: historyHours * HOUR_MS }, remainingBytes)?.fullInMs;
  assert.equal(fullInMs(0.5, 384), undefined);
  assert.equal(fullInMs(0.5, 1), HOUR_MS);
  assert.equal(fullInMs(168, 5000), 5000 * HOUR_MS);
  assert.equal(fullInMs(0.5, 384, 0), undefined);
  assert.equal(fullInMs(168, 384, 0), null);
});
