import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import * as fc from 'fast-check';
import { ReplicaMap, SharedReplicaMap } from './replica-map.js';

const id = fc.oneof(fc.integer({ min: 0, max: 40 }), fc.maxSafeInteger()).map((value) => value as BlockId);
const step = fc.record({ id, remove: fc.boolean(), stamp: fc.nat(), length: fc.maxSafeNat(), volume: fc.nat(200) });

test('the replica map has the same content as a Map after any sets and deletes', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300 }), (steps) => {
      const map = new ReplicaMap();
      const model = new Map<number, [number, number, number]>();
      for (const one of steps) {
        if (one.remove) assert.equal(map.delete(one.id), model.delete(one.id));
        else {
          map.set(one.id, one.stamp as GenerationStamp, one.length, one.volume);
          model.set(one.id, [one.stamp, one.length, one.volume]);
        }
      }
      assert.equal(map.size, model.size);
      const seen = new Map<number, [number, number, number]>();
      for (let shard = 0; shard < map.shardCount; shard++) {
        map.walk(shard, (found) => seen.set(found.blockId, [found.generationStamp, found.lengthBytes, found.volume]));
      }
      assert.deepEqual(new Map([...seen].sort()), new Map([...model].sort()));
      for (const one of steps) {
        const found = map.find(one.id);
        const expected = model.get(one.id);
        assert.equal(map.has(one.id), expected !== undefined);
        if (expected === undefined) assert.equal(found, null);
        else assert.deepEqual([found?.generationStamp, found?.lengthBytes, found?.volume], expected);
      }
    }),
  );
});

test('the replica map finds all of 100,000 sequential and striped ids', () => {
  const map = new ReplicaMap();
  for (let i = 1; i <= 100_000; i++)
    map.set((i % 2 === 0 ? i + 2 ** 30 : -i) as BlockId, i as GenerationStamp, i, i % 3);
  assert.equal(map.size, 100_000);
  for (let i = 1; i <= 100_000; i++) {
    assert.equal(map.find((i % 2 === 0 ? i + 2 ** 30 : -i) as BlockId)?.generationStamp, i);
  }
});

test('another thread sees later changes of an attached shard, and nothing of one that has been replaced', () => {
  const [map, shared] = [new ReplicaMap(), new SharedReplicaMap()];
  const blockId = 7 as BlockId;
  map.set(blockId, 1001 as GenerationStamp, 10, 0);
  assert.equal(shared.find(blockId), undefined);
  shared.attach(blockId, map.memoryOf(blockId));
  map.set(blockId, 1002 as GenerationStamp, 20, 3);
  assert.deepEqual(shared.find(blockId), { blockId, generationStamp: 1002, lengthBytes: 20, volume: 3 });
  for (let other = 100; other < 5000; other++) map.set(other as BlockId, 1 as GenerationStamp, 1, 0);
  assert.equal(shared.find(blockId), undefined);
  shared.attach(blockId, map.memoryOf(blockId));
  assert.equal(shared.find(blockId)?.lengthBytes, 20);
  map.delete(blockId);
  assert.equal(shared.find(blockId), undefined);
});

test('a reader on another thread never gets a replica that is half changed', async () => {
  const map = new ReplicaMap();
  const blockId = 7 as BlockId;
  map.set(blockId, 0 as GenerationStamp, 0, 0);
  const isDone = new Int32Array(new SharedArrayBuffer(4));
  const reader = new Worker(
    `const { parentPort, workerData: { module, blockId, memory, isDone } } = require('node:worker_threads');
     import(module).then(({ SharedReplicaMap }) => {
       const shared = new SharedReplicaMap();
       shared.attach(blockId, memory);
       let torn = 0;
       for (let hits = 0; hits < 200000; ) {
         const found = shared.find(blockId);
         if (found !== undefined) hits++;
         if (found?.generationStamp !== found?.lengthBytes) torn++;
       }
       parentPort.postMessage(torn);
     }).finally(() => Atomics.store(isDone, 0, 1));`,
    {
      eval: true,
      workerData: {
        module: new URL('./replica-map.js', import.meta.url).href,
        blockId,
        memory: map.memoryOf(blockId),
        isDone,
      },
    },
  );
  await once(reader, 'online');
  for (let value = 1; Atomics.load(isDone, 0) === 0; value++) map.set(blockId, value as GenerationStamp, value, 0);
  assert.deepEqual(await once(reader, 'message'), [0]);
});
