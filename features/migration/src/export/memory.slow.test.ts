import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { startThread } from '@rfs/base/threads';
import { CommandKind } from '@rfs/namenode/namespace';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import { runSnapshotTestStep } from '@rfs/namenode/namespace/snapshots/copies.fixture';
import { openLmdbStore } from '@rfs/namenode/store';
import type { ImageWriterThreadCalls } from './live-image.js';

const SNAPSHOTS = 1000;
const FILES_PER_SNAPSHOT = 100;
/** A file is deleted so many snapshots after its creation. */
const LIFETIME = 300;
const HEAP_MB = 48;

test(`the image of ${SNAPSHOTS} snapshots of files that come and go needs a heap of less than ${HEAP_MB} MB`, async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'rfs-export-memory-'));
  const location = join(top, 'store');
  const store = openLmdbStore(location);
  const file = openSync(join(top, 'image'), 'w');
  t.after(async () => {
    closeSync(file);
    await new Promise((resolve) => store.close(resolve));
    rmSync(top, { recursive: true });
  });
  const harness = NamespaceHarness.made({}, 0o777, store);
  runSnapshotTestStep(harness, { op: 'mkdirs', path: '/a' });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  for (let day = 0; day < SNAPSHOTS; day++) {
    for (let at = 0; at < FILES_PER_SNAPSHOT; at++) {
      runSnapshotTestStep(harness, { op: 'write', path: `/a/table/${at % 10}/${day}-${at}`, blocks: 1 });
      if (day >= LIFETIME)
        runSnapshotTestStep(harness, { op: 'delete', path: `/a/table/${at % 10}/${day - LIFETIME}-${at}` });
    }
    harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/a', name: `s${day}` });
    await new Promise((resolve) => store.whenDurable(resolve));
  }
  const resourceLimits = { maxOldGenerationSizeMb: HEAP_MB };
  const thread = startThread<ImageWriterThreadCalls>(
    new URL('./image-thread.js', import.meta.url),
    {},
    { resourceLimits },
  );
  const { inodeCount } = await thread.channel
    .call('write', location, file, top, new Int32Array(1))
    .finally(thread.close);
  await thread.exited;
  assert.equal(inodeCount, 13 + SNAPSHOTS * FILES_PER_SNAPSHOT);
});
