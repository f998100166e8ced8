import type { Config } from '@rfs/base/config';
import { removeMatchingFiles } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { OfflineCommandEnv } from '@rfs/namenode/environment';
import { FILES_REPLACED_BY_RESTORE } from '@rfs/namenode/offline';
import {
  CUTOVER_MARKER,
  checkNotExportedToApache,
  NODE_METADATA_FILES,
  nameDirectoriesOf,
  removeDurably,
} from '@rfs/namenode/storage';
import { isJournalFenced, openApacheStorage, unfenceApache } from '../apache/storage/index.js';
import {
  type CutoverEnv,
  checkIsImportingNamenode,
  checkStillImportingNamenode,
  clearLeftovers,
  hasUnfinishedCutover,
  isAlreadyMigrated,
  openRemoteImportStore,
  runCutover,
  withNamenodeLogin,
} from './adopt.js';
import { PreparedStore } from './prepared-store.js';
import { exportToApache } from './rollback.js';

/**
 * What `abortCutover` has done. After each, Apache can start.
 * - `not-begun`: there was nothing to undo.
 * - `undone`: Apache's images and edits are as they were.
 * - `exported`: Apache has a new image, so its other namenodes need `-bootstrapStandby`.
 */
export type AbortCutoverResult = 'not-begun' | 'undone' | 'exported';

const ignore = (): void => undefined;

/** `rfs adopt --abort`: returns the filesystem to Apache after an unfinished cutover. Throws StartRefused. */
export async function abortCutover(config: Config, system: OfflineCommandEnv): Promise<AbortCutoverResult> {
  const aborted = await withNamenodeLogin(
    config,
    system,
    async (env, lifecycle): Promise<AbortCutoverResult | undefined> => {
      const storage = await openApacheStorage(config);
      // A cutover that runs holds the lock of this store.
      await PreparedStore.open(storage, env, lifecycle, { report: ignore });
      if (!hasUnfinishedCutover(config, env)) {
        if (!(await isAlreadyMigrated(config, env))) {
          // Only the importing namenode knows the progress of the cutover.
          checkIsImportingNamenode(config);
          return 'not-begun';
        }
        // While Apache is fenced, an export has not finished and must be repeated.
        if (!storage.version.isFenced) checkNotExportedToApache(env.disk, storage.imageDirectories[0] as string);
        // They would prevent the export.
        await clearLeftovers(config, env, lifecycle);
        throw new StartRefused(
          'the cutover has finished, and rfs may have served changes. To roll back, run "rfs namenode --export"',
        );
      }
      checkStillImportingNamenode(config);
      if (storage.version.isFenced && (await isJournalFenced(storage, env))) return undefined;
      if (storage.version.isFenced) await unfenceApache(config, env);
      await removeState(config, env, lifecycle, CUTOVER_MARKER);
      return 'undone';
    },
  );
  if (aborted !== undefined) return aborted;
  // Unfencing discards the edits that journal nodes received while they were being fenced. So Apache needs an image that has them all.
  system.log.info('the journal nodes are fenced, so the abort finishes the cutover and then rolls it back');
  await runCutover(config, system, ignore);
  await exportToApache(config, system, { force: false }, ({ obstacles }) => {
    for (const { text } of obstacles) system.log.warn(text);
  });
  await withNamenodeLogin(config, system, (env, lifecycle) =>
    removeState(config, env, lifecycle, NODE_METADATA_FILES.exported),
  );
  return 'exported';
}

/** @param marker the file that keeps rfs from starting. It is removed last. */
async function removeState(config: Config, env: CutoverEnv, lifecycle: Lifecycle, marker: string): Promise<void> {
  const directories = nameDirectoriesOf(config).filter((directory) => env.disk.exists(directory));
  for (const directory of directories) {
    await removeMatchingFiles(directory, FILES_REPLACED_BY_RESTORE);
    env.disk.syncDirectorySync(directory);
  }
  // Opening it as a target empties it. An unreachable store may be why the cutover has failed, and Apache does not need it.
  await openRemoteImportStore(await openApacheStorage(config), env, lifecycle, true).catch(
    ({ message: reason }: Error) =>
      env.log.warn('the remote store was not emptied, so the next cutover needs another name or table in its URL', {
        reason,
      }),
  );
  for (const directory of directories) removeDurably(env.disk, directory, marker);
}
