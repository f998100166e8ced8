import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { AclScope, AclType } from '@rfs/protocol/attributes';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import { AclChange, CommandKind, getLinkTarget, listReservedDirectory } from '../index.js';

/** Each of these rules was found by comparing answers with those of Apache's namenode. */

function mkdirs(harness: NamespaceHarness, path: string, mode = 0o777, user: TestUserName = 'root'): unknown {
  const reply = harness.run(user, CommandKind.MKDIRS, { path, mode, createParent: true });
  return isFailure(reply) ? reply.message : reply;
}

test('a rename into a directory needs execute permission on that directory', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/open');
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/open', mode: 0o777 });
  mkdirs(harness, '/open/from', 0o777, 'alice');
  mkdirs(harness, '/open/to');
  const rename = () => harness.run('alice', CommandKind.RENAME, { source: '/open/from', destination: '/open/to' });
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/open/to', mode: 0o776 });
  const refusal = rename();
  assert.ok(isFailure(refusal));
  assert.match(refusal.message, /access=EXECUTE, inode="\/open\/to"/);
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/open/to', mode: 0o777 });
  assert.equal(rename(), true);
});

test('when a quota is exceeded, the refusal counts up to the first directory without space', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/q');
  harness.run('root', CommandKind.SET_QUOTA, { path: '/q', namespaceQuota: 2 });
  assert.match(String(mkdirs(harness, '/q/a/b/c/d')), /quota=2 file count=3$/);
  assert.equal(harness.outcome('root', CommandKind.DELETE, { path: '/q/a', recursive: true }), false);
});

test('if there are several ACL mask entries, the last one in the list order is refused', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/d');
  const entry = (type: number, name = '') => ({ scope: AclScope.ACCESS, type, access: 7, name });
  const entries = [entry(AclType.OTHER, 'ann'), entry(AclType.MASK, 'bob'), entry(AclType.MASK)];
  const refusal = harness.run('root', CommandKind.CHANGE_ACL, { path: '/d/', change: AclChange.REPLACE, entries });
  assert.ok(isFailure(refusal));
  assert.match(refusal.message, /must not have a name: mask:bob:rwx\. Path: \/d\/$/);
});

test('/.reserved lists its valid entries; for a path without a link, the message has the text of the client', () => {
  const { machine } = NamespaceHarness.made();
  assert.deepEqual(
    listReservedDirectory(machine.tree, '/.reserved/', 5)?.map(({ name, id, mtimeMs }) => [name, id, mtimeMs]),
    [
      ['.inodes', -1, 5],
      ['raw', -1, 5],
    ],
  );
  assert.equal(listReservedDirectory(machine.tree, '/.reserved/raw', 5), undefined);
  const missing = getLinkTarget(machine.tree, testCallerOf('root'), '/none//x');
  assert.ok(isFailure(missing));
  assert.equal(missing.message, 'File does not exist: /none//x');
});
