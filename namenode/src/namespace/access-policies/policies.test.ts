import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import {
  Access,
  CommandKind,
  checkPathAccess,
  explainAccess,
  getFileInfo,
  isSubtreePermissionCheckCurrent,
  liveOrSnapshotTreeAt,
  mayList,
  snapshotReadPermissionScans,
} from '../index.js';
import type { Directory } from '../inodes/inode.js';
import { Caller, INTERNAL_CALLER } from '../permissions/caller.js';
import { getContentSummary } from '../reads/content-summary.js';
import { openReadOnlyNamespace } from '../reads/read-only-namespace.js';
import { setRangerPoliciesCommand, type TestRangerPolicy } from './policies.fixture.js';
import { rangerPoliciesOf } from './stored-policies.js';

const DENIED = 'AccessControlException';
const ALICE_ALL = { users: ['alice'], access: Access.ALL };

/** Everything below /open is open to all by its mode, and everything below /closed to nobody. */
function withPolicies(policies: readonly TestRangerPolicy[], fallsBack = true): NamespaceHarness {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/closed', mode: 0o700 });
  for (const path of ['/open', '/open/a', '/open/a/secret', '/open/a/secret/x', '/closed/a', '/closed/a/x']) {
    harness.run('root', CommandKind.MKDIRS, { path, mode: 0o777 });
  }
  assert.equal(harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand(policies, fallsBack)), true);
  return harness;
}

function may(
  { machine }: NamespaceHarness,
  user: TestUserName,
  path: string,
  access: Access = Access.READ_EXECUTE,
): boolean {
  return checkPathAccess(liveOrSnapshotTreeAt(machine.tree, path), testCallerOf(user), path, access) === true;
}

function directoryAt({ machine: { tree } }: NamespaceHarness, path: string): Directory {
  return tree.byId((getFileInfo(tree, INTERNAL_CALLER, path) as { id: number }).id) as Directory;
}

test('an access policy grants a path below an inaccessible directory, and permission bits decide all other paths', () => {
  const harness = withPolicies([{ path: '/closed/a', allow: ALICE_ALL }]);
  assert.deepEqual(
    [may(harness, 'alice', '/closed/a'), may(harness, 'bob', '/closed/a'), may(harness, 'bob', '/open/a')],
    [true, false, true],
  );
  assert.equal(harness.outcome('alice', CommandKind.MKDIRS, { path: '/closed/a/new/deep', mode: 0o755 }), true);
  assert.equal(harness.outcome('bob', CommandKind.MKDIRS, { path: '/closed/a/other', mode: 0o755 }), DENIED);
  assert.equal(harness.outcome('alice', CommandKind.SET_PERMISSION, { path: '/closed/a', mode: 0o700 }), DENIED);
  const lists = (user: TestUserName, path: string) =>
    mayList(harness.machine.tree, testCallerOf(user), directoryAt(harness, path));
  assert.deepEqual(
    [lists('alice', '/closed/a/x'), lists('alice', '/closed'), lists('bob', '/closed/a')],
    [true, false, false],
  );
});

test('without the fallback to permission bits, access that no policy allows is denied, except to a superuser', () => {
  const harness = withPolicies([{ path: '/', deny: { users: ['root'], access: Access.ALL } }], false);
  assert.deepEqual([may(harness, 'bob', '/open'), may(harness, 'root', '/open')], [false, true]);
});

test('without the fallback, a policy must allow the traversal, also for the owner', () => {
  const harness = withPolicies([{ path: '/open/a', allow: ALICE_ALL }], false);
  harness.run('root', CommandKind.SET_OWNER, { path: '/open/a', owner: 'bob' });
  const stats = (user: TestUserName, path: string) =>
    !isFailure(getFileInfo(harness.machine.tree, testCallerOf(user), path));
  assert.deepEqual(
    [
      stats('alice', '/open/a/secret'),
      stats('alice', '/open/a/missing'),
      stats('alice', '/open'),
      stats('bob', '/open/a'),
    ],
    [true, true, false, false],
  );
  assert.equal(harness.outcome('bob', CommandKind.SET_PERMISSION, { path: '/open/a', mode: 0o700 }), DENIED);
});

test('as in Ranger, no policy allows a check without access bits, or a content summary in a snapshot', () => {
  const harness = withPolicies([{ path: '/closed', allow: ALICE_ALL }]);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/closed' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/closed', name: 's' });
  assert.deepEqual(
    [may(harness, 'alice', '/closed/a', Access.NONE), may(harness, 'alice', '/open/a', Access.NONE)],
    [false, true],
  );
  const sums = (path: string): boolean => {
    const tree = liveOrSnapshotTreeAt(harness.machine.tree, path);
    const summary = getContentSummary(tree, tree.store, testCallerOf('alice'), path);
    return 'scan' in summary && summary.scan.step(100) && summary.scan.refusal === undefined;
  };
  assert.deepEqual([sums('/closed'), sums('/closed/.snapshot/s')], [true, false]);
});

test('only its owner reads, changes, renames or undeletes a multipart upload, but others may delete the tree that has it', () => {
  const harness = withPolicies([{ path: '/open', allow: { groups: ['public'], access: Access.ALL } }]);
  harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 1000 });
  const upload = '/open/a/.s3-staging-1';
  harness.run('alice', CommandKind.MKDIRS, { path: `${upload}/part`, mode: 0o777 });
  for (const path of [upload, `${upload}/part`]) {
    assert.deepEqual([may(harness, 'alice', path), may(harness, 'bob', path)], [true, false]);
    assert.equal(harness.outcome('bob', CommandKind.MKDIRS, { path: `${path}/x`, mode: 0o777 }), DENIED);
    assert.equal(harness.outcome('bob', CommandKind.RENAME, { source: path, destination: '/open/mine' }), DENIED);
  }
  const inodeId = directoryAt(harness, upload).id;
  assert.equal(harness.outcome('bob', CommandKind.DELETE, { path: upload, recursive: true }), true);
  assert.equal(harness.outcome('bob', CommandKind.UNDELETE, { path: '/open/mine', inodeId }), DENIED);
});

test('sharing a directory by a policy, a schedule or a rename does not share what was deleted from it', () => {
  const both = { users: ['alice', 'bob'], access: Access.ALL };
  const fromMs = 5_000_000;
  const later = [{ kind: 'schedules', schedules: [{ period: [fromMs, 2 * fromMs], recurrences: [] }] }] as const;
  const policies = [
    { path: '/closed', allow: ALICE_ALL },
    { path: '/closed/shared', allow: both },
    { path: '/closed/scheduled', allow: { ...both, conditions: later } },
  ];
  const harness = withPolicies(policies);
  harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 2 * fromMs });
  for (const name of ['a', 'moved', 'shared', 'scheduled']) {
    harness.run('alice', CommandKind.MKDIRS, { path: `/closed/${name}/pay`, mode: 0o755 });
    harness.run('alice', CommandKind.DELETE, { path: `/closed/${name}/pay`, recursive: true });
  }
  const undeletes = (user: TestUserName, name: string) =>
    !isFailure(harness.run(user, CommandKind.UNDELETE, { path: `/closed/${name}/pay` }, { timeMs: fromMs }));
  // The modes above the directory are the same at both places.
  harness.run('root', CommandKind.RENAME, { source: '/closed/shared', destination: '/closed/kept' });
  harness.run('root', CommandKind.RENAME, { source: '/closed/moved', destination: '/closed/shared' });
  assert.deepEqual([undeletes('bob', 'shared'), undeletes('bob', 'scheduled')], [false, false]);
  harness.run('root', CommandKind.RENAME, { source: '/closed/shared', destination: '/closed/moved' });
  harness.run('root', CommandKind.RENAME, { source: '/closed/kept', destination: '/closed/shared' });
  assert.ok(undeletes('bob', 'shared'));
  harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand([{ path: '/closed', allow: both }]));
  assert.deepEqual([undeletes('bob', 'a'), undeletes('alice', 'a')], [false, true]);
});

test('the checks of a deep path and of a deep tree are linear in its depth', (context) => {
  const depth = 300;
  const harness = withPolicies([{ path: '/other', allow: ALICE_ALL }]);
  const path = `/open${'/d'.repeat(depth)}`;
  harness.run('alice', CommandKind.MKDIRS, { path, mode: 0o755 });
  const { tree } = harness.machine;
  const caller = new Caller('alice', [], false);
  const modeChecks = context.mock.method(caller, 'mayByMode');
  const requests = context.mock.method(tree.authorizer!, 'decide');
  assert.ok(mayList(tree, caller, directoryAt(harness, path)));
  const summary = getContentSummary(tree, tree.store, caller, '/open');
  assert.ok('scan' in summary && summary.scan.step(10 * depth) && summary.scan.refusal === undefined);
  assert.ok(modeChecks.mock.callCount() < 5 * depth, `${modeChecks.mock.callCount()} checks of modes`);
  assert.ok(requests.mock.callCount() < 3 * depth, `${requests.mock.callCount()} requests`);
});

test('a deny policy covers the path in snapshots, and by its inode id', () => {
  const harness = withPolicies([{ path: '/open/a/secret', deny: ALICE_ALL }]);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/open' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/open', name: 's' });
  const byId = `/.reserved/.inodes/${directoryAt(harness, '/open/a/secret').id}`;
  for (const path of ['/open/a/secret/x', '/open/.snapshot/s/a/secret', '/open/.snapshot/s/a/secret/x', byId]) {
    assert.deepEqual([may(harness, 'alice', path), may(harness, 'bob', path)], [false, true], path);
  }
  assert.ok(may(harness, 'alice', '/open/.snapshot/s/a'));
});

test('a deny policy stops a recursive delete, a move to the trash and a content summary of an ancestor', () => {
  const harness = withPolicies([{ path: '/open/a/secret', deny: ALICE_ALL }]);
  const { tree } = harness.machine;
  const summary = getContentSummary(tree, tree.store, testCallerOf('alice'), '/open');
  assert.ok('scan' in summary && summary.scan.step(100));
  assert.equal(
    summary.scan.refusal?.message,
    'Permission denied: user=alice, access=READ_EXECUTE, inode="/open/a/secret"',
  );
  const toTrash = { source: '/open/a', destination: '/trash', overwrite: false, toTrash: true };
  assert.equal(harness.outcome('alice', CommandKind.RENAME2, toTrash), DENIED);
  assert.equal(harness.outcome('alice', CommandKind.DELETE, { path: '/open', recursive: true }), DENIED);
  assert.equal(harness.outcome('bob', CommandKind.DELETE, { path: '/open', recursive: true }), true);
});

test('an empty directory whose own delete is denied stops a recursive delete', () => {
  const harness = withPolicies([{ path: '/open/a/secret/x', deny: ALICE_ALL }]);
  assert.equal(harness.outcome('alice', CommandKind.DELETE, { path: '/open/a', recursive: true }), DENIED);
});

test('a rename cannot replace an entry whose `write` is denied', () => {
  const harness = withPolicies([{ path: '/open/a/secret/x', deny: { ...ALICE_ALL, access: Access.WRITE } }]);
  harness.run('root', CommandKind.MKDIRS, { path: '/open/new', mode: 0o777 });
  const move = { source: '/open/new', destination: '/open/a/secret/x', overwrite: true };
  assert.equal(harness.outcome('alice', CommandKind.RENAME2, move), DENIED);
  assert.equal(harness.outcome('bob', CommandKind.RENAME2, move), true);
});

test('an entry cannot escape a deny policy by being renamed or undeleted', () => {
  const harness = withPolicies([{ path: '/open/a/secret*', deny: { ...ALICE_ALL, access: Access.READ } }]);
  const move = { source: '/open/a/secret', destination: '/open/mine', overwrite: false };
  assert.equal(harness.outcome('alice', CommandKind.RENAME, move), DENIED);
  assert.equal(harness.outcome('alice', CommandKind.RENAME2, move), DENIED);
  assert.equal(harness.outcome('alice', CommandKind.RENAME2, { ...move, destination: '/open/a/secret2' }), true);

  const inodeId = directoryAt(harness, '/open/a/secret2/x').id;
  harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 1000 });
  harness.run('root', CommandKind.DELETE, { path: '/open/a/secret2/x', recursive: true });
  assert.equal(harness.outcome('alice', CommandKind.UNDELETE, { path: '/open/mine', inodeId }), DENIED);
  assert.equal(harness.outcome('bob', CommandKind.UNDELETE, { path: '/open/mine', inodeId }), true);
});

test('a snapshot diff is refused if a denied directory is in it, however the call names the path', () => {
  const harness = withPolicies([]);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/open' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/open', name: 's' });
  harness.run('root', CommandKind.MKDIRS, { path: '/open/later', mode: 0o777 });
  const { tree } = harness.machine;
  const isRefused = (user: TestUserName, path: string) =>
    snapshotReadPermissionScans(tree, tree.store, testCallerOf(user), path, ['s', '']).some(
      (scan) => scan.step(100) && scan.refusal,
    );
  for (const [denied, path] of [
    ['/open/a/secret', '/open'],
    ['/open/a/secret', '/open/a'],
    ['/open/a/secret', '/.reserved/raw/open'],
    ['/open/a/secret', `/.reserved/.inodes/${directoryAt(harness, '/open').id}`],
    ['/open/.snapshot', '/open'],
    ['/open/later', '/open'],
  ] as const) {
    harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand([{ path: denied, deny: ALICE_ALL }]));
    assert.deepEqual([isRefused('alice', path), isRefused('bob', path)], [true, false], `${denied} at ${path}`);
  }
});

test('permission bits must allow a whole recursive delete if the policies leave any directory undecided', () => {
  const top = { path: '/open/a', isRecursive: false, allow: ALICE_ALL };
  const harness = withPolicies([top]);
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/open/a', mode: 0o755 });
  assert.equal(harness.outcome('alice', CommandKind.DELETE, { path: '/open/a', recursive: true }), DENIED);
  harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand([{ ...top, isRecursive: true }]));
  assert.equal(harness.outcome('alice', CommandKind.DELETE, { path: '/open/a', recursive: true }), true);
});

test('a policy change invalidates the permission scan of a large tree', () => {
  const harness = withPolicies([]);
  const { tree, appliedIndex } = harness.machine;
  const directory = directoryAt(harness, '/open');
  const isValid = () => isSubtreePermissionCheckCurrent(tree, { inodeId: directory.id, appliedIndex }, directory);
  harness.run('root', CommandKind.SET_POLICIES, { digest: setRangerPoliciesCommand([]).digest });
  assert.ok(isValid());
  harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand([{ path: '/open', deny: ALICE_ALL }]));
  assert.ok(!isValid());
});

test('access policies evaluate a write with the client address and the time recorded in its log entry', () => {
  const period = [0, 2_000_000] as const;
  const conditions = [
    { kind: 'address', exact: ['10.0.0.1'], prefixes: [] },
    { kind: 'schedules', schedules: [{ period, recurrences: [] }] },
  ] as const;
  const harness = withPolicies([{ path: '/closed', allow: { ...ALICE_ALL, conditions } }]);
  const make = (path: string, header: object) =>
    !isFailure(harness.run('alice', CommandKind.MKDIRS, { path, mode: 0o755 }, header));
  assert.deepEqual(
    [make('/closed/1', {}), make('/closed/2', { clientMachine: '10.0.0.2' }), make('/closed/3', { timeMs: 2_000_001 })],
    [true, false, false],
  );
  assert.deepEqual(
    harness.machine.decisions
      .at(harness.log.length)
      .map(({ request, resource, allowed }) => [request.path, resource, allowed]),
    [['/closed', '/closed/3', false]],
  );
});

test('policies of many rows survive a restart and invalid commands, and leave no row when they are removed', () => {
  const harness = withPolicies([]);
  harness.run('root', CommandKind.SET_POLICIES, { digest: '' });
  const without = harness.rows();
  const many = Array.from({ length: 500 }, (_, at) => ({ path: at < 499 ? `/${at}` : '/open', deny: ALICE_ALL }));
  harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand(many));
  for (const invalid of [{ digest: 'other' }, { digest: 'other', policies: Buffer.from('{"zones":') }]) {
    assert.equal(harness.outcome('root', CommandKind.SET_POLICIES, invalid), 'IOException');
  }
  harness.restart();
  assert.ok(!may(harness, 'alice', '/open'));
  const stored = openReadOnlyNamespace(harness.store);
  assert.equal(stored && rangerPoliciesOf(stored.tree)?.engine.set.policies.length, 500);
  harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand(many.slice(0, 1)));
  harness.run('root', CommandKind.SET_POLICIES, { digest: '' });
  assert.deepEqual(harness.rows(), without);
  assert.ok(may(harness, 'alice', '/open'));
});

test('an access explanation names the policy or the permission bits that decide', () => {
  const harness = withPolicies([
    { path: '/closed/a', allow: { users: ['alice'], access: Access.READ } },
    { path: '/open/a', deny: ALICE_ALL },
  ]);
  const explain = (path: string) => {
    const found = explainAccess(harness.machine.tree, testCallerOf('alice'), path);
    return isFailure(found) ? found : found.map(({ action, allowed, reason }) => `${action} ${allowed}: ${reason}`);
  };
  const closed = 'false: the mode of /closed, root:supergroup:drwx------';
  assert.deepEqual(explain('/closed/a'), [
    'reach true: no policy denies execute',
    'list true: policy 1 "/closed/a", on /closed/a',
    `create inside ${closed}`,
    `remove ${closed}`,
  ]);
  assert.deepEqual(explain('/open/a/missing'), ['reach false: policy 2 "/open/a", on /open/a']);
});
