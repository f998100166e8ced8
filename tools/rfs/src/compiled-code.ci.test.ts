import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, beforeEach, test } from 'node:test';
import { fileURLToPath } from 'node:url';

const CLI = fileURLToPath(new URL('..', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'rfs-compiled-'));
const compiled = join(directory, 'dist/compiled');
after(() => rmSync(directory, { recursive: true }));

for (const path of ['bin', 'dist/bundle']) {
  cpSync(join(CLI, path), join(directory, path), { recursive: true });
}
beforeEach(() => rmSync(compiled, { recursive: true, force: true }));

const rfs = (...args: string[]): string =>
  execFileSync(process.execPath, [join(directory, 'bin/rfs.js'), ...args], { encoding: 'utf8' });

/** Runs `rfs version` after a command of the shell that changes what the process may do. */
const versionAfter = (setting: string): string =>
  execFileSync('sh', ['-c', `${setting} && exec "$0" "$1" version`, process.execPath, join(directory, 'bin/rfs.js')], {
    encoding: 'utf8',
  });

test('the first start keeps the compiled code, and the second one leaves it as it is', () => {
  const answer = rfs('version');
  const names = readdirSync(compiled);
  assert.equal(names.length, 1);
  const file = join(compiled, names[0] as string);
  const { ino } = statSync(file);
  assert.equal(rfs('version'), answer);
  assert.deepEqual(readdirSync(compiled), names);
  // A new file would have another number.
  assert.equal(statSync(file).ino, ino);
});

test('damaged compiled code is replaced', () => {
  const answer = rfs('version');
  const file = join(compiled, readdirSync(compiled)[0] as string);
  const whole = readFileSync(file);
  for (const damaged of [Buffer.alloc(0), whole.subarray(0, 1000), Buffer.from(whole).fill(0, 40_000, 50_000)]) {
    writeFileSync(file, damaged);
    assert.equal(rfs('version'), answer);
    assert.notDeepEqual(readFileSync(file), damaged);
  }
});

test('commands also work where nothing can be written', () => {
  const answer = rfs('version');
  rmSync(compiled, { recursive: true });
  writeFileSync(compiled, '');
  assert.equal(rfs('version'), answer);
  assert.equal(readFileSync(compiled, 'utf8'), '');
});

test('a package starts if its files have the time 0', () => {
  utimesSync(join(directory, 'dist/bundle/rfs.cjs'), 0, 0);
  assert.match(rfs('version'), /^rfs /);
});

test('a Node.js that is too old is named', () => {
  const pretend = join(directory, 'old.cjs');
  writeFileSync(pretend, "Object.defineProperty(process.versions, 'node', { value: '24.9.0' });");
  assert.throws(() => versionAfter(`export NODE_OPTIONS='-r "${pretend}"' && exec 2>&1`), {
    status: 1,
    stdout: /^rfs does not run on Node.js 24.9.0\. Install/,
  });
});

test('a deleted working directory is named', () => {
  assert.throws(() => versionAfter('cd "$(mktemp -d)" && rmdir "$PWD" && exec 2>&1'), {
    status: 1,
    stdout: /^rfs: the working directory cannot be read \(ENOENT\)/m,
  });
});

test('help texts keep no compiled code, because the command itself needs more', () => {
  assert.match(rfs('getconf', '--help'), /getconf/);
  assert.equal(existsSync(compiled), false);
});

test('other users cannot change the compiled code, whatever the umask is', () => {
  versionAfter('umask 0');
  const paths = [compiled, ...readdirSync(compiled).map((name) => join(compiled, name))];
  assert.equal(paths.length, 2);
  for (const path of paths) assert.equal(statSync(path).mode & 0o022, 0, path);
});

test('a full disk leaves no part of a file', () => {
  const answer = rfs('version');
  rmSync(compiled, { recursive: true });
  // No file may become longer than 100 blocks. Node.js gets an error in the middle of the file, as on a full disk.
  assert.equal(versionAfter('ulimit -f 100'), answer);
  assert.deepEqual(readdirSync(compiled), []);
});

test('root leaves no files in the package of another user', { skip: process.getuid?.() !== 0 && 'not root' }, () => {
  const bundle = join(directory, 'dist/bundle');
  chownSync(bundle, 65534, 65534);
  rfs('version');
  chownSync(bundle, 0, 0);
  assert.equal(existsSync(compiled), false);
});
