import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { openFilePair, runFileOperations } from './file-operations.js';
import { createTestFileSystem, realFileSystem } from './node-files.fixture.js';
import { portableSystemCalls } from './portable-calls.js';

/** Returns the paths of two files, and of one in a missing directory. */
function prepare(t: TestContext): { directory: string; a: string; b: string; missing: string } {
  const directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rfs-steps-')));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  const [a, b] = [join(directory, 'a'), join(directory, 'bä')];
  fs.writeFileSync(a, 'first');
  fs.writeFileSync(b, 'the second');
  return { directory, a, b, missing: join(directory, 'missing/c') };
}

/** The number of this process's descriptors that refer to the file. */
function descriptorsOf(path: string): number {
  const { dev, ino } = fs.statSync(path);
  return fs.readdirSync('/dev/fd').filter((name) => {
    const stats = fs.statSync(`/dev/fd/${name}`, { throwIfNoEntry: false });
    return stats?.ino === ino && stats.dev === dev;
  }).length;
}

const fileSystems = {
  'separate requests': realFileSystem,
  'one request': createTestFileSystem(),
  portable: createTestFileSystem(portableSystemCalls),
};
for (const [name, files] of Object.entries(fileSystems)) {
  test(`${name}: files are opened, closed and renamed in order`, async (t) => {
    const { directory, a, b } = prepare(t);
    const opened = await openFilePair(files, a, b, 'update');
    assert.deepEqual(await Promise.all(opened.map((file) => file.openedBytes ?? file.sizeBytes())), [5, 10]);
    assert.deepEqual([descriptorsOf(a), descriptorsOf(b)], [1, 1]);
    const c = join(directory, 'c');
    await runFileOperations(files, [
      ...opened.map((file) => ({ kind: 'close', file }) as const),
      { kind: 'rename', from: a, to: c },
      { kind: 'rename', from: b, to: a },
    ]);
    assert.deepEqual([fs.readFileSync(a, 'utf8'), fs.readFileSync(c, 'utf8')], ['the second', 'first']);
    assert.deepEqual([descriptorsOf(a), descriptorsOf(c)], [0, 0]);
  });

  test(`${name}: if the second file cannot be opened, the first is closed, and the error is that of Node.js`, async (t) => {
    const { a, missing } = prepare(t);
    const { message, code, errno, syscall, path } = await fs.promises.open(missing).catch((error) => error);
    await assert.rejects(openFilePair(files, a, missing, 'update'), { message, code, errno, syscall, path });
    assert.equal(descriptorsOf(a), 0);
  });

  test(`${name}: a directory is synced, unless it is missing`, async (t) => {
    const { directory, missing } = prepare(t);
    await files.syncDirectory(directory);
    assert.equal(descriptorsOf(directory), 0);
    await assert.rejects(files.syncDirectory(missing), { code: 'ENOENT', path: missing });
  });

  test(`${name}: a failed rename undoes the earlier ones, and later files are still closed`, async (t) => {
    const { directory, a, b, missing } = prepare(t);
    const failing = runFileOperations(files, [
      { kind: 'rename', from: a, to: join(directory, 'c') },
      { kind: 'rename', from: b, to: missing },
      { kind: 'close', file: await files.open(b, 'update') },
    ]);
    await assert.rejects(failing, { message: `ENOENT: no such file or directory, rename '${b}' -> '${missing}'` });
    assert.deepEqual(fs.readdirSync(directory).sort(), ['a', 'bä']);
    assert.equal(descriptorsOf(b), 0);
  });
}

test('the files of a terminated worker are closed, but not those that have reused the number of a closed one', async (t) => {
  const { a, b } = prepare(t);
  const worker = new Worker(
    `const { parentPort, workerData: { module, a, b } } = require('node:worker_threads');
     parentPort.on('message', () => {});
     import(module).then(async ({ realFileSystem }) => {
       await realFileSystem.open(a, 'read');
       await (await realFileSystem.open(b, 'update')).close();
       parentPort.postMessage('ready');
     });`,
    { eval: true, workerData: { module: new URL('./node-files.fixture.js', import.meta.url).href, a, b } },
  );
  await once(worker, 'message');
  const own = fs.openSync(b, 'r');
  t.after(() => fs.closeSync(own));
  assert.equal(descriptorsOf(a), 1);
  await worker.terminate();
  assert.deepEqual([descriptorsOf(a), descriptorsOf(b)], [0, 1]);
});
