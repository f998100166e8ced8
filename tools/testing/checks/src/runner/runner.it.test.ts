import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { mayTryAgain, type ProcessResult, runProcess, summarize } from './index.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-runner-'));
after(() => rmSync(directory, { recursive: true }));

const PASSES = `test('passes', () => {});`;
const TIMES_OUT = `test('waits', () => { throw new DOMException('too late', 'TimeoutError'); });`;

function run(code: string, timeoutMs = 60_000): Promise<ProcessResult> {
  const file = join(directory, 'example.mjs');
  writeFileSync(file, `import { before, describe, test } from 'node:test';\n${code}`);
  return runProcess({ name: 'example', files: [file] }, timeoutMs);
}

test('a time-out may be tried again, and is named even if the second try passes', async () => {
  const first = await run(`describe('suite', () => { ${PASSES} ${TIMES_OUT} });`);
  assert.ok(mayTryAgain(first));
  assert.deepEqual(summarize([await run(PASSES)], [first], true), {
    lines: ['needed a second try after a time-out: example: waits', '1 passed, 0 failed'],
    succeeded: true,
  });
  assert.ok(!summarize([first], [first], true).succeeded);
});

test('a wrong answer is final, also beside a time-out', async () => {
  const result = await run(`${TIMES_OUT} test('reads', () => { throw new Error('stale read'); });`);
  assert.ok(!mayTryAgain(result));
  assert.equal(summarize([result], [], false).lines[0], 'FAILED: example: reads');
});

test("a test does not inherit the caller's Hadoop configuration", async (t) => {
  process.env.HADOOP_CONF_DIR = '/etc/hadoop';
  t.after(() => delete process.env.HADOOP_CONF_DIR);
  const result = await run(`test('is isolated', () => { if (process.env.HADOOP_CONF_DIR) throw new Error('set'); });`);
  assert.deepEqual(summarize([result], [], true).lines, ['1 passed, 0 failed']);
});

test('a process that hangs has timed out', async () => {
  assert.ok(mayTryAgain(await run('for (;;);', 200)));
});

for (const [what, code] of [
  ['crashes', `${PASSES} test('crashes', () => { process.kill(process.pid, 'SIGKILL'); });`],
  ['exits after a time-out', `${TIMES_OUT} test('exits', () => process.exit(70));`],
  ['cannot load a file', `${PASSES} await import('missing.js');`],
  ['has a hook that fails', `describe('suite', () => { before(() => { throw new Error('no'); }); ${PASSES} });`],
  ['runs no test', ''],
] as const) {
  test(`a process that ${what} has failed`, async () => {
    const result = await run(code);
    assert.ok(!mayTryAgain(result));
    assert.match(summarize([result], [], false).lines.at(-1) as string, / [1-9] failed$/);
  });
}

test('a skipped test is named, and fails in CI', async () => {
  const result = await run(`${PASSES} test('browses', { skip: 'no Chromium' }, () => {});`);
  assert.deepEqual(summarize([result], [], false), {
    lines: ['SKIPPED: example: browses (no Chromium)', '1 skipped', '1 passed, 0 failed'],
    succeeded: true,
  });
  assert.equal(summarize([result], [], true).lines.at(-1), '1 passed, 1 failed');
});
