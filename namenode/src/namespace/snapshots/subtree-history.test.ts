import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { type ContentSummary, getContentSummary, SnapshotOnlyContentSummary } from '../index.js';
import { runSnapshotTestStep } from './copies.fixture.js';

test('the summary of a tree with many deleted directories does not search each of them', () => {
  const DELETED = 600;
  const harness = NamespaceHarness.made();
  const paths = Array.from({ length: DELETED }, (_, at) => `/a/${at}` as '/a');
  for (const path of paths) runSnapshotTestStep(harness, { op: 'mkdirs', path });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  for (const path of paths) runSnapshotTestStep(harness, { op: 'delete', path });
  const { tree } = harness.machine;
  const { snapshots } = getContentSummary(tree, tree.store, testCallerOf('root'), '/a') as ContentSummary;
  let rangeCount = 0;
  const summary = new SnapshotOnlyContentSummary(
    {
      get: (key) => tree.store.get(key),
      range: (...range) => {
        rangeCount++;
        tree.store.range(...range);
      },
    },
    snapshots!,
  );
  while (!summary.step());
  assert.equal(summary.directoryCount, DELETED);
  assert.ok(rangeCount < DELETED / 10, `${rangeCount} ranges`);
});
