import { datanodeOptions as options } from '@rfs/base/config';
import type { FailedDirectory } from '../reports/index.js';
import { QueuedFiles, StorageDirectories, systemFiles } from '../store/index.js';
import type { DatanodeBase } from './base.js';
import { diskTimeouts, toleratedFailures, volumeLocations, workerCount } from './settings.js';

/** The data directories of a datanode, and the queues of their disks. */
export interface Disks {
  readonly files: QueuedFiles;
  readonly directories: StorageDirectories;
  /** The directories that could not be opened. */
  readonly failedDirectories: () => FailedDirectory[];
}

/** Locks the data directories. Their replicas are read later, when the block pool is known. */
export async function openDisks({ config, env, lifecycle, latencies }: DatanodeBase): Promise<Disks> {
  const { clock, random, log, threads } = env;

  const files = new QueuedFiles({
    files: systemFiles,
    clock,
    timeouts: diskTimeouts(config),
    onStall: (directory) =>
      log.warn('a disk does not respond; it counts as failed after dfs.datanode.disk.check.timeout', { directory }),
    threads,
    workers: workerCount(config),
    thread: 0,
    latencies: latencies.disks,
  });
  for (const { path } of config.get(options.dataDirs)) files.addDisk(path);
  env.mayHang(() => files.isStuck);
  lifecycle.add('disks', () => files.stop());
  const directories = await lifecycle.open(
    'data directories',
    () =>
      StorageDirectories.open({
        files,
        random: random.fork('storage'),
        locations: volumeLocations(config),
        reservation: { bytes: config.get(options.reservedBytes), percent: config.get(options.reservedPercent) },
        permissions: config.get(options.dataDirPermissions),
        toleratedFailures: toleratedFailures(config),
      }),
    (opened) => opened.release(),
  );
  for (const { location, error } of directories.failed)
    log.error('a data directory failed', { directory: location.directory, error });
  const failedAtMs = clock.nowMs();
  const failedDirectories = () =>
    directories.failed.map(({ location }) => ({ directory: location.directory, failedAtMs }));
  return { files, directories, failedDirectories };
}
