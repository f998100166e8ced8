import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { CertificateAuthority } from '@rfs/base/certificates';
import { type Config, clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock } from '@rfs/base/system';
import { httpServicePrincipal } from '@rfs/protocol/kerberos';
import type { Credentials } from '@rfs/protocol/rpc';
import { HttpClient } from './client.js';

const root = mkdtempSync(join(tmpdir(), 'rfs-http-'));
after(() => rmSync(root, { recursive: true }));

function configOf(properties: Readonly<Record<string, string>>): Config {
  return loadConfig(clientOptions, { properties });
}

async function urlOf(t: TestContext, server: Server, scheme: string): Promise<URL> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return new URL(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/`);
}

test("a server's own certificate in the trust store is an anchor, and no other of its CA is", async (t) => {
  const authority = await CertificateAuthority.open(join(root, 'ca'), systemClock);
  for (const name of ['server', 'other']) await authority.issue(join(root, name), ['127.0.0.1']);
  const [key, cert] = ['tls.key', 'tls.crt'].map((name) => readFileSync(join(root, 'server', name)));
  const url = await urlOf(
    t,
    createTlsServer({ key, cert }, (_, response) => response.end('hello')),
    'https',
  );
  const fetchTrusting = (name: string): Promise<Response> => {
    const config = configOf({ 'ssl.client.truststore.location': join(root, name, 'tls.crt') });
    return new HttpClient({ config, user: 'ann' }).fetch(url);
  };
  assert.equal(await (await fetchTrusting('server')).text(), 'hello');
  await assert.rejects(fetchTrusting('other'), TypeError);
});

test('the principal of a web server is in the realm of its host', (t) => {
  const file = join(root, 'krb5.conf');
  writeFileSync(file, '[libdefaults]\ndefault_realm = OFFICE\n[domain_realm]\n.lake.example = LAKE\n');
  process.env.KRB5_CONFIG = file;
  t.after(() => delete process.env.KRB5_CONFIG);
  assert.equal(httpServicePrincipal('nn1.lake.example'), 'HTTP/nn1.lake.example@LAKE');
  assert.equal(httpServicePrincipal('nn1.example'), 'HTTP/nn1.example');
  assert.equal(httpServicePrincipal('127.0.0.1'), 'HTTP/127.0.0.1');
});

test("a login keeps Ranger Admin's session, and is repeated when the server has lost it", async (t) => {
  let [logins, session] = [0, 'none'];
  const admin = createServer(({ headers: { authorization, cookie = '' } }, response) => {
    const hasLoginCookie = cookie.includes('hadoop.auth=');
    if (authorization !== undefined && !hasLoginCookie) {
      session = `RANGERADMINSESSIONID=${++logins}`;
      response.setHeader('set-cookie', [`${session}; Path=/; HttpOnly`, 'hadoop.auth="u=ann"; Path=/']);
    } else if (!cookie.includes(session)) {
      response.statusCode = 401;
      if (!hasLoginCookie) response.setHeader('www-authenticate', 'Negotiate');
    }
    response.end();
  });
  const url = await urlOf(t, admin, 'http');
  const initiate = () => ({ step: async () => Buffer.from('ticket'), dispose: () => undefined });
  const credentials = { tokens: [], kerberos: () => ({ initiate }) } as unknown as Credentials;
  const client = new HttpClient({ config: configOf({}), user: 'ann', credentials });
  const request = async (): Promise<number[]> => [(await client.fetch(url)).status, logins];
  assert.deepEqual(await request(), [200, 1]);
  assert.deepEqual(await request(), [200, 1]);
  session = 'none';
  assert.deepEqual(await request(), [200, 2]);
});
