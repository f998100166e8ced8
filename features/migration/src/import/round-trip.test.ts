import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openStored, type StoredNamespace } from '@rfs/namenode/namespace';
import { run, step, withTwoSnapshots } from '@rfs/namenode/namespace/snapshots/copies.fixture';
import fc from 'fast-check';
import { writeImage } from '../export/image.js';
import { findObstacles } from '../export/obstacles.js';
import { dumpOf, imported, withoutSnapshots } from './apache-cluster.fixture.js';

test('any history of snapshots is the same after an export and an import, and can be deleted', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-round-trip-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'fsimage');
  const steps = fc.array(step, { minLength: 20, maxLength: 120, size: 'max' });
  await fc.assert(
    fc.asyncProperty(steps, fc.boolean(), fc.constantFrom(-63, -67), async (some, capture, layout) => {
      const options = { txid: 1, layout, scratchDirectory: directory };
      const harness = withTwoSnapshots();
      for (const one of some) run(harness, one, capture);
      fc.pre(findObstacles(harness.machine.tree, options).every(({ severity }) => severity === 'note'));
      writeFileSync(path, '');
      writeImage(openStored(harness.store) as StoredNamespace, options, (bytes) => appendFileSync(path, bytes));
      const slices = await imported(path);
      assert.deepEqual(dumpOf(slices.loader.machine), dumpOf(harness.machine));
      await withoutSnapshots(slices);
    }),
    { numRuns: 60, includeErrorInReport: true },
  );
});
