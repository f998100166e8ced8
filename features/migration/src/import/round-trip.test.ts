import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openReadOnlyNamespace, type ReadOnlyNamespace } from '@rfs/namenode/namespace';
import { randomOldCounters } from '@rfs/namenode/namespace/counters.fixture';
import {
  harnessWithTwoSnapshots,
  randomSnapshotTestStep,
  runSnapshotTestStep,
} from '@rfs/namenode/namespace/snapshots/copies.fixture';
import * as fc from 'fast-check';
import { writeImage } from '../export/image.js';
import { findRollbackObstacles } from '../export/obstacles.js';
import { deleteAllSnapshots, dumpNamespace, importIntoMemoryStore } from './apache-cluster.fixture.js';

test('any history of snapshots is the same after an export and an import, and can be deleted', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-round-trip-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'fsimage');
  const steps = fc.array(randomSnapshotTestStep, { minLength: 20, maxLength: 120, size: 'max' });
  await fc.assert(
    fc.property(
      steps,
      fc.boolean(),
      fc.constantFrom(-63, -67),
      randomOldCounters,
      async (some, capture, layout, counters) => {
        const options = { txid: 1, layout, scratchDirectory: directory };
        const harness = harnessWithTwoSnapshots(counters);
        for (const one of some) runSnapshotTestStep(harness, one, capture);
        fc.pre(findRollbackObstacles(harness.machine.tree, options).every(({ severity }) => severity === 'note'));
        writeFileSync(path, '');
        writeImage(openReadOnlyNamespace(harness.store) as ReadOnlyNamespace, options, (bytes) =>
          appendFileSync(path, bytes),
        );
        const slices = await importIntoMemoryStore(path);
        assert.deepEqual(dumpNamespace(slices.loader.machine), dumpNamespace(harness.machine));
        await deleteAllSnapshots(slices);
      },
    ),
    { numRuns: 60 },
  );
});
