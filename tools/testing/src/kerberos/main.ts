// Checks @rfs/protocol/kerberos against the KDC of tools/testing/clients/security/gssapi.sh, whose directory is the argument.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { isFailure } from '@rfs/base/failure';
import {
  acceptorFromKeytab,
  type GssContext,
  type KerberosLogin,
  loginFromKeytab,
  loginFromTicketCache,
} from '@rfs/protocol/kerberos';

const directory = process.argv[2];
const SERVICE = 'hdfs/localhost@EXAMPLE.TEST';
const acceptor = acceptorFromKeytab(SERVICE, `${directory}/service.keytab`);
const alice = loginFromKeytab('alice@EXAMPLE.TEST', `${directory}/alice.keytab`);

function good<T>(result: T): Exclude<T, { code: string }> {
  assert(!isFailure(result), isFailure(result) ? result.message : '');
  return result as Exclude<T, { code: string }>;
}

function refused(result: unknown, cause: RegExp): void {
  assert(isFailure(result), `not refused: ${cause}`);
  assert.match(result.message, cause);
}

async function establish(client: GssContext, server: GssContext): Promise<void> {
  good(await client.step(good(await server.step(good(await client.step())))));
  assert(client.established && server.established);
}

async function firstToken(login: KerberosLogin, service: string): Promise<Buffer> {
  return good(await login.initiate(service, 'kerberos').step());
}

for (const mechanism of ['kerberos', 'spnego'] as const) {
  const [client, server] = [alice.initiate(SERVICE, mechanism), acceptor.accept()];
  await establish(client, server);
  assert.deepEqual([server.client, server.service], [alice.principal, SERVICE]);
  const message = Buffer.from('a secret message');
  const sealed = good(client.wrap(message, true));
  assert(!sealed.includes(message));
  assert.deepEqual(server.unwrap(sealed, true), message);
  refused(server.unwrap(sealed, true), /duplicate/);
  refused(server.unwrap(good(client.wrap(message, false)), true), /not encrypted/);
  for (const context of [client, server, client]) context.dispose();
  refused(client.wrap(message, true), /Cannot wrap/);
}

const bob = good(loginFromTicketCache());
assert.equal(bob.principal, 'bob@EXAMPLE.TEST');
const token = await firstToken(bob, SERVICE);
good(await acceptor.accept().step(token));
refused(await acceptor.accept().step(token), /replay/);
refused(await acceptor.accept().step(Buffer.from('nonsense')), /GSS initiate failed/);

const web = 'HTTP/localhost@EXAMPLE.TEST';
refused(await acceptor.accept().step(await firstToken(bob, web)), /a principal that differs/);
const any = acceptorFromKeytab('*', `${directory}/service.keytab`).accept();
await establish(bob.initiate(web, 'spnego'), any);
assert.equal(any.service, web);
refused(await bob.initiate('hdfs/elsewhere@EXAMPLE.TEST', 'kerberos').step(), /does not know the server's principal/);

const stale = 'stale/localhost@EXAMPLE.TEST';
const staleKeytab = `${directory}/stale.keytab`;
refused(
  await acceptorFromKeytab(stale, staleKeytab)
    .accept()
    .step(await firstToken(bob, stale)),
  /versions of the key/,
);
refused(await loginFromKeytab(stale, staleKeytab).initiate(SERVICE, 'kerberos').step(), /outdated keys/);
assert.throws(() => acceptorFromKeytab(SERVICE, staleKeytab), /Cannot read the key of .*klist -k/);
assert.throws(() => loginFromKeytab(SERVICE, `${directory}/missing`), /Cannot read the key of/);

const kadmin = (query: string) => execFileSync('kadmin.local', ['-q', query], { stdio: 'pipe' });

// As in Java, the right key works under another version. It does not under another name.
const guessed = 'guessed/localhost@EXAMPLE.TEST';
kadmin(`addprinc -pw sesame -e aes256-cts ${guessed}`);
function acceptorWith(name: string, passwords: Record<string, string>): GssContext {
  const entries = Object.entries(passwords).map(
    ([principal, password]) =>
      `addent -password -p ${principal} -k 7 -e aes256-cts -s EXAMPLE.TESTguessedlocalhost\n${password}\n`,
  );
  execFileSync('ktutil', { input: `${entries.join('')}wkt ${directory}/${name}\n`, stdio: 'pipe' });
  return acceptorFromKeytab(guessed, `${directory}/${name}`).accept();
}
for (const mechanism of ['kerberos', 'spnego'] as const)
  await establish(bob.initiate(guessed, mechanism), acceptorWith(mechanism, { [guessed]: 'sesame' }));
const misnamed = acceptorWith('misnamed', { [guessed]: 'other', [web]: 'sesame' });
refused(await misnamed.step(await firstToken(bob, guessed)), /the ticket is for HTTP/);

// A service gets a new key, and its keytab loses the old one.
for (const login of [alice, bob]) {
  await firstToken(login, SERVICE);
  rmSync(`${directory}/service.keytab`);
  kadmin(`ktadd -k ${directory}/service.keytab ${SERVICE}`);
  refused(await acceptor.accept().step(await firstToken(login, SERVICE)), /versions of the key/);
  assert(await login.discardTicket(SERVICE));
  await establish(login.initiate(SERVICE, 'kerberos'), acceptor.accept());
}

// The realm gets a new key, which invalidates all ticket-granting tickets. The client has a new keytab too.
for (const mechanism of ['kerberos', 'spnego'] as const) {
  kadmin('cpw -randkey krbtgt/EXAMPLE.TEST');
  rmSync(`${directory}/alice.keytab`);
  kadmin(`ktadd -k ${directory}/alice.keytab alice`);
  assert(await alice.discardTicket(SERVICE));
  await establish(alice.initiate(SERVICE, mechanism), acceptor.accept());
}
