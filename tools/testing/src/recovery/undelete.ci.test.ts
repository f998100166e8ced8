import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dfsClientOf, ProcessCluster, runRfsInProcess, until } from '../cluster/index.js';
import { RecoveryGuideRunner } from './guide.fixture.js';

test('the commands of the guide bring back what was deleted, and purge it', async (t) => {
  const settings = ['-D', 'rfs.delete.retention=1d', '-D', 'rfs.delete.retention.min-free=0'];
  const cluster = await ProcessCluster.start('--datanodes', '1', '--no-flight', ...settings);
  const client = dfsClientOf(cluster);
  t.after(() => {
    client.close();
    return cluster.stop();
  });
  const environment = { HADOOP_CONF_DIR: cluster.description.conf };
  const guide = new RecoveryGuideRunner('Undelete');
  const file = '/warehouse/sales/2026/part-0';
  const output = await client.create(file);
  await output.write(Buffer.from('rows'));
  await output.close();

  await client.delete('/warehouse/sales', true);
  assert.match(await guide.run('rfs fs -undelete -list', environment), /deleted +\S+ +4 .* \/warehouse\/sales\/\n$/);
  assert.equal(await guide.run('rfs fs -undelete /', environment), 'Undeleted /warehouse/sales\n');
  await guide.run('rfs fs -undelete /', environment, 1);

  for (const path of [file, '/warehouse/sales/2026', '/warehouse/sales']) await client.delete(path, false);
  await guide.run('rfs fs -undelete -since', environment);
  assert.equal((await runRfsInProcess(['fs', '-cat', file], environment)).out, 'rows');

  // Spark's dynamic overwrite deletes each partition, and renames a new one to its path.
  const partitions = ['/warehouse/sales/day=1', '/warehouse/sales/day=2'];
  for (const partition of partitions) {
    await (await client.create(`${partition}/good`)).close();
    await client.delete(partition, true);
    await (await client.create(`${partition}/bad`)).close();
  }
  const skipped = await runRfsInProcess(['fs', '-undelete', '-since', '30m', '/warehouse/sales'], environment);
  assert.deepEqual([skipped.code, skipped.err.match(/\/warehouse\/sales\/day=\d/g)], [1, partitions]);
  for (const step of ['rfs fs -mkdir', 'rfs fs -mv', 'rfs fs -undelete -since']) await guide.run(step, environment);
  for (const partition of partitions) {
    assert.deepEqual(await Array.fromAsync(client.list(partition), ({ path }) => path), [`${partition}/good`]);
  }

  const open = await client.create('/open');
  await open.write(Buffer.from('flushed'));
  await open.hsync();
  await client.delete('/open', false);
  await until('the recovery of the deleted file', async () =>
    (await Array.fromAsync(client.deleted.list('/'))).some(({ lengthBytes }) => lengthBytes === 7),
  );
  open.abort();
  // The recovery records the length first. The block is reserved until its replica has been reported.
  await until('the deleted file takes only its bytes', async () =>
    (await runRfsInProcess(['doctor'], environment)).out.includes('Deleted files take 7 (7 B)'),
  );

  await client.delete('/warehouse', true);
  assert.match((await runRfsInProcess(['doctor'], environment)).out, /undeleted for 1 day. Deleted files take [1-9]/);
  assert.match(await guide.run('rfs dfsadmin -listDeleted', environment), / \/warehouse\/\n$/);
  assert.match(await guide.run('rfs dfsadmin -purgeDeleted', environment), /^Purged 1 deleted entry/);
  await client.deleted.undelete('/warehouse');
  assert.equal(await client.getFileInfo('/warehouse/sales'), undefined);
  guide.checkAllRan();
});
