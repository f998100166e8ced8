// During a migration, a name directory may contain Apache's `current` beside rfs's own files
// (docs/migrate/from-hdfs.md).
import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Disk } from '@rfs/base/env';
import { nameDirectoriesOf } from '../storage/index.js';

/** The name directories in which Apache's namenode has a file system. */
export function findApacheNameDirectories(config: Config, disk: Disk): string[] {
  return nameDirectoriesOf(config).filter((path) => disk.exists(join(path, 'current', 'VERSION')));
}

/**
 * Why no new file system may be created, with advice; undefined unless a name directory holds an Apache file system.
 */
export function describeApacheDirectoryConflict(config: Config, disk: Disk): string | undefined {
  const [directory] = findApacheNameDirectories(config, disk);
  return (
    directory &&
    `${directory} contains a file system of Apache HDFS. To migrate it, run "rfs namenode --adopt". For a new ` +
      `file system, set ${options.nameDirs.key} to a separate directory`
  );
}
