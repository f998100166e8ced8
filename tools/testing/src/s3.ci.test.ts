import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { ProcessCluster, runRfs, until } from './cluster/index.js';

describe('rfs up --s3, and the commands for keys and tenants', () => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-s3-'));
  const start = (...words: readonly string[]) =>
    ProcessCluster.start('--dir', directory, '--datanodes', '0', '--no-flight', ...words);
  let cluster: ProcessCluster;
  before(async () => {
    cluster = await start('--s3');
  });
  after(async () => {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });

  const as = (user: string, words: string) =>
    runRfs(words.split(' '), { HADOOP_CONF_DIR: cluster.description.conf, HADOOP_USER_NAME: user });
  const rfs = (words: string) => as('', words);
  const gateway = () => cluster.description.s3 ?? assert.fail('there is no gateway');

  /** The error code for a request with a wrong signature. It tells whether the gateway knows the key. */
  async function refusalOf(accessKey: string): Promise<string | undefined> {
    const date = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
    const credential = `Credential=${accessKey}/${date.slice(0, 8)}/us-east-1/s3/aws4_request`;
    const signed = `SignedHeaders=host;x-amz-content-sha256;x-amz-date, Signature=${'0'.repeat(64)}`;
    const authorization = `AWS4-HMAC-SHA256 ${credential}, ${signed}`;
    const headers = { authorization, 'x-amz-date': date, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' };
    return /<Code>(\w+)/.exec(await (await fetch(gateway().endpoint, { headers })).text())?.[1];
  }

  test('a tenant gets a directory, quotas and a key, which the gateway accepts until it is revoked', async () => {
    const { accessKey } = JSON.parse((await rfs('s3 tenant sales --user alice --space-quota 1g --json')).out);
    assert.match((await rfs('fs -ls -d /sales')).out, /^drwxrwx---\+ +- alice sales /);
    assert.match((await rfs('fs -count -q /sales')).out, /^ +none +inf +1073741824 /);
    assert.match((await as('alice', 's3 key list')).out, new RegExp(`^ACCESS KEY .*\n${accessKey} .* alice\n$`));
    assert.equal(await refusalOf(accessKey), 'SignatureDoesNotMatch');
    assert.equal((await as('alice', `s3 key revoke ${accessKey}`)).code, 0);
    await until('the key is refused', async () => (await refusalOf(accessKey)) === 'InvalidAccessKeyId');
  });

  test('a key with a lifetime is listed with its expiry time, and the gateway refuses it afterwards', async () => {
    const { accessKey } = JSON.parse((await as('bob', 's3 key create --lifetime 1s --json')).out);
    const [{ created, expires }] = JSON.parse((await as('bob', 's3 key list --json')).out);
    assert.equal(Date.parse(expires) - Date.parse(created), 1000);
    await until('the key is refused', async () => (await refusalOf(accessKey)) === 'InvalidAccessKeyId');
  });

  test('a refused tenant creation leaves nothing behind, and takes over nothing that exists', async () => {
    assert.match((await rfs('s3 tenant sales')).err, /\/sales exists/);
    assert.match((await rfs(`s3 tenant other --user ${'x'.repeat(200)}`)).err, /160 characters/);
    assert.match((await rfs('fs -stat %n:%u /*')).out, /^sales:alice\n$/);
  });

  test('a gateway does not start with a wrong mapping', async () => {
    assert.match((await rfs('s3 -D rfs.s3.bucket.my.logs=/a/../b')).err, /rfs.s3.bucket.my.logs is \/a\/..\/b, but/);
  });

  test('the endpoint and the key stay after a restart, and the secret is not in the description on disk', async () => {
    const { endpoint, accessKey, secretKey } = gateway();
    await cluster.stop();
    cluster = await start();
    assert.deepEqual([gateway().endpoint, gateway().accessKey, gateway().secretKey], [endpoint, accessKey, secretKey]);
    assert.ok(!readFileSync(join(directory, 'cluster.json'), 'utf8').includes(secretKey));
    await until('the gateway is ready', async () => (await fetch(`http://${gateway().http}/health`)).ok);
  });
});
