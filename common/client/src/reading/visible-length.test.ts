import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { systemNetwork } from '@rfs/base/network';
import { systemClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { ProtocolTable, protocols, RpcServer } from '@rfs/protocol/rpc';
import { clientSettings } from '../settings/index.js';
import { fetchVisibleLength } from './visible-length.js';

const TOKEN = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };
const SETTINGS = clientSettings(loadConfig(clientOptions, { properties: {} }));

/**
 * The response of a datanode: a length, that it has no replica, that the replica waits for recovery, or no response at
 * all.
 */
type Reply = number | 'none' | 'waits' | 'down';

async function listen(response: Reply): Promise<RpcServer> {
  const table = new ProtocolTable().add(protocols.clientDatanode, {
    getReplicaVisibleLength: (call) => {
      if (response === 'none') call.fail(failure('ReplicaNotFoundException', 'Replica does not exist'));
      else call.reply({ length: typeof response === 'number' ? response : -1 });
    },
  });
  const server = await new Promise<RpcServer | Error>((done) =>
    RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock: systemClock }, done),
  );
  assert.ok(server instanceof RpcServer);
  if (response === 'down') await close(server);
  return server;
}

const close = (server: RpcServer) => new Promise<void>((resolve) => server.close(resolve));

/** The length that a reader gets from the responses of the datanodes; undefined if it stays unknown. */
async function concluded(responses: readonly Reply[], writtenBytes = 0): Promise<number | undefined> {
  const servers = await Promise.all(responses.map(listen));
  const block: LocatedBlockProto = {
    b: { poolId: 'BP-1', blockId: 1, generationStamp: 1001, numBytes: writtenBytes },
    offset: 0,
    locs: servers.map(({ port: ipcPort }, i) => ({
      id: { ipAddr: '127.0.0.1', hostName: 'host', datanodeUuid: `dn${i}`, xferPort: 1, infoPort: 2, ipcPort },
    })),
    corrupt: false,
    blockToken: TOKEN,
    isCached: [],
    storageTypes: [],
    storageIDs: [],
    blockTokens: [],
  };
  const response = await fetchVisibleLength(
    block,
    { network: systemNetwork, user: 'reader', withToken: () => assert.fail('there is no token') },
    SETTINGS,
    systemClock,
  );
  await Promise.all(servers.map((server, i) => (responses[i] === 'down' ? undefined : close(server))));
  return response.kind === 'known' ? response.lengthBytes : undefined;
}

test('the length of an open block comes from the first datanode that knows it', async () => {
  assert.equal(await concluded(['none', 'waits', 'down', 700, 5]), 700);
  assert.equal(await concluded([0, 700]), 0);
});

test('a block counts as empty only when all its datanodes say that they have no replica', async () => {
  assert.equal(await concluded(['none', 'none']), 0);
  assert.equal(await concluded(['none', 'waits']), undefined);
  assert.equal(await concluded(['none', 'down']), undefined);
  assert.equal(await concluded(['none', 'none'], 100), undefined);
  assert.equal(await concluded([]), undefined);
});
