import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { silentLogger } from '@rfs/base/log';
import { superuserRefusal } from '../exceptions/index.js';
import { protocols } from '../rpc/index.js';
import type { Identity } from '../service/index.js';
import { ServiceAcls } from './service-acls.js';
import type { ServicePolicy } from './service-policy.js';

const from = { realUser: undefined, clientAddress: '10.0.0.1' };
const datanode = { ...from, user: 'dn', authMethod: 'KERBEROS', principal: 'dn/one@R' } as const;
const CALLERS = {
  alice: { ...from, user: 'alice', authMethod: 'KERBEROS', principal: 'alice@R' },
  superuser: { ...from, user: 'hdfs', authMethod: 'KERBEROS', principal: 'hdfs/one@R' },
  datanode,
  otherRealm: { ...datanode, principal: 'dn/one@FAR' },
  proxied: { ...datanode, user: 'alice', realUser: 'dn' },
  token: { ...from, user: 'dn', authMethod: 'TOKEN' },
  member: { ...from, user: 'rfs', authMethod: 'CERTIFICATE' },
} satisfies Record<string, Identity>;
const EVERYBODY = Object.keys(CALLERS);
const DATANODES = ['datanode', 'member'];

/** Who may use each protocol in a secure cluster, and the name of its lists. Handlers may ask for more, such as a superuser. */
const TABLE: Record<keyof typeof protocols, readonly [callers: readonly string[], service?: string]> = {
  client: [EVERYBODY, 'client'],
  datanode: [DATANODES, 'datanode'],
  namenode: [EVERYBODY, 'namenode'],
  clientDatanode: [EVERYBODY, 'client.datanode'],
  interDatanode: [DATANODES, 'inter.datanode'],
  haService: [EVERYBODY, 'ha.service'],
  protocolInfo: [[]],
  refreshUserMappings: [EVERYBODY, 'refresh.user.mappings'],
  refreshAuthorizationPolicy: [EVERYBODY, 'refresh.policy'],
  refreshCallQueue: [EVERYBODY, 'refresh.callqueue'],
  genericRefresh: [EVERYBODY, 'refresh.generic'],
  reconfiguration: [EVERYBODY, 'reconfiguration'],
  getUserMappings: [EVERYBODY, 'get.user.mappings'],
};

function open(settings: Record<string, string>): Promise<ServiceAcls> {
  const secure = { 'hadoop.security.authentication': 'kerberos', 'dfs.datanode.kerberos.principal': 'dn/_HOST@R' };
  const config = loadConfig(namenodeOptions, { properties: { ...secure, ...settings }, system: { 'user.name': 'x' } });
  return ServiceAcls.open(config, { resolve: (user, done) => done(user === 'alice' ? ['staff'] : []) }, silentLogger);
}

async function allowed(protocol: string, settings: Record<string, string> = {}): Promise<string[]> {
  const acls = await open(settings);
  const names: string[] = [];
  for (const [name, caller] of Object.entries(CALLERS))
    acls.check(caller, protocol, (refusal) => refusal ?? names.push(name));
  return names;
}

test('service ACLs define which users may use each RPC protocol', async () => {
  for (const [short, { name }] of Object.entries(protocols)) {
    const [callers, service] = TABLE[short as keyof typeof protocols];
    assert.deepEqual(await allowed(name), callers, name);
    const onlyMembers = { 'hadoop.security.authorization': 'true', [`security.${service}.protocol.acl`]: 'rfs' };
    assert.deepEqual(await allowed(name, onlyMembers), service === undefined ? [] : ['member'], name);
  }
  assert.deepEqual(await allowed('a protocol that is in no table'), []);
});

test('users, groups and hosts are allowed and blocked, by default or for one protocol', async () => {
  const cases: [Record<string, string>, string[]][] = [
    [{ 'client.protocol.acl': 'hdfs staff' }, ['alice', 'superuser', 'proxied']],
    [{ 'client.protocol.acl': '' }, []],
    [{ 'client.protocol.acl.blocked': 'dn,rfs staff' }, ['superuser']],
    [{ 'service.authorization.default.acl': 'hdfs' }, ['superuser']],
    [{ 'service.authorization.default.acl': 'hdfs', 'client.protocol.acl': '*' }, EVERYBODY],
    [{ 'client.protocol.hosts': '10.0.0.0/8' }, EVERYBODY],
    [{ 'client.protocol.hosts': '10.0.0.2, 10.0.0.3' }, []],
    [{ 'service.authorization.default.hosts.blocked': '10.0.0.1' }, []],
  ];
  for (const [lists, callers] of cases) {
    const settings = Object.fromEntries(Object.entries(lists).map(([key, value]) => [`security.${key}`, value]));
    assert.deepEqual(
      await allowed(protocols.client.name, { ...settings, 'hadoop.security.authorization': 'true' }),
      callers,
    );
    assert.deepEqual(await allowed(protocols.client.name, settings), EVERYBODY);
  }
});

test("a refresh needs a superuser, unless the protocol's own ACL names the caller", async () => {
  const superusers: ServicePolicy = {
    authorize: ({ user }, done) => done(user === 'hdfs' ? undefined : superuserRefusal(user)),
  };
  const cases: [key: string, list: string, isOn: boolean, callers: string[]][] = [
    ['refresh.callqueue.protocol', 'rfs staff', true, ['alice', 'superuser', 'proxied', 'member']],
    ['refresh.callqueue.protocol', 'rfs staff', false, ['superuser']],
    ['refresh.callqueue.protocol', '*', true, ['superuser']],
    ['service.authorization.default', 'rfs staff', true, ['superuser']],
  ];
  for (const [key, list, isOn, expected] of cases) {
    const acls = await open({ [`security.${key}.acl`]: list, 'hadoop.security.authorization': String(isOn) });
    const policy = acls.namedOr(superusers, protocols.refreshCallQueue.name);
    const names: string[] = [];
    for (const [name, caller] of Object.entries(CALLERS))
      policy.authorize(caller, (refusal) => refusal ?? names.push(name));
    assert.deepEqual(names, expected, `${key}=${list}`);
  }
});

test('a list that would block less than it seems to is refused, and a refresh then keeps the old lists', async () => {
  const on = { 'hadoop.security.authorization': 'true' };
  const acls = await open({ ...on, 'security.client.protocol.acl.blocked': 'alice' });
  for (const [key, value] of [
    ['security.client.protocol.acl.blocked', 'bob, alice'],
    ['security.service.authorization.default.acl.blocked', 'bob;alice'],
    ['security.client.protocol.acl', 'bob, alice'],
    ['dfs.cluster.administrators', 'bob, alice'],
    ['security.client.protocol.hosts.blocked', '10.0.0.1 10.0.0.2'],
    ['security.client.protocol.hosts.blocked', '10.0.0.1,*'],
  ] as const) {
    const properties = { ...on, [key]: value };
    await assert.rejects(async () => open(properties), new RegExp(key));
    const refusal = await acls.refresh(() => loadConfig(namenodeOptions, { properties, system: { 'user.name': 'x' } }));
    assert.match(refusal?.message ?? '', new RegExp(key));
  }
  const decision = await new Promise((done) => acls.check(CALLERS.alice, protocols.client.name, done));
  assert.notEqual(decision, undefined);
});

test('a tilde names the users for whom a proxy user acts, also in a list of blocked users', async () => {
  const settings = (key: string) => ({
    'hadoop.security.authorization': 'true',
    [`security.client.protocol.${key}`]: '~dn',
  });
  assert.deepEqual(await allowed(protocols.client.name, settings('acl')), ['proxied']);
  assert.deepEqual(
    await allowed(protocols.client.name, settings('acl.blocked')),
    EVERYBODY.filter((name) => name !== 'proxied'),
  );
});
