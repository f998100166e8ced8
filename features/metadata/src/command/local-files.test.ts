import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeFileAtomically } from './local-files.js';

async function* pieces(): AsyncGenerator<Uint8Array, void> {
  yield Buffer.from('one ');
  yield Buffer.from('two');
}

test('an output file is renamed into place when it is complete, but a pipe or device is not replaced', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-files-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [file, pipe] = [join(directory, 'file'), join(directory, 'pipe')];
  await writeFileAtomically(file, pieces());
  assert.equal(readFileSync(file, 'utf8'), 'one two');
  execFileSync('mkfifo', [pipe]);
  const [text] = await Promise.all([readFile(pipe, 'utf8'), writeFileAtomically(pipe, pieces())]);
  assert.equal(text, 'one two');
  assert.ok(lstatSync(pipe).isFIFO());
  const link = join(directory, 'link');
  symlinkSync(file, link);
  await writeFileAtomically(link, pieces());
  assert.ok(lstatSync(link).isSymbolicLink());
  assert.deepEqual(readdirSync(directory), ['file', 'link', 'pipe']);
});
