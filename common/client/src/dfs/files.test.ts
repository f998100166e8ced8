import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { FailureError } from '@rfs/base/failure';
import { seededRandom } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import * as fc from 'fast-check';
import type { DfsClient } from './client.js';
import { FakeCluster } from './fake-cluster.fixture.js';

let cluster: FakeCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

async function start(datanodes: number): Promise<FakeCluster> {
  cluster = await FakeCluster.start(datanodes);
  return cluster;
}

const random = seededRandom('files');
const someBytes = (length: number): Buffer => Buffer.from(random.bytes(length));

async function put(client: DfsClient, path: string, bytes: Buffer, pieceBytes = 10_000): Promise<void> {
  const out = await client.create(path, { overwrite: true });
  for (let at = 0; at < bytes.length; at += pieceBytes) await out.write(bytes.subarray(at, at + pieceBytes));
  await out.close();
}

async function get(client: DfsClient, path: string, position = 0, length?: number): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  for await (const piece of (await client.open(path)).stream(position, length)) pieces.push(Buffer.from(piece));
  return Buffer.from(pieces.flatMap((piece) => [...piece]));
}

test('close fails when the lease was lost, because the last bytes were never sent', async () => {
  const out = await (await start(1)).client().create('/a');
  await out.write(someBytes(10));
  out.leaseLost(failure('ConnectException', 'no namenode has answered'));
  await assert.rejects(out.close(), /no namenode has answered/);
});

test('an aborted writer does not send recoverLease to a namenode that ignores the holder', async () => {
  const { calls, files } = await start(1);
  const out = await cluster!.client().create('/a');
  out.abort();
  await out.released;
  assert.deepEqual([calls, files.get('/a')!.closed], [[], true]);
});

test('a file with several blocks can be read back, as a whole and in ranges', async () => {
  const client = (await start(3)).client();
  const bytes = someBytes(64 * 1024 * 2 + 12_345);
  await put(client, '/a', bytes);
  assert.ok(cluster!.files.get('/a')!.closed);
  assert.ok((await get(client, '/a')).equals(bytes));
  for (const [from, length] of [
    [0, 1],
    [511, 2],
    [65_535, 2],
    [65_536, 1000],
    [100_000, 1e9],
    [bytes.length, 5],
  ] as const) {
    assert.ok((await get(client, '/a', from, length)).equals(bytes.subarray(from, from + length)), `${from} ${length}`);
  }
  const into = Buffer.alloc(3000);
  assert.equal(await (await client.open('/a')).read(bytes.length - 2000, into), 2000);
  assert.ok(into.subarray(0, 2000).equals(bytes.subarray(-2000)));
});

test('an empty file has no block, and a file that fills its last block gets no empty block after it', async () => {
  const client = (await start(1)).client();
  await put(client, '/empty', Buffer.alloc(0));
  await put(client, '/full', someBytes(64 * 1024 * 2));
  assert.equal(cluster!.files.get('/empty')!.blocks.length, 0);
  assert.equal(cluster!.files.get('/full')!.blocks.length, 2);
  assert.equal((await get(client, '/empty')).length, 0);
});

test('after any writes, flushes, syncs and appends, the datanodes have exactly the written bytes', async () => {
  const client = (await start(3)).client();
  const step = fc.oneof(
    fc.record({ kind: fc.constant('write' as const), length: fc.integer({ min: 0, max: 9000 }) }),
    fc.record({ kind: fc.constantFrom('hflush' as const, 'hsync' as const, 'reopen' as const) }),
  );
  let run = 0;
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), fc.integer(), async (steps, seed) => {
      const path = `/file${run++}`;
      const chance = seededRandom(seed);
      const written: Uint8Array[] = [];
      // Blocks have an odd number of chunks, so that packets and blocks end at many different positions.
      let out = await client.create(path, { blockSizeBytes: 512 * 21 });
      for (const next of steps) {
        if (next.kind === 'write') {
          const bytes = chance.bytes(next.length);
          written.push(bytes);
          await out.write(bytes);
        } else if (next.kind === 'reopen') {
          await out.close();
          out = await client.append(path, { newBlock: chance.below(4) === 0 });
        } else {
          await out[next.kind]({ updateLength: chance.below(2) === 0, endBlock: chance.below(4) === 0 });
          const want = Buffer.from(written.flatMap((piece) => [...piece]));
          const last = cluster!.files.get(path)!.blocks.at(-1);
          const stored = last && cluster!.node('dn1').blocks.get(last.block.blockId);
          if (stored) assert.ok(want.subarray(-stored.length).equals(stored), 'flushed data is stored');
        }
      }
      await out.close();
      assert.ok(cluster!.bytesOf(path).equals(Buffer.from(written.flatMap((piece) => [...piece]))));
    }),
    { numRuns: 60 },
  );
});

test('hflush reports a new block to the namenode once, and hsync with updateLength does it every time', async () => {
  const client = (await start(1)).client();
  const out = await client.create('/a');
  await out.write(someBytes(100));
  await out.hflush();
  await out.write(someBytes(100));
  await out.hflush();
  await out.hsync({ updateLength: true });
  await out.close();
  assert.deepEqual(
    cluster!.calls.filter((call) => call.startsWith('fsync')),
    ['fsync 100', 'fsync 200'],
  );
});

test('hsync syncs a block that is exactly full, also after an hflush', async () => {
  const client = (await start(1)).client();
  const out = await client.create('/a', { blockSizeBytes: 4096 });
  await out.write(someBytes(4096));
  await out.hflush();
  await out.hsync();
  assert.equal(cluster!.node('dn1').synced.size, 1);
  await out.close();
});

test('after hsync with endBlock a new block begins, and blocks of different lengths are read correctly', async () => {
  const client = (await start(1)).client();
  const bytes = someBytes(3000);
  const out = await client.create('/a', { favoredNodes: ['dn1:1'], ignoreLocality: true });
  for (const [from, to] of [
    [0, 100],
    [100, 1700],
    [1700, 1700],
  ] as const) {
    await out.write(bytes.subarray(from, to));
    await out.hsync({ endBlock: true });
  }
  await out.write(bytes.subarray(1700));
  await out.close();
  const { blocks } = cluster!.files.get('/a')!;
  assert.deepEqual(
    blocks.map(({ block }) => block.numBytes),
    [100, 1600, 1300],
  );
  for (const [from, length] of [
    [0, 3000],
    [99, 2],
    [50, 1700],
    [1699, 1301],
  ] as const) {
    assert.ok((await get(client, '/a', from, length)).equals(bytes.subarray(from, from + length)));
  }
  assert.ok(cluster!.calls.includes('wishes dn1:1 2'));
});

test('close waits until the last block is reported to the namenode', async () => {
  const client = (await start(1)).client();
  cluster!.notYet = 3;
  await put(client, '/a', someBytes(10));
  assert.ok(cluster!.files.get('/a')!.closed);
  cluster!.notYet = 100;
  await assert.rejects(put(client, '/b', someBytes(10)), /does not have enough number of replicas/);
});

test('a pipeline whose first datanode fails is recovered, and no data is lost', async () => {
  const client = (await start(3)).client();
  cluster!.node('dn1').faults.cutAfterPackets = 5;
  const bytes = someBytes(100_000);
  await put(client, '/a', bytes);
  assert.ok((await get(client, '/a')).equals(bytes));
  assert.deepEqual(
    cluster!.calls.filter((call) => call.startsWith('updatePipeline')),
    ['updatePipeline dn2,dn3'],
  );
});

test('when a datanode fails at the end of a block, no data of the next block is lost', async () => {
  const client = (await start(3)).client();
  for (const name of ['dn1', 'dn2']) cluster!.node(name).faults.cutAtLast = true;
  const bytes = someBytes(64 * 1024 * 3 + 100);
  await put(client, '/a', bytes);
  assert.ok((await get(client, '/a')).equals(bytes));
});

test('when a later datanode of the pipeline fails, it is removed from the pipeline', async () => {
  const client = (await start(3)).client();
  cluster!.node('dn1').faults.badAck = { packet: 3, index: 2 };
  const bytes = someBytes(30_000);
  await put(client, '/a', bytes);
  assert.ok((await get(client, '/a')).equals(bytes));
  assert.ok(cluster!.calls.includes('updatePipeline dn1,dn2'));
});

test('after a flush, a failed datanode is replaced by one that first gets a copy', async () => {
  const client = (await start(4)).client();
  const bytes = someBytes(30_000);
  const out = await client.create('/a');
  await out.write(bytes.subarray(0, 10_001));
  await out.hflush();
  cluster!.node('dn1').faults.cutAfterPackets = 5;
  await out.write(bytes.subarray(10_001));
  await out.close();
  assert.ok(cluster!.calls.includes('updatePipeline dn2,dn3,dn4'), cluster!.calls.join('; '));
  assert.ok((await get(client, '/a')).equals(bytes));
});

test('when all datanodes of the pipeline have failed, the write fails and gives the reasons', async () => {
  const client = (await start(1)).client();
  cluster!.node('dn1').faults.cutAfterPackets = 2;
  await assert.rejects(put(client, '/a', someBytes(60_000)), /All datanodes \[127\.0\.0\.1:\d+\] are bad/);
});

test('when a pipeline cannot be set up, its block is abandoned and the bad datanode avoided', async () => {
  const client = (await start(4)).client();
  cluster!.node('dn1').faults.badLink = 'dn2';
  const bytes = someBytes(70_000);
  await put(client, '/a', bytes);
  assert.ok((await get(client, '/a')).equals(bytes));
  assert.deepEqual(cluster!.calls.slice(0, 3), ['addBlock without', 'abandonBlock', 'addBlock without dn2']);
  assert.equal(
    cluster!.calls.filter((call) => call === 'abandonBlock').length,
    1,
    'later blocks avoid the bad datanode',
  );
});

test('a reader skips and reports a replica with wrong bytes', async () => {
  const client = (await start(2)).client();
  const bytes = someBytes(60_000);
  await put(client, '/a', bytes);
  cluster!.node('dn1').faults.corruptByte = 20_000;
  assert.ok((await get(client, '/a')).equals(bytes));
  assert.deepEqual(
    cluster!.calls.filter((call) => call.startsWith('report')),
    ['reportBadBlocks dn1'],
  );
  const unchecked = await client.open('/a', { verifyChecksum: false });
  const into = Buffer.alloc(1);
  await unchecked.read(20_000, into);
  assert.notEqual(into[0], bytes[20_000]);
});

test('when every replica is bad, the error names the file, the block and the replicas', async () => {
  const client = (await start(2)).client();
  await put(client, '/a', someBytes(60_000));
  for (const node of cluster!.nodes.values()) node.faults.corruptByte = 5000;
  await assert.rejects(get(client, '/a'), (error: unknown) => {
    assert.ok(error instanceof FailureError);
    assert.equal(error.failure.code, 'BlockMissingException');
    assert.match(error.message, /BP-1:blk_1000_1 file=\/a replicas: 127\.0\.0\.1:\d+, 127\.0\.0\.1:\d+/);
    assert.match(error.message, /checksum error at byte 4608/);
    return true;
  });
  assert.ok(!cluster!.calls.some((call) => call.startsWith('report')), 'the error is more likely in this client');
});

test('when a connection breaks, the read continues at the same position with another replica', async () => {
  const client = (await start(3)).client();
  const bytes = someBytes(64 * 1024);
  await put(client, '/a', bytes);
  cluster!.node('dn1').faults.cutReadAfter = 30_000;
  await cluster!.node('dn2').stop();
  assert.ok((await get(client, '/a')).equals(bytes));
});

test('when all replicas failed, they are tried again, as often as configured', async () => {
  const client = (await start(1)).client();
  const bytes = someBytes(64 * 1024);
  await put(client, '/a', bytes);
  cluster!.node('dn1').faults.cutReadAfter = 30_000;
  // Each attempt reads half of the block. Three attempts are allowed, and that is enough.
  assert.ok((await get(client, '/a')).equals(bytes));
  cluster!.node('dn1').faults.cutReadAfter = 0;
  await assert.rejects(get(client, '/a'), /Could not obtain block.*closed the connection/);
});

test('a reader that stops early closes its connection', async () => {
  const client = (await start(1)).client();
  await put(client, '/a', someBytes(64 * 1024));
  for await (const _piece of (await client.open('/a')).stream()) break;
  await new Promise<void>((resolve) => {
    const poll = (): void => void (cluster!.node('dn1').open === 0 ? resolve() : setImmediate(poll));
    poll();
  });
});

test('small reads one after another use the same connection', async () => {
  const client = (await start(1)).client();
  const bytes = someBytes(64 * 1024);
  await put(client, '/a', bytes);
  const { accepted } = cluster!.node('dn1');
  const input = await client.open('/a');
  const into = Buffer.alloc(100);
  for (let at = 0; at < 50_000; at += 5000) {
    await input.read(at, into);
    assert.ok(into.equals(bytes.subarray(at, at + 100)));
  }
  assert.equal(cluster!.node('dn1').accepted, accepted + 1);
});

test('the error for a missing file is the same as from HDFS', async () => {
  const client = (await start(1)).client();
  await assert.rejects(client.open('/nope'), /^FailureError: File does not exist: \/nope$/);
  await put(client, '/a', someBytes(1));
  await assert.rejects(client.create('/a'), /\/a for client 127\.0\.0\.1 already exists/);
});

test('replicas in the same process are read first; what they cannot provide comes from a datanode', async () => {
  const writer = (await start(1)).client();
  const bytes = someBytes(64 * 1024 * 2 + 1000);
  await put(writer, '/near', bytes);
  let remote = 0;
  const first = cluster!.files.get('/near')!.blocks[0]!.block.blockId;
  const client = cluster!.client(
    {},
    {
      async open({ b: { blockId } }, offset, length) {
        if (blockId !== first) return undefined;
        return (async function* () {
          yield bytes.subarray(offset, offset + Math.min(length, 1000));
          if (length > 1000) throw new Error('damaged');
        })();
      },
      dial: () => undefined,
      countRemote(count) {
        remote += count;
      },
    },
  );
  assert.ok((await get(client, '/near')).equals(bytes));
  assert.equal(remote, bytes.length - 1000);
  assert.ok((await get(client, '/near', 5, 10)).equals(bytes.subarray(5, 15)));
  assert.equal(remote, bytes.length - 1000);
});

test('a reader with a small read-ahead still gets all bytes', async () => {
  const client = (await start(1)).client();
  const bytes = someBytes(300_000);
  await put(client, '/thrifty', bytes);
  const file = await client.open('/thrifty', { readAheadBytes: 4096 });
  const into = Buffer.alloc(bytes.length);
  assert.equal(await file.read(0, into), bytes.length);
  assert.ok(into.equals(bytes));
});
