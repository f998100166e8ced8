// Makes all calls of switched-off.json to a namenode over Hadoop RPC, in order.
//
// record.mjs record HOST:PORT   writes the answers of a new, empty Apache HDFS 3.4.1 into that file
// record.mjs check HOST:PORT    compares a namenode's answers with the recorded ones; exit code 1 when one differs
import { readFileSync, writeFileSync } from 'node:fs';
import { isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';

const file = new URL('switched-off.json', import.meta.url);
const [verb, address = ''] = process.argv.slice(2);
const [host = '', port] = address.split(':');
const steps = JSON.parse(readFileSync(file, 'utf8'));
const identity = new RpcClientIdentity(systemRandom());
const clients = new Map();

function clientOf(user) {
  const to = { host, port: Number(port), user, protocol: protocols.client, identity, clock: systemClock };
  if (!clients.has(user)) clients.set(user, new ReconnectingRpcClient(to));
  return clients.get(user);
}

/** In the file, bytes are written as {"hex": "..."}. */
function withBytes(value) {
  if (Array.isArray(value)) return value.map(withBytes);
  if (value === null || typeof value !== 'object') return value;
  if (typeof value.hex === 'string') return Buffer.from(value.hex, 'hex');
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withBytes(inner)]));
}

let differing = 0;
for (const step of steps) {
  const { user, method, request } = step;
  const found = await callAsync(clientOf(user), protocols.client, method, withBytes(request));
  // This call only prepares the others. Its answer contains times and ids, so it is not compared.
  if (step.made) continue;
  const answer = isFailure(found) ? { refusal: `${found.code}: ${found.message}` } : { reply: found };
  const text = JSON.stringify(answer);
  if (verb === 'record') step.answer = JSON.parse(text);
  else if (text !== JSON.stringify(step.answer)) {
    differing++;
    console.log(`${method} ${JSON.stringify(request)}\n  expected ${JSON.stringify(step.answer)}\n  but got  ${text}`);
  }
}
for (const client of clients.values()) client.close();
if (verb === 'record') writeFileSync(file, JSON.stringify(steps)); // `npm run format` lays it out
console.log(`${steps.length} questions, ${differing} answers differ`);
process.exitCode = differing === 0 ? 0 : 1;
