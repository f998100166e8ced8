import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { VirtualClock } from '@rfs/base/system';
import { NamespaceHarness, testCallerOf } from '../namespace/harness.fixture.js';
import { CommandKind, INTERNAL_CALLER } from '../namespace/index.js';
import { writeTestFile } from '../namespace/ops/erasure-coding/striped.fixture.js';
import { ScanScheduler } from '../runtime/scan-scheduler.js';
import { readSpaceUsage, type SpaceUsageReport } from './space-usage.js';

/** Directories /d0, /d1 and so on, of so many empty files each. */
function withDirectories(sizes: readonly number[]): NamespaceHarness {
  const harness = NamespaceHarness.made();
  const file = { fileId: 0, clientName: 'c', mode: 0o644, flags: 1, createParent: true };
  const sizesOfFile = { replication: 1, blockSizeBytes: 100 };
  for (const [directory, size] of sizes.entries()) {
    const before = harness.log.length;
    const entries = Array.from({ length: size }, (_, index) => {
      const entry = harness.entry('alice', CommandKind.CREATE, {
        ...file,
        ...sizesOfFile,
        path: `/d${directory}/f${index}`,
      });
      return { ...entry, index: before + index + 1 };
    });
    harness.apply(entries);
  }
  return harness;
}

function spaceOf({ machine }: NamespaceHarness, depth: number, caller = INTERNAL_CALLER): SpaceUsageReport {
  const turns: (() => void)[] = [];
  const scans = new ScanScheduler(machine, new VirtualClock(), (action) => turns.push(action), { error: assert.fail });
  let response: SpaceUsageReport | undefined;
  readSpaceUsage({ machine, scans }, caller, { path: '/', order: 'files', top: 50, depth }, (found) => {
    assert.ok(!isFailure(found));
    response = found;
  });
  for (let next = turns.shift(); next !== undefined; next = turns.shift()) next();
  assert.ok(response !== undefined);
  return response;
}

test('the usage report descends into subdirectories, largest first, within a cost limit', () => {
  const harness = withDirectories([1001, 30, ...Array.from({ length: 25 }, () => 900)]);
  const directories = spaceOf(harness, 2).largest ?? [];
  assert.equal(directories.length, 27);
  const opened = directories.filter(({ largest }) => largest !== undefined);
  // Of 900 entries each, as many as come to 20,000, and the small one that still fits.
  assert.deepEqual([opened.length, opened.at(-1)?.inode.name, opened[0]?.largest?.length], [23, 'd1', 20]);
  assert.equal(directories[0]?.inode.name, 'd0');
  assert.equal(directories[0]?.largest, undefined);
  assert.ok((spaceOf(harness, 1).largest ?? []).every(({ largest }) => largest === undefined));
});

test('the usage report excludes what a user may not read from parent totals and from the ranking', () => {
  const harness = withDirectories([500, 3, 7]);
  harness.run('alice', CommandKind.MKDIRS, { path: '/d0/deep', mode: 0o755 });
  harness.run('alice', CommandKind.RENAME, { source: '/d2', destination: '/d0/deep/private' });
  const seenByBob = () => {
    const top = spaceOf(harness, 1, testCallerOf('bob'));
    return [top, ...(top.largest ?? [])].map(({ inode, space, isPartial }) => [inode.name, space?.files, isPartial]);
  };
  assert.deepEqual(seenByBob(), [
    ['', 510, false],
    ['d0', 507, false],
    ['d1', 3, false],
  ]);
  harness.run('alice', CommandKind.SET_PERMISSION, { path: '/d0/deep/private', mode: 0o700 });
  assert.deepEqual(seenByBob(), [
    ['', 503, true],
    ['d0', 500, true],
    ['d1', 3, false],
  ]);
  harness.run('alice', CommandKind.SET_PERMISSION, { path: '/d0', mode: 0o700 });
  assert.deepEqual(seenByBob(), [
    ['', 3, true],
    ['d1', 3, false],
    ['d0', undefined, false],
  ]);
});

test('the usage report counts what only snapshots retain, except below a directory that the user may not read', () => {
  const harness = NamespaceHarness.made();
  const lengths = { '/d/f': 1, '/d/open/f': 10, '/d/private/f': 100 };
  for (const [path, length] of Object.entries(lengths)) writeTestFile(harness, path, [length]);
  const replication = (spaceOf(harness, 0).space?.spaceBytes ?? 0) / 111;
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  for (const path of Object.keys(lengths)) harness.run('alice', CommandKind.DELETE, { path, recursive: false });
  harness.run('alice', CommandKind.SET_PERMISSION, { path: '/d/private', mode: 0o700 });
  const expected = (lengthBytes: number) => ({
    lengthBytes,
    spaceBytes: lengthBytes * replication,
    files: 0,
    directories: 3,
  });
  assert.ok(replication >= 1);
  assert.deepEqual(spaceOf(harness, 0).space, expected(111));
  assert.deepEqual(spaceOf(harness, 0, testCallerOf('alice')).space, expected(111));
  assert.deepEqual(spaceOf(harness, 0, testCallerOf('bob')).space, expected(11));
});
