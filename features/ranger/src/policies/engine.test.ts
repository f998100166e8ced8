import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AccessRequest,
  createPolicyPathMatcher,
  PolicyEngine,
  undecidablePolicies,
} from '@rfs/namenode/policy-engine';
import { compileRangerPolicies } from './compile.js';
import { JsonObjectReader, RangerDocumentError } from './json.js';

const SETTINGS = {
  clusterName: 'prod',
  clusterType: '',
  isStrict: false,
  fallsBack: true,
  utcOffsetMs: 0,
  superGroups: [],
};
const REQUEST = {
  user: 'alice',
  groups: ['eng'],
  address: '10.0.0.1',
  timeMs: 0,
  owner: 'bob',
  isFile: true,
  access: 4,
};
const READ = { users: ['alice'], accesses: [{ type: 'read' }] };
const SCRIPTED = { ...READ, conditions: [{ type: '_expression', values: ['true'] }] };

async function engineOf(documents: Record<string, object>): Promise<PolicyEngine> {
  const read = async (kind: string) => new JsonObjectReader(documents[kind], kind);
  return new PolicyEngine(
    await compileRangerPolicies(read, { ...SETTINGS, superUsers: ['admin'], rangerGroups: 'added' }),
  );
}

function on(path: string, rest: object): object {
  return { resources: { path: { values: [path], isRecursive: true } }, ...rest };
}

/** Whether these policies allow a request for /a/x; undefined if they do not decide. */
async function allows(policies: object[], request: Partial<AccessRequest> = {}, more: Record<string, object> = {}) {
  const users = { userGroupMapping: { alice: ['ldap'] } };
  const engine = await engineOf({ users, ...more, policies: { policies, ...more.policies } });
  return engine.decide({ ...REQUEST, path: '/a/x', ...request })?.allowed;
}

test('paths match with wildcards across slashes, and with macros as literal text', () => {
  const cases: readonly (readonly [value: string, isRecursive: boolean, path: string, matches: boolean])[] = [
    ['/a', true, '/a/x', true],
    ['/a', true, '/ab', false],
    ['/a', false, '/a/x', false],
    ['/a/', true, '/a', false],
    ['/a*z', false, '/a/b/z', true],
    ['/a?', true, '/ab/c', true],
    ['/a?', true, '/abc', false],
    ['/user/{USER}', true, '/user/alice/x', true],
    ['/user/{OWNER}', true, '/user/alice/x', false],
    ['/{FILENAME}/*', false, '/secret/*', false],
    ['/{BASE_FILENAME}/*', false, '/a/a.txt', true],
    [`/${'*a'.repeat(30)}b`, true, `/${'a'.repeat(8000)}`, false],
  ];
  for (const [value, isRecursive, path, matches] of cases) {
    assert.equal(
      createPolicyPathMatcher({ values: [value], isRecursive, isExcludes: false })({ ...REQUEST, path }),
      matches,
      value,
    );
  }
});

test('the policy with the highest priority wins, deny wins at equal priority, and an exception grants nothing', async () => {
  const [allow, deny] = [on('/a/x', { policyItems: [READ] }), on('/a', { denyPolicyItems: [READ] })];
  assert.equal(await allows([allow, deny]), false);
  assert.equal(await allows([{ ...allow, policyPriority: 1 }, deny]), true);
  assert.equal(await allows([{ ...deny, denyExceptions: [READ] }]), undefined);
  assert.equal(await allows([{ ...allow, isDenyAllElse: true }], { user: 'carol' }), false);
  assert.equal(await allows([on('/', { isDenyAllElse: true })], { user: 'admin' }), true);
  assert.deepEqual([await allows([allow], { access: 5 }), await allows([allow], { access: 7 })], [true, undefined]);
});

test('a policy with a script condition can deny but never allow, and is reported', async () => {
  assert.equal(await allows([on('/a', { policyItems: [SCRIPTED] })]), undefined);
  assert.equal(await allows([on('/a', { policyItems: [READ], allowExceptions: [SCRIPTED] })]), undefined);
  assert.equal(await allows([on('/a', { denyPolicyItems: [SCRIPTED], denyExceptions: [SCRIPTED] })]), false);
  const path = `/$${'{{'}USER.home}}/x`;
  assert.equal(await allows([on(path, { policyItems: [READ] })]), undefined);
  assert.equal(await allows([on(path, { denyPolicyItems: [READ] })]), false);
  const policies = { policies: [on('/a', { id: 7, name: 'js', policyItems: [SCRIPTED] })] };
  const { set } = await engineOf({ policies, users: { userStoreVersion: 1 } });
  assert.deepEqual(undecidablePolicies(set), ['7 "js" (the condition _expression)']);
});

test('a validity schedule applies in its own time zone, and with an unknown time a policy can only deny', async () => {
  const validitySchedules = [{ endTime: '2025/07/01 12:00:00', timeZone: 'Europe/Berlin' }];
  const endMs = Date.UTC(2025, 6, 1, 10);
  const at = (timeMs: number, items: string) => allows([on('/a', { validitySchedules, [items]: [READ] })], { timeMs });
  assert.deepEqual([await at(endMs, 'policyItems'), await at(endMs + 1, 'policyItems')], [true, undefined]);
  assert.deepEqual([await at(Number.NaN, 'policyItems'), await at(Number.NaN, 'denyPolicyItems')], [undefined, false]);
});

test("roles include the members of their roles, and Ranger's groups count", async () => {
  const rangerRoles = [
    { name: 'outer', roles: [{ name: 'inner' }] },
    { name: 'inner', roles: [{ name: 'outer' }], groups: [{ name: 'ldap' }] },
  ];
  const policies = [on('/a', { policyItems: [{ ...READ, users: [], roles: ['outer'] }] })];
  const as = (user: string) => allows(policies, { user }, { roles: { rangerRoles } });
  assert.deepEqual([await as('alice'), await as('carol')], [true, undefined]);
});

test('a tag denies after its expiry date, and a zone hides the policies outside of it', async () => {
  const evaluatorOptions = { scriptTemplate: "ctx.isAccessedAfter('expiry_date');" };
  const expired = { ...READ, accesses: [{ type: 'hdfs:read' }], conditions: [{ type: 'expired', values: ['yes'] }] };
  const tagPolicies = {
    serviceDef: { policyConditions: [{ name: 'expired', evaluatorOptions }] },
    policies: [{ resources: { tag: { values: ['EXPIRES_ON'] } }, denyPolicyItems: [expired] }],
  };
  const tags = {
    tags: { 1: { type: 'EXPIRES_ON', attributes: { expiry_date: '2025/01/02' } } },
    serviceResources: [{ id: 5, resourceElements: { path: { values: ['/a'], isRecursive: true } } }],
    resourceToTagIds: { 5: [1] },
  };
  const open = [on('/', { policyItems: [READ] })];
  const at = (timeMs: number) => allows(open, { timeMs }, { policies: { tagPolicies }, tags });
  assert.deepEqual([await at(Date.UTC(2025, 0, 1)), await at(Date.UTC(2025, 0, 2))], [true, false]);
  assert.equal(
    await allows(open, {}, { policies: { securityZones: { z: { resources: [{ path: ['/a'] }] } } } }),
    undefined,
  );
});

test('only an override policy on a tag lifts the denial of a tag', async () => {
  const resources = { tag: { values: ['PII'] } };
  const serviceResources = [{ id: 5, resourceElements: { path: { values: ['/a/x'] } } }];
  const tags = { tags: { 1: { type: 'PII' } }, serviceResources, resourceToTagIds: { 5: [1] } };
  const beside = (...others: object[]) => ({
    policies: { tagPolicies: { policies: [{ resources, denyPolicyItems: [READ] }, ...others] } },
    tags,
  });
  const override = { policyPriority: 1, policyItems: [READ] };
  assert.equal(await allows([on('/a', override)], {}, beside()), false);
  assert.equal(await allows([], {}, beside({ resources, ...override })), true);
});

test('many policies are read in slices', async () => {
  const document = new JsonObjectReader(
    { policies: new Array(640).fill(on('/a', { policyItems: [READ] })) },
    'policies',
  );
  let pauses = 0;
  const settings = { ...SETTINGS, superUsers: [], rangerGroups: 'none' } as const;
  const { policies } = await compileRangerPolicies(
    async () => document,
    settings,
    async () => void pauses++,
  );
  // 3 pauses are in the check of the fields, and 10 between the policies.
  assert.deepEqual([policies.length, pauses], [640, 13]);
});

test('a malformed policy document that might be missing a deny rule is refused', async () => {
  const users = { userStoreVersion: 1 };
  const documents = [
    {},
    { policies: 'none' },
    { policies: [{ policyItems: [READ] }] },
    { policies: [on('/a', { denyPolicyItems: [{ ...READ, users: 'alice' }] })] },
    { policies: [on('/a', { zoneName: 'missing' })] },
    { policies: [], policyDeltas: [{}] },
    { policies: [on('/a', { denyPolicyItems: [{ ...READ, roles: ['r'] }] })] },
  ];
  for (const policies of documents) await assert.rejects(engineOf({ policies, users, roles: {} }), RangerDocumentError);
});
