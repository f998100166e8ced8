import { join } from 'node:path';
import type { Disk } from '@rfs/base/env';
import {
  forgetInstalled,
  readInstalled,
  recoverInstalledSnapshot,
  staleStates,
  stateDirectory,
} from '../../consensus/state-transfer/index.js';
import { makeLmdbStore, removeLmdbStore } from '../../store/index.js';
import type { NamenodeEnv } from '../env.js';

/**
 * Returns the directory of the state to start from. First it finishes the installation of another member's state if a
 * crash interrupted it, and removes directories that are no longer used. Throws JournalCorruption, or an error if the record of
 * the installed state is broken.
 */
export async function openStateDirectory(disk: Disk, directory: string, env: NamenodeEnv): Promise<string> {
  let installed = readInstalled(disk, directory);
  if (installed !== undefined) {
    const { mark } = installed;
    const { clock, random } = env;
    const options = { disk, directory: join(directory, 'journal'), clock, random: random.fork('installed') };
    const goesOn = await new Promise<boolean>((resolve, reject) => {
      recoverInstalledSnapshot(mark, options, (result) => (result instanceof Error ? reject(result) : resolve(result)));
    });
    if (!goesOn) {
      forgetInstalled(disk, directory);
      installed = undefined;
    }
  }
  for (const stale of staleStates(disk, directory, installed)) removeLmdbStore(stale);
  const path = join(directory, stateDirectory(installed));
  if (installed === undefined) await makeLmdbStore(disk, path);
  return path;
}
