import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { OpenMode } from './files.js';
import { nodeFiles } from './node-files.js';

/** Writes `count` pieces to one file and then "xyz" to another. Returns the error's code and both contents. */
async function writeBoth(firstMode: OpenMode, secondMode: OpenMode, count = 2, piece = 'ab'): Promise<unknown[]> {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rfs-files-'));
  const paths = [join(directory, 'first'), join(directory, 'second')] as const;
  for (const path of paths) fs.writeFileSync(path, '..');
  const first = await nodeFiles.open(paths[0], firstMode);
  const second = await nodeFiles.open(paths[1], secondMode);
  const next = { descriptor: second.descriptor, pieces: [Buffer.from('x'), Buffer.from('yz')], position: 1 };
  const error = await new Promise<NodeJS.ErrnoException | null>((done) => {
    first.write(new Array(count).fill(Buffer.from(piece)), 2, done, next);
  });
  await Promise.all([first.close(), second.close()]);
  const contents = paths.map((path) => fs.readFileSync(path, 'utf8'));
  fs.rmSync(directory, { recursive: true });
  return [error?.code, ...contents];
}

test('one call writes to two files, also with more pieces than the system takes at once', async () => {
  assert.deepEqual(await writeBoth('update', 'update'), [undefined, '..abab', '.xyz']);
  assert.deepEqual(await writeBoth('update', 'update', 3000), [undefined, `..${'ab'.repeat(3000)}`, '.xyz']);
});

test('a write that needs several system calls puts each piece in its place', async () => {
  const piece = 'abc'.repeat(30_001);
  assert.deepEqual(await writeBoth('update', 'update', 10, piece), [undefined, `..${piece.repeat(10)}`, '.xyz']);
});

test('the second file stays as it is when the first write fails', async () => {
  assert.deepEqual(await writeBoth('read', 'update'), ['EBADF', '..', '..']);
});

test('the caller hears when only the second write fails', async () => {
  assert.deepEqual(await writeBoth('update', 'read'), ['EBADF', '..abab', '..']);
});

test('the mode of a data directory is set without a call that blocks the thread', async (t) => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rfs-files-'));
  for (const name of ['statSync', 'chmodSync'] as const) t.mock.method(fs, name, () => assert.fail(name));
  syncBuiltinESMExports();
  await nodeFiles.makeDirectory(directory, 0o750).finally(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  assert.equal(fs.statSync(directory).mode & 0o777, 0o750);
  fs.rmdirSync(directory);
});
