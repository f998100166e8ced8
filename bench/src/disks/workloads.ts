import type { HadoopSettings } from './cluster.js';
import { type DiskSpeed, type LocalFileSystemOptions, minDiskServiceSeconds } from './emulated-disk.js';

export const MIB = 1024 * 1024;
/** Writers wait when a disk has this many dirty bytes. */
export const DIRTY_LIMIT_BYTES = 128 * MIB;
/** The size of the files that are read, and their number. */
export const [FILE_LENGTH, FILES] = [64 * MIB, 8];
/** The size of a column chunk, and the number of columns in a file. */
export const [COLUMN_BYTES, COLUMNS] = [2 * MIB, 32];
/** DiskLoad.java and parquet_query.py read this many columns. */
const READ_COLUMNS = 3;
/** The disks of the rows `equal` and `slow`. */
export const HEALTHY_DISK_SPEED: DiskSpeed = { iops: 10, megabytesPerSecond: 10, kind: 'hdd' };
export const SLOW_DISK_SPEED: DiskSpeed = { iops: 2, megabytesPerSecond: 2, kind: 'hdd' };

/** A row of the table. */
interface DiskWorkload {
  /** Ends with the unit. */
  readonly title: string;
  /** The best figure that the disk allows, without the checksums and the file system's metadata. */
  readonly limit?: (disk: DiskSpeed) => number;
  /** Apache runs with each of these settings, and its best median counts. rfs runs with its defaults. */
  readonly apache: readonly HadoopSettings[];
}

/**
 * Apache's default of 4 MB, and these other sizes. They were the best of several from 0 to 16 MB: Linux shortens a readahead
 * to the device's largest request or to its own readahead, so a larger one leaves gaps.
 */
const readaheads = (...mebibytes: number[]): HadoopSettings[] => [
  {},
  ...mebibytes.map((each) => ({ 'dfs.datanode.readahead.bytes': each * MIB })),
];
/** The footer and the column chunks of one file. */
const parquetSeconds = (disk: DiskSpeed): number =>
  minDiskServiceSeconds(disk, 1 + READ_COLUMNS, READ_COLUMNS * COLUMN_BYTES);

const ALL = {
  hflush: { title: 'median hflush beside 24 readers, ms', apache: [{}] },
  pread: {
    title: 'preads of 1 MB per second',
    limit: (disk) => 1 / minDiskServiceSeconds(disk, 1, MIB),
    apache: readaheads(1),
  },
  parquet: {
    title: 'Parquet-like files per second',
    limit: (disk) => 1 / parquetSeconds(disk),
    apache: readaheads(1, 2),
  },
  sequential: {
    title: 'eight sequential readers, MB/s',
    limit: (disk) => disk.megabytesPerSecond,
    apache: readaheads(1),
  },
  hsync: {
    title: 'longest hsync beside a bulk writer, s',
    limit: (disk) => minDiskServiceSeconds(disk, 1, 0),
    apache: [{}, { 'dfs.datanode.sync.behind.writes': true }],
  },
  shared: { title: 'preads of 1 MB beside a bulk writer, per second', apache: [{}] },
  restart: { title: 'disk time until it serves after a clean stop, s', apache: [{}] },
  equal: {
    title: 'writes with four equal disks, MB/s',
    limit: () => 4 * HEALTHY_DISK_SPEED.megabytesPerSecond,
    apache: [{}],
  },
  slow: {
    title: 'writes with one slow disk of four, MB/s',
    limit: () => 3 * HEALTHY_DISK_SPEED.megabytesPerSecond + SLOW_DISK_SPEED.megabytesPerSecond,
    apache: [{}],
  },
  spark: {
    title: 'Spark query on cold Parquet files, s',
    limit: (disk) => FILES * parquetSeconds(disk),
    apache: readaheads(1, 2),
  },
} satisfies Record<string, DiskWorkload>;

export type DiskWorkloadName = keyof typeof ALL;
export const DISK_WORKLOADS: Readonly<Record<DiskWorkloadName, DiskWorkload>> = ALL;

/** What to measure for one peer. */
export interface DiskBenchPlan {
  readonly disk: DiskSpeed;
  readonly fileSystem: LocalFileSystemOptions;
  readonly rounds: number;
  /** The duration of a load that does not end by itself. */
  readonly seconds: number;
  /** The number of replicas of the row `restart`. */
  readonly replicas: number;
  /** Each set of the datanode's settings that some of these rows need, with those rows. Empty if none of them is wanted. */
  runsOf<Name extends DiskWorkloadName>(
    rows: readonly Name[],
  ): { readonly settings: HadoopSettings; readonly rows: Name[] }[];
  /** @param details shown in the progress output */
  record(row: DiskWorkloadName, settings: HadoopSettings, figure: number, details: string): void;
}
