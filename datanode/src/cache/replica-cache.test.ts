import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, systemMemoryLocker, VirtualClock } from '@rfs/base/system';
import {
  COMPRESSIBLE_TEST_DATA,
  compressTestReplica,
  testReplicaDataPath,
} from '../compress-dedup/rewrites.fixture.js';
import { type Block, invalidateReplica } from '../store/index.js';
import { makeTestBlock, ReplicaStoreFixture, seededBytes, storeTestReplica } from '../store/store.fixture.js';
import { ShortCircuitRegistry } from '../transfer/index.js';
import { ReplicaCache } from './replica-cache.js';

const locker = systemMemoryLocker();
const PAGE = locker.pageBytes;
const ONE = makeTestBlock(1).blockId;
const TWO = makeTestBlock(2).blockId;

/** A cache of the real system, and two replicas of a little more than a page. */
async function start(t: TestContext, capacityBytes = 3 * PAGE) {
  const fixture = await new ReplicaStoreFixture().start();
  const { store } = fixture;
  for (const id of [1, 2]) await storeTestReplica(store, makeTestBlock(id, 1001, PAGE + 1), seededBytes(PAGE + 1, id));
  const clock = new VirtualClock();
  const slots = new ShortCircuitRegistry(seededRandom(1));
  const settings = { capacityBytes, revocationMs: 5000, revocationPollMs: 100 };
  const cache = new ReplicaCache({ settings, locker, slots, clock, log: silentLogger });
  store.onRevoked = (blockId) => cache.drop(blockId);
  t.after(async () => {
    await cache.close();
    await fixture.end();
  });
  const damaged: number[] = [];
  const replicas = { store, reportBad: ({ blockId }: Block) => void damaged.push(blockId) };
  return { store, clock, slots, cache, replicas, damaged };
}

test('a cached replica is locked in memory in whole pages, within the capacity, until it is deleted', async (t) => {
  const { store, cache, replicas } = await start(t);
  await Promise.all([cache.cache(replicas, ONE), cache.cache(replicas, ONE)]);
  await cache.cache(replicas, TWO);
  assert.deepEqual([[...cache.blocks], cache.usedBytes, cache.counters.failedToCache], [[ONE], 2 * PAGE, 1]);
  const mapping = readFileSync('/proc/self/smaps', 'utf8').split(testReplicaDataPath(store, 1))[1] ?? '';
  assert.equal(Number(/Locked:\s+(\d+) kB/.exec(mapping)?.[1]) * 1024, 2 * PAGE);
  await invalidateReplica(store, ONE, makeTestBlock(1).generationStamp);
  await cache.cache(replicas, TWO);
  assert.deepEqual([[...cache.blocks], cache.usedBytes], [[TWO], 2 * PAGE]);
});

test('a damaged replica is reported and not cached', async (t) => {
  const { store, cache, replicas, damaged } = await start(t);
  writeFileSync(testReplicaDataPath(store, 1), seededBytes(PAGE + 1, 9));
  await cache.cache(replicas, ONE);
  assert.deepEqual([cache.blocks.size, cache.usedBytes, damaged], [0, 0, [ONE]]);
});

test('a replica that is uncached while it is being read takes no memory', async (t) => {
  const { cache, replicas } = await start(t);
  const loading = cache.cache(replicas, ONE);
  await Promise.resolve();
  cache.uncache(ONE);
  await loading;
  assert.deepEqual([cache.blocks.size, cache.usedBytes, cache.counters.failedToCache], [0, 0, 0]);
});

test('compression uncaches a replica, and then its smaller file is locked', async (t) => {
  const { store, cache, replicas } = await start(t, 1 << 20);
  const { blockId } = makeTestBlock(3);
  await storeTestReplica(store, makeTestBlock(3, 1001, COMPRESSIBLE_TEST_DATA.length), COMPRESSIBLE_TEST_DATA);
  await cache.cache(replicas, blockId);
  await compressTestReplica(store, 3);
  assert.equal(cache.usedBytes, 0);
  await cache.cache(replicas, blockId);
  assert.equal(cache.usedBytes, Math.ceil(statSync(testReplicaDataPath(store, 3)).size / PAGE) * PAGE);
});

for (const releases of [true, false]) {
  test(`an anchored replica stays locked until ${releases ? 'its client lets go' : 'the timeout'}`, async (t) => {
    const { clock, slots, cache, replicas } = await start(t);
    const segment = slots.createSegment(0);
    t.after(() => slots.removeSegment(segment));
    const slot = new BigUint64Array(segment.memory.bytes.buffer, 0, 1);
    slots.register(0, { shmId: segment.id, slotIdx: 0 }, ONE);
    await cache.cache(replicas, ONE);
    assert.equal(slot[0], 1n << 62n);
    Atomics.add(slot, 0, 1n);
    cache.uncache(ONE);
    clock.advance(4000);
    assert.deepEqual([slot[0], cache.blocks.size, cache.usedBytes], [1n, 0, 2 * PAGE]);
    if (releases) Atomics.sub(slot, 0, 1n);
    clock.advance(releases ? 100 : 1000);
    assert.equal(cache.usedBytes, 0);
  });
}
