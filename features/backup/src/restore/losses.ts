import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { lockDirectory } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { createLossReport, type LossReport } from '@rfs/base/loss-report';
import type { OfflineCommandEnv } from '@rfs/namenode/environment';
import { compareNamespaces, openReadOnlyNamespace, type ReadOnlyNamespace } from '@rfs/namenode/namespace';
import {
  FILES_REPLACED_BY_RESTORE,
  openFullyReplayedNamespace,
  openLocalStoreCopy,
  openRemoteStoreEngine,
  readBackup,
  readStoreClusterId,
  remoteStoreCopySource,
  UnpackedBackup,
} from '@rfs/namenode/offline';
import { lockNameDirectories, nameDirectoriesOf, openNameDirectories } from '@rfs/namenode/storage';
import { findNameserviceInBackup } from './preconditions.js';

const BLOCKS = 'Files with lost blocks can be listed after the datanodes have reported: see "rfs restore --report".';

/**
 * What a restore of this backup deletes on the stopped namenode of this configuration: the changes that its namespace has and
 * the backup lacks. The namespace is not changed. Throws StartRefused or NewerRelease if the backup cannot be used,
 * or the namenode is running.
 */
export async function findLossesFromOverwrite(
  config: Config,
  env: OfflineCommandEnv,
  file: string,
): Promise<LossReport> {
  const backup = await readBackup(file);
  const number = findNameserviceInBackup(backup, config, file);
  // Refuse a running namenode first: the code below would treat its namespace as damaged, and list no losses.
  for (const path of nameDirectoriesOf(config).filter((each) => env.disk.exists(each)))
    await (await lockDirectory(join(path, 'in_use.lock'))).release();
  const notCompared = (reason: string) => ({
    ...createLossReport(backup.timeMs, [], [reason, BLOCKS]),
    isIncomplete: true,
  });
  const lifecycle = new Lifecycle(env.clock, env.log, config.get(options.closeTimeoutMs));
  try {
    const latest = await openLatest(config, env, lifecycle);
    if (latest === undefined) return notCompared('This namenode has no namespace, so later changes cannot be listed.');
    const tables = await lifecycle.open(
      'backup',
      () => UnpackedBackup.open(file),
      (opened) => opened.close(),
    );
    const restored = tables.namespace(number);
    if (latest.groupId !== restored.groupId) throw new StartRefused(`it belongs to cluster ${latest.groupId}`);
    const losses = compareNamespaces(latest.tree, restored.tree);
    return createLossReport(backup.timeMs, losses, [BLOCKS]);
  } catch (error) {
    // A damaged namespace is the usual reason for a restore, so it must not prevent one.
    const reason = `The namespace of this namenode cannot be compared, so its later changes are not listed: ${(error as Error).message}`;
    return notCompared(reason);
  } finally {
    await lifecycle.close();
  }
}

/** The namespace in the name directories, or in a remote store whose namenodes have lost theirs. Undefined if there is none. */
async function openLatest(
  config: Config,
  env: OfflineCommandEnv,
  lifecycle: Lifecycle,
): Promise<ReadOnlyNamespace | undefined> {
  const { disk } = env;
  if (
    nameDirectoriesOf(config).some(
      (path) => disk.exists(path) && disk.list(path).some((name) => FILES_REPLACED_BY_RESTORE.test(name)),
    )
  )
    return (await openFullyReplayedNamespace(config, env, await openNameDirectories(config, env, lifecycle), lifecycle))
      .namespace;
  const engine = await openRemoteStoreEngine(config, env, lifecycle);
  if (engine === undefined || (await readStoreClusterId(engine)) === undefined) return undefined;
  const [first] = await lockNameDirectories(config, env, lifecycle);
  return openReadOnlyNamespace(
    await openLocalStoreCopy(await remoteStoreCopySource(engine), env, first as string, lifecycle),
  );
}
