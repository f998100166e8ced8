import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { Caller, CommandKind, INTERNAL_CALLER } from '../namespace/index.js';
import { FsckHarness } from './fsck/fsck-harness.fixture.js';
import { findHealthProblems, type HealthReport } from './health.js';

const NOTHING = { missing: 0, corrupt: 0, differing: 0, 'under-replicated': 0, open: 0 };

function healthOf(bench: FsckHarness, limit = 10, caller = INTERNAL_CALLER, directory?: string): HealthReport {
  let found: HealthReport | undefined;
  findHealthProblems(bench.deps, caller, 30_000, { limit, directory }, (report) => {
    assert.ok(!isFailure(report));
    found = report;
  });
  bench.runPendingTicks();
  assert.ok(found !== undefined);
  return found;
}

test('a healthy cluster has no problems, and a file that is being written is not a problem', () => {
  const bench = new FsckHarness([0, 1]);
  bench.createOpenFile('/d/open');
  assert.deepEqual(healthOf(bench), {
    causes: [],
    causesComplete: true,
    counts: NOTHING,
    problems: [],
    complete: true,
  });
});

test('blocks with too few replicas, or without a good one, are reported with the step that repairs them', () => {
  const few = healthOf(new FsckHarness([0]));
  assert.equal(few.counts['under-replicated'], 1);
  assert.deepEqual(
    few.problems.map(({ kind, path, block }) => [kind, path, block]),
    [['under-replicated', '/d/a', 'blk_1073741825']],
  );
  assert.match(few.problems[0]?.next ?? '', /^Nothing/);

  const bench = new FsckHarness([0, 1]);
  bench.reportCorruptReplicas(0, 1);
  const lost = healthOf(bench);
  assert.deepEqual(lost.counts, { ...NOTHING, missing: 1 });
  assert.match(lost.problems[0]?.happened ?? '', /^every replica is corrupt/);
  // Problems that are not listed are still counted.
  assert.deepEqual(healthOf(bench, 0), {
    causes: [{ cause: 'blocks-corrupt', blocks: 1, files: 1, unreadableFiles: 1 }],
    causesComplete: true,
    counts: { ...NOTHING, missing: 1 },
    problems: [],
    complete: false,
  });
  // A caller who may not list the directory does not see the name.
  bench.harness.run('alice', CommandKind.SET_PERMISSION, { path: '/d', mode: 0o700 });
  const unprivileged = healthOf(bench, 10, new Caller('mallory', [], false));
  assert.deepEqual([unprivileged.counts.missing, unprivileged.problems, unprivileged.complete], [1, [], true]);
});

test("problems are counted by cause, and a directory's counts include its whole subtree", () => {
  assert.deepEqual(healthOf(new FsckHarness([0], 5)).causes, [
    { cause: 'few-datanodes', blocks: 1, files: 1, unreadableFiles: 0 },
  ]);
  const bench = new FsckHarness([0]);
  assert.equal(healthOf(bench).causes[0]?.cause, 'waiting');
  const found = (directory: string) => healthOf(bench, 10, INTERNAL_CALLER, directory).problems.length;
  assert.deepEqual(['/', '/d', '/d/', '/d/e', '/d/a', '/dd'].map(found), [1, 1, 1, 0, 0, 0]);
});

test('a namenode that may not know all replicas does not report the cluster as healthy', () => {
  const bench = new FsckHarness([]);
  bench.cluster.blocks.setLeader(false, bench.cluster.nowMs);
  const responses: unknown[] = [];
  findHealthProblems(bench.deps, INTERNAL_CALLER, 30_000, { limit: 10 }, (report) =>
    responses.push(isFailure(report) && report.code),
  );
  assert.deepEqual(responses, ['RetriableException']);
});
