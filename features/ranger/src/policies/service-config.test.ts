import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PolicyEngine } from '@rfs/namenode/policy-engine';
import { compileRangerPolicies, JsonObjectReader } from './index.js';

const SETTINGS = { clusterName: '', clusterType: '', fallsBack: true, utcOffsetMs: 0, superUsers: [], superGroups: [] };
const REQUEST = { address: '', timeMs: 0, owner: 'root', isFile: true, access: 4, path: '/', groups: [] };
const policy = (path: string, kind: string, principals: object) => ({
  resources: { path: { values: [path] } },
  [kind]: [{ ...principals, accesses: [{ type: 'read' }] }],
});
const policies = [
  policy('/secret', 'denyPolicyItems', { users: ['mallory'], groups: ['contractors'] }),
  policy('/reviews/{USER}', 'denyPolicyItems', { groups: ['public'] }),
  policy('/sales', 'policyItems', { users: ['alice'] }),
  policy('/open', 'policyItems', { groups: ['public'] }),
];
const HANDLER = 'org.apache.ranger.ugsyncutil.transform.RegEx';
const LOWER = { 'ldap.username.caseconversion': 'lower', 'ldap.groupname.caseconversion': 'LOWER' };

/** @param conversions settings without the prefix `ranger.plugins.conf.` */
async function download(conversions: object, convertsNames = true) {
  const serviceConfig = Object.fromEntries(
    Object.entries({ 'mapping.username.handler': HANDLER, ...conversions }).map(([key, value]) => [
      `ranger.plugins.conf.${key}`,
      value,
    ]),
  );
  serviceConfig['ranger.plugin.super.groups'] = 'ops, domain admins';
  const read = async () => new JsonObjectReader({ policies, serviceConfig }, 'policies');
  const set = await compileRangerPolicies(read, { ...SETTINGS, isStrict: false, rangerGroups: 'none', convertsNames });
  const engine = new PolicyEngine(JSON.parse(JSON.stringify(set)));
  const allows = (path: string, user: string, ...groups: string[]) =>
    engine.decide({ ...REQUEST, path, user, groups })?.allowed;
  return { engine, allows, warnings: set.warnings };
}

test('policies apply to the converted names, if the conversion is enabled', async () => {
  const { allows, warnings } = await download(LOWER);
  assert.deepEqual([allows('/secret', 'Mallory'), allows('/secret', 'carol', 'Contractors')], [false, false]);
  assert.deepEqual([allows('/reviews/bob', 'Bob'), allows('/sales', 'ALICE')], [false, true]);
  assert.deepEqual([allows('/secret', 'Bob'), warnings], [undefined, undefined]);
  assert.equal((await download(LOWER, false)).allows('/secret', 'Mallory'), undefined);
});

test('the rules replace every match, in their order and after the case conversion', async () => {
  const { engine } = await download({
    ...LOWER,
    'mapping.regex.separator': '#',
    'mapping.username.regex': 's#[ /]#_#',
    'mapping.username.regex.1': 's#^(\\w+)@(corp)$#$2\\$$1#g',
    'mapping.username.regex.2': 's#^(a+)+$##',
  });
  const convert = (user: string) => engine.convertNames({ ...REQUEST, user }).user;
  assert.equal(convert('A B/C@CORP'), 'corp$a_b_c');
  const backtracking = `${'a'.repeat(100)}!`;
  assert.equal(convert(backtracking), backtracking);
});

test('with an unsupported conversion, a download applies with a warning, and no name escapes a denial', async () => {
  const rules = ['s/(?=a)//', 's/[a-z&&[^b]]//', 's/a/$1/', 's/a/$/'].map((rule) => ({
    'mapping.username.regex': rule,
  }));
  for (const conversions of [...rules, { 'mapping.groupname.handler': 'com.example.Mapper' }]) {
    const { allows, warnings } = await download(conversions);
    assert.match(String(warnings), /mapping.*which rfs does not support/);
    const answers = ['/secret', '/reviews/a', '/sales', '/open'].map((path) => allows(path, 'alice', 'ops'));
    assert.deepEqual(answers, [false, false, undefined, true]);
  }
});

test('a conversion that Ranger ignores is reported', async () => {
  for (const key of ['ldap.username.caseconversion', 'mapping.username.regex', 'mapping.username.regex.2']) {
    const { allows, warnings } = await download({ [key]: 'small' });
    assert.deepEqual([String(warnings).includes(key), allows('/sales', 'alice')], [true, true]);
  }
});

test('without a handler, names get only the case conversion', async () => {
  const settings = { ...LOWER, 'mapping.username.handler': '' };
  const plain = await download(settings);
  assert.deepEqual(
    [plain.allows('/secret', 'Bob'), plain.allows('/secret', 'Mallory'), plain.warnings],
    [undefined, false, undefined],
  );
  const withRule = await download({ ...settings, 'mapping.username.regex': 's/mallory/bob/' });
  assert.equal(withRule.allows('/secret', 'Mallory'), false);
  assert.match(String(withRule.warnings), /no effect without .*username\.handler/);
});

test('only commas separate the names of super groups', async () => {
  const { allows } = await download({});
  assert.deepEqual(
    [allows('/secret', 'mallory', 'domain admins'), allows('/secret', 'mallory', 'admins')],
    [true, false],
  );
});
