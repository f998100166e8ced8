import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../../harness.fixture.js';
import { CommandKind, getFileInfo, getLinkTarget } from '../../index.js';

function withLinks(): NamespaceHarness {
  const harness = NamespaceHarness.made();
  harness.run('alice', CommandKind.MKDIRS, { path: '/d/below', mode: 0o755 });
  for (const [path, target] of [
    ['/d/near', 'below'],
    ['/d/far', 'file:/tmp/x'],
    ['/made/root', '/'],
  ] as const) {
    assert.equal(harness.run('alice', CommandKind.CREATE_SYMLINK, { path, target }), true);
  }
  harness.restart();
  return harness;
}

function text(reply: unknown): string {
  return isFailure(reply) ? `${reply.code}: ${reply.message}` : String(reply);
}

test('a path through a link is refused with the link’s target', () => {
  const { machine } = withLinks();
  const info = (path: string): string => text(getFileInfo(machine.tree, testCallerOf('bob'), path));
  assert.equal(info('/d/near'), 'UnresolvedPathException: /d/below');
  assert.equal(info('/d/near/a/b'), 'UnresolvedPathException: /d/below/a/b');
  assert.equal(info('/d/far/a'), 'UnresolvedPathException: file:/tmp/x/a');
  assert.equal(info('/made/root/a'), 'UnresolvedPathException: /a');
  const link = getFileInfo(machine.tree, testCallerOf('bob'), '/d/near', false);
  assert.ok(link !== undefined && !isFailure(link));
  assert.deepEqual([link.kind, link.target, link.mode, link.owner], [3, 'below', 0o777, 'alice']);
  assert.equal(getLinkTarget(machine.tree, testCallerOf('bob'), '/d/near'), 'below');
  assert.equal(getLinkTarget(machine.tree, testCallerOf('bob'), '/d/near/a'), '/d/below/a');
});

test('rename and delete change the link and not its target', () => {
  const harness = withLinks();
  assert.equal(harness.run('alice', CommandKind.RENAME2, { source: '/d/near', destination: '/d/moved' }), true);
  assert.equal(harness.run('alice', CommandKind.DELETE, { path: '/d/moved', recursive: true }), true);
  const { tree } = harness.machine;
  assert.ok(!isFailure(getFileInfo(tree, testCallerOf('alice'), '/d/below')));
  assert.equal(getFileInfo(tree, testCallerOf('alice'), '/d/moved', false), undefined);
});

test('an invalid link is refused as in HDFS', () => {
  const harness = withLinks();
  const make = (user: TestUserName, path: string, target: string, createParent = true): string =>
    text(harness.run(user, CommandKind.CREATE_SYMLINK, { path, target, createParent }));
  const exists = 'either because the filename is invalid or the file exists';
  assert.equal(make('alice', '/d/near', 'x'), `IOException: failed to create link /d/near ${exists}`);
  assert.match(make('alice', '/d/x:y', 'x'), /^InvalidPathException: .*Invalid link name: \/d\/x:y/);
  assert.match(make('alice', '/d/x', ''), /^InvalidPathException: .*Invalid target name: /);
  assert.match(make('alice', '/none/x', 'x', false), /^FileNotFoundException: Parent directory doesn't exist/);
  assert.match(make('bob', '/d/x', 'x'), /^AccessControlException: Permission denied: user=bob, access=WRITE/);
});
