import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { COMMANDS } from './program/index.js';

const RFS = fileURLToPath(import.meta.resolve('../bin/rfs.js'));
const directory = mkdtempSync(join(tmpdir(), 'rfs-streams-'));
after(() => rmSync(directory, { recursive: true }));

/** This file is loaded before rfs. At the end it records the flags of the three open streams. */
const probe = join(directory, 'witness.cjs');
writeFileSync(
  probe,
  `const { readFileSync, writeFileSync } = require('node:fs');
  const flags = (fd) => /flags:\\s*(\\d+)/.exec(readFileSync('/proc/self/fdinfo/' + fd, 'utf8'))[1];
  process.on('exit', () => writeFileSync(${JSON.stringify(join(directory, 'flags'))}, [0, 1, 2].map(flags).join(' ')));`,
);

/** The write end of a pipe without a reader. */
function deadPipe(): number {
  const path = join(directory, 'pipe');
  assert.equal(spawnSync('mkfifo', [path]).status, 0);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY);
  closeSync(reader);
  rmSync(path);
  return writer;
}

test('no command makes pipes non-blocking that it shares with other processes', () => {
  for (const name of Object.keys(COMMANDS)) {
    const line = `: | "${process.execPath}" --require "${probe}" "${RFS}" ${name} --help 2>&1 | cat`;
    assert.notEqual(spawnSync('sh', ['-c', line], { encoding: 'utf8' }).stdout, '', name);
    const flags = readFileSync(join(directory, 'flags'), 'utf8').split(' ');
    const changed = flags.map((text) => (Number.parseInt(text, 8) & constants.O_NONBLOCK) !== 0);
    assert.deepEqual(changed, [false, false, false], name);
  }
});

test('every command ends without an error when its output has no reader', () => {
  const pipe = deadPipe();
  for (const name of Object.keys(COMMANDS)) {
    const { status, stderr } = spawnSync(process.execPath, [RFS, name, '--help'], {
      stdio: ['ignore', pipe, 'pipe'],
      encoding: 'utf8',
    });
    assert.deepEqual({ name, status, stderr }, { name, status: 0, stderr: '' });
  }
  closeSync(pipe);
});

test('a reader that disconnects in the middle causes no error', () => {
  const file = join(directory, 'large');
  writeFileSync(file, Buffer.alloc(4 * 1024 * 1024, 'x'));
  const line = `"${process.execPath}" "${RFS}" fs -cat "file://${file}" | head -c 3`;
  const { stdout, stderr } = spawnSync('sh', ['-c', line], { encoding: 'utf8' });
  assert.deepEqual({ stdout, stderr }, { stdout: 'xxx', stderr: '' });
});
