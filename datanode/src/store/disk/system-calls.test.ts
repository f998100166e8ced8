import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { addon } from '@rfs/base/system';
import { portableSystemCalls } from './portable-calls.js';
import {
  EVICT,
  OPEN,
  PREFETCH,
  type SystemCallStep,
  type SystemCalls,
  systemCallError,
  WRITE,
  WRITEBACK,
} from './system-calls.js';

const CONTENT = Buffer.alloc(100_000, 'some text');

function openFile(t: TestContext, content: Buffer | string, flags = 'r+'): { descriptor: number; path: string } {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rfs-calls-'));
  const path = join(directory, 'file');
  fs.writeFileSync(path, content);
  const descriptor = fs.openSync(path, flags);
  t.after(() => {
    fs.closeSync(descriptor);
    fs.rmSync(directory, { recursive: true });
  });
  return { descriptor, path };
}

/** The number of completed steps, and the error code of the next one. */
function run(calls: SystemCalls, steps: readonly SystemCallStep[]): Promise<[number, string | undefined]> {
  return new Promise((resolve) =>
    calls.runSteps(steps, (completed, errno) =>
      resolve([completed, errno === 0 ? undefined : systemCallError(steps[completed]!, errno).code]),
    ),
  );
}

for (const [name, calls] of Object.entries({ portable: portableSystemCalls, ...(addon && { native: addon }) })) {
  test(`${name}: a read from the page cache returns the content of the file, or nothing`, (t) => {
    const { descriptor } = openFile(t, CONTENT);
    for (const [position, length] of [
      [0, 10],
      [4090, 70_000],
      [99_990, 10],
      [99_990, 4000],
      [200_000, 10],
    ] as const) {
      const into = Buffer.alloc(length);
      const count = calls.readCached(descriptor, into, position);
      // Not every system can tell what is in memory.
      if (count > 0) assert.deepEqual(into.subarray(0, count), CONTENT.subarray(position, position + length));
    }
    assert.ok(calls.readCached(-1, Buffer.alloc(10), 0) < 1);
  });

  test(`${name}: a write that needs several system calls puts each piece in its place`, async (t) => {
    for (const [count, piece] of [
      [3000, 'ab'],
      [10, 'abc'.repeat(30_001)],
      [3, ''],
    ] as const) {
      const { descriptor, path } = openFile(t, '..');
      const pieces = [...new Array(count).fill(Buffer.from(piece)), Buffer.alloc(0)];
      assert.deepEqual(await run(calls, [[WRITE, descriptor, 2, 1 << 18, pieces]]), [1, undefined]);
      assert.equal(fs.readFileSync(path, 'utf8'), `..${piece.repeat(count)}`);
    }
  });

  test(`${name}: the steps end at the first error`, async (t) => {
    const files = [openFile(t, '..'), openFile(t, '..', 'r'), openFile(t, '..')];
    const steps = files.map(({ descriptor }): SystemCallStep => [WRITE, descriptor, 1, 0, [Buffer.from('xy')]]);
    assert.deepEqual(await run(calls, steps), [1, 'EBADF']);
    assert.deepEqual(
      files.map(({ path }) => fs.readFileSync(path, 'utf8')),
      ['.xy', '..', '..'],
    );
  });

  test(`${name}: writeback and advice keep the content, also for a range beyond the end`, async (t) => {
    const { descriptor, path } = openFile(t, CONTENT);
    const kinds = [WRITEBACK, EVICT, PREFETCH] as const;
    const steps = kinds.map((kind): SystemCallStep => [kind, descriptor, 5, 3 << 20]);
    assert.deepEqual(await run(calls, steps), [3, undefined]);
    assert.deepEqual(fs.readFileSync(path), CONTENT);
    assert.deepEqual(await run(calls, [[WRITEBACK, 1 << 20, 0, 1]]), [0, 'EBADF']);
  });
}

test('the native addon refuses invalid steps', { skip: addon === undefined && 'no C compiler' }, () => {
  const invalid = [
    [[99, 1, 0, 1]],
    [[PREFETCH, 1, -1, 1]],
    [[EVICT, 1, 0, 0]],
    [[WRITE, 1, 0, 0, ['text']]],
    [[WRITE, 1, 0, 0]],
    [[OPEN, 'a\0b', 0]],
    new Array(17).fill([OPEN, 'a', 0]),
    [null],
  ];
  for (const steps of invalid) assert.throws(() => addon!.runSteps(steps, assert.fail as never), Error);
});
