import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import { setRangerPoliciesCommand } from '../namespace/access-policies/policies.fixture.js';
import { NamespaceHarness, testCallerOf } from '../namespace/harness.fixture.js';
import { Access, type Caller, CommandKind, checkPathAccess } from '../namespace/index.js';
import { AccessPolicyGate } from './policy-gate.js';

const harness = NamespaceHarness.made();
harness.run('root', CommandKind.MKDIRS, { path: '/secret', mode: 0o777 });
harness.run(
  'root',
  CommandKind.SET_POLICIES,
  setRangerPoliciesCommand([{ path: '/secret', deny: { users: ['bob'], access: 7 } }]),
);
const { machine } = harness;

/** The audit records of a call of bob, which fails if `respond` returns a failure. */
function recordsOf(respond: (caller: Caller) => Failure | true): string[] {
  const records: string[] = [];
  const gate = new AccessPolicyGate({
    ...{ machine, clock: new VirtualClock(), isRequired: true },
    audit: ({ name, callerContext }, { resource, allowed, verdict }) =>
      records.push([name, callerContext, resource, allowed, verdict?.policyId ?? 'none'].join(' ')),
  });
  const call = { name: 'call', callerContext: 'job', address: '10.0.0.1', path: () => '/requested' };
  gate.serve(testCallerOf('bob'), call, { reply: () => undefined, fail: () => undefined }, (caller, sink) => {
    const result = respond(caller);
    if (isFailure(result)) sink.fail(result);
    else sink.reply(result);
  });
  return records;
}

const check = (caller: Caller) => checkPathAccess(machine.tree, caller, '/secret', Access.READ);

test('an access denial that no policy decided is audited, and other errors are not', () => {
  assert.deepEqual(
    recordsOf(() => failure('AccessControlException', 'not the owner')),
    ['call job /requested false none'],
  );
  assert.deepEqual(
    recordsOf(() => failure('FileNotFoundException', 'missing')),
    [],
  );
});

test('a denial is audited once, also when the response carries it, unless the check only selects what is shown', () => {
  const denial = ['call job /secret false 1'];
  assert.deepEqual(recordsOf(check), denial);
  assert.deepEqual(
    recordsOf((caller) => isFailure(check(caller)) || assert.fail()),
    denial,
  );
  assert.deepEqual(
    recordsOf((caller) => isFailure(check(caller.unaudited())) || assert.fail()),
    [],
  );
});
