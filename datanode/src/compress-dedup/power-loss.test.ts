import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PowerLossSimulator, restoreCrashImage } from '../store/disk/power-loss.fixture.js';
import { initReplicaRecovery, type ReplicaStore, updateReplicaUnderRecovery } from '../store/index.js';
import { asGenerationStamp, makeTestBlock, ReplicaStoreFixture, storeTestReplica } from '../store/store.fixture.js';
import {
  assertReplicaContent,
  COMPRESSIBLE_TEST_DATA,
  compressTestReplica,
  decompressTestReplica,
  deduplicateTestReplica,
  testReplicaDataPath,
} from './rewrites.fixture.js';

/** Blocks 1 and 3 are on one volume, and block 2 is on the other. All have the same content. */
interface Rewrite {
  readonly before?: (store: ReplicaStore) => Promise<void>;
  readonly rewrite: (store: ReplicaStore) => Promise<void>;
  /** A block that was written just now. The power loss may destroy it, but no other. */
  readonly unsynced?: number;
  /** The length that block 1 gets, if it is truncated. */
  readonly keptBytes?: number;
}

const REWRITES: Readonly<Record<string, Rewrite>> = {
  'a compression': { rewrite: (store) => compressTestReplica(store, 1) },
  'a decompression': {
    before: (store) => compressTestReplica(store, 1),
    rewrite: (store) => decompressTestReplica(store, 1),
  },
  'a sharing with a new replica': { rewrite: (store) => deduplicateTestReplica(store, 3, 1), unsynced: 1 },
  'a sharing with a compressed replica on another volume': {
    before: (store) => compressTestReplica(store, 1),
    rewrite: (store) => deduplicateTestReplica(store, 2, 1),
  },
  'the truncation of a compressed and shared replica': {
    keptBytes: 40_960,
    before: (store) => compressTestReplica(store, 1).then(() => deduplicateTestReplica(store, 3, 1)),
    rewrite: async (store) => {
      const whole = makeTestBlock(1, 1001, COMPRESSIBLE_TEST_DATA.length);
      await initReplicaRecovery(store, whole, 1002);
      await updateReplicaUnderRecovery(store, whole, asGenerationStamp(1002), whole.blockId, 40_960);
    },
  },
};

for (const [name, { before, rewrite, unsynced, keptBytes }] of Object.entries(REWRITES)) {
  test(`a power loss at any disk operation of ${name} loses nothing`, async () => {
    const disk = new PowerLossSimulator();
    const node = await new ReplicaStoreFixture(2, disk.files).start();
    for (const id of [1, 2, 3]) await storeTestReplica(node.store, makeTestBlock(id), COMPRESSIBLE_TEST_DATA);
    await before?.(node.store);
    disk.begin(node.root, unsynced === undefined ? undefined : testReplicaDataPath(node.store, unsynced));
    await rewrite(node.store);
    const images = disk.end();
    await node.end();
    // At least the state before, the one with a file in `tmp`, and the one after.
    assert.ok(images.length >= 3, `${images.length} images`);
    for (const image of images) {
      // Syncs take most of the time, and nothing here needs them.
      const after = new ReplicaStoreFixture(2, new PowerLossSimulator().files);
      restoreCrashImage(image, after.root);
      await after.start();
      const isCut = keptBytes !== undefined && after.store.view(makeTestBlock(1).blockId)?.lengthBytes === keptBytes;
      for (const id of [1, 2, 3]) {
        if (id !== unsynced)
          await assertReplicaContent(
            after.store,
            id,
            id === 1 && isCut ? COMPRESSIBLE_TEST_DATA.subarray(0, keptBytes) : COMPRESSIBLE_TEST_DATA,
          );
      }
      await after.end();
    }
  });
}
