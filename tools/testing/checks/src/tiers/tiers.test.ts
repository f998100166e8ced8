import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectDirectory } from '../source/index.js';
import { executeTierRun } from './execute.js';
import { parseTierRuns, selectTierRuns, type TestTier } from './runs.js';

const RUNS = parseTierRuns(
  `# A comment
[core]
ci       alone npm test
release  test_files a.slow.test.ts
[s3]
all      STORE=tikv s3/boto 7
[mount]
all      mount/s3`,
  ['a.slow.test.ts', 'b.slow.test.ts', 'c.test.ts'],
);

const select = (tier: TestTier, ...filters: string[]) => selectTierRuns(RUNS, tier, filters).map(({ name }) => name);

test('a line of runs.txt becomes a command, and a malformed one is refused', () => {
  assert.deepEqual(RUNS[0], { name: 'npm test', part: 'core', tier: 'ci', isAlone: true, command: ['npm', 'test'] });
  assert.deepEqual(RUNS[2]?.command, ['STORE=tikv', 'bash', 'tools/testing/clients/s3/boto.sh', '7']);
  assert.throws(() => parseTierRuns('nightly s3/boto', []), /malformed line: nightly/);
});

test('runs are selected by tier, by part and by text, and each slow test file has one run', () => {
  assert.deepEqual(select('ci'), ['npm test']);
  assert.deepEqual(select('all', 's3'), ['STORE=tikv s3/boto 7']);
  assert.deepEqual(select('all', '.test.ts'), ['test_files a.slow.test.ts', 'test_files b.slow.test.ts']);
  assert.throws(() => select('ci', 'npm', 'boto'), /matches "boto"/);
});

test('each run of the project is listed once, and its script exists', () => {
  const runs = parseTierRuns(readFileSync(join(projectDirectory, 'tools/testing/clients/runs.txt'), 'utf8'), []);
  assert.equal(new Set(runs.map(({ name }) => name)).size, runs.length);
  const scripts = runs.flatMap(({ command }) => command.filter((word) => word.endsWith('.sh')));
  assert.deepEqual(
    scripts.filter((path) => !existsSync(join(projectDirectory, path))),
    [],
  );
});

for (const [script, expected] of Object.entries({
  'echo ok a; echo ok b': { status: 'passed', checks: 2 },
  'echo 5 passed, 0 failed': { status: 'passed', checks: 5 },
  'echo nothing': { status: 'failed', reason: 'checked nothing' },
  'echo ok a; exit 124': { status: 'failed', reason: 'exited with 124' },
  'echo no FUSE; exit 117': { status: 'forbidden', reason: 'no FUSE' },
})) {
  test(`the run "${script}" counts as ${expected.status}`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'rfs-tiers-'));
    t.after(() => rmSync(directory, { recursive: true }));
    const outcome = await executeTierRun(['sh', '-c', script], join(directory, 'log'));
    assert.deepEqual(outcome, { ...outcome, ...expected });
  });
}
