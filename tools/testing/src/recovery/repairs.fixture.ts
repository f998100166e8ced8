import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { TestContext } from 'node:test';
import { FailureError } from '@rfs/base/failure';
import { type BlockId, idToText } from '@rfs/base/ids';
import type { CreateFileOptions } from '@rfs/client/dfs';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { internalBlockId } from '@rfs/protocol/erasure-coding';
import { ProcessCluster, runRfsInProcess } from '../cluster/index.js';
import { replicaFiles } from '../mixed/faults.js';

export const BLOCK_BYTES = 16_384;

const SETTINGS = [
  `dfs.namenode.fs-limits.min-block-size=${BLOCK_BYTES}`,
  'dfs.heartbeat.interval=300ms',
  'dfs.namenode.stale.datanode.interval=4000',
  'dfs.namenode.safemode.threshold-pct=0',
  'dfs.client.retry.window.base=100',
].map((setting) => `-D${setting}`);

/** A cluster that ends with the test, and the operations that the tests of fsck's repairs share. */
export async function startFsckRepairCluster(t: TestContext, ...words: readonly string[]) {
  const cluster = await ProcessCluster.start('--no-flight', ...SETTINGS, ...words);
  const { conf, datanodes } = cluster.description;
  const dfs = openClient(findClientConfig({ environment: {}, confDirectory: conf }));
  t.after(async () => {
    dfs.close();
    await cluster.stop();
  });
  const blockAt = async (path: string, offset: number) => (await dfs.blockLocations(path, offset, 1)).blocks[0]!;
  return {
    cluster,
    dfs,
    blockAt,
    rfs: (line: string) => runRfsInProcess(line.split(' '), { HADOOP_CONF_DIR: conf }),
    async write(path: string, bytes: Uint8Array, options: CreateFileOptions = {}): Promise<void> {
      const output = await dfs.create(path, { replication: 1, blockSizeBytes: BLOCK_BYTES, ...options });
      await output.write(bytes);
      await output.close();
    },
    /** A range of a file, by default all of it; undefined if it cannot be read. */
    async read(path: string, from = 0, to = Number.POSITIVE_INFINITY): Promise<Buffer | undefined> {
      try {
        const input = await dfs.open(path, { retries: false });
        const bytes = Buffer.alloc(Math.max(0, Math.min(to, input.lengthBytes) - from));
        await input.read(from, bytes);
        return bytes;
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        return undefined;
      }
    },
    /** The data files of the replicas or internal blocks of the block at `offset`. */
    async replicasAt(path: string, offset: number): Promise<string[]> {
      const { b, blockIndices } = await blockAt(path, offset);
      const ids = blockIndices?.length
        ? Array.from(blockIndices, (index) => internalBlockId(b.blockId as BlockId, index))
        : [b.blockId];
      const all = datanodes.flatMap(({ dir }) => replicaFiles(dir));
      return ids.flatMap((id) => all.filter((file) => basename(file) === `blk_${idToText(id)}`));
    },
  };
}

export function flipByte(file: string, offset: number): void {
  writeFileSync(
    file,
    readFileSync(file).map((byte, at) => (at === offset ? ~byte : byte)),
    { flag: 'r+' },
  );
}
