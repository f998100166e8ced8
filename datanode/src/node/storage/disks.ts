import { checkNoNewTemporaryDirectory, datanodeOptions as options } from '@rfs/base/config';
import type { Logger } from '@rfs/base/log';
import type { UnopenedDirectoryFailure } from '../../namenodes/index.js';
import { DiskSet, SlowDiskDetector, StorageDirectories, slowDiskSettings } from '../../store/index.js';
import type { DatanodeBaseServices } from '../base-services.js';
import { diskLatencyObserver } from '../metrics/latencies.js';
import { diskSettings, reservedSpaceOf, toleratedVolumeFailures, volumeLocations, workerCount } from '../settings.js';

/** The data directories of a datanode, and the schedulers of their disks. */
export interface Disks {
  readonly diskSet: DiskSet;
  readonly slowDisks: SlowDiskDetector;
  readonly directories: StorageDirectories;
  /** The directories that could not be opened. */
  readonly failedDirectories: () => UnopenedDirectoryFailure[];
}

/** The `onStall` callback of every thread, because only the thread that notices a stall first reports it. */
export function diskStallLogger(log: Logger): (directory: string) => void {
  return (directory) =>
    log.warn('a disk does not respond; it counts as failed after dfs.datanode.disk.check.timeout', { directory });
}

/** Locks the data directories. Their replicas are read later, when the block pool is known. */
export async function openDisks({
  config,
  env,
  storageLifecycle,
  latencies,
  metrics,
}: DatanodeBaseServices): Promise<Disks> {
  const { clock, random, log, threads } = env;
  checkNoNewTemporaryDirectory(config, options.dataDirs);

  const diskSet = new DiskSet({
    ...diskSettings(config),
    ...env.platform.diskCalls,
    clock,
    onStall: diskStallLogger(log),
    threads,
    workers: workerCount(config),
    thread: 0,
    onLatency: diskLatencyObserver(latencies.disks, metrics),
  });
  for (const { path } of config.get(options.dataDirs)) diskSet.add(path);
  env.mayHang(() => diskSet.isStuck);
  storageLifecycle.add('disks', () => diskSet.stop());
  const directories = await storageLifecycle.open(
    'data directories',
    () =>
      StorageDirectories.open({
        files: diskSet.files,
        random: random.fork('storage'),
        locations: volumeLocations(config),
        reservation: (location) => reservedSpaceOf(config, location),
        permissions: config.get(options.dataDirPermissions),
        toleratedFailures: toleratedVolumeFailures(config),
      }),
    (opened) => opened.release(),
  );
  for (const { location, error } of directories.failed)
    log.error('a data directory failed', { directory: location.directory, error });
  const failedAtMs = clock.nowMs();
  const failedDirectories = () =>
    directories.failed.map(({ location }) => ({ directory: location.directory, failedAtMs }));
  const slowDisks = new SlowDiskDetector(diskSet, config.live(slowDiskSettings));
  return { diskSet, slowDisks, directories, failedDirectories };
}
