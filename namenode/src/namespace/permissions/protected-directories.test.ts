import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness } from '../harness.fixture.js';
import { CommandKind, normalizeProtectedDirectories } from '../index.js';

/** A filesystem with these directories. `setting` is the list of protected directories. */
function cluster(
  setting: readonly string[],
  directories: readonly string[],
  protectedSubdirectories = false,
): NamespaceHarness {
  const harness = NamespaceHarness.made();
  const { limits } = harness.machine;
  const protectedDirectories = normalizeProtectedDirectories(setting);
  harness.run('root', CommandKind.CONFIGURE, { ...limits, protectedDirectories, protectedSubdirectories });
  for (const path of directories) harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
  return harness;
}

const refusals = {
  delete: (harness: NamespaceHarness, path: string) =>
    harness.run('root', CommandKind.DELETE, { path, recursive: true }),
  rename: (harness: NamespaceHarness, path: string) =>
    harness.run('root', CommandKind.RENAME, { source: path, destination: '/elsewhere' }),
  'rename over': (harness: NamespaceHarness, path: string) =>
    harness.run('root', CommandKind.RENAME2, { source: path, destination: '/elsewhere', overwrite: true }),
  'move to the trash': (harness: NamespaceHarness, path: string) =>
    harness.run('root', CommandKind.RENAME2, { source: path, destination: '/elsewhere', toTrash: true }),
};

function text(reply: unknown): string {
  return isFailure(reply) ? `${reply.code}: ${reply.message}` : String(reply);
}

for (const [what, attempt] of Object.entries(refusals)) {
  describe(`protected directories and a ${what}`, () => {
    test('a non-empty protected directory and its ancestors cannot be removed', () => {
      const harness = cluster(['/a/b'], ['/a/b/c', '/a/d']);
      const begin = 'AccessControlException: Cannot delete/rename non-empty protected';
      assert.equal(text(attempt(harness, '/a/b')), `${begin} directory /a/b`);
      assert.equal(text(attempt(harness, '/a')), `${begin} subdirectory /a/b`);
      assert.equal(text(attempt(harness, '/a/b/c')), 'true');
    });

    test('an empty protected directory can be removed, and so can a directory that only shares its name prefix', () => {
      const harness = cluster(['/a/b', '/ab'], ['/a/b', '/ab/c']);
      assert.equal(text(attempt(harness, '/a')), 'true');
    });

    test('subdirectories of a protected directory are protected only if this is configured', () => {
      const directories = ['/a/b/c/d'];
      assert.equal(text(attempt(cluster(['/a'], directories), '/a/b')), 'true');
      const harness = cluster(['/a', '/a/b'], directories, true);
      const refusal = 'AccessControlException: Cannot delete/rename subdirectory under protected subdirectory /a/b';
      assert.equal(text(attempt(harness, '/a/b/c')), refusal);
      assert.equal(text(attempt(harness, '/a/b/c/d')), 'true');
    });
  });
}

test('the list of protected directories survives a restart', () => {
  const harness = cluster(['/a'], ['/a/b'], true);
  harness.restart();
  assert.equal(harness.machine.limits.protectedDirectories, '/a');
  assert.equal(harness.machine.limits.protectedSubdirectories, true);
});

test('paths are normalized; relative, reserved and foreign ones are ignored', () => {
  const setting = ['/foo/../bar/', '/a//b/', 'c', 'hdfs://foo/', '/.reserved/foo', '/', '/a/b'];
  assert.equal(normalizeProtectedDirectories(setting), '/,/a/b,/bar');
});
