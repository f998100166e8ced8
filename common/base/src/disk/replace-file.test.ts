import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readTextIfExists, replaceFile } from './replace-file.js';

test('a file that is too long is not read', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-replace-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'file');
  assert.equal(await readTextIfExists(path, 4), undefined);
  await replaceFile(path, 'text');
  assert.equal(await readTextIfExists(path, 4), 'text');
  await assert.rejects(readTextIfExists(path, 3), /has 4 bytes, and at most 3 are read/);
});
