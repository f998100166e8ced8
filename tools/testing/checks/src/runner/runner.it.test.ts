import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runTestProcess, summarizeTestResults, superviseProcess, type TestProcessResult } from './index.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-runner-'));
after(() => rmSync(directory, { recursive: true }));

const PASSES = `test('passes', () => {});`;
const FAILS = `test('reads', () => { throw new Error('stale read'); });`;
const AWAITS_RESULT = `const { stat } = await import('node:fs/promises');
  while ((await stat(process.env.RFS_TEST_LOGS + '/results')).size === 0);`;

function run(code: string, stallTimeoutMs = 60_000): Promise<TestProcessResult> {
  const file = join(directory, 'example.mjs');
  writeFileSync(file, `import { before, describe, test } from 'node:test';\n${code}`);
  return runTestProcess({ name: 'example', files: [file] }, { directory, stallTimeoutMs });
}

test('a failed test is named once, and the other tests still run', async () => {
  assert.deepEqual(summarizeTestResults([await run(`describe('suite', () => { ${FAILS} ${PASSES} });`)], false), {
    lines: ['FAILED: example: reads: stale read', '1 passed, 1 failed'],
    succeeded: false,
  });
});

test("a test does not inherit the caller's Hadoop configuration", async (t) => {
  process.env.HADOOP_CONF_DIR = '/etc/hadoop';
  t.after(() => delete process.env.HADOOP_CONF_DIR);
  const result = await run(`test('is isolated', () => { if (process.env.HADOOP_CONF_DIR) throw new Error('set'); });`);
  assert.deepEqual(summarizeTestResults([result], true).lines, ['1 passed, 0 failed']);
});

test('a process that hangs has failed', async () => {
  assert.equal(
    summarizeTestResults([await run('for (;;);', 200)], false).lines[0],
    'FAILED: example: no test ended for 0.2 s',
  );
});

test('a command has no time limit while its log changes', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const logFile = join(directory, 'progress.log');
  const stop = new AbortController();
  const exit = superviseProcess(['sleep', '600'], {
    logFile,
    stallTimeoutMs: 1000,
    env: process.env,
    signal: stop.signal,
  });
  for (let second = 1; second <= 100; second++) {
    utimesSync(logFile, second, second);
    for (let check = 0; check < 9; check++) t.mock.timers.tick(100);
  }
  stop.abort();
  assert.equal((await exit).status, 'SIGINT');
});

for (const [what, code] of [
  ['crashes', `${PASSES} test('crashes', () => { process.kill(process.pid, 'SIGKILL'); });`],
  ['exits early', `${PASSES} test('exits', () => process.exit(70));`],
  ['exits with 0 after a result', `${PASSES} test('exits', async () => { ${AWAITS_RESULT} process.exit(0); });`],
  ['cannot load a file', `${PASSES} await import('missing.js');`],
  ['has a hook that fails', `describe('suite', () => { before(() => { throw new Error('no'); }); ${PASSES} });`],
  ['runs no test', ''],
] as const) {
  test(`a process that ${what} has failed`, async () => {
    const result = await run(code);
    assert.match(summarizeTestResults([result], false).lines.at(-1) as string, / [1-9] failed$/);
  });
}

test('a skipped test is named, and fails in CI', async () => {
  const result = await run(`${PASSES} test('browses', { skip: 'no Chromium' }, () => {});`);
  assert.deepEqual(summarizeTestResults([result], false), {
    lines: ['SKIPPED: example: browses (no Chromium)', '1 skipped', '1 passed, 0 failed'],
    succeeded: true,
  });
  assert.equal(summarizeTestResults([result], true).lines.at(-1), '1 passed, 1 failed');
});
