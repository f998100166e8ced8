import { once } from 'node:events';
import net from 'node:net';
import { clientOptions, loadConfig, readConfigDirectory } from '@rfs/base/config';
import { isFailure, orThrow } from '@rfs/base/failure';
import { seededRandom, systemClock } from '@rfs/base/system';
import { Credentials, callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { mutateBytes } from './mutate.js';
import type { TcpAddress } from './send-conversation.js';

const PROTECTIONS = ['authentication', 'integrity', 'privacy'];
const LANES = 32;
/** A damaged length makes both sides wait for each other. */
const TIMEOUT_MS = 500;
const CALLS = 2;
/** A login with Kerberos and the calls are this many pieces, in both directions together. */
const MAX_PIECES = 8 + 2 * CALLS;
const PATH = '/fuzz-the-login';

/**
 * Logs in at a namenode that takes every level of protection, with the ticket cache and with a token. One piece of each
 * conversation is damaged on its way, in either direction. Throws if a protected call gets another answer than the
 * right one, or if the namenode no longer works afterwards.
 */
export async function fuzzLogins(namenode: TcpAddress, directory: string, count: number, seed: string) {
  const xml = readConfigDirectory(directory);
  const byKerberos = PROTECTIONS.map((protection) => {
    const properties = { 'hadoop.rpc.protection': protection };
    return Credentials.ofClient(loadConfig(clientOptions, { xml, properties, system: { 'user.name': 'fuzz' } }));
  });
  const user = byKerberos[0]?.user ?? '';
  const direct = clientOf(namenode, user, byKerberos[0] as Credentials, 60_000);
  const { token } = orThrow(await callAsync(direct, protocols.client, 'getDelegationToken', { renewer: '' }));
  direct.close();
  if (token === undefined) throw new Error('the namenode has issued no token');
  const kinds = byKerberos.flatMap((credentials) => [credentials, credentials.withToken(token)]);
  const counts = { conversations: 0, answered: 0, refused: 0 };
  const lane = async (): Promise<void> => {
    while (counts.conversations < count) {
      const number = counts.conversations++;
      const credentials = kinds[number % kinds.length] as Credentials;
      const proxy = await damagingProxy(namenode, `${seed}/${number}`);
      const client = clientOf(
        { host: namenode.host, port: (proxy.address() as net.AddressInfo).port },
        user,
        credentials,
        TIMEOUT_MS,
      );
      for (let call = 0; call < CALLS; call++) {
        const answer = await callAsync(client, protocols.client, 'getContentSummary', { path: PATH });
        const isAnswer = !isFailure(answer) || answer.code === 'FileNotFoundException';
        const isRight = isFailure(answer) && answer.message.endsWith(` ${PATH}`);
        if (isAnswer && !isRight && !credentials.qops.includes('auth'))
          throw new Error(`conversation ${number} was changed`);
        counts[isRight ? 'answered' : 'refused']++;
      }
      client.close();
      proxy.close();
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  for (const credentials of kinds) {
    const client = clientOf(namenode, user, credentials, 60_000);
    orThrow(await callAsync(client, protocols.client, 'getFileInfo', { src: '/' }));
    client.close();
  }
  return counts;
}

function clientOf(port: TcpAddress, user: string, credentials: Credentials, timeoutMs: number): ReconnectingRpcClient {
  const identity = new RpcClientIdentity(seededRandom(`${port.port} ${systemClock.nowMs()}`));
  const timing = { clock: systemClock, connectTimeoutMs: timeoutMs, callTimeoutMs: timeoutMs };
  return new ReconnectingRpcClient({ ...port, user, credentials, protocol: protocols.client, identity, ...timing });
}

async function damagingProxy(target: TcpAddress, seed: string): Promise<net.Server> {
  const random = seededRandom(seed);
  let untilDamage = random.below(MAX_PIECES);
  const forward = (from: net.Socket, to: net.Socket): void => {
    from.on('data', (piece: Buffer) => to.write(untilDamage-- === 0 ? mutateBytes(random, piece) : piece));
    from.on('error', () => undefined).on('close', () => to.destroySoon());
  };
  const proxy = net.createServer({ noDelay: true }, (client) => {
    const server = net.connect({ ...target, noDelay: true });
    forward(client, server);
    forward(server, client);
  });
  await once(proxy.listen(0, target.host), 'listening');
  return proxy;
}
