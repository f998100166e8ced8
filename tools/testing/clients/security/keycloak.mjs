// keycloak.mjs ISSUER NAMENODE_URL RFS: users of Keycloak log in to the console, with `rfs login` and with access tokens.
// It leaves their delegation tokens in the working directory.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { userInfo } from 'node:os';
import { chromium } from 'playwright-core';

const [issuer, web, rfs] = process.argv.slice(2);
const { origin } = new URL(issuer);
const PASSWORD = 'sesame';

async function tokensOf(realmUrl, form) {
  const body = new URLSearchParams({ grant_type: 'password', password: PASSWORD, ...form });
  const response = await fetch(`${realmUrl}/protocol/openid-connect/token`, { method: 'POST', body });
  assert.equal(response.status, 200, await response.clone().text());
  return response.json();
}

async function administer(method, path, body) {
  const login = { client_id: 'admin-cli', username: 'admin', password: 'admin' };
  const { access_token } = await tokensOf(`${origin}/realms/master`, login);
  const response = await fetch(issuer.replace('/realms/', '/admin/realms/') + path, {
    method,
    headers: { authorization: `Bearer ${access_token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(response.ok, text);
  return text && JSON.parse(text);
}

const person = (username, groups, more) => ({
  username,
  groups,
  enabled: true,
  firstName: 'A',
  lastName: 'B',
  email: username.includes('@') ? username : `${username}@example.org`,
  emailVerified: true,
  credentials: [{ type: 'password', value: PASSWORD }],
  ...more,
});
const ids = Array.from({ length: 199 }, () => randomUUID());
const superuser = userInfo().username;
const [cli] = await administer('GET', '/clients?clientId=rfs-cli');
const program = { publicClient: true, directAccessGrantsEnabled: true };
await administer('POST', '/partialImport', {
  groups: [
    ...['analysts', 'supergroup', ...ids].map((name) => ({ name, path: `/${name}` })),
    { name: 'guests', path: '/guests', subGroups: [{ name: 'analysts' }] },
  ],
  users: [
    person('alice', ['/analysts', '/supergroup']),
    person('guest', ['/guests/analysts']),
    person('loner', []),
    person('ann@example.com', ['/analysts', ...ids.slice(0, 169)]),
    person('max', ['/analysts', ...ids]),
    person('boss@example.com', ['/analysts'], { emailVerified: false }),
    person(`${superuser}@foreign.example`, []),
  ],
});
const protocolMappers = cli.protocolMappers.map(({ id: _id, ...mapper }) => mapper);
await administer('POST', '/clients', { clientId: 'job', ...program, protocolMappers });
await administer('POST', '/clients', { clientId: 'other', ...program });

const executablePath = execFileSync('which', [process.env.CHROMIUM ?? 'chromium'], { encoding: 'utf8' }).trim();
const browser = await chromium.launch({ executablePath });
const newPage = async () => (await browser.newContext({ ignoreHTTPSErrors: true })).newPage();

async function signIn(page, user) {
  await page.fill('#username', user);
  await page.fill('#password', PASSWORD);
  await page.click('#kc-login');
}

/** Reads the team's file in the console, and returns the user's groups. */
async function useConsole(user) {
  const page = await newPage();
  await page.goto(`${web}/files/team`);
  await page.getByRole('button', { name: 'Log in at' }).click();
  await signIn(page, user);
  await page.getByRole('link', { name: 'plan.txt' }).click();
  await page.getByText('for analysts').waitFor();
  const me = await page.evaluate(async () => (await fetch('/api/v1/me')).json());
  await page.close();
  assert.deepEqual([me.user, me.superuser], [user, false]);
  return me.groups;
}

/** Runs `rfs login`, and returns its standard error. */
async function logInFromTerminal(user) {
  const login = spawn(rfs, ['login'], { stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(login, 'close');
  let said = '';
  login.stderr.on('data', (text) => {
    said += text;
  });
  await once(login.stderr, 'data');
  const page = await newPage();
  await page.goto(/Open (\S+)/.exec(said)?.[1] ?? assert.fail(said));
  await signIn(page, user);
  await page.getByRole('button', { name: 'Yes' }).click();
  assert.deepEqual(await closed, [0, null], said);
  await page.close();
  return said;
}

/** The status and the text with which the namenode responds to a user's token. */
async function request(path, username, { client = 'job', kind = 'access_token' } = {}) {
  const tokens = await tokensOf(issuer, { client_id: client, username, scope: 'openid' });
  const response = await fetch(web + path, { headers: { authorization: `Bearer ${tokens[kind]}` } });
  return `${response.status} ${await response.text()}`;
}
const read = (username, options) => request('/webhdfs/v1/team/plan.txt?op=OPEN', username, options);

assert.deepEqual(await useConsole('alice'), ['analysts']);
assert.equal((await useConsole('max')).length, 200);
console.log('ok the console logs in, also with 200 groups, and the supergroup is dropped');

assert.doesNotMatch(await logInFromTerminal('ann@example.com'), /too many groups/);
assert.match(await logInFromTerminal('max'), /too many groups for Hadoop's Java client/);
console.log('ok rfs login, with a client that requires PKCE');

for (const user of ['alice', 'ann@example.com', 'max']) assert.equal(await read(user), '200 for analysts\n');
for (const user of ['guest', 'loner', `${superuser}@foreign.example`]) assert.match(await read(user), /^403 .*denied/s);
assert.match(await read('boss@example.com'), /^401 .*not verified/s);
assert.match(await read('alice', { client: 'other' }), /^401 .*audience mapper/s);
console.log('ok access tokens read with their groups; a subgroup, an unverified address and another audience do not');

const { id: realmId } = await administer('GET', '');
for (const priority of ['200', '300']) {
  await administer('POST', '/components', {
    name: `key ${priority}`,
    parentId: realmId,
    providerId: 'rsa-generated',
    providerType: 'org.keycloak.keys.KeyProvider',
    config: { priority: [priority] },
  });
  if (priority === '300') assert.deepEqual(await useConsole('alice'), ['analysts']);
  assert.equal(await read('alice'), '200 for analysts\n');
}
console.log('ok each of two new keys is accepted at once');

for (const clientId of ['rfs-console', 'rfs-cli', 'job']) {
  const [{ id, protocolMappers: mappers }] = await administer('GET', `/clients?clientId=${clientId}`);
  const change = (name, config) => {
    const mapper = mappers.find((each) => each.name === name);
    const changed = { ...mapper, config: { ...mapper.config, ...config } };
    return administer('PUT', `/clients/${id}/protocol-mappers/models/${mapper.id}`, changed);
  };
  await change('groups', { 'id.token.claim': 'false', 'access.token.claim': 'false' });
  // `rfs login` must then log in with the ID token.
  if (clientId === 'rfs-cli') await change('audience', { 'access.token.claim': 'false' });
  if (clientId === 'job') await change('audience', { 'id.token.claim': 'true' });
}
assert.deepEqual(await useConsole('alice'), ['analysts']);
assert.equal(await read('alice'), '200 for analysts\n');
assert.match(await read('alice', { kind: 'id_token' }), /^401 .*ID token without its access token/s);
await logInFromTerminal('alice');
const env = { ...process.env, HADOOP_TOKEN_FILE_LOCATION: 'alice.token' };
assert.equal(execFileSync(rfs, ['fs', '-cat', '/team/plan.txt'], { env, encoding: 'utf8' }), 'for analysts\n');
console.log('ok groups that only UserInfo has count in the console, for access tokens and for rfs login');
await browser.close();
