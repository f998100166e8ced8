import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { policyFromMessage } from '@rfs/protocol/erasure-coding';
import { runRfs, until } from '../cluster/index.js';
import { BACKUP_FILE, keptReleases, MINOR_RELEASE, unpack } from './archive.js';
import { KeptCluster } from './cluster.js';
import { observe, withFieldsOf } from './observe.js';
import { contentOf, mirror, OPEN_CONTENT, TREES } from './populate.js';

const work = mkdtempSync(join(tmpdir(), 'rfs-formats-'));
after(() => rmSync(work, { recursive: true }));

test('this release has an archive', () => {
  assert.ok(keptReleases().includes(MINOR_RELEASE), 'write it with: node tools/testing/dist/formats/main.js');
});

for (const release of keptReleases()) {
  describe(`the directories of rfs ${release}`, () => {
    test('have every byte and attribute, and can be changed', async (t) => {
      const directory = join(work, release);
      const { settings, observed } = unpack(release, directory);
      const cluster = await KeptCluster.start(directory, settings);
      t.after(() => cluster.stop());
      assert.deepEqual(withFieldsOf(observed, await observe(cluster)), observed);
      await Promise.all(TREES.map((tree) => change(cluster, tree)));
      assert.match(await cluster.rfs('fsck / -includeSnapshots'), /is HEALTHY/);
    });

    test('have a backup that brings all of it back', async (t) => {
      const directory = join(work, `${release}-restored`);
      const { settings, observed } = unpack(release, directory);
      const names = join(directory, 'namenode1/name');
      rmSync(names, { recursive: true });
      const secret = `rfs.cluster.secret-file=${join(directory, 'cluster-secret')}`;
      const namenode = ['--name-dir', names, '--rpc-address', '127.0.0.1:8020', '-D', secret];
      const restored = await runRfs(['restore', join(directory, BACKUP_FILE), ...namenode]);
      assert.equal(restored.code, 0, restored.err);
      const cluster = await KeptCluster.start(directory, settings);
      t.after(() => cluster.stop());
      assert.deepEqual(withFieldsOf(observed, await observe(cluster)), observed);
    });
  });
}

/** Goes on with each kind of thing that the release has left. */
async function change(cluster: KeptCluster, tree: string): Promise<void> {
  const { client } = cluster;
  const more = contentOf('today', 5000);
  const assertHas = async (name: string, ...parts: readonly Buffer[]) =>
    assert.deepEqual(await cluster.read(`/${tree}/${name}`), Buffer.concat(parts), `/${tree}/${name}`);

  await until('the open file is closed', () => client.recoverLease(`/${tree}/open`));
  await assertHas('open', OPEN_CONTENT);

  const twin = await cluster.read(`/${tree}/compressed/twin2`);
  for (const name of ['open', 'compressed/twin1', 'zone/reencrypted', 'files/appended']) {
    const before = await cluster.read(`/${tree}/${name}`);
    await cluster.append(`/${tree}/${name}`, more);
    await assertHas(name, before, more);
  }
  await assertHas('compressed/twin2', twin);

  for (const name of ['striped/new', 'zone/new']) {
    await cluster.write(`/${tree}/${name}`, more);
    await assertHas(name, more);
  }
  const { blocks, ecPolicy } = await client.blockLocations(`/${tree}/striped/groups`, 0, Number.MAX_SAFE_INTEGER);
  assert.ok(ecPolicy);
  for (const group of blocks)
    assert.equal((await client.checkParity(group, policyFromMessage(ecPolicy))).kind, 'consistent');

  await client.deleted.undelete(`/${tree}/deleted`);
  await assertHas('deleted/file', contentOf('deleted', 5000));

  await client.snapshots.remove(`/${tree}/snapshots`, 'first');
  await assertHas('snapshots/.snapshot/second/cut', contentOf('cut', 5000));

  await mirror(cluster, tree);
  await assertHas('mirrored/appended', await cluster.read(`/${tree}/files/appended`));
}
