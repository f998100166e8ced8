import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { RpcLoadGenerator } from '../load/index.js';
import { acceptAnyReply, getFileInfoCall, mkdirsCall, renameCall } from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  measureEachSystem,
  SERVER_AND_LOAD_CORES,
  sleep,
  withScratchDirectory,
} from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * Counts the write requests that a namenode's disk gets for 300 renames per second all over the namespace. The disk is
 * ext4 on a loop device, so this needs root.
 */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  files: option.number(1_000_000),
  seconds: option.number(95),
});
const FILES = options.files;
const [AT_ONCE, ROUND_MS] = [30, 100];
/** The last flush of the import must not count. */
const SETTLE_MS = 32_000;
const run = (program: string, ...words: string[]): string => execFileSync(program, words, { encoding: 'utf8' }).trim();
const pathOf = (at: number): string =>
  `/table-${Math.floor(at / 200)}/part-${at}-0b9f6c1e-52d7-4c0a-9e3b-7a41d8f25c66.snappy.parquet`;

async function measure({ rpc }: BenchmarkedSystem, statFile: string): Promise<string[]> {
  const open = () =>
    RpcLoadGenerator.open(rpc, protocols.client, { connections: 1, clients: 256, user: userInfo().username });
  const filler = await open();
  await filler.run({ count: FILES, make: (at) => mkdirsCall(pathOf(at)), check: acceptAnyReply });
  filler.close();
  await sleep(SETTLE_MS);
  const [load, reader] = [await open(), await open()];
  const counters = (): number[] => readFileSync(statFile, 'utf8').trim().split(/\s+/).map(Number);
  const before = counters();
  let [picks, maxMs, maxReadMs] = [0, 0, 0];
  const scattered = (): string => pathOf((picks++ * 37_087) % FILES);
  const work = { count: AT_ONCE, make: () => renameCall(scattered(), `${scattered()}.done`), check: acceptAnyReply };
  for (let round = 0; round < (options.seconds * 1000) / ROUND_MS; round++) {
    const reading = sleep(ROUND_MS / 2).then(() =>
      reader.run({ count: 1, make: () => getFileInfoCall('/'), check: acceptAnyReply }),
    );
    const [result, read] = await Promise.all([load.run(work), reading, sleep(ROUND_MS)]);
    maxReadMs = Math.max(maxReadMs, read.maxMs);
    maxMs = Math.max(maxMs, result.maxMs);
  }
  load.close();
  reader.close();
  const [, , , , writes = 0, , sectors = 0] = counters().map((value, at) => (value - before[at]!) / (picks / 2));
  return [writes.toFixed(2), (sectors / 2).toFixed(1), maxMs.toFixed(0), maxReadMs.toFixed(0)];
}

const results = await withScratchDirectory('disk-writes', async (directory) => {
  const [image, mount] = [join(directory, 'image'), join(directory, 'disk')];
  run('mkfs.ext4', '-q', image, '16G');
  mkdirSync(mount);
  run('mount', '-o', 'loop,noatime,noinit_itable', image, mount);
  try {
    process.env.TMPDIR = mount;
    const statFile = `/sys/dev/block/${run('mountpoint', '-d', mount)}/stat`;
    const choice = {
      peers: options.peers,
      datanodes: 0,
      properties: { 'dfs.replication': '1' },
      cores: SERVER_AND_LOAD_CORES,
    };
    return await measureEachSystem(choice, (peer) => measure(peer, statFile));
  } finally {
    run('umount', '--lazy', mount);
  }
});
const rows = [...results].map(([name, figures]) => [name, ...figures]);
process.stdout.write(
  markdownTable([['', 'writes per rename', 'KiB per rename', 'slowest rename, ms', 'slowest read, ms'], ...rows]),
);
