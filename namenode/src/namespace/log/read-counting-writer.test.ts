import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness } from '../harness.fixture.js';
import { CommandKind } from '../index.js';
import { runSnapshotTestStep } from '../snapshots/copies.fixture.js';

test('a batch ends early if its commands read many rows, although they change few', () => {
  const harness = NamespaceHarness.made();
  runSnapshotTestStep(harness, { op: 'write', path: '/f', blocks: 1000 });
  const entries = Array.from({ length: 200 }, (_, at) => {
    const entry = harness.entry('root', CommandKind.SET_REPLICATION, { path: '/f', replication: 3 + (at % 2) });
    return { ...entry, index: entry.index + at };
  });
  const results: unknown[] = [];
  harness.machine.applyBatch(entries, results);
  assert.deepEqual(results, Array(50).fill(true));
});
