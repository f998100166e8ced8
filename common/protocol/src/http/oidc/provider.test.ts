import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { failure } from '../../exceptions/index.js';
import { loginWithDeviceFlow } from './device-flow.js';
import { accessTokenHash, mockProvider } from './provider.fixture.js';
import { ACCESS_TOKEN_HEADER } from './user-info.js';

const ISSUER = 'https://sso.test/realms/main';
const ENTRA = 'https://login.microsoftonline.com/72f988bf-0000-4000-8000-2d7cd011db47/v2.0';
const GOOGLE = 'https://accounts.google.com';
const GROUPS = { 'rfs.oidc.groups-claim': 'groups' };
const BY_EMAIL = { 'rfs.oidc.user-claim': 'email' };
const ONE_DOMAIN = { 'dfs.webhdfs.user.provider.user.pattern': '[A-Za-z_][A-Za-z0-9._-]*(@example\\.com)?' };
const DEVICE_CODES = { device_code: 'device', user_code: 'GQVQ-JKEC', expires_in: 60, interval: 0.001 };
const ANN = { preferred_username: 'ann' };
const idsOf = (length: number): string[] =>
  Array.from({ length }, (_, index) => `${String(index).padStart(8, '0')}-aaaa-4bbb-8ccc-0123456789ab`);

test('an address is a user name as a whole, so no domain yields a local user or the superuser', async () => {
  const { logIn } = await mockProvider(ISSUER);
  for (const name of ['ann@example.com', 'ann@foreign.test', 'hdfs@example.com', "o'neil_a.test#EXT#@example.com"])
    assert.equal(await logIn({ preferred_username: name }), name);
  for (const name of ['nn/host@EXAMPLE.COM', 'hdfs@', 'a@b@example.com', '-a@example.com', '\u0430nn@example.com', '0'])
    assert.match(await logIn({ preferred_username: name }), /not a user name that dfs.webhdfs.user.provider/);
  assert.match(await logIn({ preferred_username: `${'a'.repeat(160)}@example.com` }), /at most 160/);
});

test("the operator's pattern limits the domains", async () => {
  const { logIn } = await mockProvider(ISSUER, ONE_DOMAIN);
  assert.equal(await logIn({ preferred_username: 'ann@example.com' }), 'ann@example.com');
  assert.match(await logIn({ preferred_username: 'ann@example.com.foreign.test' }), /not a user name/);
});

test('an unverified address is refused, in whichever claim it is the name', async () => {
  const email = 'ann@example.com';
  const byEmail = await mockProvider(ISSUER, BY_EMAIL, { userinfo_endpoint: undefined });
  assert.equal(await byEmail.logIn({ email, email_verified: true }), email);
  for (const email_verified of [false, 'false', undefined])
    assert.match(await byEmail.logIn({ email, email_verified }), /not verified/);
  const { logIn } = await mockProvider(ISSUER);
  assert.match(await logIn({ preferred_username: 'Ann@example.com', email, email_verified: false }), /not verified/);
  assert.equal(await logIn({ ...ANN, email, email_verified: false }), 'ann');
});

test('the verification of an address in UserInfo does not count for another one in the token', async () => {
  const { logIn, routes } = await mockProvider(ISSUER, BY_EMAIL);
  routes['/userinfo'] = () => Response.json({ sub: '1', email: 'eve@example.com', email_verified: true });
  assert.equal(await logIn({ email: 'ann@example.com' }), 'eve@example.com');
});

test('group paths lose only their root, and the supergroup is removed after that', async () => {
  const { logIn } = await mockProvider(ISSUER, GROUPS);
  const groups = ['/staff', '/guests/staff', '/supergroup', '/guests/supergroup'];
  assert.equal(await logIn({ ...ANN, groups }), 'ann staff guests/staff guests/supergroup');
});

test('groups that would not fit into a delegation token are refused at the login, with the remedy', async () => {
  const { logIn } = await mockProvider(ISSUER, GROUPS);
  for (const groups of [idsOf(201), idsOf(150).map((id) => `team-${id}`)])
    assert.match(await logIn({ ...ANN, groups }), /more than 200 groups.*only the groups of this application/);
});

test("the group mapping's groups are added to the claim's, and a failed lookup refuses the login", async () => {
  for (const allowed of ['false', 'true']) {
    const settings = { ...GROUPS, 'rfs.oidc.allow-superusers': allowed };
    const { logIn, logInToConsole, mappedGroups } = await mockProvider(ISSUER, settings);
    mappedGroups.ann = ['contractors', 'staff'];
    assert.equal(await logIn({ ...ANN, groups: ['staff'] }), 'ann staff contractors');
    assert.equal(await logInToConsole({ ...ANN, groups: [] }), 'ann contractors staff');
    assert.match(await logIn({ ...ANN, groups: idsOf(199) }), /more than 200 groups/);
    mappedGroups.ann = failure('IOException', 'LDAP is down');
    assert.equal(await logIn({ ...ANN, groups: ['staff'] }), 'IOException: LDAP is down');
  }
});

test('claims that only UserInfo has count, and its response is reused for a minute', async () => {
  const { sign, verify, logInToConsole, routes, requests, clock } = await mockProvider(ISSUER, GROUPS);
  routes['/userinfo'] = () => Response.json({ sub: '1', ...ANN, groups: ['staff'] });
  const jwt = await sign({});
  for (const [waitMs, count] of [
    [0, 1],
    [59_000, 1],
    [1000, 2],
  ] as const) {
    clock.advance(waitMs);
    assert.equal(await verify(jwt), 'ann staff');
    assert.equal(requests.filter((path) => path === '/userinfo').length, count);
  }
  assert.equal(await logInToConsole({}), 'ann staff');
});

test('a user is not taken to have no groups when UserInfo does not tell them', async () => {
  const { sign, verify, logIn, routes } = await mockProvider(ISSUER, GROUPS);
  const challenge = { 'www-authenticate': 'Bearer error="invalid_token"' };
  for (const [response, outcome] of [
    [new Response(null, { status: 401, headers: challenge }), /^AuthenticationException.*status 401/],
    [new Response(null, { status: 403 }), /^AuthenticationException.*status 403/],
    [Response.json({ sub: '2', groups: ['staff'] }), /^AuthenticationException.*"sub"/],
    [new Response(null, { status: 502 }), /^RetriableException/],
    [Response.json({ sub: '1' }), /^ann$/],
  ] as const) {
    routes['/userinfo'] = () => response;
    assert.match(await logIn(ANN), outcome);
  }
  const idToken = await sign({ ...ANN, at_hash: accessTokenHash('its own') });
  assert.match(await verify(idToken, 'of another client'), /without its access token/);
});

test('an access token is itself sent to UserInfo, whichever other one comes with it', async () => {
  const { sign, verify, routes } = await mockProvider(ISSUER, GROUPS);
  const jwt = await sign({ ...ANN, scope: 'openid' });
  routes['/userinfo'] = (_form, headers) =>
    Response.json({ sub: '1', groups: headers.get('authorization') === `Bearer ${jwt}` ? ['contractors'] : [] });
  assert.equal(await verify(jwt, 'of another client'), 'ann contractors');
});

test('rfs login sends the access token for UserInfo with an ID token', async () => {
  const { sign, verify, routes, http, deviceFlow } = await mockProvider(ISSUER, GROUPS);
  const access_token = 'v2.opaque.token';
  const id_token = await sign({ at_hash: accessTokenHash(access_token) });
  routes['/device'] = () => Response.json({ ...DEVICE_CODES, verification_uri: 'https://sso.test/confirm' });
  routes['/token'] = () => Response.json({ token_type: 'Bearer', access_token, id_token });
  routes['/userinfo'] = (_form, headers) => {
    assert.equal(headers.get('authorization'), `Bearer ${access_token}`);
    return Response.json({ sub: '1', ...ANN, groups: ['staff'] });
  };
  const { bearer, headers } = await loginWithDeviceFlow(deviceFlow, http, () => undefined);
  assert.equal(await verify(bearer, headers[ACCESS_TOKEN_HEADER]), 'ann staff');
});

test("a failure of rfs login has the provider's reason", async () => {
  const { routes, http, deviceFlow } = await mockProvider(ISSUER);
  const refusal = { error: 'unauthorized_client', error_description: 'The flow is disabled\r\nfor the client' };
  routes['/device'] = () => Response.json(refusal, { status: 400 });
  await assert.rejects(
    loginWithDeviceFlow(deviceFlow, http, () => undefined),
    /unauthorized_client \(The flow is disabled for the client\)/,
  );
});

test('a new key is accepted at once, and unknown keys cause at most one request a second', async () => {
  const { sign, verify, logIn, logInToConsole, rotate, requests, clock } = await mockProvider(ISSUER);
  const reloads = () => requests.filter((path) => path === '/keys').length;
  assert.equal(await logInToConsole(ANN), 'ann');
  await rotate();
  assert.equal(await logInToConsole(ANN), 'ann');
  await rotate();
  const jwt = await sign(ANN);
  const header = Buffer.from('{"alg":"ES256","kid":"unknown"}').toString('base64url');
  const unknown = jwt.replace(/^[^.]+/, header);
  const waiting = Promise.all([verify(unknown), verify(unknown), verify(jwt)]);
  await setImmediate();
  assert.equal(reloads(), 2);
  clock.advance(1000);
  const [refused, , accepted] = await waiting;
  assert.match(refused, /^AuthenticationException.*no applicable key/);
  assert.deepEqual([accepted, await logIn(ANN), reloads()], ['ann', 'ann', 3]);
});

// learn.microsoft.com/entra/identity-platform: id-token-claims-reference, optional-claims-reference and userinfo.
test('Entra ID: an address with 200 groups or with none, but not its unverified claim email', async () => {
  const ann = { tid: '72f988bf', ver: '2.0', preferred_username: 'ann@example.com', email: 'ann@example.com' };
  const { logIn, logInToConsole } = await mockProvider(ENTRA, GROUPS);
  const groups = idsOf(200);
  for (const way of [logIn, logInToConsole]) {
    assert.equal(await way({ ...ann, groups }), ['ann@example.com', ...groups].join(' '));
    assert.equal(await way(ann), 'ann@example.com');
    assert.match(await way({ ...ann, _claim_names: { groups: 'src1' } }), /left the claim groups out/);
  }
  assert.match(await (await mockProvider(ENTRA, BY_EMAIL)).logIn(ann), /not verified/);
});

test('Entra ID: an issuer for all tenants is refused', async () => {
  const issuer = 'https://login.microsoftonline.com/{tenantid}/v2.0';
  const { logIn, logInToConsole } = await mockProvider(issuer.replace('{tenantid}', 'common'), {}, { issuer });
  assert.match(await logIn(ANN), /all tenants/);
  await assert.rejects(logInToConsole(ANN), /all tenants/);
});

// developers.google.com/identity: protocols/oauth2/limited-input-device and openid-connect/openid-connect.
const OF_GOOGLE = { email: 'ann@example.com', email_verified: true, hd: 'example.com' };

test("Google: only the organization's accounts in a domain that the operator has named", async () => {
  assert.match(await (await mockProvider(GOOGLE, BY_EMAIL)).logIn(OF_GOOGLE), /user.pattern/);
  const settings = { ...BY_EMAIL, ...ONE_DOMAIN, 'rfs.oidc.client-secret': 'GOCSPX-a_b' };
  const { logIn, logInToConsole } = await mockProvider(GOOGLE, settings);
  for (const iss of [GOOGLE, 'accounts.google.com'])
    assert.equal(await logIn({ ...OF_GOOGLE, iss }), 'ann@example.com');
  assert.match(await logIn({ ...OF_GOOGLE, hd: undefined }), /not verified/);
  assert.match(await logIn({ ...OF_GOOGLE, email: 'ann@gmail.com', hd: undefined }), /user.pattern/);
  const hasSecret = (form: URLSearchParams) => assert.equal(form.get('client_secret'), 'GOCSPX-a_b');
  assert.equal(await logInToConsole(OF_GOOGLE, hasSecret), 'ann@example.com');
});

test('Google: rfs login shows verification_url, sends the secret, and waits on status 428', async () => {
  const settings = { ...BY_EMAIL, ...ONE_DOMAIN, 'rfs.oidc.device-client-secret': 'of-the-device' };
  const { sign, verify, routes, http, deviceFlow } = await mockProvider(GOOGLE, settings);
  const responses = [
    Response.json({ error: 'authorization_pending', error_description: 'Precondition Required' }, { status: 428 }),
    Response.json({ token_type: 'Bearer', access_token: 'ya29.opaque', id_token: await sign(OF_GOOGLE) }),
  ];
  routes['/device'] = () => Response.json({ ...DEVICE_CODES, verification_url: 'https://www.google.com/device' });
  routes['/token'] = (form) => {
    assert.deepEqual([form.get('client_secret'), form.has('code_verifier')], ['of-the-device', false]);
    return responses.shift() as Response;
  };
  const shown: string[] = [];
  const { bearer } = await loginWithDeviceFlow(deviceFlow, http, (...texts) => void shown.push(...texts));
  assert.deepEqual(shown, ['https://www.google.com/device', 'GQVQ-JKEC']);
  assert.equal(await verify(bearer), 'ann@example.com');
});

test("the console's secret cannot be published as that of rfs login", async () => {
  const secrets = { 'rfs.oidc.client-secret': 'sesame', 'rfs.oidc.device-client-secret': 'sesame' };
  await assert.rejects(mockProvider(GOOGLE, secrets), ({ message }: Error) => {
    assert.match(message, /device-client-secret is public/);
    return !message.includes('sesame');
  });
});
