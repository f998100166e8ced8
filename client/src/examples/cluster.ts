import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from 'rfs-hdfs-client/testing';

test('another user cannot read a private report', async () => {
  await using cluster = await startCluster();
  await using fs = await cluster.connect();
  await fs.writeFile('/report.txt', 'secret', { mode: 0o600 });

  await using bob = await cluster.connect({ user: 'bob' });
  await assert.rejects(bob.readFile('/report.txt'), { code: 'EACCES' });
});
