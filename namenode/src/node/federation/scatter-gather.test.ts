import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { OpenFilesTypeProto, SafeModeActionProto, type TokenProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { ChangeFeedReader } from '../../clients/index.js';
import { Caller, nameserviceScopeOf } from '../../namespace/index.js';
import { allCallDeclarations } from '../../routing/index.js';
import { TEST_SERVICE_CONFIG, type TestNamenodeGroup } from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

const CONFIG = {
  ...TEST_SERVICE_CONFIG,
  listingLimit: 3,
  tokens: { ...TEST_SERVICE_CONFIG.tokens, enabled: true, renewIntervalMs: 100_000, maxLifetimeMs: 100_000 },
};
const NAMES = ['a', 'a.b', 'a0', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'];
const masked = { perm: 0o777 };

/** `/s` is spread and has open files, and the directory `a`. `/s/m` and `/m` belong to ns2, and have one file each. */
function divided() {
  const federation = new TestFederation(3, CONFIG);
  const send = <M extends ClientMethod>(method: M, request: RequestOf<M>): ResponseOf<M> => {
    const { response, refusal } = federation.call(method, request);
    assert.equal(refusal, undefined);
    return response as ResponseOf<M>;
  };
  const file = { masked, clientName: 'c', createFlag: 1, createParent: true, replication: 1, blockSize: 1 << 20 };
  send('mkdirs', { src: '/s/a', masked, createParent: true });
  for (const src of ['/m/f', '/s/m/f', ...NAMES.slice(1).map((name) => `/s/${name}`)]) {
    send('create', { ...file, src, cryptoProtocolVersion: [] });
  }
  federation.move('/s', 'spread');
  federation.move('/s/m', 'ns2');
  federation.move('/m', 'ns2');
  federation.settle();
  const [root, second, third] = federation.groups as [TestNamenodeGroup, TestNamenodeGroup, TestNamenodeGroup];
  return { federation, request: send, root, second, third };
}

test('only a fixed list of RPC methods is served by any nameservice without routing by path', () => {
  const local = (Object.keys(allCallDeclarations) as ClientMethod[]).filter(
    (method) => allCallDeclarations[method].target === 'ANY',
  );
  const expected = `getServerDefaults getDataEncryptionKey getHAServiceState msync
    getStoragePolicies getErasureCodingPolicies getErasureCodingCodecs getECTopologyResultForPolicies
    rollEdits restoreFailedStorage finalizeUpgrade upgradeStatus rollingUpgrade setBalancerBandwidth`;
  const aboutDatanodes = /^getFs|Datanode/;
  const others = local.filter((method) => !method.includes('Cache') && !aboutDatanodes.test(method));
  assert.deepEqual(others.sort(), expected.split(/\s+/).sort());
});

test('a spread directory is listed in the order of S3, page by page, with the entries of its mount points', () => {
  const { request } = divided();
  const query = { xattrNames: [] };
  const keys: string[] = [];
  for (let from = '', hasMore = true; hasMore;) {
    const range = { query, prefix: '', from, limit: 2 };
    const { page } = request('rfsListEntries', { src: '/s', range });
    assert.ok(page !== undefined && page.entries.length <= 2);
    for (const { name, fileType, childCount } of page.entries)
      keys.push(fileType === 1 ? `${name}/${childCount}` : name);
    from = `${keys.at(-1)}\0`;
    hasMore = page.hasMore;
  }
  assert.deepEqual(keys, ['a.b', 'a/0', ...NAMES.slice(2), 'm/1']);
  assert.equal(request('rfsGetEntry', { src: '/s', query }).entry?.childCount, NAMES.length + 1);
  const range = { query: { ...query, probesFiles: true }, prefix: 's', from: '', limit: 1 };
  const [spread] = request('rfsListEntries', { src: '/', range }).page?.entries ?? [];
  assert.deepEqual([spread?.mayLackFiles, spread?.hasOnlyFiles], [true, undefined], 'the gateway must look into it');
});

test('a batched listing has the paths of all nameservices, and a refusal for each missing one', () => {
  const { request } = divided();
  const found: string[] = [];
  for (let page = { hasMore: true, startAfter: new Uint8Array(0) as Uint8Array }; page.hasMore;) {
    const next = request('getBatchedListing', {
      paths: ['/m', '/no', '/s'],
      startAfter: page.startAfter,
      needLocation: false,
    });
    for (const { partialListing, exception } of next.listings) {
      found.push(...(exception ? ['missing'] : partialListing.map(({ path }) => Buffer.from(path).toString())));
    }
    page = next;
  }
  assert.deepEqual(found, ['f', 'missing', ...NAMES, 'm']);
});

test('the lists of open files and of snapshottable directories have all nameservices', () => {
  const { request } = divided();
  const open: string[] = [];
  for (let id = 0, hasMore = true; hasMore;) {
    const page = request('listOpenFiles', { id, types: [OpenFilesTypeProto.ALL_OPEN_FILES], path: '/' });
    open.push(...page.entries.map(({ path }) => path));
    id = page.entries.at(-1)?.id ?? 0;
    hasMore = page.hasMore;
  }
  assert.deepEqual(open, ['/m/f', '/s/m/f', ...NAMES.slice(1).map((name) => `/s/${name}`)]);
  request('mkdirs', { src: '/z', masked, createParent: true });
  for (const snapshotRoot of ['/z', '/m']) request('allowSnapshot', { snapshotRoot });
  const listed = request('getSnapshottableDirListing', {}).snapshottableDirList?.snapshottableDirListing;
  assert.deepEqual(
    listed?.map(({ dirStatus }) => Buffer.from(dirStatus.path).toString()),
    ['m', 'z'],
  );
});

test('the timestamp of a directory that is spread over nameservices can be set to an earlier time', () => {
  const { request } = divided();
  request('setTimes', { src: '/s', mtime: 1, atime: -1 });
  assert.equal(request('getFileInfo', { src: '/s' }).fs?.modification_time, 1);
});

test('safe mode is entered and left in all nameservices, and is reported while one is unavailable', () => {
  const { federation, request, root, third } = divided();
  const states = () => federation.groups.map((group) => group.node(1).machine.state.safeMode);
  assert.equal(request('setSafeMode', { action: SafeModeActionProto.SAFEMODE_ENTER }).result, true);
  assert.deepEqual(states(), [true, true, true]);
  request('saveNamespace', {});
  request('setSafeMode', { action: SafeModeActionProto.SAFEMODE_LEAVE });
  assert.deepEqual(states(), [false, false, false]);
  federation.down.add(third);
  const call = (action: SafeModeActionProto) => federation.call('setSafeMode', { action }, {}, root);
  assert.equal(call(SafeModeActionProto.SAFEMODE_GET).response?.result, false);
  const { refusal } = call(SafeModeActionProto.SAFEMODE_ENTER);
  assert.match(refusal?.message ?? '', /No leader responds in the nameservice ns3/);
});

test('renewLease waits for no other nameservice, a call to all nameservices counts once, and inotify is refused', () => {
  const { federation, request, root } = divided();
  assert.deepEqual(root.node(1).call('renewLease', { clientName: 'c', namespaces: [] }).response, {});
  request('getContentSummary', { path: '/' });
  const counts = federation.groups
    .flatMap(({ nodes }) => nodes.flatMap(({ services }) => services.activity.calls.of(5).operations))
    .filter(({ name }) => name === 'getContentSummary');
  assert.deepEqual(counts, [{ name: 'getContentSummary', count: 1 }]);
  assert.match(federation.call('getCurrentEditLogTxid', {}).refusal?.message ?? '', /Use "rfs events"/);
});

test('another nameservice verifies tokens at the root group, and notices when they become invalid', () => {
  const { federation, request, root, second } = divided();
  const { tokens } = second.node(2).services;
  const answerOf = (start: (done: (result: unknown) => void) => void): unknown => {
    const results: unknown[] = [];
    start((result) => results.push(isFailure(result) ? result.code : result));
    federation.until(() => results.length > 0);
    return results[0];
  };
  const token = federation.call('getDelegationToken', { renewer: 'yarn' }, { user: 'alice' }, second).response
    ?.token as TokenProto;
  const verified = () => answerOf((done) => tokens.verify(token.identifier, done));
  const revoked = () => answerOf((done) => tokens.isRevoked('alice', 1, done));
  assert.deepEqual((verified() as { password: Uint8Array }).password, Buffer.from(token.password));
  assert.deepEqual([tokens.hasEnded(token.identifier), revoked()], [false, false]);

  federation.down.add(root);
  assert.deepEqual([verified(), revoked()], ['RetriableException', 'RetriableException']);
  federation.down.clear();
  request('cancelDelegationToken', { token, rfsOwner: 'alice' });
  assert.deepEqual([verified(), revoked()], ['InvalidToken', true]);
  federation.until(() => tokens.hasEnded(token.identifier));
});

test('the routing fingerprint of a path changes with its owning nameservices, and not with unrelated mount table changes', () => {
  const { federation, request } = divided();
  const fingerprints = () => ['/', '/s', '/m/f'].map((path) => nameserviceScopeOf(federation.table, path).fingerprint);
  const before = fingerprints();
  request('rename', { src: '/m/f', dst: '/f' });
  assert.deepEqual(fingerprints(), before);
  federation.move('/m', 'ns3');
  assert.deepEqual(
    fingerprints().map((each, at) => each === before[at]),
    [false, true, false],
  );
});

test('a rename between groups is an event in each, and users are notified of events that have lost their directory', () => {
  const { federation, request, root, second } = divided();
  const from = federation.groups.map((group) => group.node(1).machine.appliedIndex + 1);
  const eventsOf = (group: TestNamenodeGroup): string[] => {
    const { machine, services } = group.node(1);
    const query = {
      caller: new Caller('alice', [], false),
      below: '',
      from: from[federation.groups.indexOf(group)] ?? 0,
    };
    const reader = new ChangeFeedReader(services.clients.events, machine, query);
    let text = '';
    while (!reader.isAtEnd) text += reader.read();
    return (text.match(/{.*}/g) ?? [])
      .map((line) => JSON.parse(line))
      .map(({ type, path, destination = '' }) => `${type} ${path} ${destination}`.trim());
  };
  request('rename', { src: '/m/f', dst: '/f' });
  request('mkdirs', { src: '/m/a/b', masked, createParent: true });
  federation.move('/m', 'ns3');
  assert.deepEqual(eventsOf(root), ['rename null /f']);
  assert.deepEqual(eventsOf(second), ['delete /m/f', 'mkdir /m/a', 'missed /m']);
});

test('a nameservice that has prepared a rename, and has missed its decision, begins no scan of the affected paths', () => {
  const { federation, request, second } = divided();
  request('mkdirs', { src: '/d', masked, createParent: true });
  const leader = second.leader ?? assert.fail('no leader');
  const begin = (path: string) =>
    leader.services.federation.gatherer.beginPart({ path, ...nameserviceScopeOf(federation.table, path) })?.code;
  const { epoch } = federation.table;
  federation.root.node(1).call('rename', { src: '/d', dst: '/m/d' }, { user: 'root', callId: 9000 });
  federation.until(() => leader.machine.federation?.participation.prepared !== undefined);
  federation.down.add(second);
  federation.until(() => federation.table.epoch > epoch);
  assert.deepEqual(['/', '/m', '/s/m'].map(begin), ['RetriableException', 'RetriableException', undefined]);
  federation.down.clear();
  federation.settle();
  assert.deepEqual(['/', '/m'].map(begin), [undefined, undefined]);
});
