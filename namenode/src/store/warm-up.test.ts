import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { warmUpPageCache } from './warm-up.js';

test('a store is read completely if its pages are not in memory', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-warm-'));
  const path = join(directory, 'data');
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const notAborted = new AbortController().signal;
  let reads = 0;
  const disk = (): number => reads++;
  assert.equal(await warmUpPageCache(path, notAborted, disk), 0, 'there is no store yet');
  const bytes = (5 << 20) + 4096;
  writeFileSync(path, Buffer.alloc(bytes));
  assert.equal(await warmUpPageCache(path, notAborted, disk), bytes);
  assert.equal(await warmUpPageCache(path, AbortSignal.abort(), disk), 0);
  assert.equal(await warmUpPageCache(path, notAborted, () => 5), 0);
  assert.equal(await warmUpPageCache(path, notAborted), 0, 'the system still has what was just written');
});
