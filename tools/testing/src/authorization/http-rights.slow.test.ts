import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { clusterCertificate } from '@rfs/base/tls';
import { HttpClient } from '@rfs/client/http';
import { Credentials } from '@rfs/protocol/rpc';
import { ProcessCluster, runRfs } from '../cluster/index.js';
import { DECLARED_HTTP_ROUTES, FEATURE_ROUTE_REQUIRED_ROLES } from './features.fixture.js';
import { prefixApiPaths } from './http.fixture.js';
import {
  CALLER_ROLES,
  type CallerRole,
  type RouteRequiredRole,
  requiredRoleForGetRoutes,
  superuserOnlyPostRoutes,
} from './rights.fixture.js';

const NAMENODE: readonly RouteRequiredRole[] = [
  ...requiredRoleForGetRoutes(
    'stranger',
    '/health /isActive /openapi.json /auth/methods /auth/oidc/start /auth/oidc/callback',
  ),
  // The plain overview is here only if the console is missing.
  ['/', 'stranger', 'GET /index.html'],
  ['/auth/session', 'stranger', 'DELETE /auth/session'],
  ...requiredRoleForGetRoutes('user', '/plain /topology /fsck /events /auth/token'),
  ...requiredRoleForGetRoutes(
    'user',
    prefixApiPaths('me overview datanodes busiest slow-operations members/new access'),
  ),
  ...requiredRoleForGetRoutes('superuser', prefixApiPaths('ok-to-stop')),
  ...requiredRoleForGetRoutes('user', prefixApiPaths('federation federation/owners')),
  ...superuserOnlyPostRoutes('federation/moves federation/cancel federation/follow'),
  ['/webhdfs/v1', 'user', 'OPTIONS /webhdfs/v1'],
  ['/webhdfs/v1/*', 'user', 'GET /webhdfs/v1/?op=LISTSTATUS'],
  ['/webhdfs/v1/*', 'user', 'GET /webhdfs/v1/%ff?op=LISTSTATUS'],
  ['/webhdfs/v1/*', 'superuser', 'PUT /webhdfs/v1/?op=SETPERMISSION&permission=755'],
  ...requiredRoleForGetRoutes('administrator', '/jmx /conf /metrics'),
  ...superuserOnlyPostRoutes('safemode refresh leader members datanodes'),
  ...FEATURE_ROUTE_REQUIRED_ROLES,
];
/** Datanodes and journal nodes cannot check a token, so only the certificate of the superuser is left. */
const JOURNAL_NODE: readonly RouteRequiredRole[] = [
  ...requiredRoleForGetRoutes('stranger', '/health'),
  ...requiredRoleForGetRoutes('superuser', '/metrics'),
];
const DATANODE: readonly RouteRequiredRole[] = [
  ...JOURNAL_NODE,
  ...requiredRoleForGetRoutes('stranger', '/flight'),
  ...requiredRoleForGetRoutes('superuser', '/jmx /conf /slow-operations'),
];
const KMS: readonly RouteRequiredRole[] = [...JOURNAL_NODE, ['/kms/v1/*', 'user', 'GET /kms/v1/keys/names']];

let cluster: ProcessCluster;
let callers: Record<CallerRole, HttpClient>;

before(async () => {
  const settings = ['hadoop.security.instrumentation.requires.admin=true', 'dfs.cluster.administrators=bob'];
  const words = [
    '--secure',
    '--kms',
    '--namenodes',
    '2+1',
    '--datanodes',
    '1',
    ...settings.flatMap((each) => ['-D', each]),
  ];
  cluster = await ProcessCluster.start(...words);
  const { conf, tls = assert.fail('it is open') } = cluster.description;
  const config = loadConfig(clientOptions, { properties: { 'ssl.client.truststore.location': tls.ca } });
  const withToken = async (user: string): Promise<HttpClient> => {
    const file = join(dirname(conf), user);
    await runRfs(['token', 'create', user, '--out', file], { HADOOP_CONF_DIR: conf, RFS_TLS_DIRECTORY: tls.directory });
    return new HttpClient({ config, user, bearer: (await runRfs(['token', 'show', '--url', file])).out.trim() });
  };
  const [user, administrator] = await Promise.all([withToken('ann'), withToken('bob')]);
  const root = { config, user: userInfo().username };
  const credentials = new Credentials(config, { certificate: clusterCertificate(tls.directory) });
  callers = {
    stranger: new HttpClient(root),
    user,
    administrator,
    superuser: new HttpClient({ ...root, credentials }),
  };
});
after(() => cluster.stop());

/** A POST has a body that is not valid, so that nothing is changed. That is checked after the caller. */
async function isAdmitted(who: CallerRole, address: string, request: string): Promise<boolean> {
  const [method = '', path] = request.split(' ');
  const body = method === 'POST' ? { body: '[]' } : {};
  const headers = { 'x-xsrf-header': '1', ...(method === 'POST' && { 'content-type': 'application/json' }) };
  const answer = await callers[who].fetch(new URL(`https://${address}${path}`), { method, headers, ...body });
  await answer.body?.cancel();
  return answer.status !== 401 && answer.status !== 403;
}

async function check(address: string, rows: readonly RouteRequiredRole[]): Promise<void> {
  for (const [route, least, request = `GET ${route}`] of rows) {
    const admitted: CallerRole[] = [];
    for (const who of CALLER_ROLES) if (await isAdmitted(who, address, request)) admitted.push(who);
    assert.deepEqual(
      admitted,
      least === 'nobody' ? [] : CALLER_ROLES.slice(CALLER_ROLES.indexOf(least)),
      `${request} at ${address}`,
    );
  }
}

test('the table of expected HTTP permissions covers every route', () => {
  const listed = new Set([...NAMENODE, ...DATANODE, ...KMS].map(([route]) => route));
  assert.deepEqual([...listed].sort(), [...DECLARED_HTTP_ROUTES].sort());
});

test('each daemon admits exactly the callers that the table of HTTP permissions lists', async () => {
  const { namenodes, datanodes } = cluster.description;
  assert.deepEqual(namenodes.map(({ state }) => state).sort(), ['active', 'journal', 'standby']);
  for (const { http, state } of namenodes) await check(http, state === 'journal' ? JOURNAL_NODE : NAMENODE);
  for (const { http } of datanodes) await check(http, DATANODE);
  await check(new URL(cluster.description.kms?.uri ?? '').host, KMS);
});

test('a datanode acts only with the token of a request, and sends the token only to its own namenodes', async () => {
  const { webhdfs, datanodes } = cluster.description;
  const redirect = async (path: string, method = 'GET'): Promise<URL> => {
    const answer = await callers.superuser.fetch(new URL(`${webhdfs}/webhdfs/v1${path}`), { method });
    return new URL(answer.headers.get('location') as string);
  };
  const upload = await redirect('/private?op=CREATE&permission=600', 'PUT');
  assert.equal((await callers.stranger.fetchWithoutLogin(upload, { method: 'PUT', body: 'secret' })).status, 201);
  const download = await redirect('/private?op=OPEN');
  download.searchParams.set('namenoderpcaddress', '127.0.0.1:2');
  assert.equal(await (await callers.stranger.fetchWithoutLogin(download)).text(), 'secret');
  const token = download.searchParams.get('delegation') as string;
  const changed = Buffer.from(token, 'base64url');
  // After the identifier comes the length of the password, and then the password.
  changed.writeUInt8(changed.readUInt8(changed.readUInt8(0) + 2) ^ 1, changed.readUInt8(0) + 2);
  download.searchParams.set('delegation', changed.toString('base64url'));
  assert.match(await (await callers.stranger.fetchWithoutLogin(download)).text(), /RemoteException/);
  download.searchParams.delete('delegation');
  await check(datanodes[0]?.http as string, [['', 'nobody', `GET ${download.pathname}${download.search}`]]);
});
