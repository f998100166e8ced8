import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { socketPathProblem } from './socket-path.js';

test('a socket may be only where no other user can replace it', async (t) => {
  const root = fs.mkdtempSync(join(tmpdir(), 'rfs-path-'));
  t.after(() => fs.rmSync(root, { recursive: true }));
  fs.mkdirSync(`${root}/outer/inner`, { recursive: true, mode: 0o755 });
  fs.symlinkSync(`${root}/outer/inner`, `${root}/link`);
  const problem = async (path: string) => (await socketPathProblem(path, userInfo().uid)) ?? 'none';
  assert.equal(await problem(`${root}/outer/inner/socket`), 'none');
  fs.chmodSync(`${root}/outer`, 0o777);
  assert.match(await problem(`${root}/outer/inner/socket`), /other users may write to \S+outer,/);
  assert.match(await problem(`${root}/link/socket`), /other users may write to \S+outer,/);
  fs.chmodSync(`${root}/outer`, 0o1777);
  assert.equal(await problem(`${root}/outer/inner/socket`), 'none');
  assert.match(await problem(`${root}/outer/socket`), /other users may write to \S+outer,/);
  assert.match(await problem(`${root}/missing/socket`), /ENOENT.* Create \S+missing /);
  assert.match(await problem('socket'), /not an absolute path/);
  assert.match(await problem(`${root}/${'s'.repeat(100)}`), /longer than 107 bytes/);
});
