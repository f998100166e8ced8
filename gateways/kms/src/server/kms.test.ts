import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  clientOptions,
  formatHadoopXml,
  httpSecurityOptions,
  kmsConfigRules,
  kmsOptions,
  loadConfig,
  userAndGroupOptions,
  webOptions,
} from '@rfs/base/config';
import { nodeDisk } from '@rfs/base/disk';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { type Edek, KmsClient } from '@rfs/client/kms';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { startKms } from './kms.js';

const TABLE = { ...clientOptions, ...httpSecurityOptions, ...userAndGroupOptions, ...webOptions, ...kmsOptions };
const AES = { cipher: 'AES/CTR/NoPadding', length: 128 };

/** A KMS that the user "keeper" runs, with the key "k". */
async function setUp(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-kms-'));
  const clock = new VirtualClock();
  const properties = {
    'rfs.kms.dir': directory,
    'rfs.kms.secret.file': join(directory, 'secret'),
    'hadoop.kms.http.host': '127.0.0.1',
    'hadoop.kms.http.port': '0',
    'hadoop.kms.authentication.delegation-token.renew-interval.sec': '100',
    'hadoop.proxyuser.hive.hosts': '*',
    'hadoop.proxyuser.hive.users': '*',
    'fs.defaultFS': 'file:///',
    'hadoop.user.group.static.mapping.overrides': 'keeper=;hdfs=;ann=;bob=staff;sue=supergroup',
  };
  const config = loadConfig(TABLE, { properties }, kmsConfigRules);
  const env = { clock, random: seededRandom(1), disk: nodeDisk, log: silentLogger, user: 'keeper', fatal: assert.fail };
  let running = await startKms(config, env);
  t.after(async () => {
    await running.close();
    rmSync(directory, { recursive: true });
  });
  // The first host is down.
  const as = (user: string) =>
    new KmsClient({ uri: `kms://http@127.0.0.2;127.0.0.1:${running.port}/kms`, config, user, clock });
  await as('keeper').createKey({ name: 'k', ...AES });
  return {
    directory,
    clock,
    as,
    decrypt: async (user: string, edek: Edek, keyName = 'k') =>
      (await as(user).decrypt({ ...edek, keyName, suite: 2, cryptoProtocolVersion: 2 })).key,
    ask: (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${running.port}/kms/v1/${path}`, init),
    setAcls: (acls: Record<string, string>): void => {
      writeFileSync(join(directory, 'kms-acls.xml'), formatHadoopXml(acls));
      clock.advance(1000);
    },
    restart: async (): Promise<void> => {
      await running.close();
      running = await startKms(config, env);
    },
  };
}

test('the key of a file stays the same through a roll, a re-encryption and a restart', async (t) => {
  const { as, decrypt, restart } = await setUp(t);
  const [edek, other] = (await as('hdfs').generate('k', 2)) as [Edek, Edek];
  const key = await decrypt('ann', edek);
  assert.notDeepEqual(await decrypt('ann', other), key);
  assert.equal(await as('keeper').rollKey('k'), 'k@1');
  await restart();
  const [fresh] = (await as('hdfs').reencrypt('k', [edek])) as [Edek];
  assert.deepEqual(
    [fresh.ezKeyVersionName, await decrypt('ann', fresh), await decrypt('ann', edek)],
    ['k@1', key, key],
  );
  assert.notDeepEqual(fresh.key, edek.key);
});

test('a new key with the name of a deleted one does not decrypt its files to garbage', async (t) => {
  const { as, decrypt } = await setUp(t);
  const [edek] = (await as('hdfs').generate('k', 1)) as [Edek];
  await as('keeper').deleteKey('k');
  assert.equal(await as('ann').metadata('k'), undefined);
  await as('keeper').createKey({ name: 'k', ...AES });
  await assert.rejects(decrypt('ann', edek), /'k@0' not found/);
});

test('the keys on disk need their master secret, and any change of them is noticed', async (t) => {
  const { directory, restart } = await setUp(t);
  const [keys, secret] = [join(directory, 'keys'), join(directory, 'secret')];
  const [sealed, right] = [readFileSync(keys, 'utf8'), readFileSync(secret)];
  assert.doesNotMatch(Buffer.from(JSON.parse(sealed).data, 'base64').toString(), /AES/);
  writeFileSync(secret, 'another secret, which is long enough');
  await assert.rejects(restart(), /cannot be decrypted/);
  rmSync(secret);
  await assert.rejects(restart(), /master secret .* is missing/);
  writeFileSync(secret, right);
  writeFileSync(
    keys,
    sealed.replace(/"data":"(.)/, (_, first) => `"data":"${first === 'A' ? 'B' : 'A'}`),
  );
  await assert.rejects(restart(), /cannot be decrypted/);
});

test('by default only its owner manages keys, nobody reads them, and superusers cannot decrypt', async (t) => {
  const { as, ask, decrypt } = await setUp(t);
  const [edek] = (await as('sue').generate('k', 1)) as [Edek];
  for (const user of ['keeper', 'hdfs', 'sue']) await assert.rejects(decrypt(user, edek), /blacklist.DECRYPT_EEK/);
  const ann = as('ann');
  for (const call of [
    () => ann.createKey({ name: 'l', ...AES }),
    () => ann.rollKey('k'),
    () => ann.deleteKey('k'),
    () => ann.generate('k', 1),
  ]) {
    await assert.rejects(call, /User:ann not allowed/);
  }
  for (const path of ['key/k/_currentversion', 'key/k/_versions', 'keyversion/k@0']) {
    assert.equal((await ask(`${path}?user.name=keeper`)).status, 403);
  }
  const rolled = await ask('key/k?user.name=keeper', { method: 'POST', body: '{}' });
  assert.deepEqual(await rolled.json(), { name: 'k', versionName: 'k@1', material: null });
  assert.equal((await ask('keys/names')).status, 401);
});

test('key ACLs are reloaded when their file changes, and are kept when the file is invalid or missing', async (t) => {
  const { directory, clock, as, ask, decrypt, setAcls } = await setUp(t);
  await as('keeper').createKey({ name: 'open', ...AES });
  const [edek] = (await as('hdfs').generate('k', 1)) as [Edek];
  setAcls({ 'key.acl.k.DECRYPT_EEK': 'nobody staff', 'key.acl.open.ALL': '*' });
  for (const change of [
    () => {},
    () => setAcls({ 'hadoop.kms.blacklist.DECRYPT': 'bob' }),
    () => setAcls({ 'hadoop.kms.blacklist.DECRYPT_EEK': 'bob, ann' }),
    () => {
      const list = '<property><name>hadoop.kms.blacklist.DECRYPT_EEK</name><value>NAME</value></property>';
      const lists = ['ann', 'bob'].map((name) => list.replace('NAME', name));
      writeFileSync(join(directory, 'kms-acls.xml'), `<configuration>${lists.join('')}</configuration>`);
    },
    () => rmSync(join(directory, 'kms-acls.xml')),
  ]) {
    change();
    clock.advance(1000);
    await decrypt('bob', edek);
    await assert.rejects(decrypt('ann', edek), /See key.acl.k.DECRYPT_EEK/);
  }
  await assert.rejects(decrypt('ann', edek, 'open'), /not an encrypted key of 'open'/);
  for (const body of [
    '{',
    '[]',
    '{"name":7}',
    '{"name":"A"}',
    '{"name":"a","length":"128"}',
    '{"name":"a","cipher":"DES"}',
  ]) {
    assert.equal((await ask('keys?user.name=keeper', { method: 'POST', body })).status, 400, body);
  }
});

test('an EDEK is decrypted as Hadoop does it', async (t) => {
  const { ask, decrypt, setAcls } = await setUp(t);
  setAcls({ 'hadoop.kms.acl.SET_KEY_MATERIAL': 'keeper' });
  // NIST SP 800-38A, F.5.1. The counter is the IV with all bits flipped.
  const hex = (text: string): Buffer => Buffer.from(text, 'hex');
  const material = hex('2b7e151628aed2a6abf7158809cf4f3c').toString('base64');
  await ask('key/k?user.name=keeper', { method: 'POST', body: JSON.stringify({ material }) });
  const edek = {
    key: hex('874d6191b620e3261bef6864990db6ce'),
    iv: hex('0f0e0d0c0b0a09080706050403020100'),
    ezKeyVersionName: 'k@1',
  };
  assert.deepEqual(await decrypt('ann', edek), hex('6bc1bee22e409f96e93d7e117393172a'));
});

test('a token of the KMS works until it expires or is cancelled, also after a restart', async (t) => {
  const { clock, ask, restart } = await setUp(t);
  const issue = async (): Promise<string> =>
    Object(await (await ask('?op=GETDELEGATIONTOKEN&renewer=bob&user.name=ann')).json()).Token.urlString;
  const statusWith = async (token: string, path = 'keys/names') =>
    (await ask(path, { headers: { 'X-Hadoop-Delegation-Token': token } })).status;
  const change = async (op: string, token: string, user: string) =>
    (await ask(`?op=${op}DELEGATIONTOKEN&token=${token}&user.name=${user}`, { method: 'PUT' })).status;
  const [renewed, expired, cancelled] = [await issue(), await issue(), await issue()];
  assert.equal(await statusWith(renewed, '?op=GETDELEGATIONTOKEN'), 403);
  clock.advance(10_000);
  assert.deepEqual([await change('RENEW', renewed, 'ann'), await change('RENEW', renewed, 'bob')], [403, 200]);
  assert.deepEqual([await change('CANCEL', cancelled, 'sue'), await change('CANCEL', cancelled, 'ann')], [403, 200]);
  await restart();
  assert.deepEqual([await statusWith(expired), await statusWith(cancelled)], [200, 403]);
  clock.advance(99_000);
  assert.deepEqual([await statusWith(renewed), await statusWith(expired)], [200, 403]);
});

test("a token can be cancelled without a login, as Hadoop's client does it, but not renewed", async (t) => {
  const { ask } = await setUp(t);
  const token = Object(await (await ask('?op=GETDELEGATIONTOKEN&user.name=ann&service=kms1')).json()).Token.urlString;
  assert.equal(Object(tokenFromUrlString(token)).service, 'kms1');
  const change = async (op: string, text = token) =>
    (await ask(`?op=${op}DELEGATIONTOKEN&token=${text}`, { method: 'PUT' })).status;
  assert.deepEqual([await change('RENEW'), await change('CANCEL', 'forged')], [401, 403]);
  assert.deepEqual([await change('CANCEL'), await change('CANCEL')], [200, 403]);
});

test("a plus in a path is a space, as Hadoop's client sends it", async (t) => {
  const { as, ask } = await setUp(t);
  for (const name of ['a b', 'a+b']) await as('keeper').createKey({ name, ...AES });
  const nameAt = async (path: string) => Object(await (await ask(`key/${path}/_metadata?user.name=ann`)).json()).name;
  assert.deepEqual([await nameAt('a+b'), await nameAt('a%20b'), await nameAt('a%2Bb')], ['a b', 'a b', 'a+b']);
});

test('a user who manages a key by its attribute key.acl.name can delete it', async (t) => {
  const { as, setAcls } = await setUp(t);
  setAcls({ 'hadoop.kms.acl.CREATE': 'ann', 'hadoop.kms.acl.DELETE': 'ann', 'key.acl.team.ALL': 'ann' });
  await as('ann').createKey({ name: 'l', ...AES, attributes: { 'key.acl.name': 'team' } });
  await as('ann').deleteKey('l');
  assert.equal(await as('ann').metadata('l'), undefined);
  await assert.rejects(as('ann').metadata('k'), /not authorized to perform \[READ\]/);
  await assert.rejects(as('ann').invalidateCache('k', true), /not authorized to perform \[MANAGEMENT\]/);
});

test('a name with a tilde in an ACL means everybody for whom that proxy user acts', async (t) => {
  const { ask, setAcls } = await setUp(t);
  const statuses = () =>
    Promise.all(['hive&doAs=ann', 'hive', 'ann'].map(async (who) => (await ask(`keys/names?user.name=${who}`)).status));
  setAcls({ 'hadoop.kms.blacklist.GET_KEYS': '~hive' });
  assert.deepEqual(await statuses(), [403, 200, 200]);
  setAcls({ 'hadoop.kms.acl.GET_KEYS': '~hive' });
  assert.deepEqual(await statuses(), [200, 403, 403]);
});
