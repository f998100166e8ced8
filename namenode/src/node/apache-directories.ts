// A name directory may have Apache's `current` beside rfs's own files, when its cluster moves in
// (docs/guides/clusters/moving-in.md).
import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Disk } from '@rfs/base/env';
import { nameDirectoriesOf } from './storage/directories/name-directories.js';

/** The name directories in which Apache's namenode has a file system. */
export function directoriesOfApache(config: Config, disk: Disk): string[] {
  return nameDirectoriesOf(config).filter((path) => disk.exists(join(path, 'current', 'VERSION')));
}

/** Why no new file system may be created, with the next step; undefined unless a name directory has one of Apache. */
export function apacheObstacle(config: Config, disk: Disk): string | undefined {
  const [directory] = directoriesOfApache(config, disk);
  return (
    directory &&
    `${directory} holds a file system of Apache HDFS. To take it over, run "rfs namenode --adopt". For a new one, give ` +
      `${options.nameDirs.key} a directory of its own`
  );
}
