import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { FakeCluster } from '../dfs/fake-cluster.fixture.js';

const BLOCK_BYTES = 2 << 20;
const FILES = ['a', 'b'].map((name) => Buffer.from(seededRandom(name).bytes(BLOCK_BYTES)));

/** Two files. `churn` reads the second one several times, so that all free receive memory is overwritten. */
async function start(t: TestContext) {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const client = cluster.client({ 'dfs.blocksize': `${BLOCK_BYTES}`, 'dfs.client-write-packet-size': '500000' });
  for (const [index, bytes] of FILES.entries()) {
    const out = await client.create(`/${index}`);
    await out.write(bytes);
    await out.close();
  }
  const [first, second] = [await client.open('/0'), await client.open('/1')];
  const churn = async (): Promise<Set<ArrayBufferLike>> => {
    const memory = new Set<ArrayBufferLike>();
    for (let round = 0; round < 4; round++) for await (const { buffer } of second.stream()) memory.add(buffer);
    return memory;
  };
  return { first, churn };
}

test('receive memory is reused, but not while a caller has its piece or pieces wait for the caller', async (t) => {
  const { first, churn } = await start(t);
  let at = 0;
  for await (const piece of first.stream()) {
    if (at === 0) await churn();
    assert.ok(FILES[0]!.subarray(at, at + piece.length).equals(piece), `the piece at ${at}`);
    at += piece.length;
  }
  assert.equal(at, BLOCK_BYTES);
  const used = await churn();
  assert.ok([...(await churn())].some((memory) => used.has(memory)));
});

test('the last piece of a stream that is closed early is never overwritten', async (t) => {
  const { first, churn } = await start(t);
  for (const lengthBytes of [10_000, BLOCK_BYTES]) {
    const pieces = first.stream(0, lengthBytes);
    const piece = (await pieces.next()).value!;
    await pieces.return();
    await churn();
    assert.ok(FILES[0]!.subarray(0, piece.length).equals(piece));
  }
});

for (const [problem, faults, message] of [
  [
    'it begins after the requested offset, which would give other bytes',
    { readStart: 512 },
    /begins at offset 512, after 0/,
  ],
  [
    'it has heartbeats, which could keep the read waiting forever',
    { heartbeatInRead: true },
    /without data is not the last/,
  ],
] as const) {
  test(`a response is refused if ${problem}`, async (t) => {
    const cluster = await FakeCluster.start(1);
    t.after(() => cluster.stop());
    const client = cluster.client({ 'dfs.client.max.block.acquire.failures': '1' });
    const out = await client.create('/file');
    await out.write(FILES[0]!.subarray(0, 2000));
    await out.close();
    Object.assign(cluster.node('dn1').faults, faults);
    const input = await client.open('/file');
    await assert.rejects(input.read(0, Buffer.alloc(2000)), message);
  });
}
