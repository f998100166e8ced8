import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setPermissions } from './index.js';

test('a directory that other users can read has its permissions restricted', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-rights-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const mode = (): number => statSync(directory).mode & 0o7777;
  setPermissions(directory, 0o755);
  assert.equal(mode(), 0o755);
  setPermissions(directory, 0o700);
  assert.equal(mode(), 0o700);
});
