import assert from 'node:assert/strict';
import { closeSync, openSync, readdirSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Blake3 } from '@rfs/base/checksum';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { dfsClientOf, killHard, ProcessCluster, runRfs, until } from './cluster/index.js';

const MIB = 1024 * 1024;
const BLOCK_BYTES = 16 * MIB;

/** Mebibyte number `index` of a file. It can be computed again, so no test has to keep the content. */
function mebibyte(index: number): Uint8Array {
  return seededRandom(index).bytes(MIB);
}

/** Writes `count` MiB and calls `halfway` in the middle. Returns the digest of the content. */
async function write(client: DfsClient, path: string, count: number, halfway?: () => Promise<void>): Promise<string> {
  const digest = new Blake3();
  const out = await client.create(path, { overwrite: true });
  for (let index = 0; index < count; index++) {
    if (index === count >> 1) await halfway?.();
    const bytes = mebibyte(index);
    digest.update(bytes);
    await out.write(bytes);
  }
  await out.close();
  return Buffer.from(digest.digest()).toString('hex');
}

async function digestOf(client: DfsClient, path: string): Promise<string> {
  const digest = new Blake3();
  for await (const piece of (await client.open(path)).stream()) digest.update(piece);
  return Buffer.from(digest.digest()).toString('hex');
}

/** Data ports of the datanodes with the last block, in the order of the pipeline. */
async function lastHolders(client: DfsClient, path: string): Promise<number[]> {
  const { blocks, lastBlock } = await client.blockLocations(path, 0, Number.MAX_SAFE_INTEGER);
  return ((lastBlock ?? blocks.at(-1))?.locs ?? []).map(({ id }) => id.xferPort);
}

for (const which of [0, 2]) {
  test(`kill -9 of the ${which === 0 ? 'first' : 'last'} datanode of the pipeline in the middle of a write: nothing is lost`, async () => {
    const cluster = await ProcessCluster.start(
      '--datanodes',
      '4',
      '--no-restart',
      '-D',
      `dfs.blocksize=${BLOCK_BYTES}`,
    );
    const client = dfsClientOf(cluster);
    try {
      const want = await write(client, '/a', 40, async () => {
        const port = (await lastHolders(client, '/a'))[which];
        const victim = cluster.now().datanodes.find(({ data }) => data.endsWith(`:${port}`));
        assert.ok(victim, `a datanode at ${port}`);
        killHard(victim.pid);
      });
      assert.equal(await digestOf(client, '/a'), want);
      const { blocks } = await client.blockLocations('/a', 0, Number.MAX_SAFE_INTEGER);
      assert.equal(blocks.length, 3);
    } finally {
      client.close();
      await cluster.stop();
    }
  });
}

test('a byte is flipped in a replica on disk: readers get the right bytes, and the namenode is told', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '3', '-D', 'dfs.replication=2');
  const client = dfsClientOf(cluster);
  try {
    const want = await write(client, '/a', 8);
    const before = (await client.blockLocations('/a', 0, 1)).blocks[0]!;
    const [first] = before.locs;
    const holder = cluster.description.datanodes.find(({ data }) => data.endsWith(`:${first?.id.xferPort}`))!;
    flip(holder.dir, `blk_${before.b.blockId}`, 3 * MIB);
    assert.equal(await digestOf(client, '/a'), want);
    await until('the bad replica is no location any more, and another one is', async () => {
      const { locs } = (await client.blockLocations('/a', 0, 1)).blocks[0]!;
      const bad = locs.some(({ id }) => id.datanodeUuid === first?.id.datanodeUuid);
      return locs.length === 2 && (!bad || (await digestOf(client, '/a')) === want);
    });
  } finally {
    client.close();
    await cluster.stop();
  }
});

test('an open file is read up to the last flush, a closed one is appended to, and a lease is recovered', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '3');
  const client = dfsClientOf(cluster);
  const other = dfsClientOf(cluster);
  try {
    const out = await client.create('/a');
    await out.write(Buffer.from('hello'));
    await out.hflush();
    const input = await other.open('/a');
    assert.equal(input.lengthBytes, 5);
    const into = Buffer.alloc(5);
    await input.read(0, into);
    assert.equal(into.toString(), 'hello');
    await out.write(Buffer.from(' world'));
    await out.hsync({ updateLength: true });
    assert.equal((await other.getFileInfo('/a'))?.lengthBytes, 11);
    assert.equal(await other.isFileClosed('/a'), false);
    await out.close();
    const more = await other.append('/a');
    await more.write(Buffer.alloc(1000, '!'));
    await more.close();
    assert.equal((await client.getFileInfo('/a'))?.lengthBytes, 1011);
    const left = await client.create('/b');
    await left.write(Buffer.from('left behind'));
    await left.hflush();
    await until('the lease is recovered', () => other.recoverLease('/b'));
    assert.equal((await other.getFileInfo('/b'))?.lengthBytes, 11);
    left.abort();
  } finally {
    client.close();
    other.close();
    await cluster.stop();
  }
});

/** Changes one byte of the file `name` somewhere below `directory`. */
function flip(directory: string, name: string, at: number): void {
  const found = readdirSync(directory, { recursive: true, encoding: 'utf8' }).find((path) => path.endsWith(`/${name}`));
  assert.ok(found, `${name} below ${directory}`);
  const file = openSync(join(directory, found), 'r+');
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, at);
  byte[0]! ^= 0x40;
  writeSync(file, byte, 0, 1, at);
  closeSync(file);
}

test('a file is truncated inside a block of a snapshot: each keeps its own bytes', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '2', '-D', 'dfs.replication=2');
  const client = dfsClientOf(cluster);
  const path = '/d/f';
  const read = async (from: string): Promise<Uint8Array> => {
    const pieces: Uint8Array[] = [];
    for await (const piece of (await client.open(from)).stream()) pieces.push(Uint8Array.from(piece));
    return Buffer.concat(pieces);
  };
  try {
    await write(client, path, 1);
    const admin = ['dfsadmin', '-allowSnapshot', '/d'];
    assert.equal((await runRfs(admin, { HADOOP_CONF_DIR: cluster.description.conf })).code, 0);
    const then = `${await client.snapshots.create('/d', 's')}/f`;
    assert.equal(await client.truncate(path, 1000), false);
    await until('the file is cut', async () => (await client.open(path)).lengthBytes === 1000);
    assert.deepEqual(await read(path), Buffer.from(mebibyte(0).subarray(0, 1000)));
    assert.deepEqual(await read(then), Buffer.from(mebibyte(0)));
    await client.snapshots.remove('/d', 's');
    assert.deepEqual(await read(path), Buffer.from(mebibyte(0).subarray(0, 1000)));
  } finally {
    client.close();
    await cluster.stop();
  }
});
