import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf } from './content/chunk-checksums.js';
import { invalidateReplica } from './deleting/deletion.js';
import { blockFileName, metaFileName } from './disk/layout.js';
import { encodeMetaHeader } from './disk/meta-header.js';
import {
  asGenerationStamp,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  TEST_CHECKSUM_FORMAT,
} from './store.fixture.js';
import { replicaPaths } from './unfinalized-replica.js';

const DATA = seededBytes(3000);

/** A replica on a disk. Its content is the beginning of DATA. */
interface OnDisk {
  readonly state: 'FINALIZED' | 'RWR';
  readonly stamp: number;
  readonly lengthBytes: number;
}

const F = (at: number, lengthBytes: number): OnDisk => ({ state: 'FINALIZED', stamp: at, lengthBytes });
const U = (at: number, lengthBytes: number): OnDisk => ({ state: 'RWR', stamp: at, lengthBytes });

/** Pairs of replicas of the same block. The first one of each pair must be kept. */
const PAIRS: readonly (readonly [OnDisk, OnDisk])[] = [
  [F(1002, 2000), U(1001, 2000)],
  [F(1002, 1000), U(1001, 2000)],
  [F(1002, 2000), U(1002, 2000)],
  [F(1002, 1000), F(1001, 2000)],
  [F(1002, 2000), F(1002, 1000)],
  [U(1002, 2000), F(1001, 1000)],
  // These were damaged by a power loss, so the older one has more data.
  [F(1001, 2000), U(1002, 0)],
  [U(1002, 1000), U(1001, 2000)],
  [U(1002, 2000), U(1002, 1000)],
];

function put(
  fixture: ReplicaStoreFixture,
  volume: number,
  id: BlockId,
  { state, stamp: at, lengthBytes }: OnDisk,
): void {
  const { directories } = fixture.store.volumes[volume]!;
  const directory = state === 'RWR' ? directories.rbw : fixture.store.volumes[volume]!.finalizedPath(id);
  const { data, meta } = replicaPaths(directory, id, asGenerationStamp(at));
  fs.mkdirSync(directory, { recursive: true });
  fs.writeFileSync(data, DATA.subarray(0, lengthBytes));
  fs.writeFileSync(
    meta,
    Buffer.concat([
      encodeMetaHeader(TEST_CHECKSUM_FORMAT),
      checksumsOf(TEST_CHECKSUM_FORMAT, DATA.subarray(0, lengthBytes)),
    ]),
  );
}

test('of two replicas of one block the right one is kept, whichever volume it is on and whichever is found first', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  const cases = PAIRS.flatMap(([better, worse], i) =>
    [0, 1].map((volume) => ({ id: (100 + i * 2 + volume) as BlockId, volume, better, worse })),
  );
  for (const { id, volume, better, worse } of cases) {
    put(fixture, volume, id, better);
    put(fixture, 1 - volume, id, worse);
  }
  // As many directories as on a disk in use, so that its scan ends later.
  for (let i = 0; i < 64; i++)
    fs.mkdirSync(join(fixture.store.volumes[1]!.directories.finalized, `subdir9/subdir${i}`), { recursive: true });
  for (const start of ['first', 'second']) {
    await fixture.crash();
    for (const { id, volume, better } of cases) {
      const view = fixture.store.view(id)!;
      const facts = { state: view.state, stamp: view.generationStamp, lengthBytes: view.lengthBytes };
      assert.deepEqual([facts, view.volume.index], [better, volume], `block ${id} after the ${start} start`);
      assert.deepEqual(await readTestReplicaContent(fixture.store, id), DATA.subarray(0, better.lengthBytes));
    }
  }
  await fixture.end();
});

test('when there are checksums of two versions, those that match the data are used', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const id = 7 as BlockId;
  for (const [has, not] of [
    [F(1001, 700), F(1002, 1300)],
    [F(1002, 1300), F(1001, 700)],
    [F(1002, 1300), F(1001, 1290)],
  ] as const) {
    const directory = fixture.store.volumes[0]!.finalizedPath(id);
    put(fixture, 0, id, not);
    put(fixture, 0, id, has);
    await fixture.crash();
    const view = fixture.store.view(id)!;
    assert.deepEqual([view.generationStamp, view.lengthBytes], [has.stamp, has.lengthBytes]);
    assert.deepEqual(fs.readdirSync(directory).sort(), [
      blockFileName(id),
      metaFileName(id, asGenerationStamp(has.stamp)),
    ]);
    await invalidateReplica(fixture.store, id, view.generationStamp);
  }
  await fixture.end();
});
