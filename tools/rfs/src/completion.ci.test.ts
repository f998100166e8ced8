// Needs the features: migration
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runCommandWithFeatures } from '@rfs/cli/commands/run-command.fixture';
import { COMMANDS, FEATURES } from './program/index.js';

const completion = await COMMANDS.completion!.load();
const PROGRAM = fileURLToPath(new URL('../bin/rfs.js', import.meta.url));

/** Stands for two clusters. */
const CLUSTER = `rfs() {
  local IFS=' '
  case $* in
  'fs -ls -C /data/') printf '%s\\n' /data/one '/data/other one' ;;
  '--config /far fs -ls -C /data/') echo /data/over-there ;;
  esac
}`;

/** What bash offers after these words, the last of which is not complete. */
function offered(script: string, ...words: readonly string[]): string[] {
  const line = `COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length - 1}; _rfs`;
  const { stdout, stderr } = spawnSync(
    'bash',
    ['--norc', '-c', `${script}\n${CLUSTER}\n${line}\nprintf '%s\\n' "\${COMPREPLY[@]}"`],
    { encoding: 'utf8' },
  );
  assert.equal(stderr, '');
  return stdout.trim().split('\n');
}

test('bash completes commands, verbs, options and paths of the cluster', async () => {
  const { code, out } = await runCommandWithFeatures(FEATURES, completion, 'bash');
  assert.equal(code, 0);
  assert.deepEqual(offered(out, 'rfs', 'dfs'), ['dfs', 'dfsadmin']);
  assert.deepEqual(offered(out, 'rfs', 'dfs', '-mkd'), ['-mkdir']);
  assert.deepEqual(offered(out, 'rfs', 'dfsadmin', '-saf'), ['-safemode']);
  for (const flag of ['--check', '--prepare', '--finalize'])
    assert.deepEqual(offered(out, 'rfs', 'adopt', flag.slice(0, 5)), [flag]);
  assert.deepEqual(offered(out, 'rfs', 'fs', '-mkd'), ['-mkdir']);
  assert.deepEqual(offered(out, 'rfs', 'fs', '-rm', '-skip'), ['-skipTrash']);
  assert.deepEqual(offered(out, 'rfs', 'fs', '-cat', '/data/o'), ['/data/one', '/data/other one']);
  assert.deepEqual(offered(out, 'rfs', '--c'), ['--config']);
  assert.deepEqual(offered(out, 'rfs', '--config', '/et'), ['/etc']);
  assert.deepEqual(offered(out, 'rfs', '--config', '/far', '--loglevel', 'WARN', 'dfsa'), ['dfsadmin']);
  assert.deepEqual(offered(out, 'rfs', '--config', '/far', 'dfsadmin', '-saf'), ['-safemode']);
  assert.deepEqual(offered(out, 'rfs', '--config', '/far', 'fs', '-cat', '/data/o'), ['/data/over-there']);
});

test('an unknown shell is refused with the usage, and every shell has a script', async () => {
  const refused = await runCommandWithFeatures(FEATURES, completion, 'tcsh');
  assert.equal(refused.code, 2);
  assert.match(refused.err, /bash\|zsh\|fish/);
  for (const shell of ['zsh', 'fish'])
    assert.match((await runCommandWithFeatures(FEATURES, completion, shell)).out, /-getfacl/);
});

test('the bundled program prints the same script, although it lacks the code of some commands', async () => {
  const bundled = execFileSync(process.execPath, [PROGRAM, 'completion', 'bash'], { encoding: 'utf8' });
  assert.equal(bundled, (await runCommandWithFeatures(FEATURES, completion, 'bash')).out);
});
