import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import process from 'node:process';
import { sleep } from '../peers/index.js';
import type { Testbed } from './testbed.js';

const MODEL = resolve(import.meta.dirname, '../../c/disk-model.c');
/** The model reads its speed and writes its counters more often than this. */
const MODEL_POLL_MS = 50;
const SECTOR_BYTES = 512;
const MAX_EVICTIONS = 20;
/** An idle kernel defers freeing the last packets of a sendfile, whose pages therefore stay. This is under 1 % of the data. */
const MAX_CACHED_BYTES = 4 * 1024 * 1024;

/** The parameters of bench/c/disk-model.c. A megabyte is 1,000,000 bytes. */
export interface DiskSpeed {
  readonly iops: number;
  readonly megabytesPerSecond: number;
  readonly kind: 'hdd' | 'cloud';
}

/** A third of a real hard disk's speed, so that the processor is not the limit. */
export const HARD_DISK_SPEED: DiskSpeed = { iops: 50, megabytesPerSecond: 50, kind: 'hdd' };
/** The values of the option `--disk`. */
export const DISK_SPEEDS = {
  hdd: HARD_DISK_SPEED,
  // The baseline of Amazon's gp3.
  cloud: { iops: 3000, megabytesPerSecond: 125, kind: 'cloud' },
} satisfies Record<string, DiskSpeed>;
export const UNLIMITED_DISK_SPEED: DiskSpeed = { iops: 0, megabytesPerSecond: 0, kind: 'hdd' };

/** The seconds that a disk needs at least for `bytes` in this many separate ranges. */
export function minDiskServiceSeconds(
  { iops, megabytesPerSecond, kind }: DiskSpeed,
  ranges: number,
  bytes: number,
): number {
  const [seeking, transferring] = [ranges / iops, bytes / 1e6 / megabytesPerSecond];
  return kind === 'hdd' ? seeking + transferring : Math.max(seeking, transferring);
}

export interface LocalFileSystemOptions {
  readonly type: 'ext4' | 'xfs';
  /** The kernel's readahead for the device. */
  readonly readaheadKb: number;
}

/** What one or more disks have done in a period. All figures are sums over the disks. */
interface Work {
  readonly elapsedSeconds: number;
  readonly seeks: number;
  readonly busySeconds: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
}

export function formatDiskActivity({ elapsedSeconds, busySeconds, seeks, readBytes, writtenBytes }: Work): string {
  const [read, written] = [readBytes, writtenBytes].map((bytes) => Math.round(bytes / 1e6));
  const busy = `busy for ${busySeconds.toFixed(1)} of ${elapsedSeconds.toFixed(1)} s`;
  return `${busy}, ${seeks} seeks, ${read} MB read, ${written} MB written`;
}

/**
 * What each MB of payload has cost the disks.
 * @param megabytes what clients and copies have asked the disks to read or write
 */
export function formatDiskCost(work: Work, megabytes: number): string {
  const perMegabyte = (total: number): string => (total / megabytes).toFixed(2);
  const transferred = perMegabyte((work.readBytes + work.writtenBytes) / 1e6);
  return `${formatDiskActivity(work)}; per MB of payload: ${perMegabyte(work.seeks)} seeks, ${transferred} MB`;
}

/** Throws without root. Makes signals end the process with a regular exit, which removes its testbeds. */
export function prepareForEmulatedDisks(): void {
  if (process.getuid?.() !== 0) throw new Error('the disk model needs root, for FUSE and loop devices');
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
}

const run = (program: string, ...args: string[]): string => execFileSync(program, args, { encoding: 'utf8' }).trim();
const numbersIn = (path: string): number[] => readFileSync(path, 'utf8').trim().split(/\s+/).map(Number);

/**
 * A real file system on a loop device over the disk model. Reads, writeback, the journal and flushes share one head.
 * The I/O controller of cgroups cannot model that, because it knows no seeks. A new disk has no delays.
 */
export class EmulatedDisk {
  readonly mountPoint: string;
  private readonly directory: string;
  private readonly device: string;
  private readonly mountOptions: string;

  /** @param dirtyLimitBytes writers wait when the disk has this many dirty bytes. Linux's default grows with the memory */
  constructor(testbed: Testbed, name: string, { type, readaheadKb }: LocalFileSystemOptions, dirtyLimitBytes: number) {
    this.directory = testbed.subdirectory(name);
    const path = (file: string): string => join(this.directory, file);
    this.mountPoint = path('mount');
    mkdirSync(this.mountPoint);
    run('cc', '-std=gnu23', '-O2', '-Wall', '-Wextra', MODEL, '-lm', '-o', path('model'));
    run('truncate', '--size=64G', path('image'));
    run(
      `mkfs.${type}`,
      '-q',
      ...(type === 'ext4' ? ['-J', 'size=256', '-E', 'lazy_journal_init=1'] : []),
      path('image'),
    );
    writeFileSync(path('device'), '');
    this.writeSpeed(UNLIMITED_DISK_SPEED);
    // The model must keep its schedule while the daemons use all cores.
    run('nice', '-n', '-10', path('model'), this.directory);
    testbed.defer(() => run('umount', '--lazy', path('device')));
    this.device = run('losetup', '--find', '--show', '--direct-io=on', path('device'));
    testbed.defer(() => run('losetup', '--detach', this.device));

    // These attributes outlive the use of a loop device. A change of max_bytes is stored in max_ratio.
    for (const attribute of ['queue/read_ahead_kb', 'bdi/strict_limit', 'bdi/max_ratio']) {
      const original = readFileSync(this.sysfs(attribute));
      testbed.defer(() => writeFileSync(this.sysfs(attribute), original));
    }
    writeFileSync(this.sysfs('queue/read_ahead_kb'), String(readaheadKb));
    writeFileSync(this.sysfs('bdi/strict_limit'), '1');
    writeFileSync(this.sysfs('bdi/max_bytes'), String(dirtyLimitBytes));

    // Without these options, ext4 uses the disk in the background after a mount.
    this.mountOptions = type === 'ext4' ? 'noatime,noinit_itable,no_prefetch_block_bitmaps' : 'noatime';
    this.mount();
    testbed.defer(() => {
      this.writeSpeed(UNLIMITED_DISK_SPEED);
      run('umount', '--lazy', this.mountPoint);
    });
  }

  async setSpeed(speed: DiskSpeed): Promise<void> {
    this.writeSpeed(speed);
    await sleep(MODEL_POLL_MS);
  }

  /** Removes the delays, and writes everything back. */
  async settle(): Promise<void> {
    await this.setSpeed(UNLIMITED_DISK_SPEED);
    // Unlike a sync, this also empties the journal.
    run('fsfreeze', '--freeze', this.mountPoint);
    run('fsfreeze', '--unfreeze', this.mountPoint);
  }

  /** Settles the disk, and evicts all replicas from the page cache. Their inodes stay cached. */
  async evictReplicas(): Promise<void> {
    await this.settle();
    const forEachFile = (...action: string[]): string =>
      run('find', this.mountPoint, '-name', 'blk_*', '-exec', ...action);
    // Pages stay while they are being read ahead, or wait in a socket.
    let cachedBytes = Number.POSITIVE_INFINITY;
    for (let attempt = 0; attempt < MAX_EVICTIONS && cachedBytes > 0; attempt++) {
      forEachFile('dd', 'if={}', 'iflag=nocache', 'count=0', 'status=none', ';');
      await sleep(MODEL_POLL_MS);
      const sizes = forEachFile('fincore', '--bytes', '--noheadings', '--output=RES', '{}', '+').split('\n');
      cachedBytes = sizes.reduce((sum, size) => sum + Number(size), 0);
    }
    if (cachedBytes > MAX_CACHED_BYTES)
      throw new Error(`${cachedBytes} bytes in ${this.mountPoint} stay in the page cache`);
  }

  /** Empties all caches of the disk, as a reboot does. No file may be open. */
  remount(): void {
    run('umount', this.mountPoint);
    run('blockdev', '--flushbufs', this.device);
    this.mount();
  }

  /** Runs `action`, and also returns what the disks have done meanwhile. */
  static async during<T>(
    disks: readonly EmulatedDisk[],
    action: () => Promise<T>,
  ): Promise<{ readonly result: T; readonly work: Work }> {
    const counters = async (): Promise<number[]> => {
      await sleep(MODEL_POLL_MS);
      return disks
        .map((disk) => [...numbersIn(join(disk.directory, 'counters')), ...numbersIn(disk.sysfs('stat'))])
        .reduce((sums, values) => sums.map((sum, at) => sum + values[at]!));
    };
    const before = await counters();
    const startMs = performance.now();
    const result = await action();
    const elapsedSeconds = (disks.length * (performance.now() - startMs)) / 1000;
    const [seeks, busyMs, , , read, , , , written] = (await counters()).map((value, at) => value - before[at]!);
    const [readBytes, writtenBytes] = [read! * SECTOR_BYTES, written! * SECTOR_BYTES];
    return { result, work: { elapsedSeconds, seeks: seeks!, busySeconds: busyMs! / 1000, readBytes, writtenBytes } };
  }

  private mount(): void {
    run('mount', '-o', this.mountOptions, this.device, this.mountPoint);
  }

  private writeSpeed({ iops, megabytesPerSecond, kind }: DiskSpeed): void {
    writeFileSync(join(this.directory, 'speed'), `${iops} ${megabytesPerSecond} ${kind}\n`);
  }

  private sysfs(attribute: string): string {
    return `/sys/block/${basename(this.device)}/${attribute}`;
  }
}
