import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { addon } from '@rfs/base/system';
import { openFilePair } from './file-operations.js';
import { createTestFileSystem } from './node-files.fixture.js';
import { portableSystemCalls } from './portable-calls.js';
import { CLOSE, OPEN, type SystemCalls } from './system-calls.js';

const [EXT4, NFS] = [0xef53, 0x6969];

/** A file system whose kernel has cached every path except `cold`. The first pair has been opened, so its type is known. */
async function start(t: TestContext, type: number) {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rfs-cached-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  for (const name of ['data', 'cold']) fs.writeFileSync(join(directory, name), name.repeat(3));
  const counts = { cached: 0, pooled: 0, closed: 0 };
  const calls: SystemCalls = {
    ...portableSystemCalls,
    runSteps(steps, done) {
      counts.pooled += steps.filter(([kind]) => kind === OPEN).length;
      counts.closed += steps.filter(([kind]) => kind === CLOSE).length;
      portableSystemCalls.runSteps(steps, done);
    },
    cachedOpens: {
      openCached(path) {
        if (!path.endsWith('data')) return -1;
        counts.cached++;
        return fs.openSync(path, 'r');
      },
      seekEnd: (descriptor) => fs.fstatSync(descriptor).size,
      fileSystemType: async () => type,
    },
  };
  const files = createTestFileSystem(calls);
  /** Opens and closes a pair. Returns how many files were opened on this thread, and how many on the thread pool. */
  const open = async (second: string, mode: 'read' | 'update' = 'read'): Promise<number[]> => {
    Object.assign(counts, { cached: 0, pooled: 0, closed: 0 });
    for (const file of await openFilePair(files, join(directory, 'data'), join(directory, second), mode)) {
      assert.equal(file.openedBytes, 12);
      await file.close();
    }
    while (counts.closed < counts.cached + counts.pooled) await turn();
    return [counts.cached, counts.pooled];
  };
  assert.deepEqual(await open('data'), [0, 2]);
  return { open };
}

test('only cached files that are read are opened without the thread pool, and all are closed', async (t) => {
  const { open } = await start(t, EXT4);
  assert.deepEqual(await open('data'), [2, 0]);
  assert.deepEqual(await open('cold'), [1, 2]);
  assert.deepEqual(await open('data', 'update'), [0, 2]);
  await assert.rejects(open('missing'), { code: 'ENOENT' });
});

test('the files of a network file system are always opened on the thread pool', async (t) => {
  const { open } = await start(t, NFS);
  assert.deepEqual(await open('data'), [0, 2]);
});

test('the addon opens a cached path, and no path that needs a lookup', { skip: addon === undefined }, async () => {
  const { size } = fs.statSync(import.meta.filename);
  const descriptor = addon!.openCached(import.meta.filename);
  assert.ok(addon!.openCached(`${import.meta.filename}.missing`) < 0);
  assert.throws(() => addon!.openCached('null\0byte'), RangeError);
  // Linux before 5.12 and some sandboxes refuse the call.
  if (descriptor < 0) return;
  assert.equal(addon!.seekEnd(descriptor), size);
  assert.equal(await new Promise((resolve) => addon!.runSteps([[CLOSE, descriptor]], resolve)), 1);
});
