import process from 'node:process';
import { oneOf, option, parseOptions } from '../options/index.js';
import { parseSystemName } from '../peers/index.js';
import { Comparison, formatFigure } from '../report/index.js';
import { DiskBenchCluster, type DiskLoadResult } from './cluster.js';
import { DISK_SPEEDS, EmulatedDisk, formatDiskActivity, prepareForEmulatedDisks } from './emulated-disk.js';
import { Testbed } from './testbed.js';
import { DIRTY_LIMIT_BYTES, MIB } from './workloads.js';

/** What does a durable file cost with three replicas? docs/performance/data.md#durable-files describes the method. */
interface Row {
  readonly title: string;
  /** A request of bench/java/DiskLoad.java. Its files are below `directory`. */
  readonly request: (directory: string, seconds: number) => string;
  readonly figure: keyof DiskLoadResult;
}

const BLOCK_BYTES = 128 * MIB;
const files = (directory: string, bytes: number, seconds: number, threads = 16): string =>
  `write name=${directory}/ length=${bytes} threads=${threads} seconds=${seconds}`;
const bulkWriter = (directory: string): string => `write name=${directory}/bulk length=${8 * BLOCK_BYTES} files=1`;
const ROWS = {
  // Long enough for checkpoints of rfs's write-ahead log.
  small: {
    title: 'files of 4 KB, files/s',
    request: (at, seconds) => files(at, 4096, 3 * seconds),
    figure: 'perSecond',
  },
  medium: { title: 'files of 1 MB, files/s', request: (at, seconds) => files(at, MIB, seconds), figure: 'perSecond' },
  single: {
    title: 'one file of 4 KB at a time, ms',
    request: (at, seconds) => files(at, 4096, Math.ceil(seconds / 2), 1),
    figure: 'medianMs',
  },
  stream: {
    title: 'one stream, MB/s',
    request: (at) => `write name=${at}/ length=${6 * BLOCK_BYTES} count=1`,
    figure: 'megabytesPerSecond',
  },
  beside: {
    title: 'files of 4 KB beside a stream, files/s',
    request: (at, seconds) => `${files(at, 4096, seconds)} + ${bulkWriter(at)}`,
    figure: 'perSecond',
  },
} satisfies Record<string, Row>;

const options = parseOptions({
  peers: option.list('apache-sync,rfs,apache', parseSystemName),
  rows: option.list(Object.keys(ROWS).join(), oneOf(Object.keys(ROWS) as (keyof typeof ROWS)[])),
  disk: option.value('hdd', oneOf(['hdd', 'cloud'])),
  fs: option.value('ext4', oneOf(['ext4', 'xfs'])),
  rounds: option.number(3),
  seconds: option.number(10),
  'warm-up': option.number(3000, 1),
  define: option.settings(),
});
prepareForEmulatedDisks();
const comparison = new Comparison(
  `${options.disk}, ${options.fs}`,
  options.peers.map(({ name }) => name),
);
for (const peer of options.peers) {
  const testbed = new Testbed();
  const fileSystem = { type: options.fs, readaheadKb: 128 };
  const disks = [1, 2, 3].map((number) => new EmulatedDisk(testbed, `disk${number}`, fileSystem, DIRTY_LIMIT_BYTES));
  const cluster = await DiskBenchCluster.start(
    testbed,
    peer,
    disks.map((disk) => [disk]),
  );
  await cluster.startDatanodes(options.define);
  await cluster.load(`write name=/warm-up/small/ length=4096 threads=16 count=${options['warm-up']}`);
  await cluster.load(`write name=/warm-up/large length=${BLOCK_BYTES} count=1`);
  for (let round = 0; round < options.rounds; round++) {
    for (const row of options.rows) {
      const { title, request, figure } = ROWS[row];
      for (const disk of disks) await disk.settle();
      for (const disk of disks) await disk.setSpeed(DISK_SPEEDS[options.disk]);
      const { result, work } = await EmulatedDisk.during(disks, () =>
        cluster.load(request(`/${round}/${row}`, options.seconds)),
      );
      comparison.record(title, peer.name, [result[figure]]);
      const after = `after ${Math.round(process.uptime())} s`;
      process.stderr.write(
        `${after}: ${peer.name} ${row} ${formatFigure(result[figure])} (${formatDiskActivity(work)})\n`,
      );
    }
  }
  testbed.close();
}
process.stdout.write(comparison.toMarkdown());
