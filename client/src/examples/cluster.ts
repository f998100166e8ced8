import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from 'rfs-hdfs-client/testing';

test('a stranger cannot read a private report', async () => {
  await using cluster = await startCluster();
  await using fs = await cluster.connect();
  await fs.writeFile('/report.txt', 'secret', { mode: 0o600 });

  await using stranger = await cluster.connect({ user: 'stranger' });
  await assert.rejects(stranger.readFile('/report.txt'), { code: 'EACCES' });
});
