import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import type { SnapshotDiffReportCursorProto } from '@rfs/protocol/messages';
import type { CallContext } from '@rfs/protocol/service';
import { setRangerPoliciesCommand, type TestRangerPolicy } from '../../namespace/access-policies/policies.fixture.js';
import { NamespaceHarness } from '../../namespace/harness.fixture.js';
import { type AccessDecision, Caller, CommandKind } from '../../namespace/index.js';
import type { AccessPolicyCondition } from '../../policy-engine/index.js';
import { ScanScheduler } from '../../runtime/index.js';
import { internalCallContext } from '../internal-call.js';
import { SnapshotDiffService } from './snapshot-diffs.js';

const DENIED = 'AccessControlException';
const SECRET = '/p/d/secret';

interface PageRequest extends Partial<CallContext> {
  readonly snapshotRoot?: string;
  readonly fromSnapshot?: string;
  readonly toSnapshot?: string;
  /** The index of the first created entry; by default the first page is read. */
  readonly index?: number;
  /** The name of that entry, which a cursor has in a diff with the current state. */
  readonly name?: string | undefined;
}

/** `/p/d` with the snapshots `s` and `t`, between which `a` to `e` were created. Only the group `staff` may read `secret`. */
function namespace() {
  const harness = NamespaceHarness.made();
  const clock = new VirtualClock();
  const { machine } = harness;
  const service = new SnapshotDiffService(
    machine,
    new ScanScheduler(machine, clock, (run) => run(), silentLogger),
    clock,
  );
  const mkdirs = (path: string) => harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
  const chmod = (path: string, mode: number) => harness.run('root', CommandKind.SET_PERMISSION, { path, mode });
  const snapshot = (name: string) =>
    harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/p/d', name, directoryLimit: 9, totalLimit: 9 });
  const setPolicies = (...policies: TestRangerPolicy[]) =>
    harness.run('root', CommandKind.SET_POLICIES, setRangerPoliciesCommand(policies));
  mkdirs(SECRET);
  harness.run('root', CommandKind.SET_OWNER, { path: SECRET, owner: 'root', group: 'staff' });
  chmod(SECRET, 0o750);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/p/d' });
  snapshot('s');
  for (const name of 'abcde') mkdirs(`/p/d/${name}`);
  snapshot('t');
  const audited: AccessDecision[] = [];

  /** The created names on a page of two entries, or the exception. */
  const page = ({
    snapshotRoot = '/p/d',
    fromSnapshot = 's',
    toSnapshot = 't',
    index,
    name,
    user = 'ann',
    groups = ['staff'],
    ...rest
  }: PageRequest = {}): string => {
    const context = {
      ...internalCallContext(user),
      protocol: undefined,
      clientId: new Uint8Array(16),
      callId: 1,
      ...rest,
    };
    const call = {
      address: context.clientAddress,
      nowMs: () => clock.nowMs(),
      observe: (one: AccessDecision) => audited.push(one),
    };
    const startPath = Buffer.from(name === undefined ? '' : `//created/${name}`);
    const cursor: SnapshotDiffReportCursorProto = { startPath, index: index ?? -1 };
    const request = { snapshotRoot, fromSnapshot, toSnapshot, cursor };
    let result = 'no response';
    service.findPage(new Caller(user, groups, false).inCall(call), request, context, 2, (found) => {
      result = isFailure(found)
        ? found.code
        : found.createdEntries.map(({ fullpath }) => Buffer.from(fullpath)).join('');
    });
    return result;
  };
  return { harness, clock, mkdirs, chmod, snapshot, setPolicies, page, audited };
}

const denyAnn = (...conditions: AccessPolicyCondition[]): TestRangerPolicy => ({
  path: SECRET,
  deny: { users: ['ann'], access: 7, conditions },
});

test('a later page is denied to another user, without the group, and after the path was closed', () => {
  const { page, chmod } = namespace();
  assert.deepEqual([page(), page({ index: 1 })], ['a', 'bc']);
  assert.equal(page({ index: 1, user: 'bob', groups: [] }), DENIED);
  assert.equal(page({ index: 1, groups: [] }), DENIED);
  chmod('/p', 0o700);
  assert.equal(page({ index: 1 }), DENIED);
});

test('the current state and a subdirectory, also a renamed one, do not show the names in a private directory', () => {
  const { page, harness, mkdirs, chmod, snapshot } = namespace();
  const bob = { user: 'bob', groups: [], fromSnapshot: 'u' };
  mkdirs('/p/d/a/private');
  snapshot('u');
  chmod('/p/d/a/private', 0o700);
  mkdirs('/p/d/a/private/name');
  assert.equal(page({ toSnapshot: '' }), DENIED);
  snapshot('v');
  assert.equal(page({ ...bob, snapshotRoot: '/p/d/a', toSnapshot: 'v' }), DENIED);
  harness.run('root', CommandKind.RENAME, { source: '/p/d/a', destination: '/p/d/z' });
  assert.equal(page({ ...bob, snapshotRoot: '/p/d/z', toSnapshot: 'v' }), DENIED);
  mkdirs('/p/d/b/x');
  assert.equal(page({ ...bob, snapshotRoot: '/p/d/b', toSnapshot: '' }), 'x');
});

test('a later page is checked against a new snapshot that has the name of a deleted one', () => {
  const { page, harness, chmod, snapshot } = namespace();
  assert.equal(page(), 'a');
  harness.run('root', CommandKind.DELETE_SNAPSHOT, { path: '/p/d', name: 't' });
  assert.equal(page({ index: 1 }), 'SnapshotException');
  chmod(SECRET, 0o700);
  snapshot('t');
  assert.equal(page({ index: 1 }), DENIED);
});

test('a later page is denied by a new policy, and by a condition on its address or its time', () => {
  const { page, setPolicies, clock } = namespace();
  assert.equal(page(), 'a');
  setPolicies(denyAnn());
  assert.equal(page({ index: 1 }), DENIED);

  setPolicies(denyAnn({ kind: 'address', exact: ['10.0.0.2'], prefixes: [] }));
  assert.equal(page({ clientAddress: '10.0.0.1' }), 'a');
  assert.equal(page({ index: 1, clientAddress: '10.0.0.2' }), DENIED);

  setPolicies(denyAnn({ kind: 'schedules', schedules: [{ period: [clock.nowMs() + 10, 2 ** 50], recurrences: [] }] }));
  assert.equal(page(), 'a');
  clock.advance(10);
  assert.equal(page({ index: 1 }), DENIED);
});

test('under policies, each page is audited, and a new mode in the current state denies a later page', () => {
  const { page, setPolicies, chmod, audited } = namespace();
  setPolicies();
  assert.equal(page({ toSnapshot: '' }), 'a');
  const ofFirstPage = audited.splice(0);
  assert.equal(page({ toSnapshot: '', index: 1 }), 'bc');
  const resourcesOf = (decisions: AccessDecision[]): string[] => decisions.map(({ resource }) => resource).sort();
  assert.deepEqual(resourcesOf(audited), resourcesOf(ofFirstPage));
  chmod(SECRET, 0o700);
  assert.equal(page({ toSnapshot: '', index: 3 }), DENIED);
});

test('only the next page of the same RPC client continues in the state of its first page', () => {
  const secondPage = (first: PageRequest, second: PageRequest): string => {
    const { page, mkdirs } = namespace();
    page({ toSnapshot: '', ...first });
    for (const name of ['0', 'bb', 'cc']) mkdirs(`/p/d/${name}`);
    return page({ toSnapshot: '', index: 1, name: 'b', ...second });
  };
  assert.equal(secondPage({}, {}), 'bc');
  assert.equal(secondPage({}, { clientId: new Uint8Array(16).fill(1) }), 'bbb');
  assert.equal(secondPage({}, { index: 2, name: 'c' }), 'ccc');
  assert.equal(secondPage({}, { index: -1, name: undefined }), '0');
  assert.equal(secondPage({ protocol: 'webhdfs' }, { protocol: 'webhdfs' }), 'bbb');
});
