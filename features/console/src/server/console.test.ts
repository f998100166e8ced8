import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { RowMissScope } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import { MSYNC_ONLY_SERVICE_STUB, openTestApiServer } from '@rfs/namenode/endpoints/api/api.fixture';
import { failure } from '@rfs/protocol/exceptions';
import type { ConsoleOptions } from './console.js';
import { createConsoleEndpoints } from './console.js';
import { consoleNamenodeFeature } from './namenode.js';
import { StaticAssets } from './static-assets.js';

async function open(t: TestContext, directory?: string, leader?: () => string | undefined) {
  const options: ConsoleOptions = {
    clock: systemClock,
    misses: new RowMissScope(),
    logger: { warn: assert.fail },
    service: MSYNC_ONLY_SERVICE_STUB,
    pages: directory === undefined ? undefined : await StaticAssets.load(directory),
    findProblems: () => undefined,
    settings: () => [],
    runBalancer: (threshold, listener) => {
      listener.moved(threshold, 5);
      return () => listener.ended('The balancer was stopped.');
    },
    readRights: ({ user }, _path, done) => done(failure('AccessControlException', user)),
    findOpenFiles: (_caller, _path, done) => done({ files: [], complete: true }),
    findQuotas: (_caller, _path, done) => done([]),
    readUsage: (caller, { path }, done) => done(failure('AccessControlException', `${caller.user} ${path}`)),
    monitoringFile: { read: () => Promise.resolve(undefined), write: () => Promise.resolve() },
  };
  return openTestApiServer(t, {
    routeAccess: consoleNamenodeFeature.routeAccess,
    leader,
    extend: (api) => createConsoleEndpoints(api, options),
  });
}

test('the caller is identified by the rules of WebHDFS, and refusals have the same form', async (t) => {
  const { request } = await open(t);
  const of = async (query: string) => JSON.parse((await request(`/api/v1/me${query}`)).text);
  assert.deepEqual(await of(''), {
    user: 'dr.who',
    groups: ['staff'],
    superuser: false,
    authMethod: 'SIMPLE',
    home: '/home/dr.who',
  });
  assert.equal((await of('?user.name=root')).superuser, true);
  assert.equal((await of('?user.name=proxy&doas=ann')).user, 'ann');
  const refused = await request('/api/v1/me?user.name=bob&doas=root');
  assert.equal(refused.status, 403);
  assert.equal(JSON.parse(refused.text).RemoteException.exception, 'AuthorizationException');
  assert.match((await request('/api/v1/space?path=/a%20b&user.name=ann')).text, /"message":"ann \/a b"/);
  assert.match((await request('/api/v1/space?top=x')).text, /"message":"query.top: Expected integer"/);
  assert.equal((await request('/api/v1/history?range=year')).status, 400);
  assert.equal((await request('/api/v1/none')).status, 404);
});

test('a call without a leader fails with a retriable error', async (t) => {
  const { status, text } = await (await open(t)).request('/api/v1/s3-keys?user.name=unlucky');
  assert.equal(status, 503);
  assert.match(text, /There is no active namenode now/);
});

test('only one balancer runs at a time, and it can be stopped', async (t) => {
  const { request } = await open(t);
  const headers = { 'content-type': 'application/json', 'x-xsrf-header': '1' };
  const order = async (body: object) => {
    const init = { method: 'POST', headers, body: JSON.stringify(body) };
    return JSON.parse((await request('/api/v1/balance?user.name=root', init)).text);
  };
  const started = await order({ run: true, threshold: 7 });
  assert.deepEqual([started.running, started.movedBytes, started.leftBytes], [true, 7, 5]);
  assert.equal((await order({ run: true, threshold: 9 })).threshold, 7);
  const stopped = await order({ run: false });
  assert.deepEqual([stopped.running, stopped.result], [false, 'The balancer was stopped.']);
  assert.equal(
    (await order({ run: true, threshold: 0 })).RemoteException.message,
    'body.threshold: Expected number to be greater or equal to 1',
  );
});

test('every API path is documented, and invalid methods and bodies get a JSON error', async (t) => {
  const { request, paths } = await open(t);
  assert.ok(Object.keys(paths).length > 15);
  assert.doesNotMatch(JSON.stringify(paths), /"const":|"type":"null"/, 'OpenAPI 3.0 has neither');
  for (const [path, methods] of Object.entries(paths)) {
    if (!('get' in methods) || path.endsWith('/events') || path.endsWith('/problems')) continue;
    const { status, text } = await request(`${path}?path=/x&sql=x&name=nn1`);
    assert.ok(status === 200 || status === 403, `${path} ${status} ${text}`);
  }
  const wrong = await request('/api/v1/overview', { method: 'DELETE' });
  assert.deepEqual([wrong.status, wrong.headers.get('allow')], [405, 'GET, HEAD, OPTIONS']);
  const headers = { 'content-type': 'text/x', 'x-xsrf-header': '1' };
  const typed = await request('/api/v1/safemode?user.name=root', { method: 'POST', headers, body: 'x' });
  assert.deepEqual([typed.status, JSON.parse(typed.text).RemoteException.exception], [400, 'IllegalArgumentException']);
  assert.equal((await request('/api/v1/me?user.name=%00')).status, 400);
});

test('an open page receives the state at once, and changes of the Raft group are pushed to it', async (t) => {
  const leader = await open(t);
  let leads: string | undefined = leader.address;
  const { address, changed } = await open(t, undefined, () => leads);
  const response = await fetch(`http://${address}/api/v1/events`);
  assert.equal(response.headers.get('content-type'), 'text/event-stream; charset=utf-8');
  let text = '';
  const readUntil = async (pattern: RegExp) => {
    for await (const chunk of response.body?.values({ preventCancel: true }) ?? []) {
      text += Buffer.from(chunk).toString();
      if (pattern.test(text)) return;
    }
  };
  await readUntil(/event: overview\ndata: .*"leader":"nn1".*\n\n/);
  leads = undefined;
  changed();
  await readUntil(/event: overview\ndata: .*"leader":null.*\n\n/);
  assert.match(text, /^retry: 1000\n\n/);
});

test('console assets are compressed and cached by name or ETag, and client-side routes return the page', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'rfs-pages-'));
  t.after(() => rm(directory, { recursive: true }));
  await mkdir(join(directory, 'assets'));
  await writeFile(join(directory, 'index.html'), '<title>rfs</title>');
  await writeFile(join(directory, 'assets/a-1.js'), 'plain');
  await writeFile(join(directory, 'assets/a-1.js.gz'), 'zipped');
  const { request } = await open(t, directory);
  const visit = { headers: { accept: 'text/html,*/*' } };
  for (const path of ['/', '/files/a/b.csv', '/datanodes'])
    assert.equal((await request(path, visit)).text, '<title>rfs</title>');
  const start = await request('/', visit);
  assert.match(start.headers.get('content-security-policy') ?? '', /script-src 'self';.*http:\/\/\*:48455/);
  const tag = start.headers.get('etag') ?? '';
  assert.equal((await request('/', { headers: { 'if-none-match': tag } })).status, 304);
  const script = await request('/assets/a-1.js', { headers: { 'accept-encoding': 'identity' } });
  assert.equal(script.text, 'plain');
  assert.match(script.headers.get('cache-control') ?? '', /immutable/);
  assert.equal((await request('/assets/b-2.js', visit)).status, 404);
  assert.equal((await request('/nothing')).status, 404);
  assert.equal((await request('/dfshealth.html')).text, '<title>rfs</title>', 'as scripts ask for it');
  assert.match((await request('/plain')).text, /<table/);
  assert.equal((await request('/%2e%2e/%2e%2e/etc/passwd')).status, 404);
});
