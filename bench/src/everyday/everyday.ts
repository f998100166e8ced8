import assert from 'node:assert/strict';
import { randomFillSync } from 'node:crypto';
import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type FileSystem } from 'rfs-hdfs-client';
import { oneOf, option, parseNumber, parseOptions } from '../options/index.js';
import {
  hadoopClassPath,
  RFS_PROGRAM_PATH,
  rfsUp,
  SERVER_AND_LOAD_CORES,
  withAllSystemsRunning,
  withMount,
  withScratchDirectory,
} from '../peers/index.js';
import { Comparison, formatRounds, markdownTable } from '../report/index.js';
import * as by from './interfaces.js';

/**
 * How long does everyday work take through each interface? rfs has three namenodes, three datanodes and its defaults. The
 * peer is Hadoop's shell on Apache HDFS with one namenode. The times of commands include their start.
 */
const INTERFACES = ['apache', 'shell', 'webhdfs', 's3', 'mount', 'node'] as const;
type InterfaceName = (typeof INTERFACES)[number];

const options = parseOptions({
  interfaces: option.list(INTERFACES.join(), oneOf(INTERFACES)),
  /**
   * The number of files in each tree. A tree of one file has `megabytes`, and the others have files of 4 KB. A number
   * that is repeated adds a round to its rows.
   */
  files: option.list('2000,20000,2000,1', (text) => parseNumber(text)),
  megabytes: option.number(512),
  /** With `yes`, a snapshot follows the upload and the copy. */
  snapshots: option.list('no,yes', oneOf(['no', 'yes'])),
  rounds: option.number(1),
  'warm-up': option.number(1000, 2),
  rclone: option.text('rclone'),
});
const SMALL_BYTES = 4096;
const FILES_PER_DIRECTORY = 100;
const BUCKET = '/everyday';

/** An interface, and a client of its cluster that checks the results. */
interface Side {
  readonly name: InterfaceName;
  readonly user: by.UserInterface;
  readonly fs: FileSystem;
}

interface Tree {
  readonly title: string;
  readonly directory: string;
  readonly fileCount: number;
  readonly size: number;
}

await withScratchDirectory('everyday', (scratch) =>
  withAllSystemsRunning(
    { peers: ['apache'], datanodes: 3, cores: SERVER_AND_LOAD_CORES, properties: { 'dfs.replication': '3' } },
    async ([apache]) => {
      const cluster = ['--namenodes', '3', '--datanodes', '3', '--s3', '--no-flight', '--no-restart'];
      const { description, stop } = await rfsUp([...cluster, '--dir', join(scratch, 'rfs')], SERVER_AND_LOAD_CORES);
      const { conf, webhdfs, s3 } = description;
      assert(apache !== undefined && s3 !== undefined);
      try {
        await using hdfs = await connect(undefined, { confDir: apache.conf });
        await using fs = await connect(undefined, { confDir: conf });
        const java = ['--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow'];
        const hadoop = ['-cp', await hadoopClassPath(apache.conf), 'org.apache.hadoop.fs.FsShell'];
        const rfs = [process.execPath, RFS_PROGRAM_PATH, 'fs', '--conf', conf] as const;
        const users: Record<InterfaceName, by.UserInterface> = {
          apache: by.shell(['java', ...java, ...hadoop]),
          shell: by.shell(rfs),
          webhdfs: by.shell(rfs, webhdfs.replace(/^http/, 'webhdfs')),
          s3: by.s3(options.rclone, s3),
          mount: by.mount(join(scratch, 'mounted')),
          node: by.nodeClient(fs),
        };
        const sides = options.interfaces.map((name) => ({
          name,
          user: users[name],
          fs: name === 'apache' ? hdfs : fs,
        }));
        await withMount(conf, join(scratch, 'mounted'), () => compare(sides, scratch));
      } finally {
        await stop();
      }
    },
  ),
);

async function compare(sides: readonly Side[], scratch: string): Promise<void> {
  const warmUp = makeTree(join(scratch, 'warm-up'), options['warm-up']);
  // One interface of each cluster is enough to warm its daemons.
  for (const [side] of Map.groupBy(sides, ({ fs }) => fs).values()) await measure(side as Side, warmUp, false);
  const shells = new Comparison('the shells, s', ['apache', 'shell']);
  const rows = new Map<string, number[][]>();
  const made = new Map<number, Tree>();
  const trees = options.files.map((count) =>
    made.getOrInsertComputed(count, () => makeTree(join(scratch, `tree-${count}`), count)),
  );
  for (const hasSnapshots of options.snapshots.map((answer) => answer === 'yes')) {
    for (const side of Array.from({ length: options.rounds }, () => sides).flat()) {
      // The sizes of an interface follow each other, because the speed of a machine drifts.
      for (const tree of trees) {
        for (const [operation, seconds] of await measure(side, tree, hasSnapshots)) {
          const row = `${tree.title}${hasSnapshots ? ', snapshots' : ''}: ${operation}`;
          process.stderr.write(`${side.name}, ${row}: ${seconds.toFixed(2)} s\n`);
          if (side.name === 'apache' || side.name === 'shell') shells.record(row, side.name, [seconds]);
          else
            rows.getOrInsertComputed(row, () => INTERFACES.map(() => []))[INTERFACES.indexOf(side.name)]?.push(seconds);
        }
      }
    }
  }
  const others = [...rows].map(([row, cells]) => [row, ...cells.slice(2).map(formatRounds)]);
  process.stdout.write(
    shells.toMarkdown() + markdownTable([['other interfaces of rfs, s', ...INTERFACES.slice(2)], ...others]),
  );
}

/** A table with two levels of partitions. */
function makeTree(directory: string, fileCount: number): Tree {
  const content = Buffer.alloc(fileCount === 1 ? options.megabytes << 20 : SMALL_BYTES);
  for (let at = 0; at < fileCount; at++) {
    const day = Math.floor(at / FILES_PER_DIRECTORY);
    const partition = join(directory, `month=${Math.floor(day / 30)}`, `day=${day % 30}`);
    mkdirSync(partition, { recursive: true });
    writeFileSync(join(partition, `part-${at}`), randomFillSync(content));
  }
  const title = fileCount === 1 ? `${options.megabytes} MB` : `${fileCount.toLocaleString('en')} files`;
  return { title, directory, fileCount, size: fileCount * content.length };
}

/** The seconds of each operation. The trees stay in the cluster, so that their deletion delays nothing. */
async function measure({ user, fs }: Side, tree: Tree, hasSnapshots: boolean): Promise<Map<by.Operation, number>> {
  await fs.mkdir(BUCKET, { recursive: true });
  const root = await fs.mkdtemp(`${BUCKET}/round-`);
  if (hasSnapshots) await fs.allowSnapshots(root);
  const source = tree.directory;
  const trees = { source, stored: `${root}/stored`, copied: `${root}/copied`, downloaded: `${source}.downloaded` };
  const seconds = new Map<by.Operation, number>();
  for (const operation of by.OPERATIONS.filter((each) => each in user)) {
    const startMs = performance.now();
    await user[operation]?.(trees);
    seconds.set(operation, (performance.now() - startMs) / 1000);
    await check(fs, operation, tree, trees);
    if (hasSnapshots && (operation === 'upload' || operation === 'copy')) await fs.createSnapshot(root, operation);
  }
  rmSync(trees.downloaded, { recursive: true });
  return seconds;
}

/** Throws unless the operation has had its effect. */
async function check(fs: FileSystem, operation: by.Operation, tree: Tree, trees: by.Trees): Promise<void> {
  const { stored, copied, downloaded } = trees;
  const expected = [tree.fileCount, tree.size];
  if (operation === 'upload' || operation === 'copy') {
    const { fileCount, size } = await fs.contentSummary(operation === 'copy' ? copied : stored);
    assert.deepEqual([fileCount, size], expected, operation);
  } else if (operation === 'download') {
    const sizes = by.localFiles(downloaded).map((name) => statSync(join(downloaded, name)).size);
    assert.deepEqual([sizes.length, sizes.reduce((sum, size) => sum + size, 0)], expected, operation);
  } else if (operation === 'chmod') {
    const entries = await fs.readdir(copied, { recursive: true, withFileTypes: true });
    assert.ok(
      entries.every(({ stats }) => (stats.mode & 0o777) === by.NEW_MODE),
      operation,
    );
  } else if (operation === 'delete') await assert.rejects(fs.stat(copied), { code: 'ENOENT' });
}
