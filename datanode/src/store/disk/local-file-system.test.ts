import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { realFileSystem } from './node-files.fixture.js';

test('a tree is removed without following its symbolic links', async (t) => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rfs-files-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  for (const name of ['kept', 'tree/a/b']) fs.mkdirSync(join(directory, name), { recursive: true });
  for (const name of ['kept/file', 'tree/file', 'tree/a/file']) fs.writeFileSync(join(directory, name), '');
  fs.symlinkSync(join(directory, 'kept'), join(directory, 'tree/link'));
  for (const name of ['tree', 'missing']) await realFileSystem.removeTree(join(directory, name));
  assert.deepEqual(fs.readdirSync(directory, { recursive: true }), ['kept', 'kept/file']);
});

test('the mode of a data directory is set without a call that blocks the thread', async (t) => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rfs-files-'));
  for (const name of ['statSync', 'chmodSync'] as const) t.mock.method(fs, name, () => assert.fail(name));
  syncBuiltinESMExports();
  await realFileSystem.makeDirectory(directory, 0o750).finally(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  assert.equal(fs.statSync(directory).mode & 0o777, 0o750);
  fs.rmdirSync(directory);
});
