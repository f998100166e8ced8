import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailureError } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { VirtualClock } from '@rfs/base/system';
import type { WalkedFile } from '@rfs/client/data-movement';
import { REPLICATION_EC_POLICY } from '@rfs/protocol/erasure-coding';
import { DataProcessLauncher } from './launcher.js';

test('a job that fails in the data process throws its cause in the namenode', async (t) => {
  const settings = {
    'dfs.namenode.rpc-address': '127.0.0.1:1',
    'ipc.client.connect.max.retries': '0',
    'dfs.client.failover.max.attempts': '0',
  };
  const dataProcess = new DataProcessLauncher(
    { settings, user: 'root', rpcAddress: '127.0.0.1:1' },
    new VirtualClock(),
    silentLogger,
  );
  t.after(() => dataProcess.close());
  const file = { path: '/a', status: { fileId: 16_386 } } as WalkedFile;
  await assert.rejects(
    dataProcess.run({ kind: 'convert', file, policy: REPLICATION_EC_POLICY, bytesPerSecond: 1024 }),
    (error) => error instanceof FailureError && error.message.includes('127.0.0.1:1'),
  );
});
