import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { lockDirectory, makeDurableDirectory, setPermissions } from '@rfs/base/disk';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { NamenodeEnv } from '../env.js';

/** Creates the node's directory, closes it to other users, and locks it against other processes. Returns its path. */
export async function lockNameDirectory(config: Config, env: NamenodeEnv, lifecycle: Lifecycle): Promise<string> {
  const [first] = config.get(options.nameDirs);
  if (first === undefined) throw new Error(`${options.nameDirs.key} does not name a directory`);
  const directory = first.path;
  makeDurableDirectory(env.disk, directory);
  setPermissions(directory, config.get(options.nameDirPermissions));
  await lifecycle.open(
    'directory lock',
    () => lockDirectory(join(directory, 'in_use.lock')),
    (lock) => lock.release(),
  );
  return directory;
}
