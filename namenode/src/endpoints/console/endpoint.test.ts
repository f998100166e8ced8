import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { MissScope } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import { HttpAuthenticator } from '@rfs/protocol/http';
import { Activity } from '../../admin/index.js';
import type { ClusterStats } from '../../blocks/index.js';
import type { DescribeGroupResponseProto } from '../../generated/raft.js';
import { Caller } from '../../namespace/index.js';
import { type DatanodeFacts, openHttp } from '../http/index.js';
import { SNAPSHOT } from '../http/snapshot.fixture.js';
import { openConsole, Pages } from './index.js';

const metrics = { contentType: 'text/plain', text: () => Promise.resolve('') };

/** Opens the HTTP port of a namenode. `leader` returns the address of another namenode that leads. */
async function open(t: TestContext, directory?: string, leader?: () => string | undefined) {
  const members = (): DescribeGroupResponseProto['members'] =>
    [`127.0.0.1:${endpoint?.port}`, leader?.() ?? ''].map((http, index) => ({
      member: { id: index + 1, name: `nn${index + 1}`, role: 1, rpc: 'h:1', http, peer: undefined },
      voter: true,
      matchIndex: undefined,
      reachable: undefined,
    }));
  const group = (): DescribeGroupResponseProto => ({
    clusterId: 'CID',
    self: 1,
    leader: leader === undefined ? 1 : leader() === undefined ? 0 : 2,
    term: 1,
    firstIndex: 1,
    lastIndex: 1,
    committedIndex: 1,
    appliedIndex: 1,
    leading: leader === undefined,
    fetchedPercent: undefined,
    release: '1.0.0',
    datanodes: [],
    members: members(),
  });
  const listeners = new Set<() => void>();
  const pages = directory === undefined ? undefined : await Pages.load(directory);
  const view = { snapshot: () => SNAPSHOT };
  const { plugin, paths } = openConsole({
    misses: new MissScope(),
    clock: systemClock,
    view,
    group,
    watchGroup: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    activity: new Activity({
      clock: systemClock,
      stats: () => ({}) as ClusterStats,
      fileCount: () => 0,
      leading: () => true,
    }),
    service: {
      stateId: 1,
      call: (method, request, context, sink) =>
        method === 'msync'
          ? sink.reply({} as never)
          : sink.fail(
              failure(
                context.user === 'unlucky' ? 'StandbyException' : 'IOException',
                `${method} ${JSON.stringify(request)} ${context.user}`,
              ),
            ),
    },
    federation: { neighbours: () => undefined, status: () => undefined, ownersOf: () => [] },
    orders: {
      transfer: (_to, done) => done(undefined),
      remove: (member, done) => done(failure('IOException', member)),
    },
    datanodes: {
      addressesOf: (word) =>
        SNAPSHOT.datanodes.map(({ ipAddr, xferPort }) => `${ipAddr}:${xferPort}`).filter((name) => name === word),
      set: () => Promise.resolve(undefined),
      checkNotExcluded: () => undefined,
    },
    findProblems: () => undefined,
    checkDatanodeStop: (knownDatanodes, _isPermanent, done) =>
      done({ reasons: [], files: [], knownDatanodes, knownNamenodes: [] }),
    settings: () => [],
    refresh: { groups: () => undefined, proxyUsers: () => Promise.resolve(undefined) },
    findKnown: (_caller, paths, done) => done(new Set(paths)),
    otherNameservices: () => [],
    throttles: () => new Map(),
    runBalancer: (threshold, listener) => {
      listener.moved(threshold, 5);
      return () => listener.ended('It was stopped.');
    },
    isSecure: true,
    openImage: async () => ({ name: 'fsimage_1', sizeBytes: 5, md5: '', bytes: Readable.from([Buffer.from('image')]) }),
    openBackup: async (user) => Readable.from([`backup for ${user}`], { objectMode: false }),
    startExport: ({ path, table, user }, listener) => {
      if (path === '/slow') return { more: () => undefined, stop: () => undefined };
      if (path === '/broken') {
        setImmediate(() => listener.failed(new Error('the thread has ended')));
        return { more: () => undefined, stop: () => undefined };
      }
      if (path === '/secret') listener.refused(failure('AccessControlException', user));
      else listener.begun({ index: 7, timeMs: 0, clusterId: 'CID' });
      let pieces = 0;
      const more = (): void => {
        if (++pieces < 4) listener.chunk(Buffer.from(`${table}${pieces} `));
        else if (pieces === 4) listener.ended(3);
      };
      return { more, stop: () => undefined };
    },
    querySettings: { enabled: false, memoryBytes: 0, timeoutMs: 0 },
    readAccess: ({ user }, _query, done) => done(failure('AccessControlException', user)),
    readRights: ({ user }, _path, done) => done(failure('AccessControlException', user)),
    findOpenFiles: (_caller, _path, done) => done({ files: [], complete: true }),
    findQuotas: (_caller, _path, done) => done([]),
    readUsage: (caller, { path }, done) => done(failure('AccessControlException', `${caller.user} ${path}`)),
    callers: {
      userPattern: { text: '[a-z.]+', whole: /^[a-z.]+$/ },
      resolve: ({ user }, _operation, done) => done(new Caller(user, ['staff'], user === 'root')),
    },
    scheme: 'http',
    askPeer: (address, path, init, login) =>
      fetch(`http://${address}${path}${typeof login === 'object' ? `&user.name=${login.identity.user}` : ''}`, init),
    logger: { error: assert.fail, warn: assert.fail },
    monitoringFile: { read: () => Promise.resolve(undefined), write: () => Promise.resolve() },
    feed: {
      oldest: () => undefined,
      newest: (_caller, done) => done(0),
      open: () => ({ next: 1, isAtEnd: true, read: () => undefined }),
      watch: () => undefined,
    },
    defer: setImmediate,
    pages,
    replication: 3,
    homePrefix: '/home',
  });
  const options = {
    http: { host: '127.0.0.1', port: 0 },
    authenticator: new HttpAuthenticator({
      staticUser: 'dr.who',
      authorize: (user, realUser, _address, done) =>
        done(realUser === 'proxy' ? undefined : failure('AuthorizationException', `${realUser} ${user}`)),
    }),
    view,
    metrics,
    logger: silentLogger,
    plugins: [plugin],
  };
  const endpoint = await openHttp({ ...options, overviewAt: pages === undefined ? '/' : '/plain' });
  t.after(() => endpoint.close());
  const address = `127.0.0.1:${endpoint.port}`;
  const ask = async (path: string, init: RequestInit = {}) => {
    const response = await fetch(`http://${address}${path}`, init);
    return { status: response.status, headers: response.headers, text: await response.text() };
  };
  const changed = (): void => {
    for (const listener of listeners) listener();
  };
  return { address, ask, changed, paths };
}

function nameOf({ ipAddr, xferPort }: DatanodeFacts): string {
  return `${ipAddr}:${xferPort}`;
}

test('the caller is identified by the rules of WebHDFS, and refusals have the same form', async (t) => {
  const { ask } = await open(t);
  const of = async (query: string) => JSON.parse((await ask(`/api/v1/me${query}`)).text);
  assert.deepEqual(await of(''), {
    user: 'dr.who',
    groups: ['staff'],
    superuser: false,
    authMethod: 'SIMPLE',
    home: '/home/dr.who',
  });
  assert.equal((await of('?user.name=root')).superuser, true);
  assert.equal((await of('?user.name=proxy&doas=ann')).user, 'ann');
  const refused = await ask('/api/v1/me?user.name=bob&doas=root');
  assert.equal(refused.status, 403);
  assert.equal(JSON.parse(refused.text).RemoteException.exception, 'AuthorizationException');
  assert.match((await ask('/api/v1/space?path=/a%20b&user.name=ann')).text, /"message":"ann \/a b"/);
  assert.match((await ask('/api/v1/space?top=x')).text, /"message":"query.top: Expected integer"/);
  assert.equal((await ask('/api/v1/history?range=year')).status, 400);
  assert.equal((await ask('/api/v1/none')).status, 404);
});

test('changes need a superuser, the header, a page of this group, and a valid body', async (t) => {
  const { ask, address } = await open(t);
  const change = async (path: string, body: unknown, headers: Record<string, string> = {}) => {
    const all = { 'content-type': 'application/json', 'x-xsrf-header': '1', ...headers };
    const { status, text } = await ask(path, { method: 'POST', headers: all, body: JSON.stringify(body) });
    return [status, JSON.parse(text).RemoteException?.message ?? text];
  };
  const on = { on: true };
  assert.deepEqual(await change('/api/v1/leader?user.name=root', {}), [200, '{"leader":"nn1"}']);
  const asked = 'setSafeMode {"action":2,"checked":false} root';
  assert.deepEqual(await change('/api/v1/safemode?user.name=root', on), [403, asked]);
  assert.deepEqual(await change('/api/v1/safemode?user.name=root', on, { origin: `http://${address}` }), [403, asked]);
  const foreign = await change('/api/v1/safemode?user.name=root', on, { origin: 'http://evil.example' });
  assert.match(String(foreign), /^403,Web pages of http:..evil.example may not use this server/);
  assert.match(String(await change('/api/v1/safemode', on)), /^403,Access denied for user dr.who/);
  const wrong = await change('/api/v1/safemode?user.name=root', { on: 1 });
  assert.deepEqual(wrong, [400, 'body.on: Expected boolean']);
  const extra = await change('/api/v1/safemode?user.name=root', { on: true, off: 1 });
  assert.deepEqual(extra, [400, 'body.off: Unexpected property']);
  const bare = await ask('/api/v1/safemode?user.name=root', { method: 'POST' });
  assert.equal(bare.status, 400);
  assert.match(bare.text, /Missing Required Header for CSRF/);
});

test('a page of another site cannot start a query, because that needs the header', async (t) => {
  const { ask } = await open(t);
  assert.equal((await ask('/api/v1/query?sql=select+1')).status, 405);
  assert.match((await ask('/api/v1/query', { method: 'POST' })).text, /Missing Required Header for CSRF/);
});

test('a call that finds no leader says so, and may be repeated', async (t) => {
  const { status, text } = await (await open(t)).ask('/api/v1/s3-keys?user.name=unlucky');
  assert.equal(status, 503);
  assert.match(text, /There is no active namenode now/);
});

test('who takes a datanode out of service is first told what this means', async (t) => {
  const { ask } = await open(t);
  const headers = { 'content-type': 'application/json', 'x-xsrf-header': '1' };
  const warnings = async (action: string) => {
    const body = JSON.stringify({ ask: true, action, datanodes: SNAPSHOT.datanodes.map(nameOf) });
    return JSON.parse((await ask('/api/v1/datanodes?user.name=root', { method: 'POST', headers, body })).text).warnings;
  };
  const few = 'Only 0 datanodes would stay in service, and files are to have 3 replicas: ';
  assert.deepEqual(await warnings('maintenance'), [`${few}new files would have fewer until other datanodes join.`]);
  const [first] = await warnings('decommission');
  assert.match(first, /their blocks cannot all be copied elsewhere/);
  assert.deepEqual(await warnings('recommission'), []);
});

test('only one balancer runs at a time, and it can be stopped', async (t) => {
  const { ask } = await open(t);
  const headers = { 'content-type': 'application/json', 'x-xsrf-header': '1' };
  const order = async (body: object) => {
    const init = { method: 'POST', headers, body: JSON.stringify(body) };
    return JSON.parse((await ask('/api/v1/balance?user.name=root', init)).text);
  };
  const started = await order({ run: true, threshold: 7 });
  assert.deepEqual([started.running, started.movedBytes, started.leftBytes], [true, 7, 5]);
  assert.equal((await order({ run: true, threshold: 9 })).threshold, 7);
  const stopped = await order({ run: false });
  assert.deepEqual([stopped.running, stopped.result], [false, 'It was stopped.']);
  assert.equal(
    (await order({ run: true, threshold: 0 })).RemoteException.message,
    'body.threshold: Expected number to be greater or equal to 1',
  );
});

test('in a secure cluster only a superuser gets an image, and only the latest', async (t) => {
  const { ask } = await open(t);
  const latest = '/imagetransfer?getimage=1&txid=latest';
  assert.match((await ask(`${latest}&user.name=ann`)).text, /AccessControlException/);
  assert.match((await ask('/imagetransfer?getimage=1&txid=7&user.name=root')).text, /no earlier images/);
  assert.equal((await ask(`${latest}&user.name=root`)).text, 'image');
});

test('only a superuser gets a backup', async (t) => {
  const { ask } = await open(t);
  assert.match((await ask('/api/v1/backup?user.name=root')).text, /^backup for root/);
  assert.match((await ask('/api/v1/backup?user.name=ann')).text, /AccessControlException/);
});

test('an export is sent piece by piece with the state that it shows, and refused like any other request', async (t) => {
  const { ask } = await open(t);
  const { status, headers, text } = await ask('/api/v1/export?table=directories&format=csv');
  assert.deepEqual([status, text], [200, 'directories1 directories2 directories3 ']);
  assert.deepEqual(
    ['content-type', 'x-rfs-index', 'x-rfs-time'].map((name) => headers.get(name)),
    ['text/csv; charset=utf-8', '7', '1970-01-01T00:00:00.000Z'],
  );
  assert.match(
    (await ask('/api/v1/export?path=/secret&user.name=ann')).text,
    /AccessControlException.*"message":"ann"/,
  );
  // An earlier export is still good when the log has no new entry, but not for another cluster with the same index.
  assert.equal(headers.get('etag'), '"CID:7"');
  const again = async (tag: string) => (await ask('/api/v1/export', { headers: { 'if-none-match': tag } })).status;
  assert.deepEqual([await again('"CID:1"'), await again('"OTHER:1"')], [304, 200]);
  assert.match(
    (await ask('/api/v1/export?format=xls')).text,
    /query.format: Expected one of parquet, arrow, csv, jsonl/,
  );
});

test('one user cannot take the places of all exports', async (t) => {
  const { ask } = await open(t);
  const clients = new AbortController();
  const slow = [1, 2].map(() => ask('/api/v1/export?path=/slow&user.name=ann', { signal: clients.signal }));
  const settled = Promise.allSettled(slow);
  const status = async (user: string) => (await ask(`/api/v1/export?user.name=${user}`)).status;
  while ((await status('ann')) !== 503);
  assert.match((await ask('/api/v1/export?user.name=ann')).text, /ann already has 2 exports here/);
  assert.equal(await status('bob'), 200);
  clients.abort();
  await settled;
});

test('an export that fails before it begins is refused, and the namenode goes on', async (t) => {
  const { ask } = await open(t);
  const { status, text } = await ask('/api/v1/export?path=/broken');
  assert.notEqual(status, 200);
  assert.match(text, /The export failed: the thread has ended/);
});

test('every path is described, other methods and bodies are refused in JSON', async (t) => {
  const { ask, paths } = await open(t);
  assert.ok(Object.keys(paths).length > 15);
  assert.doesNotMatch(JSON.stringify(paths), /"const":|"type":"null"/, 'OpenAPI 3.0 has neither');
  for (const [path, methods] of Object.entries(paths)) {
    if (!('get' in methods) || path.endsWith('/events') || path.endsWith('/problems')) continue;
    const { status, text } = await ask(`${path}?path=/x&sql=x&name=nn1`);
    assert.ok(status === 200 || status === 403, `${path} ${status} ${text}`);
  }
  const wrong = await ask('/api/v1/overview', { method: 'DELETE' });
  assert.deepEqual([wrong.status, wrong.headers.get('allow')], [405, 'GET, HEAD, OPTIONS']);
  const headers = { 'content-type': 'text/x', 'x-xsrf-header': '1' };
  const typed = await ask('/api/v1/safemode?user.name=root', { method: 'POST', headers, body: 'x' });
  assert.deepEqual([typed.status, JSON.parse(typed.text).RemoteException.exception], [400, 'IllegalArgumentException']);
  assert.equal((await ask('/api/v1/me?user.name=%00')).status, 400);
});

test('a follower forwards requests to the leader, and answers itself while there is none', async (t) => {
  const leader = await open(t);
  let leads: string | undefined = leader.address;
  const follower = await open(t, undefined, () => leads);
  const answered = async () => JSON.parse((await follower.ask('/api/v1/overview?user.name=ann')).text);
  assert.equal((await answered()).leader, 'nn1');
  leads = undefined;
  assert.equal((await answered()).leader, null);
  // No process listens on this port.
  leads = '127.0.0.1:1';
  assert.equal((await answered()).leader, 'nn2');
});

test('an open page gets the state at once, and is told about a change of the group without asking', async (t) => {
  const leader = await open(t);
  let leads: string | undefined = leader.address;
  const { address, changed } = await open(t, undefined, () => leads);
  const response = await fetch(`http://${address}/api/v1/events`);
  assert.equal(response.headers.get('content-type'), 'text/event-stream; charset=utf-8');
  let text = '';
  const heard = async (pattern: RegExp) => {
    for await (const piece of response.body?.values({ preventCancel: true }) ?? []) {
      text += Buffer.from(piece).toString();
      if (pattern.test(text)) return;
    }
  };
  await heard(/event: overview\ndata: .*"leader":"nn1".*\n\n/);
  leads = undefined;
  changed();
  await heard(/event: overview\ndata: .*"leader":null.*\n\n/);
  assert.match(text, /^retry: 1000\n\n/);
});

test('the console is compressed and cached by name or tag; paths that only the page knows return it', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'rfs-pages-'));
  t.after(() => rm(directory, { recursive: true }));
  await mkdir(join(directory, 'assets'));
  await writeFile(join(directory, 'index.html'), '<title>rfs</title>');
  await writeFile(join(directory, 'assets/a-1.js'), 'plain');
  await writeFile(join(directory, 'assets/a-1.js.gz'), 'zipped');
  const { ask } = await open(t, directory);
  const visit = { headers: { accept: 'text/html,*/*' } };
  for (const path of ['/', '/files/a/b.csv', '/datanodes'])
    assert.equal((await ask(path, visit)).text, '<title>rfs</title>');
  const start = await ask('/', visit);
  assert.match(start.headers.get('content-security-policy') ?? '', /script-src 'self';.*http:\/\/\*:48455/);
  const tag = start.headers.get('etag') ?? '';
  assert.equal((await ask('/', { headers: { 'if-none-match': tag } })).status, 304);
  const script = await ask('/assets/a-1.js', { headers: { 'accept-encoding': 'identity' } });
  assert.equal(script.text, 'plain');
  assert.match(script.headers.get('cache-control') ?? '', /immutable/);
  assert.equal((await ask('/assets/b-2.js', visit)).status, 404);
  assert.equal((await ask('/nothing')).status, 404);
  assert.equal((await ask('/dfshealth.html')).text, '<title>rfs</title>', 'as scripts ask for it');
  assert.match((await ask('/plain')).text, /<table/);
  assert.equal((await ask('/%2e%2e/%2e%2e/etc/passwd')).status, 404);
});
