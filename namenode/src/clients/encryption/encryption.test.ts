import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '@rfs/protocol/exceptions';
import { HdfsFileStatusProto_Flags, ReencryptActionProto, ReencryptionStateProto } from '@rfs/protocol/messages';
import type { CallContext, ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../../namespace/index.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';
import { FakeKms } from './fake-kms.fixture.js';

const RAW = '/.reserved/raw';
const [ZONE_XATTR, EDEK_XATTR] = ['hdfs.crypto.encryption.zone', 'hdfs.crypto.file.encryption.info'];

/** A group with the zone /z, whose key is "k". Calls are made by the superuser at the leader. */
function setUp() {
  const kms = new FakeKms();
  const group = new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, true, kms);
  const call = <M extends ClientMethod>(method: M, request: RequestOf<M>, context: Partial<CallContext> = {}) =>
    group.leader!.call(method, request, { user: 'root', ...context });
  const ok = <M extends ClientMethod>(method: M, request: RequestOf<M>): ResponseOf<M> => {
    const { response, refusal } = call(method, request);
    assert.equal(refusal?.message, undefined);
    return response!;
  };
  const mkdir = (src: string) => ok('mkdirs', { src, masked: { perm: 0o777 }, createParent: true });
  const zone = (src: string, keyName: string): void => {
    mkdir(src);
    ok('createEncryptionZone', { src, keyName });
  };
  const create = (src: string, context: Partial<CallContext> = {}, cryptoProtocolVersion: 2[] = [2]) => {
    const options = { masked: { perm: 0o644 }, createFlag: 3, createParent: true, replication: 1, blockSize: 1 << 20 };
    return call('create', { src, clientName: 'c', ...options, cryptoProtocolVersion }, context);
  };
  const infoOf = (src: string) => ok('getFileInfo', { src }).fs?.fileEncryptionInfo;
  const reencrypt = (action: ReencryptActionProto = ReencryptActionProto.START_REENCRYPT) =>
    call('reencryptEncryptionZone', { zone: '/z', action });
  const status = () => ok('listReencryptionStatus', { id: 0 }).statuses[0]!;
  zone('/z', 'k');
  return { kms, group, call, ok, mkdir, zone, create, infoOf, reencrypt, status };
}

test('a file in a zone has its own EDEK in every response about it, but not below /.reserved/raw', () => {
  const { ok, create, infoOf } = setUp();
  const info = create('/z/d/f', { callId: 7 }).response?.fs?.fileEncryptionInfo;
  assert.deepEqual([info?.keyName, info?.ezKeyVersionName, info?.suite], ['k', 'k@0', 2]);
  assert.deepEqual(create('/z/d/f', { callId: 7, retryCount: 1 }).response?.fs?.fileEncryptionInfo, info);
  assert.notDeepEqual(create('/z/g').response?.fs?.fileEncryptionInfo?.iv, info?.iv);
  for (const [prefix, expected] of [
    ['', info],
    [RAW, undefined],
  ] as const) {
    const src = `${prefix}/z/d/f`;
    assert.deepEqual(infoOf(src), expected);
    assert.deepEqual(ok('getBlockLocations', { src, offset: 0, length: 1 }).locations?.fileEncryptionInfo, expected);
    assert.deepEqual(ok('getLocatedFileInfo', { src }).fs?.locations?.fileEncryptionInfo, expected);
    for (const needLocation of [false, true]) {
      const { dirList } = ok('getListing', { src: `${prefix}/z/d`, startAfter: new Uint8Array(0), needLocation });
      const [entry] = dirList?.partialListing ?? [];
      assert.deepEqual([entry?.fileEncryptionInfo, entry?.flags], [expected, HdfsFileStatusProto_Flags.HAS_CRYPT]);
    }
  }
  assert.equal(create('/plain').response?.fs?.fileEncryptionInfo, undefined);
});

test('zones need an empty directory and a key, nest, and are listed in pages until they are deleted', () => {
  const { ok, call, zone, create, infoOf } = setUp();
  const refusal = (src: string, keyName = 'k') => call('createEncryptionZone', { src, keyName }).refusal?.message;
  create('/full/f');
  assert.match(refusal('/full')!, /non-empty directory/);
  assert.match(refusal('/full/f')!, /for a file/);
  assert.match(refusal('/z')!, /already an encryption zone/);
  assert.match(refusal('/z', 'missing')!, /Key missing doesn't exist/);
  zone('/z/inner', 'l');
  zone('/gone/y', 'k');
  zone('/x', 'k');
  create('/z/inner/f');
  assert.equal(infoOf('/z/inner/f')?.keyName, 'l');
  assert.equal(ok('getEZForPath', { src: '/z/inner/not/there' }).zone?.path, '/z/inner');
  assert.equal(ok('getEnclosingRoot', { filename: '/z/a' }).enclosingRootPath, '/z');
  ok('delete', { src: '/gone', recursive: true });
  const first = ok('listEncryptionZones', { id: 0 });
  const second = ok('listEncryptionZones', { id: first.zones[1]!.id });
  assert.deepEqual(
    [...first.zones, ...second.zones].map(({ path }) => path),
    ['/z', '/z/inner', '/x'],
  );
  assert.deepEqual([first.hasMore, second.hasMore], [true, false]);
});

test('renames into or out of an encryption zone are refused, and so is concat of its files', () => {
  const { ok, call, zone, create } = setUp();
  zone('/y', 'k');
  for (const path of ['/z/f', '/z/g', '/plain']) create(path);
  for (const [src, dst, text] of [
    ['/z/f', '/f', /moved from an encryption zone/],
    ['/plain', '/z/p', /moved into an encryption zone/],
    ['/z/f', '/y/f', /from encryption zone \/z to encryption zone \/y/],
  ] as const) {
    assert.match(call('rename', { src, dst }).refusal!.message, text);
    assert.match(call('rename2', { src, dst, overwriteDest: true }).refusal!.message, text);
  }
  assert.match(call('concat', { trg: '/z/f', srcs: ['/z/g'] }).refusal!.message, /encryption zone/);
  assert.ok(ok('rename', { src: '/z/f', dst: '/z/h' }).result && ok('rename', { src: '/z', dst: '/moved' }).result);
  assert.equal(ok('getEZForPath', { src: '/moved/h' }).zone?.path, '/moved');
});

test('a create is refused if its client cannot encrypt, or if its zone has changed before it is applied', () => {
  const { kms, group, ok, call, mkdir, zone, create } = setUp();
  assert.equal(create('/z/f', {}, []).refusal?.code, 'UnknownCryptoProtocolVersionException');
  mkdir('/later');
  group.flows = false;
  call('createEncryptionZone', { src: '/later', keyName: 'k' });
  const plain = create('/later/f');
  group.flows = true;
  group.commit();
  assert.equal(plain.refusal?.code, 'RetryStartFileException');

  kms.held = [];
  let waiting = create('/z/f');
  while (waiting.response !== undefined) waiting = create('/z/f');
  assert.notEqual(create('/elsewhere').response, undefined, 'a KMS that hangs holds up no other call');
  ok('delete', { src: '/z', recursive: true });
  const { held } = kms;
  kms.held = undefined;
  zone('/z', 'l');
  for (const respond of held) respond();
  assert.equal(waiting.refusal?.code, 'RetryStartFileException');
});

test('while the KMS is down, files can be created in an encryption zone only until the cached EDEKs run out', () => {
  const { kms, create } = setUp();
  kms.refusal = failure('ConnectException', 'no answer');
  const responses = Array.from({ length: 5 }, (_, i) => create(`/z/${i}`).refusal?.code);
  assert.deepEqual(responses, [undefined, undefined, undefined, 'IOException', 'IOException']);
});

test('a copy below /.reserved/raw takes the zone and the EDEKs with it, and they cannot be damaged', () => {
  const { ok, call, mkdir, zone, create, infoOf } = setUp();
  create('/z/f');
  const [ofZone, ofFile] = ['/z', '/z/f'].map((path) => ok('getXAttrs', { src: RAW + path, xAttrs: [] }).xAttrs[0]!);
  assert.deepEqual([ofZone!.name, Buffer.from(ofZone!.value!).toString('hex')], [ZONE_XATTR, '080210021a016b']);
  assert.equal(ofFile!.name, EDEK_XATTR);
  const set = (path: string, xAttr = ofFile!) => call('setXAttr', { src: RAW + path, xAttr, flag: 3 }).refusal?.message;
  mkdir('/copy');
  assert.equal(set('/copy', ofZone), undefined);
  assert.equal(create(`${RAW}/copy/f`).response?.fs?.fileEncryptionInfo, undefined);
  assert.deepEqual([set('/copy/f'), set('/copy', ofZone)], [undefined, undefined]);
  assert.deepEqual(infoOf('/copy/f'), infoOf('/z/f'));

  zone('/other', 'l');
  for (const path of ['/other/f', '/full/f']) create(path);
  assert.match(set('/other/f')!, /does not belong to the key 'l'/);
  assert.match(set('/other', ofZone)!, /already an encryption zone/);
  assert.match(set('/full', ofZone)!, /non-empty/);
  assert.match(set('/full/f')!, /non-encryption zone/);
  for (const value of [Uint8Array.of(), Uint8Array.of(10, 200)]) {
    assert.match(set('/z/f', { ...ofFile!, value })!, /cannot be parsed|is not between/);
  }
  for (const [path, xAttr] of [
    ['/z', ofZone],
    ['/z/f', ofFile],
  ] as const) {
    assert.match(call('removeXAttr', { src: RAW + path, xAttr }).refusal!.message, /deleted/);
  }
  assert.equal(create(`${RAW}/z/plain`, { user: 'alice' }).refusal?.code, 'AccessControlException');
});

test('a snapshot has the zones and EDEKs of its time', () => {
  const { ok, mkdir, zone, create, infoOf } = setUp();
  mkdir('/top/later');
  zone('/top/z', 'k');
  const info = create('/top/z/f').response?.fs?.fileEncryptionInfo;
  ok('allowSnapshot', { snapshotRoot: '/top' });
  ok('createSnapshot', { snapshotRoot: '/top', snapshotName: 's' });
  ok('delete', { src: '/top/z', recursive: true });
  zone('/top/z', 'l');
  zone('/top/later', 'l');
  assert.deepEqual(infoOf('/top/.snapshot/s/z/f'), info);
  assert.equal(ok('getEZForPath', { src: '/top/.snapshot/s/later' }).zone, undefined);
});

test('a re-encryption continues under the next leader, and leaves out nested zones', () => {
  const { kms, group, ok, call, zone, create, infoOf, reencrypt, status } = setUp();
  const files = ['a', 'b/a', 'b/c/a', 'b/c/b', 'b/d', 'b-x', 'c', 'e/a', 'f', 'g'].map((name) => `/z/${name}`);
  zone('/z/d', 'k');
  for (const path of [...files, '/z/d/nested']) create(path);
  const ivs = files.map((path) => infoOf(path)?.iv);
  kms.version = 1;
  assert.equal(reencrypt().refusal, undefined);
  assert.match(reencrypt().refusal!.message, /already submitted/);
  assert.equal(status().state, ReencryptionStateProto.SUBMITTED);
  assert.match(call('rename', { src: '/z/g', dst: '/z/0' }).refusal!.message, /under re-encryption/);
  assert.equal(create('/z/0').response?.fs?.fileEncryptionInfo?.ezKeyVersionName, 'k@1');

  kms.held = [];
  group.clock.advance(1);
  kms.held.shift()!();
  group.clock.advance(1);
  assert.deepEqual([status().state, status().lastFile], [ReencryptionStateProto.PROCESSING, '/z/b']);
  group.elect(group.node(2));
  ok('delete', { src: '/z/e', recursive: true });
  kms.refusal = failure('ConnectException', 'no answer');
  kms.release();
  group.clock.advance(5000);
  kms.refusal = undefined;
  group.clock.advance(5000);

  const { state, numReencrypted, numFailures, canceled } = status();
  assert.deepEqual([state, numReencrypted, numFailures, canceled], [ReencryptionStateProto.COMPLETED, 9, 0, false]);
  for (const [at, path] of files.entries()) {
    if (path === '/z/e/a') continue;
    assert.deepEqual([infoOf(path)?.ezKeyVersionName, infoOf(path)?.key[0], infoOf(path)?.iv], ['k@1', 1, ivs[at]]);
  }
  assert.equal(infoOf('/z/d/nested')?.ezKeyVersionName, 'k@0');
});

test('a re-encryption counts what the KMS refuses, can be cancelled, and ends with its zone', () => {
  const { kms, group, ok, create, infoOf, reencrypt, status } = setUp();
  create('/z/f');
  kms.version = 1;
  reencrypt();
  kms.refusal = failure('AuthorizationException', 'not allowed');
  group.clock.advance(10);
  assert.deepEqual([status().state, status().numFailures], [ReencryptionStateProto.COMPLETED, 1]);
  kms.refusal = undefined;

  reencrypt();
  kms.held = [];
  group.clock.advance(10);
  assert.equal(reencrypt(ReencryptActionProto.CANCEL_REENCRYPT).refusal, undefined);
  kms.release();
  assert.deepEqual([status().canceled, infoOf('/z/f')?.ezKeyVersionName], [true, 'k@0']);

  reencrypt();
  ok('delete', { src: '/z', recursive: true });
  group.clock.advance(10);
  const { length } = group.log;
  group.clock.advance(5000);
  assert.equal(group.log.length, length);
});
