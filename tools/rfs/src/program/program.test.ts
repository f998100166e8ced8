import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runCapturingOutput } from '@rfs/cli/commands/run-command.fixture';
import { COMMANDS, dispatchCommand } from './index.js';
import { takeProgramOptions } from './program-options.js';

const PROGRAM = fileURLToPath(new URL('../../bin/rfs.js', import.meta.url));
const rfs = (...words: readonly string[]) => runCapturingOutput({ run: dispatchCommand }, ...words);

test('rfs dfs is the shell', () => {
  const args = [PROGRAM, 'dfs', '-ls', '-C', `file://${PROGRAM}`];
  const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  assert.deepEqual({ status, stdout }, { status: 0, stdout: `file://${PROGRAM}\n` });
});

test('the help lists each command once, in the section that hdfs has for it', async () => {
  const { code, out } = await rfs('--help');
  assert.equal(code, 0);
  const sections = [...out.matchAll(/^(\w+) Commands:\n((?: {2}.*\n)+)/gm)].map(([, heading, lines]) => ({
    heading,
    names: [...lines!.matchAll(/^ {2}(\S+)/gm)].map(([, name]) => name),
  }));
  assert.deepEqual(
    sections.map(({ heading }) => heading),
    ['Admin', 'Client', 'Daemon'],
  );
  assert.deepEqual(sections.flatMap(({ names }) => names).sort(), Object.keys(COMMANDS).sort());
  const inHdfs = {
    Admin: ['cacheadmin', 'crypto', 'debug', 'dfsadmin', 'ec', 'fsck', 'haadmin'],
    Client: ['dfs', 'getconf', 'groups', 'lsSnapshot', 'lsSnapshottableDir', 'snapshotDiff', 'version'],
    Daemon: ['balancer', 'datanode', 'journalnode', 'namenode'],
  };
  for (const [heading, names] of Object.entries(inHdfs))
    for (const name of names) assert.equal(sections.find((each) => each.names.includes(name))?.heading, heading, name);
});

test('--config and --loglevel before the command stand for environment variables', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-program-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const property = '<property><name>dfs.blocksize</name><value>3m</value></property>';
  writeFileSync(join(directory, 'hdfs-site.xml'), `<configuration>${property}</configuration>`);
  const words = ['--loglevel', 'OFF', '--config', directory.slice(1), 'getconf', '-confKey', 'dfs.blocksize'];
  assert.deepEqual(await rfs(...words), { code: 0, out: '3m\n', err: '' });
  assert.deepEqual(takeProgramOptions(words, '/'), {
    variables: { HADOOP_CONF_DIR: directory, RFS_LOG_LEVEL: 'silent' },
    rest: words.slice(4),
  });
});

test('options of hdfs that cannot be honoured are refused, and the command does not run', async () => {
  const refusals = {
    '--config': /^rfs: --config needs a directory/,
    [`--config ${PROGRAM} version`]: /^rfs: Cannot find configuration directory/,
    '--loglevel version': /^rfs: --loglevel needs one of ALL, TRACE/,
    '--config / --daemon start version': /^rfs: --daemon is not supported: daemons run in the foreground/,
    '--workers version': /^rfs: --workers is not supported/,
  };
  for (const [line, message] of Object.entries(refusals)) {
    const { code, out, err } = await rfs(...line.split(' '));
    assert.deepEqual({ code, out }, { code: 1, out: '' });
    assert.match(err, message);
  }
});

test('an unknown command suggests the nearest one', async () => {
  const suggestions = {
    dfsadmn: 'dfsadmin',
    NameNod: 'namenode',
    fcsk: 'fsck',
    journal: 'journalnode',
    ls: 'dfs -ls',
    '-copyfromlocal': 'dfs -copyFromLocal',
  };
  for (const [typed, meant] of Object.entries(suggestions)) {
    const err = `rfs: unknown command "${typed}". Did you mean "rfs ${meant}"?\nRun "rfs --help" for the list of commands.\n`;
    assert.deepEqual(await rfs(typed), { code: 2, out: '', err });
  }
});

test('a word that resembles no command gets no suggestion', async () => {
  for (const typed of ['frobnicate', 'xy']) {
    const err = `rfs: unknown command "${typed}".\nRun "rfs --help" for the list of commands.\n`;
    assert.deepEqual(await rfs(typed), { code: 2, out: '', err });
  }
});
