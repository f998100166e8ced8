import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { ROOT, run, withTemporaryDirectory } from '../project.js';
import { TestRecord } from './index.js';

/** A clone with the real run.sh, in which each run is a short script. Each script appends its name to runs.log. */
class Clone {
  readonly record: TestRecord;
  readonly root: string;
  private readonly scripts: Readonly<Record<string, string>>;

  constructor(root: string, scripts: Readonly<Record<string, string>>) {
    this.root = root;
    this.scripts = scripts;
    this.record = new TestRecord(root);
    for (const path of ['tools/testing/run.sh', 'tools/release/dist/project.js', 'tools/release/dist/test-record'])
      cpSync(join(ROOT, path), join(root, path), { recursive: true });
    this.write('package.json', JSON.stringify({ type: 'module', scripts: { build: 'true' } }));
    this.write('.gitignore', '*.log\n');
    this.write('tools/testing/missing-packages.sh', '');
    this.write('tools/testing/compat/setup.sh', '');
    chmodSync(join(root, 'tools/testing/compat/setup.sh'), 0o755);
    const runs = Object.keys(scripts).map((name) => `all ${name}\n`);
    this.write('tools/testing/clients/runs.txt', `[part]\n${runs.join('')}`);
    for (const [name, script] of Object.entries(scripts))
      this.write(`tools/testing/clients/${name}.sh`, `echo ${name} >> runs.log\n${script}\n`);
    run('git', ['init', '--quiet'], root);
    this.commit();
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  commit(): void {
    run('git', ['add', '--all'], this.root);
    run('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '-qm', 'change'], this.root);
  }

  /** Returns the exit code of run.sh, and the runs that it executed. */
  testAll(...args: readonly string[]): [number | null, ...string[]] {
    this.write('runs.log', '');
    const env = { ...process.env, TMPDIR: dirname(this.root) };
    const { status } = spawnSync('bash', ['tools/testing/run.sh', '--all', 'part', ...args], { cwd: this.root, env });
    return [status, ...(readFileSync(join(this.root, 'runs.log'), 'utf8').match(/.+/g) ?? []).sort()];
  }

  summary(): string[] {
    return this.record.summary(Object.keys(this.scripts));
  }

  releaseBlocker(): string | undefined {
    return this.record.releaseBlocker(Object.keys(this.scripts));
  }
}

function withClone(scripts: Readonly<Record<string, string>>, body: (clone: Clone) => void): void {
  withTemporaryDirectory((directory) => body(new Clone(join(directory, 'clone'), scripts)));
}

test('results survive commits of documents and of the record, and a shallow clone, but no change of the code', () => {
  withClone({ good: 'echo ok good' }, (clone) => {
    assert.match(clone.releaseBlocker()!, /^1 of 1 test runs have not passed on this code\..*\n {2}good$/);
    assert.deepEqual(clone.testAll(), [0, 'good']);
    const { commit } = JSON.parse(readFileSync(join(clone.root, 'tools/testing/results.jsonl'), 'utf8'));
    assert.equal(`${commit}\n`, run('git', ['rev-parse', 'HEAD'], clone.root));

    clone.write('README.md', 'new');
    clone.write('docs/picture.svg', 'new');
    assert.deepEqual(clone.testAll('--resume'), [0]);
    clone.commit();
    const other = join(clone.root, '../other');
    run('git', ['clone', '--quiet', '--depth=1', `file://${clone.root}`, other]);
    assert.equal(new TestRecord(other).releaseBlocker(['good']), undefined);

    clone.write('code.ts', 'new');
    clone.commit();
    assert.notEqual(clone.releaseBlocker(), undefined);
    assert.deepEqual(clone.testAll('--resume'), [0, 'good']);
    assert.equal(clone.releaseBlocker(), undefined);
  });
});

test('uncommitted code is neither recorded nor trusted', () => {
  withClone({ good: '[ ! -e edit.log ] || touch code.ts; echo ok good' }, (clone) => {
    clone.write('code.ts', 'new');
    assert.deepEqual(clone.testAll(), [0, 'good']);
    rmSync(join(clone.root, 'code.ts'));
    clone.write('edit.log', '');
    assert.deepEqual(clone.testAll('--resume'), [1, 'good']);
    rmSync(join(clone.root, 'code.ts'));
    rmSync(join(clone.root, 'edit.log'));
    assert.deepEqual(clone.testAll('--resume'), [0, 'good']);
    clone.write('code.ts', 'new');
    assert.deepEqual(clone.testAll('--resume'), [0, 'good']);
  });
});

test('the record names retries and forbidden runs, and only a failure blocks a release', () => {
  const scripts = {
    broken: '[ -e repaired.log ] && echo ok broken',
    flaky: 'echo "needed a second try after a time-out: a test"; echo ok flaky',
    mount: 'echo no FUSE; exit 77',
    slow: '[ -e slow.log ] || { touch slow.log; exit 124; }; echo ok slow',
  };
  withClone(scripts, (clone) => {
    assert.deepEqual(clone.testAll(), [1, 'broken', 'flaky', 'mount', 'slow', 'slow']);
    assert.match(clone.releaseBlocker()!, /^1 of 4 .*\n {2}broken$/);
    clone.write('repaired.log', '');
    assert.deepEqual(clone.testAll('--resume'), [0, 'broken', 'mount']);
    assert.equal(clone.releaseBlocker(), undefined);
    assert.deepEqual(clone.summary(), [
      'retried: broken: exit code 1',
      'retried: flaky: needed a second try after a time-out: a test',
      'forbidden: mount: no FUSE',
      'retried: slow: timed out',
      '4 runs: 3 passed, 0 failed, 1 forbidden, 0 not run',
    ]);
  });
});

test('a failure replaces an earlier pass, and a machine that forbids the run replaces neither', () => {
  withClone({ mount: '' }, (clone) => {
    const add = (result: 'passed' | 'failed' | 'forbidden'): void =>
      clone.record.add({ run: 'mount', result, fingerprint: clone.record.fingerprint()!, notes: [] });
    add('passed');
    add('forbidden');
    assert.deepEqual(clone.record.passed(), ['mount']);
    add('failed');
    add('forbidden');
    assert.deepEqual(clone.record.passed(), []);
    assert.notEqual(clone.releaseBlocker(), undefined);
  });
});
