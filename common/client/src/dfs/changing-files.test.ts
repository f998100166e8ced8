import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { FakeCluster } from './fake-cluster.fixture.js';

const BLOCK_BYTES = 512;
/** Two more than a reader locates at once. */
const BLOCKS = 12;
const OLD = Buffer.alloc(BLOCKS * BLOCK_BYTES, 'a');

type Blocks = NonNullable<ReturnType<FakeCluster['files']['get']>>['blocks'];

/** Opens a file, replaces its blocks by `change(its blocks, those of another file)`, and reads it. */
async function readAfter(t: TestContext, change: (own: Blocks, other: Blocks) => Blocks): Promise<Buffer> {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const client = cluster.client({ 'dfs.client.read.prefetch.size': String(10 * BLOCK_BYTES) });
  for (const [path, bytes] of Object.entries({ '/own': OLD, '/other': Buffer.alloc(OLD.length, 'b') })) {
    const out = await client.create(path, { blockSizeBytes: BLOCK_BYTES, replication: 1 });
    await out.write(bytes);
    await out.close();
  }
  const input = await client.open('/own');
  const { blocks } = cluster.files.get('/own')!;
  blocks.splice(0, BLOCKS, ...change(blocks, cluster.files.get('/other')!.blocks));
  const into = Buffer.alloc(2 * OLD.length);
  return into.subarray(0, await input.read(0, into));
}

const CHANGES: Record<string, Parameters<typeof readAfter>[1]> = {
  replaced: (_own, other) => other,
  'replaced by a shorter file': (_own, other) => other.slice(1),
  'replaced by a concatenation that ends with it': (own, [first]) => [
    { ...first!, block: { ...first!.block, numBytes: 100 } },
    ...own,
  ],
  truncated: (own) => own.slice(0, -1),
  'truncated and appended to': (own, other) => [...own.slice(0, -1), ...other],
};

for (const [name, change] of Object.entries(CHANGES)) {
  test(`a reader fails if its file is ${name}`, async (t) => {
    await assert.rejects(readAfter(t, change), /\/own was replaced or truncated while it was read/);
  });
}

test('a reader is not disturbed by an append', async (t) => {
  assert.deepEqual(await readAfter(t, (own, other) => [...own, ...other]), OLD);
});
