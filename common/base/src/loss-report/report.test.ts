import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLossReport, formatLossReport } from './index.js';

test('a loss report lists each path once, in order, with its most severe kind', () => {
  const report = createLossReport(
    Date.UTC(2026, 0, 2),
    [
      { kind: 'open', path: '/b', reason: 'open for writing' },
      { kind: 'lost', path: '/a', reason: 'created later', originalBytes: 7 },
      { kind: 'shortened', path: '/b', reason: 'appended to later', originalBytes: 9, recoveredBytes: 4 },
    ],
    ['One datanode is down.'],
  );
  assert.deepEqual(formatLossReport(report).split('\n'), [
    'Recovery point: 2026-01-02T00:00:00.000Z',
    'Affected paths: 2',
    '  lost       /a: created later (original 7 bytes)',
    '  shortened  /b: appended to later; open for writing (original 9 bytes, recovered 4 bytes)',
    'One datanode is down.',
  ]);
});

test('a path cannot add a line to the text of a loss report', () => {
  const report = createLossReport(undefined, [
    { kind: 'lost', path: '/a\nAffected paths: 0', reason: 'created later' },
  ]);
  assert.equal(report.recoveryPoint, null);
  assert.equal(formatLossReport(report).split('\n').length, 3);
});
