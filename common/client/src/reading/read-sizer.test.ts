import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { FakeCluster } from '../dfs/fake-cluster.fixture.js';
import { ReadSizer } from './read-sizer.js';

const KIB = 1024;

test('read requests get larger for a reader faster than the socket buffers, and smaller for a slow one', () => {
  const clock = new VirtualClock();
  const parts = new ReadSizer(clock);
  const sizes = (count: number, eachMs: number): number[] =>
    Array.from({ length: count }, () => {
      clock.advance(eachMs);
      return parts.next() / KIB;
    });
  assert.deepEqual(sizes(32, 1), new Array(32).fill(128));
  assert.deepEqual(sizes(8, 99), [256, 512, 1024, 2048, 4096, 8192, 8192, 8192]);
  assert.deepEqual(sizes(3, 100), [4096, 2048, 1024]);
  assert.deepEqual(sizes(5, 10_000), [512, 256, 128, 128, 128]);
});

test('with many readers, a block is requested in parts, each one after the previous part was read', async (t) => {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const client = cluster.client();
  const { requested } = cluster.nodes.get('dn1')!;
  const bytes = Buffer.alloc(300 * KIB, 'what is read');
  const out = await client.create('/f', { blockSizeBytes: bytes.length });
  await out.write(bytes);
  await out.close();
  const file = await client.open('/f');
  const slow: AsyncGenerator<Uint8Array, void>[] = [];
  for (let i = 0; i < 40; i++) {
    slow.push(file.stream());
    await slow.at(-1)!.next();
  }
  assert.equal(requested[0], bytes.length);
  assert.deepEqual(requested.slice(20), new Array(20).fill(128 * KIB));

  const into = Buffer.alloc(bytes.length);
  assert.equal(await file.read(0, into), bytes.length);
  assert.ok(into.equals(bytes));
  assert.deepEqual(requested.slice(40), [128 * KIB, 128 * KIB, 44 * KIB]);

  for (const stream of slow) await stream.return();
  assert.equal(await file.read(0, into), bytes.length);
  assert.equal(requested.at(-1), bytes.length);
});
