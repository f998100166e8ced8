import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { ecPolicyFromProto, internalBlockBytes } from '@rfs/protocol/erasure-coding';
import type { DfsClient, OpenOptions } from './client.js';
import { FakeCluster, SMALL_CELL_EC_POLICY } from './fake-cluster.fixture.js';

const POLICY = ecPolicyFromProto(SMALL_CELL_EC_POLICY);
const CELL = POLICY.cellSizeBytes;
const STRIPE = 3 * CELL;
const GROUP = 3 * 64 * 1024;
const BYTES = Buffer.from(seededRandom('striped').bytes(GROUP + 2 * STRIPE + CELL + 777));
/** On a busy machine, no internal block is taken for slow. */
const NO_HEDGING = { 'dfs.client.hedged.read.threshold.millis': '60000' };

async function start(t: TestContext, datanodes = 5): Promise<{ cluster: FakeCluster; client: DfsClient }> {
  const cluster = await FakeCluster.start(datanodes);
  t.after(() => cluster.stop());
  return { cluster, client: cluster.client(NO_HEDGING) };
}

async function put(client: DfsClient, path: string, bytes = BYTES): Promise<void> {
  const out = await client.create(path, { overwrite: true, ecPolicyName: POLICY.name });
  for (let at = 0; at < bytes.length; at += 10_000) await out.write(bytes.subarray(at, at + 10_000));
  await out.hsync();
  await out.close();
}

async function assertReads(client: DfsClient, path: string, from = 0, to = BYTES.length, options: OpenOptions = {}) {
  const into = Buffer.alloc(to - from);
  assert.equal(await (await client.open(path, options)).read(from, into), into.length);
  assert.ok(into.equals(BYTES.subarray(from, to)), `${path} from ${from} to ${to}`);
}

test('a file of any length has internal blocks of the right lengths, and can be read without any two of them', async (t) => {
  const { cluster, client } = await start(t);
  const lengths = [CELL, 2 * CELL, STRIPE, GROUP].flatMap((edge) => [edge - 1, edge, edge + 1]);
  for (const [at, length] of [1, ...lengths].entries()) {
    await put(client, '/a', BYTES.subarray(0, length));
    for (const { block, nodes } of cluster.files.get('/a')!.blocks) {
      for (const index of nodes.keys()) {
        const stored = cluster.node(`dn${index + 1}`).blocks.get(block.blockId - index);
        assert.equal(stored?.length, internalBlockBytes(POLICY, block.numBytes!, index) || undefined);
      }
      nodes[at % 5] = undefined;
      nodes[(at + 1 + (at >> 2)) % 5] = undefined;
    }
    await assertReads(client, '/a', 0, length);
  }
});

test('any range is read correctly, with any read-ahead, while datanodes fail one after another', async (t) => {
  const { cluster, client } = await start(t);
  await put(client, '/a');
  const random = seededRandom('ranges');
  for (const next of ['dn2', 'dn1', 'dn4']) {
    for (let round = 0; round < 12; round++) {
      const from = random.below(BYTES.length);
      const to = Math.min(BYTES.length, from + 1 + random.below(round % 3 === 0 ? GROUP : STRIPE));
      await assertReads(client, '/a', from, to, round % 2 === 0 ? {} : { readAheadBytes: 3000 });
    }
    await cluster.node(next).stop();
  }
  await assert.rejects(assertReads(client, '/a'), /Could not obtain block: BP-1:blk_-9223372036854759808_1 file=\/a/);
});

test('a healthy file is read with one request for each data block, and without its parity', async (t) => {
  const { cluster, client } = await start(t);
  await put(client, '/a');
  await assertReads(client, '/a', 0, GROUP);
  assert.deepEqual(
    [...cluster.nodes.values()].map(({ requested }) => requested),
    [[65536], [65536], [65536], [], []],
  );
});

test('an internal block that breaks off or has wrong bytes is decoded from there on, and the wrong one is reported', async (t) => {
  const { cluster, client } = await start(t);
  await put(client, '/a');
  cluster.node('dn1').faults.cutReadAfter = 3 * CELL + 4096;
  cluster.node('dn3').faults.corruptByte = 5 * CELL + 1;
  await assertReads(client, '/a');
  assert.deepEqual(
    cluster.calls.filter((call) => call.startsWith('report')),
    ['reportBadBlocks dn3'],
  );
});

test('a reader does not wait for a silent internal block, and does not ask it again', async (t) => {
  const { cluster, client } = await start(t);
  await put(client, '/a');
  cluster.node('dn2').faults.silent = true;
  await assertReads(cluster.client({ 'dfs.client.hedged.read.threshold.millis': '100' }), '/a', 0, GROUP);
  assert.equal(cluster.node('dn2').requested.length, 1);
});

test('a reader decodes at once if the client avoids a datanode', async (t) => {
  const { cluster, client } = await start(t);
  await put(client, '/a');
  client.slowDatanodes.recordLoss(cluster.node('dn2').info, client.settings.slowReplicaMs);
  await assertReads(client, '/a', 0, GROUP);
  assert.deepEqual(cluster.node('dn2').requested, []);
});

test('a writer continues without two datanodes, and avoids them for the next group', async (t) => {
  const { cluster, client } = await start(t, 7);
  cluster.node('dn2').faults.cutAfterPackets = 3;
  cluster.node('dn5').faults.cutAfterPackets = 15;
  await put(client, '/a');
  assert.deepEqual(cluster.calls.slice(-2), ['updatePipeline dn1,null,dn3,dn4,null', 'addBlock without dn2,dn5']);
  await assertReads(client, '/a');
});

test('a writer fails when it has lost more internal blocks than there is parity', async (t) => {
  const { cluster, client } = await start(t, 4);
  cluster.node('dn1').faults.cutAtLast = true;
  await cluster.node('dn3').stop();
  await assert.rejects(
    put(client, '/a'),
    /failed blocks = 3 > the number of parity blocks = 2 .*no datanode for internal block 4/,
  );
});

test('a reader continues when its file is converted, but not when it is replaced', async (t) => {
  const { cluster, client } = await start(t);
  for (const isSameFile of [true, false]) {
    const out = await client.create('/a', { overwrite: true });
    await out.write(BYTES);
    await out.close();
    const old = cluster.files.get('/a')!;
    old.version = 'first';
    const input = await client.open('/a');
    await put(client, '/a');
    cluster.files.get('/a')!.version = isSameFile ? 'first' : 'second';
    for (const node of cluster.nodes.values()) node.blocks.delete(old.blocks[1]!.block.blockId);
    const into = Buffer.alloc(BYTES.length);
    if (!isSameFile) await assert.rejects(input.read(0, into), /was replaced or truncated/);
    else assert.ok((await input.read(0, into)) === BYTES.length && into.equals(BYTES));
  }
});

test('a check of the parity finds an internal block that is wrong but has right checksums', async (t) => {
  const { cluster, client } = await start(t);
  await put(client, '/a', BYTES.subarray(0, STRIPE + CELL + 5));
  const [group] = (await client.blockLocations('/a', 0, 1)).blocks;
  assert.deepEqual(await client.checkParity(group!, POLICY), { kind: 'consistent' });
  for (const index of [1, 4]) {
    const blockIndex = cluster.node(`dn${index + 1}`).blocks.get(group!.b.blockId - index)!;
    blockIndex[CELL + 4]! ^= 1;
    assert.deepEqual(await client.checkParity(group!, POLICY), { kind: 'mismatch', offset: 0, suspect: index });
    blockIndex[CELL + 4]! ^= 1;
  }
  await cluster.node('dn4').stop();
  assert.deepEqual(await client.checkParity(group!, POLICY), { kind: 'incomplete', blockIndices: [3] });
});

test('with syncBlocks, each block and each internal block is synced when it ends', async (t) => {
  const { cluster, client } = await start(t);
  const { blocks, synced } = cluster.node('dn1');
  for (const ecPolicyName of [POLICY.name, 'replication']) {
    const out = await client.create(`/${ecPolicyName}`, { ecPolicyName, syncBlocks: true });
    await out.write(BYTES);
    await out.close();
  }
  assert.ok(synced.size > 2);
  assert.deepEqual([...synced], [...blocks.keys()]);
  await put(client, '/unsynced');
  assert.ok(synced.size < blocks.size);
});
