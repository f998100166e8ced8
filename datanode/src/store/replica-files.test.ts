import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { VirtualClock } from '@rfs/base/system';
import { checksumsOf } from './content/chunk-checksums.js';
import { readFileRange } from './content/integrity.js';
import { invalidateReplica } from './deleting/deletion.js';
import { realFileSystem } from './disk/node-files.fixture.js';
import { ReplicaChangeCounters } from './replica-change-counters.js';
import { ReplicaFileCache } from './replica-file-cache.js';
import type { ReplicaFiles } from './replica-files.js';
import type { ReplicaLocation } from './replica-location.js';
import type { ReadableReplica } from './replica-reader.js';
import type { ReplicaStore } from './replica-store.js';
import {
  asGenerationStamp,
  makeTestBlock,
  openTestReplicaForRead,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from './store.fixture.js';
import { moveToVolume } from './volumes/move-to-volume.js';
import { openReplicaForAppend, recoverClose } from './writing/append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './writing/block-recovery.js';
import { createTemporary } from './writing/create-replica.js';

const ID = 5 as BlockId;
const DATA = seededBytes(3000);
const OTHER = seededBytes(2000, 2);

/** A store that records which files were opened for reading, and whether they are closed. */
class Watched extends ReplicaStoreFixture {
  readonly opened: { readonly path: string; isClosed: boolean }[] = [];

  constructor() {
    super(2, {
      ...realFileSystem,
      open: async (path, mode) => {
        const file = await realFileSystem.open(path, mode);
        if (mode !== 'read') return file;
        const entry = { path, isClosed: false };
        this.opened.push(entry);
        const close = file.close.bind(file);
        file.close = () => {
          entry.isClosed = true;
          return close();
        };
        return file;
      },
    });
  }
}

async function dataOf(replica: ReadableReplica): Promise<Buffer> {
  return readFileRange(replica.data, replica.endBytes, 0);
}

async function read(store: ReplicaStore): Promise<Buffer> {
  const replica = await openTestReplicaForRead(store, makeTestBlock(ID), 0);
  const data = await dataOf(replica);
  await replica.close();
  return data;
}

/** Each change of a finalized replica, and what clients read afterwards; null when they are refused. */
const changes: Readonly<Record<string, [change: (store: ReplicaStore) => Promise<unknown>, after: Buffer | null]>> = {
  deleted: [(store) => invalidateReplica(store, ID, asGenerationStamp(1001)), null],
  'written again with the same stamp': [
    async (store) => {
      await invalidateReplica(store, ID, asGenerationStamp(1001));
      await storeTestReplica(store, makeTestBlock(ID), OTHER);
    },
    OTHER,
  ],
  appended: [
    async (store) => {
      const writer = new TestReplicaWriter();
      await openReplicaForAppend(store, makeTestBlock(ID), asGenerationStamp(1002), DATA.length, writer);
      const last = DATA.length - (DATA.length % 512);
      await writer.write(OTHER, checksumsOf(TEST_CHECKSUM_FORMAT, Buffer.concat([DATA.subarray(last), OTHER])));
      await writer.finish();
    },
    Buffer.concat([DATA, OTHER]),
  ],
  truncated: [
    async (store) => {
      await initReplicaRecovery(store, makeTestBlock(ID), 1002);
      await updateReplicaUnderRecovery(
        store,
        makeTestBlock(ID, 1001, DATA.length),
        asGenerationStamp(1002),
        0 as BlockId,
        1000,
      );
    },
    DATA.subarray(0, 1000),
  ],
  'given another stamp': [
    (store) => recoverClose(store, makeTestBlock(ID), asGenerationStamp(1002), DATA.length),
    DATA,
  ],
  'replaced by a newer copy': [
    async (store) => {
      const writer = new TestReplicaWriter();
      await createTemporary(store, makeTestBlock(ID, 1002), TEST_REPLICA_OPTIONS, writer);
      await writer.write(OTHER, checksumsOf(TEST_CHECKSUM_FORMAT, OTHER));
      await writer.finish();
    },
    OTHER,
  ],
  'moved to another volume': [
    (store) => {
      const { storageId } = store.volumes.find((volume) => volume !== store.view(ID)!.volume)!;
      return moveToVolume(store, makeTestBlock(ID, 1001, DATA.length), {
        storageType: 'DISK',
        storageId,
        deleteHint: '',
        pace: {},
        unreadable: () => assert.fail('it is good'),
      });
    },
    DATA,
  ],
  'lost with its volume': [
    async (store) => store.diskError(store.view(ID)!.volume, Object.assign(new Error('read-only'), { code: 'EROFS' })),
    null,
  ],
};

for (const [name, [change, after]] of Object.entries(changes)) {
  test(`the files of a replica stay open for the next reader until it is ${name}`, async () => {
    const fixture = await new Watched().start();
    const { store, opened } = fixture;
    await storeTestReplica(store, makeTestBlock(ID), DATA);
    opened.length = 0;
    for (let readers = 0; readers < 3; readers++) assert.deepEqual(await read(store), DATA);
    const first = [...opened];
    assert.deepEqual(
      first.map(({ isClosed }) => isClosed),
      [false, false],
    );
    await change(store);
    if (after === null) await assert.rejects(read(store), /Replica not found/);
    else assert.deepEqual(await read(store), after);
    (store.clock as VirtualClock).advance(1000);
    while (!first.every(({ isClosed }) => isClosed)) await new Promise(setImmediate);
    await fixture.end();
    while (!opened.every(({ isClosed }) => isClosed)) await new Promise(setImmediate);
  });
}

test('a reader can finish after the replica was deleted, and its files are closed then', async () => {
  const fixture = await new Watched().start();
  const { store, opened } = fixture;
  await storeTestReplica(store, makeTestBlock(ID), DATA);
  opened.length = 0;
  const replica = await openTestReplicaForRead(store, makeTestBlock(ID), 0);
  await invalidateReplica(store, ID, asGenerationStamp(1001));
  assert.deepEqual(await dataOf(replica), DATA);
  assert.ok(opened.every(({ isClosed }) => !isClosed));
  await replica.close();
  (store.clock as VirtualClock).advance(1000);
  while (!opened.every(({ isClosed }) => isClosed)) await new Promise(setImmediate);
  await fixture.end();
});

const locationOf = (blockId: number) => ({ view: { blockId }, version: 0, paths: { meta: 'meta' } }) as ReplicaLocation;

/** Files that only count how often they are closed. */
function fakeFiles(closed: string[], name: string): ReplicaFiles {
  const data = { close: async () => void closed.push(name) } as Partial<ReplicaFiles['data']> as ReplicaFiles['data'];
  return { data, meta: null, format: TEST_CHECKSUM_FORMAT };
}

test('files that nobody reads are closed after a while, and before others when there are too many', async () => {
  const clock = new VirtualClock();
  const kept = new ReplicaFileCache(clock, new ReplicaChangeCounters(), 2);
  const closed: string[] = [];
  const use = async (id: number): Promise<void> => {
    const shared = kept.acquire(locationOf(id), async () => fakeFiles(closed, String(id)));
    await shared.opened;
    kept.release(shared);
  };
  for (const id of [1, 2, 1, 3]) await use(id);
  assert.deepEqual([closed, kept.size], [['2'], 2]);
  clock.advance(5000);
  await use(1);
  clock.advance(7000);
  await new Promise(setImmediate);
  assert.deepEqual(closed, ['2', '3']);
  clock.advance(10_000);
  await new Promise(setImmediate);
  assert.deepEqual([closed, kept.size], [['2', '3', '1'], 0]);
});

test('files that could not be opened are opened again for the next reader', async () => {
  const kept = new ReplicaFileCache(new VirtualClock(), new ReplicaChangeCounters(), 2);
  const first = kept.acquire(locationOf(ID), () => Promise.reject(new Error('no such file')));
  await assert.rejects(first.opened, /no such file/);
  kept.release(first);
  const closed: string[] = [];
  const second = kept.acquire(locationOf(ID), async () => fakeFiles(closed, 'data'));
  assert.equal((await second.opened).format, TEST_CHECKSUM_FORMAT);
  kept.release(second);
  kept.close();
  await new Promise(setImmediate);
  assert.deepEqual(closed, ['data']);
});
