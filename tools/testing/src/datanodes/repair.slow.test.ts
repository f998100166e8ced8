import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { dfsClientOf, killHard, ProcessCluster, resumeProcess, suspendProcess, until } from '../cluster/index.js';

const MB = 1024 * 1024;
const DATA = Buffer.alloc(128 * MB, seededRandom(1).bytes(MB + 1));
const SETTINGS = {
  'dfs.block.access.token.enable': 'true',
  'dfs.encrypt.data.transfer': 'true',
  'dfs.heartbeat.interval': '500ms',
  'dfs.namenode.redundancy.interval.seconds': '200ms',
  'dfs.blockreport.initialDelay': '0',
  'dfs.client.block.write.replace-datanode-on-failure.policy': 'NEVER',
};

let cluster: ProcessCluster;
let client: DfsClient;

before(async () => {
  const words = Object.entries(SETTINGS).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  cluster = await ProcessCluster.start('--datanodes', '3', '--no-flight', ...words);
  client = dfsClientOf(cluster);
});

after(async () => {
  client.close();
  await cluster.stop();
});

/** Writes one block, and returns the paths of its replicas by datanode. */
async function write(path: string, bytes: Buffer, replication: number): Promise<() => (string | undefined)[]> {
  const output = await client.create(path, { replication });
  await output.write(bytes);
  await output.close();
  await until('all replicas are reported', async () => (await blockOf(path)).locs.length === replication);
  const name = new RegExp(`finalized/.*/blk_${(await blockOf(path)).b.blockId}$`);
  return () =>
    cluster.description.datanodes.map(({ dir }) =>
      fs
        .readdirSync(dir, { recursive: true, encoding: 'utf8' })
        .map((file) => join(dir, file))
        .find((file) => name.test(file)),
    );
}

async function blockOf(path: string) {
  return (await client.blockLocations(path, 0, 1)).blocks[0]!;
}

function flip(path: string, at: number): void {
  const file = fs.openSync(path, 'r+');
  fs.writeSync(file, Uint8Array.of(~DATA[at]!), 0, 1, at);
  fs.closeSync(file);
}

/** The sum of a counter over datanodes. */
async function total(metric: string, datanodes = cluster.now().datanodes): Promise<number> {
  const texts = await Promise.all(datanodes.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()));
  const line = new RegExp(`^rfs_datanode_${metric}_total (\\S+)`, 'm');
  return texts.reduce((sum, text) => sum + Number(line.exec(text)![1]), 0);
}

test('a flipped byte in a block of 128 MB is repaired with one chunk from the network', async () => {
  const damaged = (await write('/flipped', DATA, 2))().find(Boolean)!;
  flip(damaged, 100 * MB);
  await until('a reader has met the damage', async () => {
    await (await client.open('/flipped')).read(100 * MB, Buffer.alloc(1));
    return (await total('corrupt')) > 0;
  });
  await until('it is repaired', async () => (await total('repairs')) > 0);
  assert.ok(fs.readFileSync(damaged).equals(DATA));
  assert.equal(await total('pull_fetched_bytes'), 512);
  assert.ok((await total('read_bytes')) < MB);
  await until('the namenode counts it again', async () => (await blockOf('/flipped')).locs.length === 2);
});

test('two replicas that are damaged in different places are both repaired', async () => {
  const bytes = DATA.subarray(0, 2000);
  const [one, other] = (await write('/both', bytes, 2))().filter(Boolean) as [string, string];
  flip(one, 100);
  flip(other, 1500);
  const repairs = await total('repairs');
  // Each replica fails this read, so both are reported before either is repaired.
  await Promise.allSettled([client.open('/both').then((input) => input.read(0, Buffer.alloc(bytes.length)))]);
  await until('both are repaired', async () => (await total('repairs')) >= repairs + 2);
  assert.deepEqual([fs.readFileSync(one), fs.readFileSync(other)], [bytes, bytes]);
});

test('re-replication does not wait for a source datanode that hangs', async () => {
  const replicas = await write('/copied', DATA.subarray(0, 16 * MB), 2);
  const { datanodes } = cluster.description;
  const target = replicas().indexOf(undefined);
  const { pid } = datanodes[(target + 1) % 3]!;
  suspendProcess(pid);
  try {
    await client.setReplication('/copied', 3);
    await until('the copy is there', async () => (await total('pulled_copies', [datanodes[target]!])) === 1, 30_000);
  } finally {
    resumeProcess(pid);
  }
  assert.ok(fs.readFileSync(replicas()[target]!).equals(DATA.subarray(0, 16 * MB)));
  assert.ok((await total('pull_holders_left')) >= 1);
});

test('a datanode that has missed an append gets only the tail', async () => {
  const replicas = await write('/appended', DATA.subarray(0, 8 * MB), 3);
  const [first] = cluster.description.datanodes;
  killHard(first!.pid);
  const output = await client.append('/appended');
  await output.write(DATA.subarray(8 * MB, 8 * MB + 1000));
  await output.close();
  const restarted = () => cluster.now().datanodes.slice(0, 1);
  await until('it is repaired', async () => (await total('repairs', restarted()).catch(() => 0)) > 0);
  assert.equal(await total('pull_fetched_bytes', restarted()), 1000);
  assert.ok(fs.readFileSync(replicas()[0]!).equals(DATA.subarray(0, 8 * MB + 1000)));
});
