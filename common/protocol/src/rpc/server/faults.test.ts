import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreCorruption } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import { ProtocolTable, protocols, RpcServer } from '../index.js';
import {
  encodeConnectionHeader,
  encodeContextFrame,
  encodeGetFileInfoCall,
  RawRpcClient,
} from '../raw-client.fixture.js';

const SUCCESS = 0;
const ERROR = 1;

test('a request that triggers a bug or meets a damaged row is refused, and all others are served', async () => {
  const faults: string[] = [];
  const table = new ProtocolTable().add(protocols.client, {
    getFileInfo: (call, { src }) => {
      if (src === '/before') throw new TypeError('not a function');
      if (src === '/damaged') throw new StoreCorruption('a row has a wrong checksum');
      if (src === '/reply') call.reply(null as never);
      else call.reply({ fs: undefined });
      if (src === '/behind') throw new RangeError('too large');
    },
  });
  const server = await new Promise<RpcServer>((resolve, reject) => {
    const onFault = (method: string, error: Error): void => void faults.push(`${method}: ${error.name}`);
    const options = { host: '127.0.0.1', port: 0, table, clock: new VirtualClock(), onFault };
    RpcServer.listen(options, (result) => (result instanceof Error ? reject(result) : resolve(result)));
  });

  const paths = ['/before', '/damaged', '/reply', '/behind', '/good'];
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    ...paths.map((path, at) => encodeGetFileInfoCall(at, path)),
  );
  const statuses: unknown[] = [];
  for (const _ of paths) statuses.push((await client.respond())?.header.status);
  client.socket.destroy();
  await new Promise<void>((done) => server.close(done));

  assert.deepEqual(statuses, [ERROR, ERROR, ERROR, SUCCESS, SUCCESS]);
  assert.deepEqual(faults, ['getFileInfo: TypeError', 'getFileInfo: TypeError', 'getFileInfo: RangeError']);
});
