import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const PROGRAM = fileURLToPath(new URL('../bin/rfs.js', import.meta.url));

test('a directory as standard input is refused, and the target keeps its content', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-input-'));
  const [target, input] = [join(directory, 'target'), openSync(directory, 'r')];
  t.after(() => {
    closeSync(input);
    rmSync(directory, { recursive: true });
  });
  writeFileSync(target, 'old');
  const args = [PROGRAM, 'fs', '-put', '-f', '-', `file://${target}`];
  const { status, stderr } = spawnSync(process.execPath, args, { stdio: [input, 'pipe', 'pipe'], encoding: 'utf8' });
  assert.deepEqual([status, stderr], [1, 'put: Standard input is a directory\n']);
  assert.equal(readFileSync(target, 'utf8'), 'old');
});
