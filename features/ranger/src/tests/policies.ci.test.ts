import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { type TestContext, test } from 'node:test';
import { findFreePort } from '@rfs/base/network';
import { killHard, ProcessCluster, runRfsInProcess, STABLE_LEADER_ARGS, until } from '@rfs/testing/cluster';

const ROOT = userInfo().username;
const ALL = ['read', 'write', 'execute'].map((type) => ({ type }));
const POLL = 'ranger.plugin.hdfs.policy.pollIntervalMs=50';

/** The role `readers` may use /closed/sales, and the users `denied` nothing below /open/secret. */
function policies(policyVersion: number, denied: readonly string[]): string {
  const on = (id: number, path: string) => ({
    id,
    name: path,
    resources: { path: { values: [path], isRecursive: true } },
  });
  const given = [
    { ...on(1, '/closed/sales'), policyItems: [{ roles: ['readers'], accesses: ALL }] },
    { ...on(2, '/open/secret'), denyPolicyItems: [{ users: denied, accesses: ALL }] },
  ];
  return JSON.stringify({ serviceName: 'lake', policyVersion, policies: given });
}
const ROLES = JSON.stringify({ roleVersion: 1, rangerRoles: [{ name: 'readers', users: [{ name: 'alice' }] }] });

/** A cluster, and the directory of its policies. */
class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'rfs-ranger-'));
  cluster!: ProcessCluster;
  /** The namenode that is asked. */
  http = '';
  private admin: ChildProcess | undefined;

  constructor(context: TestContext) {
    context.after(async () => {
      this.admin?.kill();
      await this.cluster?.stop();
      rmSync(this.directory, { recursive: true, force: true });
    });
  }

  put(name: string, text: string): void {
    writeFileSync(join(this.directory, 'new'), text);
    renameSync(join(this.directory, 'new'), join(this.directory, name));
  }

  async startAdmin(port: number): Promise<void> {
    const admin = spawn(process.execPath, [join(import.meta.dirname, 'admin/main.js'), this.directory, `${port}`]);
    this.admin = admin;
    await once(admin.stdout, 'data');
  }

  async killAdmin(): Promise<void> {
    this.admin?.kill('SIGKILL');
    await once(this.admin as ChildProcess, 'exit');
  }

  async start(options: readonly string[], settings: readonly string[]): Promise<void> {
    const words = [
      '--datanodes',
      '0',
      '--no-flight',
      ...options,
      ...[POLL, ...settings].flatMap((each) => ['-D', each]),
    ];
    this.cluster = await ProcessCluster.start(...words);
    this.http = this.cluster.description.webhdfs;
    for (const path of [
      '/open',
      '/open/secret',
      '/open/secret/hidden',
      '/closed',
      '/closed/sales',
      '/closed/sales/q1',
    ]) {
      assert.equal(await this.call(ROOT, 'PUT', path, `MKDIRS&permission=${path === '/closed' ? 700 : 777}`), 200);
    }
  }

  async call(user: string, method: string, path: string, op: string): Promise<number> {
    const response = await fetch(`${this.http}/webhdfs/v1${path}?user.name=${user}&op=${op}`, { method });
    await response.text();
    return response.status;
  }

  /** The statuses of listings: for alice and bob in /closed/sales, and then in /open/secret. */
  async listings(): Promise<string> {
    const list = (path: string) => ['alice', 'bob'].map((user) => this.call(user, 'GET', path, 'LISTSTATUS'));
    return String(await Promise.all([...list('/closed/sales'), ...list('/open/secret')]));
  }

  async get(user: string, path: string): Promise<string> {
    return (await fetch(`${this.http}${path}${path.includes('?') ? '&' : '?'}user.name=${user}`)).text();
  }

  async reports(text: string): Promise<void> {
    await until(`the overview says "${text}"`, async () => (await this.get(ROOT, '/api/v1/overview')).includes(text));
  }

  async rfs(...words: string[]): Promise<string> {
    const { out, err } = await runRfsInProcess(words, { HADOOP_CONF_DIR: this.cluster.description.conf });
    return out + err;
  }
}

const ALICE_DENIED = '200,403,403,200';
const BOB_DENIED = '200,403,200,403';

test('nobody gains a right while Ranger Admin returns garbage, is killed, and the leader is too', async (context) => {
  const site = new Site(context);
  site.put('login', 'hdfs:secret');
  const port = await findFreePort();
  await site.startAdmin(port);
  await site.start(
    ['--namenodes', '3', ...STABLE_LEADER_ARGS],
    [
      'dfs.namenode.inode.attributes.provider.class=org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer',
      'xasecure.add-hadoop-authorization=true',
      ...['service.name=lake', `policy.rest.url=http://127.0.0.1:1,http://127.0.0.1:${port}`]
        .concat('policy.rest.client.username=hdfs', 'policy.rest.client.password=secret')
        .map((setting) => `ranger.plugin.hdfs.${setting}`),
    ],
  );
  await site.reports('Only superusers are served');
  assert.match(await site.get('bob', '/api/v1/export?path=/open'), /has not loaded the access policies/);
  assert.notEqual(await site.call('bob', 'GET', '/open', 'LISTSTATUS'), 200);

  site.put('roles.json', ROLES);
  site.put('policies.json', policies(1, ['alice']));
  await until('the policies apply', async () => (await site.listings()) === ALICE_DENIED);
  const garbage = [
    ['<html>Login</html>', 'is not valid JSON'],
    ['{}', 'is not a version of the policies'],
    [policies(2, []).slice(0, -20), 'is not valid JSON'],
    [policies(2, []).replace('"lake"', '"other"'), 'is not a version of the policies'],
    [policies(2, []).replace('"users":[]', '"users":"alice"'), 'users is not a list of texts'],
    ['{"serviceName":"lake","policyVersion":2}', 'has none of the fields'],
  ] as const;
  for (const [text, reason] of garbage) {
    site.put('policies.json', text);
    await site.reports(reason);
    assert.equal(await site.listings(), ALICE_DENIED, text);
  }
  site.put('status', '404');
  await site.reports('has status 404');
  assert.equal(await site.listings(), ALICE_DENIED);

  await site.killAdmin();
  const { namenodes } = site.cluster.description;
  const { leader } = JSON.parse(await site.get(ROOT, '/api/v1/overview'));
  site.http = `http://${namenodes.find(({ id }) => id !== leader)?.http.replace('http://', '')}`;
  killHard(namenodes.find(({ id }) => id === leader)?.pid as number);
  await site.reports(`ECONNREFUSED 127.0.0.1:${port}`);
  assert.equal(await site.listings(), ALICE_DENIED);
  assert.match(await site.rfs('doctor'), /The access policies are .* old, and stay in effect/);
  assert.match(await site.get(ROOT, '/metrics'), /^rfs_policies_version 1$/m);

  rmSync(join(site.directory, 'status'));
  site.put('policies.json', policies(2, ['bob']).replace('{', '{"newField":1,'));
  await site.startAdmin(port);
  await until('the new version applies', async () => (await site.listings()) === BOB_DENIED);
  assert.match(await site.rfs('doctor'), /have no effect: .* has the field "newField"/);
});

test('policies in a file hold for events, exports and SQL, and are audited and explained', async (context) => {
  const site = new Site(context);
  const audit = join(site.directory, 'audit');
  site.put('lake_roles.json', ROLES);
  site.put('lake.json', policies(1, ['alice']));
  await site.start([], [`rfs.ranger.policy.file=${site.directory}/lake.json`, `rfs.ranger.audit.file=${audit}`]);
  await until('the policies apply', async () => (await site.listings()) === ALICE_DENIED);

  const sees = async (user: string, name: string): Promise<boolean[]> => {
    const query = await fetch(`${site.http}/api/v1/query?user.name=${user}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-xsrf-header': '1' },
      body: JSON.stringify({ sql: 'select path from directories', path: name === 'q1' ? '/closed/sales' : '/' }),
    });
    const exported = site.get(
      user,
      `/api/v1/export?format=csv&table=directories&path=${name === 'q1' ? '/closed/sales' : '/'}`,
    );
    const texts = [query.text(), exported, site.get(user, '/events?follow=false')];
    return (await Promise.all(texts)).map((text) => text.includes(`/${name}`));
  };
  for (const [user, name, expected] of [
    ['alice', 'hidden', false],
    ['bob', 'hidden', true],
    ['alice', 'q1', true],
    ['bob', 'q1', false],
  ] as const) {
    assert.deepEqual(await sees(user, name), [expected, expected, expected], `${user} and ${name}`);
  }

  assert.equal(await site.call('alice', 'PUT', '/closed/sales/q2', 'MKDIRS'), 200);
  assert.equal(await site.call('alice', 'DELETE', '/open/secret/hidden', 'DELETE'), 403);
  await until(
    'the audit log has the delete',
    () => existsSync(audit) && readFileSync(audit, 'utf8').includes('"delete"'),
  );
  const records = readFileSync(audit, 'utf8')
    .trim()
    .split('\n')
    .map((line) => {
      const { reqUser, access, action, resource, reason, result, policy, enforcer, cliIP } = JSON.parse(line);
      return [reqUser, access, action, resource, reason, result, policy, enforcer, cliIP].join(' ');
    });
  assert.ok(
    records.includes('bob listStatus read /open/secret /open/secret 1 -1 hadoop-acl 127.0.0.1'),
    String(records),
  );
  assert.deepEqual(records.slice(-2), [
    'alice mkdirs write /closed/sales/q2 /closed/sales 1 1 ranger-acl 127.0.0.1',
    'alice delete execute /open/secret/hidden /open/secret/hidden 0 2 ranger-acl 127.0.0.1',
  ]);

  assert.match(
    await site.rfs('access', 'alice', '/closed/sales'),
    /list +yes +policy 1 .*\n.*\n +remove +no +the mode of \/closed,/,
  );
  assert.match(await site.get('bob', '/api/v1/access?user=alice&path=/open'), /Superuser privilege is required/);
});

test('every nameservice of a federation gets the policies of the root, also for a rename between two of them', async (context) => {
  const site = new Site(context);
  site.put('lake_roles.json', ROLES);
  site.put('lake.json', policies(1, ['alice']));
  await site.start(['--nameservices', '2'], [`rfs.ranger.policy.file=${site.directory}/lake.json`]);
  assert.match(await site.rfs('federation', 'move', '/open', 'ns2'), /ns2/);
  await until('the policies apply', async () => (await site.listings()) === ALICE_DENIED);
  // A policy can depend on the time and the address, so an earlier export must not be confirmed.
  const exported = await fetch(`${site.http}/api/v1/export?user.name=bob&format=csv`);
  assert.match(await exported.text(), /^path,/);
  assert.equal(exported.headers.get('etag'), null);
  const rename = (user: string, from: string, to: string) => site.call(user, 'PUT', from, `RENAME&destination=${to}`);
  assert.equal(await rename('alice', '/closed/sales/q1', '/open/secret/q1'), 403);
  assert.equal(await rename('bob', '/closed/sales/q1', '/open/q1'), 403);
  assert.equal(await rename('alice', '/closed/sales/q1', '/open/q1'), 200);
  assert.equal(await site.call(ROOT, 'GET', '/open/q1', 'GETFILESTATUS'), 200);
  site.put('lake.json', policies(2, ['bob']));
  await until('the new version applies', async () => (await site.listings()) === BOB_DENIED);
});

test('policies stay when the settings no longer name their source, until they are dropped', async (context) => {
  const site = new Site(context);
  const options = ['--dir', join(site.directory, 'cluster')];
  site.put('lake_roles.json', ROLES);
  site.put('lake.json', policies(1, ['alice']));
  await site.start(options, [`rfs.ranger.policy.file=${site.directory}/lake.json`]);
  await until('the policies apply', async () => (await site.listings()) === ALICE_DENIED);
  await site.cluster.stop();
  await site.start(options, ['rfs.ranger.policy.file=']);
  await site.reports('No policy source is configured');
  assert.equal(await site.listings(), ALICE_DENIED);
  await site.cluster.stop();
  await site.start(options, ['rfs.ranger.policy.file=', 'rfs.ranger.drop-policies=true']);
  await until('only the modes apply', async () => (await site.listings()) === '403,403,200,200');
});

test("a superuser's token is accepted while the policies are not loaded", async (context) => {
  const settings = [
    'dfs.namenode.inode.attributes.provider.class=org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer',
    'ranger.plugin.hdfs.service.name=lake',
    'ranger.plugin.hdfs.policy.rest.url=http://127.0.0.1:1',
  ].flatMap((each) => ['-D', each]);
  const site = new Site(context);
  site.cluster = await ProcessCluster.start('--secure', '--datanodes', '0', '--no-flight', ...settings);
  const { conf, tls = assert.fail('the cluster is insecure') } = site.cluster.description;
  const token = join(site.directory, 'token');
  const withCertificate = { HADOOP_CONF_DIR: conf, RFS_TLS_DIRECTORY: tls.directory };
  assert.equal((await runRfsInProcess(['token', 'create', ROOT, '--out', token], withCertificate)).code, 0);
  const withToken = { HADOOP_CONF_DIR: conf, HADOOP_TOKEN_FILE_LOCATION: token };
  const { code, err } = await runRfsInProcess(['fs', '-mkdir', '/made'], withToken);
  assert.equal(code, 0, err);
});
