import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { seededRandom, systemClock } from '@rfs/base/system';
import { callAsync, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { ProcessCluster } from '../cluster/index.js';
import { RESTRICTED_DATANODE_CALLS, RESTRICTED_NAMENODE_CALLS, type RestrictedRpcCalls } from './rpc-rights.fixture.js';

/** The errors with which an ordinary user is refused. A call that is not implemented counts as refused too. */
const REFUSALS = ['AccessControlException', 'AuthorizationException', 'RpcNoSuchMethodException'];

/** Returns the calls that an ordinary user was allowed to make. */
async function taken(address: string, protocols: readonly RestrictedRpcCalls[]): Promise<string[]> {
  const [host, port] = address.split(':') as [string, string];
  const found: string[] = [];
  for (const { protocol, calls } of protocols) {
    const identity = new RpcClientIdentity(seededRandom(protocol.name));
    const to = { host, port: Number(port), user: 'mallory', protocol, identity, clock: systemClock };
    const client = new ReconnectingRpcClient(to);
    for (const [method, request] of calls) {
      const answer = await callAsync(client, protocol, method, request);
      if (!isFailure(answer)) found.push(`${method}: done`);
      else if (!REFUSALS.includes(answer.code)) found.push(`${method}: ${answer.code} ${answer.message}`);
    }
    client.close();
  }
  return found;
}

test('an ordinary user is refused every call that is not open to everybody', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '1');
  try {
    const { namenodes, datanodes } = cluster.description;
    assert.deepEqual(await taken(namenodes[0]?.rpc as string, RESTRICTED_NAMENODE_CALLS), []);
    assert.deepEqual(await taken(datanodes[0]?.ipc as string, RESTRICTED_DATANODE_CALLS), []);
  } finally {
    await cluster.stop();
  }
});
