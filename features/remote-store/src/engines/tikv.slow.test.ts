import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { CertificateAuthority } from '@rfs/base/certificates';
import { silentLogger } from '@rfs/base/log';
import { systemClock as clock, VirtualClock } from '@rfs/base/system';
import { PDMethods } from '../generated/pd.js';
import { TikvClient } from '../tikv/index.js';
import { GrpcTransport, type Transport } from '../tikv/transport.js';
import { openEngine } from './open-engine.js';
import { startMockTikv } from './servers.fixture.js';
import { TikvEngine } from './tikv.js';

const KEYS = ['a', 'm', 'z'].map((key) => Buffer.from(key));
const write = (client: TikvClient, value: string) =>
  client.transact(async () => KEYS.map((key) => ({ key, value: Buffer.from(value) })));
const read = async (client: TikvClient) =>
  (await (await client.snapshot()).get(KEYS)).map((value) => Buffer.from(value ?? [])).join('');
const getMembers = (transport: Transport, address: string) =>
  transport.call(address, { path: '/pdpb.PD/GetMembers', ...PDMethods.GetMembers }, {}, 60_000);

async function start(t: TestContext) {
  const standIn = await startMockTikv();
  t.after(standIn.stop);
  await standIn.tell(`split ${Buffer.from('n').toString('hex')}`);
  const connect = (transport: Transport, timeoutMs: number): TikvClient => {
    const client = new TikvClient({ pd: [standIn.pd], transport, clock, timeoutMs });
    t.after(() => client.close());
    return client;
  };
  /** Writes with a client that dies before its `count`th call of this method. */
  const writeAndDie = (value: string, method: string, count: number) =>
    new Promise<void>((died) => {
      const grpc = new GrpcTransport();
      let left = count;
      const call: Transport['call'] = (address, called, request) => {
        if (called.path.endsWith(method)) left--;
        if (left > 0) return grpc.call(address, called, request, 60_000);
        died();
        return new Promise(() => undefined);
      };
      void write(connect({ call, close: () => grpc.close() }, 2000), value);
    });
  return { standIn, client: connect(new GrpcTransport(), 60_000), writeAndDie };
}

test('a writer that dies leaves all of its transaction or nothing, and the next one goes on', async (t) => {
  const { client, writeAndDie } = await start(t);
  await write(client, '0');
  await writeAndDie('1', 'KvCommit', 2);
  assert.equal(await read(client), '111');
  await writeAndDie('2', 'KvCommit', 1);
  assert.equal(await read(client), '111');
  await write(client, '3');
  assert.equal(await read(client), '333');
});

test('garbage collection does not lose a transaction whose locks were left behind', async (t) => {
  const { standIn, client, writeAndDie } = await start(t);
  await writeAndDie('1', 'KvCommit', 2);
  // This replaces the version that says that the others are committed.
  await client.transact(async () => [{ key: KEYS[0]!, value: Buffer.from('2') }]);
  await client.advanceSafePoint(0);
  assert.ok((await standIn.tell('collect')).safePoint > 0n);
  assert.equal(await read(client), '211');
});

test('commits advance the safe point from time to time, but not beside the keys of another program', async (t) => {
  const { standIn, client } = await start(t);
  const time = new VirtualClock();
  const engine = new TikvEngine(
    { engine: 'tikv', pd: [standIn.pd], name: 'n', tls: undefined },
    1e7,
    time,
    silentLogger,
  );
  t.after(() => engine.close());
  const safePoint = async () => (await standIn.tell('collect')).safePoint;
  time.advance(10 * 60_000);
  await engine.commit(undefined, Buffer.from('1'), []);
  while ((await safePoint()) === 0n);
  const first = await safePoint();
  assert.ok(Math.abs(Number(first >> 18n) - (Date.now() - 10 * 60_000)) < 60_000);
  await write(client, 'x');
  await engine.collectGarbage();
  assert.equal(await safePoint(), first);
});

test('a server that has stopped is detected before the deadline of a call', async (t) => {
  const { standIn } = await start(t);
  const transport = new GrpcTransport();
  t.after(() => transport.close());
  await getMembers(transport, standIn.pd);
  standIn.signal('SIGSTOP');
  // The signal takes effect asynchronously.
  const callUntilFailure = async () => {
    for (;;) await getMembers(transport, standIn.pd);
  };
  await assert.rejects(callUntilFailure, /UNAVAILABLE: Connection dropped/).finally(() => standIn.signal('SIGCONT'));
  assert.ok((await getMembers(transport, standIn.pd)).leader);
});

test('with TLS, both sides need a certificate of the CA, and the files can be replaced', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-tikv-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [good, other] = [join(directory, 'good'), join(directory, 'other')];
  for (const each of [good, other]) await (await CertificateAuthority.open(each, clock)).issue(each, ['127.0.0.1']);
  const standIn = await startMockTikv(good);
  t.after(standIn.stop);
  const commit = async (query: string, timeoutMs = 500) => {
    const engine = await openEngine({ url: `tikv://${standIn.pd}/n?${query}`, timeoutMs });
    return engine.commit(undefined, Buffer.from('1'), []).finally(() => engine.close());
  };
  const own = `cert=${good}/tls.crt&key=${good}/tls.key`;
  await assert.rejects(commit(''), /TiKV: gave up/);
  await assert.rejects(commit(`ca=${good}/ca.crt`), /TiKV: gave up/);
  await assert.rejects(commit(`ca=${other}/ca.crt&${own}`, 3000), /certificate/);
  assert.equal(await commit(`ca=${good}/ca.crt&${own}`, 60_000), true);
  const transport = new GrpcTransport({ ca: `${other}/ca.crt`, cert: `${other}/tls.crt`, key: `${other}/tls.key` });
  t.after(() => transport.close());
  await assert.rejects(getMembers(transport, standIn.pd), /certificate/);
  cpSync(good, other, { recursive: true });
  assert.ok((await getMembers(transport, standIn.pd)).leader);
  await assert.rejects(getMembers(transport, standIn.pd.replace('127.0.0.1', '0.0.0.0')), /does not match/);
});
