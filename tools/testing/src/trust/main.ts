// main.js DIRECTORY REFERENCE_COMMAND...: rfs and Hadoop must trust the same servers with each trust store that
// tools/testing/clients/security/trust_stores.sh has made. NAME.xml describes a store, and NAME.chain is a server's.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { httpsOptions, loadConfig, readConfigFile } from '@rfs/base/config';
import { HttpConnections } from '@rfs/base/tls';

const [directory = '', program = '', ...words] = process.argv.slice(2);
const filesWith = (suffix: string): string[] => readdirSync(directory).filter((name) => name.endsWith(suffix));

async function serve(chain: string) {
  const [cert, key] = [chain, 'server.key'].map((name) => readFileSync(join(directory, name)));
  const server = createServer({ cert, key }, (_, response) => response.setHeader('connection', 'close').end());
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { chain, url: `https://localhost:${(server.address() as AddressInfo).port}/` };
}

async function verdictOf(store: string, url: string): Promise<string> {
  try {
    const config = loadConfig(httpsOptions, { xml: readConfigFile(join(directory, store)) });
    await new HttpConnections(config).fetch(new URL(url), {});
    return 'trusted';
  } catch (error) {
    return error instanceof TypeError ? 'refused' : String(error);
  }
}

const servers = await Promise.all(filesWith('.chain').map(serve));
const pairs = filesWith('.xml').flatMap((store) => servers.map((server) => ({ store, ...server })));
const { stdout } = await promisify(execFile)(program, [...words, ...pairs.flatMap(({ store, url }) => [store, url])]);
const expected = stdout.trim().split('\n');
const differences: string[] = [];
for (const [index, { store, chain, url }] of pairs.entries()) {
  const verdict = await verdictOf(store, url);
  if (verdict !== expected[index]) differences.push(`${store}, ${chain}: Hadoop ${expected[index]}, rfs ${verdict}`);
}
assert.deepEqual(differences, []);
const trustedCount = expected.filter((verdict) => verdict === 'trusted').length;
assert(trustedCount > 0 && trustedCount < pairs.length);
process.stdout.write(
  `rfs and Hadoop trust the same ${trustedCount} of ${pairs.length} pairs of a store and a server\n`,
);
