import assert from 'node:assert/strict';
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { readFileRange } from '../content/integrity.js';

import {
  createTestReplica,
  makeTestBlock,
  openTestReplicaForRead,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_NAMESPACE,
} from '../store.fixture.js';
import { reconfigureVolumes } from './change-volumes.js';

const DATA = seededBytes(3000);

/** Blocks 1 and 3 are on data0, 2 and 4 on data1. */
async function start(t: TestContext) {
  const fixture = await new ReplicaStoreFixture(2).start();
  t.after(() => fixture.end());
  const { store, directories, root } = fixture;
  for (const id of [1, 2, 3, 4]) await storeTestReplica(store, makeTestBlock(id), DATA);
  const change = async (...names: string[]) => {
    const wanted = names.map((name) => ({ directory: join(root, name), storageType: 'DISK' as const }));
    const { added, removed, problems } = await reconfigureVolumes(
      { store, directories, namespace: TEST_NAMESPACE },
      wanted,
    );
    return [
      ...added.map((one) => `+${basename(one.directory)}`),
      ...removed.map((one) => `-${basename(one)}`),
      ...problems,
    ].join(' ');
  };
  const places = (...ids: number[]) => ids.map((id) => basename(store.view(id as BlockId)?.volume.directory ?? 'none'));
  return { fixture, store, root, change, places };
}

test('a new volume takes replicas, and the same setting again changes nothing', async (t) => {
  const { store, change, places } = await start(t);
  assert.equal(await change('data0', 'data1', 'new'), '+new');
  assert.equal(await change('data0', 'data1', 'new'), '');
  for (const id of [5, 6, 7]) await storeTestReplica(store, makeTestBlock(id), DATA);
  assert.deepEqual(places(5, 6, 7).sort(), ['data0', 'data1', 'new']);
});

test('a removed volume stops only its own writers, lets readers finish, and brings its replicas back later', async (t) => {
  const { fixture, store, change, places } = await start(t);
  const [kept, stopped] = [
    await createTestReplica(store, makeTestBlock(5)),
    await createTestReplica(store, makeTestBlock(6)),
  ];
  const reader = await openTestReplicaForRead(store, makeTestBlock(2), 0);
  const { storageId } = store.volumes[reader.view.volume]!;
  assert.equal(await change('data0'), '-data1');
  assert.deepEqual([kept.replica.owner, stopped.replica.owner], [kept, null]);
  assert.deepEqual(await readFileRange(reader.data, DATA.length, 0), DATA);
  await reader.close();
  assert.deepEqual(places(1, 2, 4, 5, 6), ['data0', 'none', 'none', 'data0', 'none']);
  assert.ok(!fixture.events.includes('failed 1'));
  // Meanwhile block 2 comes back in a newer version, and block 4 is being written.
  await storeTestReplica(store, makeTestBlock(2, 1002), seededBytes(10));
  const writer = await createTestReplica(store, makeTestBlock(4, 1002));
  assert.equal(await change('data0', 'data1'), '+data1');
  assert.deepEqual(places(2, 4, 6), ['data0', 'data0', 'data1']);
  assert.deepEqual([await readTestReplicaContent(store, 2), writer.replica.owner], [seededBytes(10), writer]);
  assert.deepEqual([store.volumes[2]!.storageId, store.volumes[2]!.trash.replicas], [storageId, 1]);
});

test('reconfiguration refuses an invalid volume with the reason, and applies the other volume changes', async (t) => {
  const { root, change } = await start(t);
  const copy = (name: string, from: RegExp, to: string) => {
    fs.cpSync(join(root, 'data0'), join(root, name), { recursive: true });
    const version = join(root, name, 'current/VERSION');
    fs.writeFileSync(version, fs.readFileSync(version, 'utf8').replace(from, to));
  };
  copy('copy', /^$/, '');
  copy('cluster', /CID-1/, 'CID-2');
  copy('datanode', /datanodeUuid=.*/, 'datanodeUuid=other');
  fs.symlinkSync(join(root, 'data0'), join(root, 'twice'));
  fs.writeFileSync(join(root, 'file'), '');
  const reasons = {
    copy: /copy: Found duplicated storage UUID/,
    cluster: /cluster: Incompatible clusterIDs/,
    datanode: /datanode: DatanodeUuid=other, does not match/,
    twice: /twice: Cannot lock storage/,
    file: /file: E[A-Z]+/,
  };
  const outcome = await change('data0', 'data1', ...Object.keys(reasons), 'good');
  for (const reason of [/^\+good \//, ...Object.values(reasons)]) assert.match(outcome, reason);
  assert.match(await change('cluster'), /^-data0 -data1 .*clusterIDs.*good: it is the last working volume/);
});

test('a failed volume counts as failed until its disk is replaced', async (t) => {
  const { store, root, change, places } = await start(t);
  const failed = () => store.volumes.filter(({ failure, isRemoved }) => failure !== null && !isRemoved).length;
  store.failVolume(store.volumes[1]!, new Error('broken'));
  fs.writeFileSync(join(root, 'data1/current/VERSION'), 'garbage');
  assert.match(await change('data0', 'data1'), /VERSION is damaged/);
  assert.equal(failed(), 1);
  fs.rmSync(join(root, 'data1'), { recursive: true });
  assert.equal(await change('data0', 'data1'), '+data1');
  assert.deepEqual([failed(), ...places(1, 2)], [0, 'data0', 'none']);
});
