import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openLmdbStore } from './index.js';

test('a child process inherits no descriptor of the store', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-inheritance-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const store = openLmdbStore(directory);
  const listing = execFileSync('ls', ['-l', '/proc/self/fd/'], { encoding: 'utf8' });
  await new Promise((done) => store.close(done));
  assert.match(listing, / 1 -> /);
  assert.doesNotMatch(listing, /\.mdb/);
});
