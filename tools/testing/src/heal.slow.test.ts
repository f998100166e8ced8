import assert from 'node:assert/strict';
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { Blake3 } from '@rfs/base/checksum';
import { isFailure } from '@rfs/base/failure';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import {
  dfsClientOf,
  fetchJmxBean,
  killHard,
  ProcessCluster,
  resumeProcess,
  rpcClientOf,
  runRfs,
  suspendProcess,
  until,
} from './cluster/index.js';

const BLOCK_BYTES = 1024 * 1024;
/** Two full blocks and half a block. */
const FILE_BYTES = 2.5 * BLOCK_BYTES;
const FILES = 8;

/**
 * Datanodes count as dead after two seconds, and replicas are replaced at once. The test checks that this happens, not
 * how long it takes.
 */
const QUICK = {
  'dfs.heartbeat.interval': '200ms',
  'dfs.namenode.heartbeat.recheck-interval': '100',
  'dfs.namenode.redundancy.interval.seconds': '200ms',
  'dfs.namenode.reconstruction.pending.timeout-sec': '5',
  'dfs.blocksize': `${BLOCK_BYTES}`,
  'dfs.replication': '2',
};

function bytesOf(file: number): Uint8Array {
  return seededRandom(file).bytes(FILE_BYTES);
}

function digest(pieces: readonly Uint8Array[]): string {
  const blake = new Blake3();
  for (const piece of pieces) blake.update(piece);
  return Buffer.from(blake.digest()).toString('hex');
}

/** A cluster with some files, and the checks on it. */
class HealingCluster {
  readonly cluster: ProcessCluster;
  readonly client: DfsClient;
  private readonly rpc: ReturnType<typeof rpcClientOf>;
  private readonly wanted = new Map<number, string>();
  private reading = true;
  private readers: Promise<number>[] = [];

  private constructor(cluster: ProcessCluster) {
    this.cluster = cluster;
    this.client = dfsClientOf(cluster);
    this.rpc = rpcClientOf(cluster);
  }

  static async start(datanodes: number, settings: Readonly<Record<string, string>>, ...words: string[]) {
    const all = Object.entries({ ...QUICK, ...settings }).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
    return new HealingCluster(await ProcessCluster.start('--datanodes', String(datanodes), ...words, ...all));
  }

  async write(file: number): Promise<void> {
    const out = await this.client.create(`/file${file}`, { overwrite: true });
    await out.write(bytesOf(file));
    await out.close();
    this.wanted.set(file, digest([bytesOf(file)]));
  }

  async read(file: number): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of (await this.client.open(`/file${file}`)).stream()) pieces.push(Uint8Array.from(piece));
    assert.equal(digest(pieces), this.wanted.get(file), `file ${file}`);
  }

  /** Starts readers that run until `endReading`. A reader fails when a read fails or returns wrong bytes. */
  beginReading(count = 2): void {
    this.readers = Array.from({ length: count }, async (_, reader) => {
      let reads = 0;
      for (let file = reader; this.reading; file++) {
        await this.read(file % this.wanted.size);
        reads++;
      }
      return reads;
    });
    for (const reader of this.readers) reader.catch(() => undefined);
  }

  async endReading(): Promise<void> {
    this.reading = false;
    for (const reads of await Promise.all(this.readers)) assert.ok(reads > 0);
  }

  private async stats() {
    const stats = await callAsync(this.rpc, protocols.client, 'getFsStats', {});
    assert.ok(!isFailure(stats));
    return stats;
  }

  /** Returns true when no block lacks a replica, none is corrupt, and every block has two replicas. */
  async isWhole(): Promise<boolean> {
    const stats = await this.stats();
    assert.equal(stats.missing_blocks, 0);
    if (stats.under_replicated > 0 || stats.corrupt_blocks > 0) return false;
    const found = await this.locations();
    return [...found.values()].every(({ count }) => count === 2);
  }

  /** For each block: how many datanodes have it, and the digest of its correct content. */
  private async locations(): Promise<Map<string, { count: number; digest: string }>> {
    const found = new Map<string, { count: number; digest: string }>();
    for (const file of this.wanted.keys()) {
      const { blocks } = await this.client.blockLocations(`/file${file}`, 0, Number.MAX_SAFE_INTEGER);
      const bytes = bytesOf(file);
      for (const { b, locs, offset } of blocks) {
        const part = bytes.subarray(offset, offset + BLOCK_BYTES);
        found.set(`blk_${b.blockId}`, { count: locs.length, digest: digest([part]) });
      }
    }
    return found;
  }

  /**
   * Waits until the namenode says that every block has two replicas, and the disks confirm it: two files with the
   * correct content for each block below these directories.
   */
  async untilWhole(directories: readonly string[]): Promise<void> {
    let why = '';
    const whole = async (): Promise<boolean> => {
      why = (await this.isWhole()) ? await this.differenceOnDisk(directories) : 'the namenode lacks replicas';
      return why === '';
    };
    try {
      await until('all is whole', whole);
    } catch (error) {
      throw new Error(`${(error as Error).message}: ${why}`);
    }
  }

  private async differenceOnDisk(directories: readonly string[]): Promise<string> {
    const onDisk = directories.flatMap(replicasIn);
    for (const [block, { digest: wanted }] of await this.locations()) {
      const replicas = onDisk.filter((path) => basename(path) === block);
      if (replicas.length !== 2) return `${block} is in ${replicas.join(', ')}`;
      for (const replica of replicas) if (digestOf(replica) !== wanted) return `${replica} is wrong`;
    }
    return '';
  }

  async fsck(): Promise<void> {
    const { code, out, err } = await runRfs(['fsck', '/'], { HADOOP_CONF_DIR: this.cluster.description.conf });
    assert.equal(code, 0, out + err);
    assert.match(out, /\n Missing replicas:\t\t0 [\s\S]*is HEALTHY\n$/);
  }

  async end(): Promise<void> {
    this.reading = false;
    this.client.close();
    this.rpc.close();
    await this.cluster.stop();
  }
}

/** Block files of finalized replicas below a directory. */
function replicasIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /^blk_\d+$/.test(entry.name) && entry.parentPath.includes('/finalized/'))
    .map((entry) => join(entry.parentPath, entry.name));
}

/** Null when the file has just been deleted. */
function digestOf(path: string): string | null {
  try {
    return digest([readFileSync(path)]);
  } catch {
    return null;
  }
}

function flipByte(path: string): void {
  const bytes = readFileSync(path);
  bytes[Math.floor(bytes.length / 2)]! ^= 1;
  writeFileSync(path, bytes);
}

test('two of four datanodes are lost, one after the other: no read fails, and all replicas are replaced', async () => {
  const healing = await HealingCluster.start(4, {}, '--no-restart');
  try {
    for (let file = 0; file < FILES; file++) await healing.write(file);
    healing.beginReading();
    const directories = healing.cluster.description.datanodes.map(({ dir }) => dir);
    for (const { pid, dir } of healing.cluster.description.datanodes.slice(0, 2)) {
      await healing.untilWhole(directories);
      killHard(pid);
      rmSync(dir, { recursive: true });
      directories.shift();
    }
    await healing.untilWhole(directories);
    await healing.endReading();
    await healing.fsck();
  } finally {
    await healing.end();
  }
});

test('a byte is flipped in every replica of a datanode: the scanner finds them all, and all are replaced', async () => {
  const healing = await HealingCluster.start(3, { 'dfs.datanode.scan.period.hours': '2s' }, '--no-restart');
  try {
    for (let file = 0; file < FILES; file++) await healing.write(file);
    const { datanodes } = healing.cluster.description;
    await until('two replicas everywhere', () => healing.isWhole());
    const corrupted = replicasIn(datanodes[0]?.dir as string);
    assert.ok(corrupted.length > 3);
    for (const path of corrupted) flipByte(path);
    await healing.untilWhole(datanodes.map(({ dir }) => dir));
    const activity = await fetchJmxBean(datanodes[0]!.http, 'Hadoop:service=DataNode,name=DataNodeActivity*');
    const failures = activity.BlockVerificationFailures;
    assert.ok((failures as number) >= corrupted.length, `${failures} of ${corrupted.length} are counted`);
    await healing.fsck();
  } finally {
    await healing.end();
  }
});

test('one of two volumes fails under load: the datanode continues, and all replicas are replaced', async () => {
  const healing = await HealingCluster.start(3, { 'dfs.datanode.failed.volumes.tolerated': '-1' });
  try {
    const [first] = healing.cluster.description.datanodes;
    const { dir, pid } = first!;
    const conf = join(dir, 'conf', 'hdfs-site.xml');
    const second = join(dir, 'data2');
    const site = readFileSync(conf, 'utf8');
    const one = /(<name>dfs\.datanode\.data\.dir<\/name>\s*<value>)([^<]*)/;
    writeFileSync(conf, site.replace(one, `$1$2,file://${second}`));
    killHard(pid);
    const restarted = () => healing.cluster.now().datanodes[0]?.pid !== pid;
    await until('it runs with two volumes', restarted);
    for (let file = 0; file < FILES; file++) await healing.write(file);
    await until('two replicas everywhere', () => healing.isWhole());
    await until('the second volume has replicas', () => replicasIn(second).length > 0);

    healing.beginReading();
    const now = healing.cluster.now().datanodes[0]?.pid as number;
    renameSync(join(second, 'current'), join(dir, 'gone'));
    writeFileSync(join(second, 'current'), 'not a directory');
    for (let file = FILES; file < FILES + 4; file++) await healing.write(file);
    const { datanodes } = healing.cluster.description;
    await healing.untilWhole(datanodes.map((datanode) => join(datanode.dir, 'data')));
    await healing.endReading();
    assert.equal(healing.cluster.now().datanodes[0]?.pid, now, 'the datanode has not ended');
    await healing.fsck();
  } finally {
    await healing.end();
  }
});

test('a datanode that hangs in the middle of a pipeline and of a read does not stop its client', async () => {
  const settings = {
    'dfs.client.socket-timeout': '2000',
    'rfs.datanode.socket-timeout.min': '2000',
    'dfs.client.block.write.replace-datanode-on-failure.policy': 'NEVER',
  };
  const healing = await HealingCluster.start(3, settings, '--no-restart');
  const { client } = healing;
  const stopped: number[] = [];
  try {
    for (let file = 0; file < 2; file++) await healing.write(file);
    const { datanodes } = healing.cluster.description;
    const pidAt = (port: number) => datanodes.find(({ data }) => data.endsWith(`:${port}`))?.pid as number;
    const hangFirst = async (path: string, offset: number): Promise<number> => {
      const { blocks } = await client.blockLocations(path, offset, 1);
      const pid = pidAt(blocks[0]?.locs[0]?.id.xferPort as number);
      suspendProcess(pid);
      stopped.push(pid);
      return pid;
    };
    const bytes = bytesOf(7);
    const out = await client.create('/hung', {});
    await out.write(bytes.subarray(0, BLOCK_BYTES / 2));
    await out.hflush();
    const pid = await hangFirst('/hung', 0);
    await out.write(bytes.subarray(BLOCK_BYTES / 2));
    await out.close();
    const pieces: Uint8Array[] = [];
    for await (const piece of (await client.open('/hung')).stream()) pieces.push(Uint8Array.from(piece));
    assert.equal(digest(pieces), digest([bytes]));
    resumeProcess(pid);
    await until('two replicas everywhere', () => healing.isWhole());

    const read: Uint8Array[] = [];
    for await (const piece of (await client.open('/file1')).stream()) {
      if (read.length === 0) await hangFirst('/file1', 0);
      read.push(Uint8Array.from(piece));
    }
    assert.equal(digest(read), digest([bytesOf(1)]));
  } finally {
    for (const pid of stopped) resumeProcess(pid);
    await healing.end();
  }
});
