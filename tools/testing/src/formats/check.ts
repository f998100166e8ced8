/** What the tests ask of a cluster that runs on the directories of an archive. */
import assert from 'node:assert/strict';
import { ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import { until } from '../cluster/index.js';
import type { ReleaseArchiveCluster } from './cluster.js';
import { captureClusterContents, findPendingMultipartUpload, pickRecordedFields } from './observe.js';
import { ARCHIVED_TREE_NAMES, generateNumberedLines, OPEN_FILE_CONTENT, runMirrorOnArchivedTree } from './populate.js';

/** Throws unless the cluster has every byte and attribute that the release has recorded. */
export async function assertClusterMatchesArchive(cluster: ReleaseArchiveCluster, observed: unknown): Promise<void> {
  // Digests arrive with the heartbeats after a block report.
  const countDigests = (json: string): number => json.split('"digest":').length - 1;
  const recorded = countDigests(JSON.stringify((observed as { commands: { events: unknown } }).commands.events));
  await until(
    'the events have their digests',
    async () => countDigests(await cluster.rfs('events --json')) >= recorded,
  );
  assert.deepEqual(pickRecordedFields(observed, await captureClusterContents(cluster)), observed);
}

/** Throws unless the files can be changed, and are healthy then. */
export async function assertClusterWritable(cluster: ReleaseArchiveCluster): Promise<void> {
  await Promise.all(ARCHIVED_TREE_NAMES.map((tree) => change(cluster, tree)));
  await cluster.client.rename2('/federation/moved/born-there', '/federation/back');
  assert.deepEqual(await cluster.read('/federation/back'), generateNumberedLines('born-there', 100));
  assert.match(await cluster.rfs('fsck / -includeSnapshots'), /is HEALTHY/);
}

/** Goes on with each kind of thing that the release has left. */
async function change(cluster: ReleaseArchiveCluster, tree: string): Promise<void> {
  const { client } = cluster;
  const more = generateNumberedLines('today', 5000);
  const assertHas = async (name: string, ...parts: readonly Buffer[]) =>
    assert.deepEqual(await cluster.read(`/${tree}/${name}`), Buffer.concat(parts), `/${tree}/${name}`);

  await until('the open file is closed', () => client.recoverLease(`/${tree}/open`));
  await assertHas('open', OPEN_FILE_CONTENT);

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
    assert.equal((await client.checkParity(group, ecPolicyFromProto(ecPolicy))).kind, 'consistent');

  await client.deleted.undelete(`/${tree}/deleted`);
  await assertHas('deleted/file', generateNumberedLines('deleted', 5000));

  await client.snapshots.remove(`/${tree}/snapshots`, 'first');
  await assertHas('snapshots/.snapshot/second/cut', generateNumberedLines('cut', 5000));

  await cluster.s3.completeMultipartUpload(await findPendingMultipartUpload(cluster.s3, tree));
  await assertHas('uploaded', generateNumberedLines('uploaded', 300));

  await runMirrorOnArchivedTree(cluster, tree);
  await assertHas('mirrored/appended', await cluster.read(`/${tree}/files/appended`));
}
