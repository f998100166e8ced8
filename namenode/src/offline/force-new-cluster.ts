import { join } from 'node:path';
import type { Config } from '@rfs/base/config';
import type { Disk } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { type ForceNewClusterResult, forceNewCluster, type StoredCheckpoint } from '../consensus/replicator/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import { nodeConfigOf } from '../environment/index.js';
import { CommandKind, type CommandMessage, LogCommandEncoder } from '../namespace/index.js';
import {
  clusterSecretPath,
  IntegrityHistoryFile,
  JOURNAL_DIRECTORY_NAME,
  localCheckpointIndex,
  openClusterSecret,
  removeLocalCheckpoints,
} from '../storage/index.js';

/** A stopped namenode that has become the only member of its group. */
export interface SoleMember extends ForceNewClusterResult {
  /**
   * The file of the cluster secret. A missing secret is regenerated in the root group, and must be copied to the
   * others.
   */
  readonly secret: { readonly path: string; readonly is: 'kept' | 'new' | 'missing' };
}

/** Where the new log begins. */
export interface NewRaftLogOptions {
  readonly disk: Disk;
  /** The first name directory. */
  readonly directory: string;
  readonly checkpoint: StoredCheckpoint | undefined;
  /** See `ForceNewClusterOptions.discardFrom`. */
  readonly discardFrom?: LogIndex | undefined;
  /** See `ForceNewClusterOptions.isMigration`. */
  readonly isMigration?: true;
  /** The first command of the new log. */
  readonly safeMode: CommandMessage<typeof CommandKind.SET_SAFE_MODE>;
}

/**
 * Writes the journal with which the namenode of this configuration continues as the only member; see `forceNewCluster`.
 */
export async function becomeSoleMember(
  config: Config,
  { clock, random, log }: OfflineCommandEnv,
  { disk, directory, checkpoint, discardFrom, isMigration, safeMode }: NewRaftLogOptions,
): Promise<SoleMember> {
  const { node, additional } = nodeConfigOf(config);
  const header = { timeMs: clock.nowMs(), user: '', groups: [], superuser: true, callId: -1 };
  const command = new LogCommandEncoder().encode(CommandKind.SET_SAFE_MODE, header, safeMode);
  const journal = { disk, directory: join(directory, JOURNAL_DIRECTORY_NAME), clock, random: random.fork('restore') };
  if (discardFrom !== undefined && discardFrom <= localCheckpointIndex(disk, directory))
    await removeLocalCheckpoints(disk, directory);
  const forced = await new Promise<ForceNewClusterResult>((resolve, reject) => {
    forceNewCluster(
      journal,
      { node, command, checkpoint, discardFrom, isMigration, backupMs: safeMode.restore?.backupMs },
      (result) => (result instanceof Error ? reject(result) : resolve(result)),
    );
  });
  // The operator has chosen this state, whatever the other members thought of it.
  new IntegrityHistoryFile(directory, log).update({ rejectedBy: undefined, mismatches: [] });
  const path = clusterSecretPath(config, directory);
  const is = disk.exists(path) ? 'kept' : additional === undefined ? 'new' : 'missing';
  if (is === 'new') openClusterSecret(config, directory, true);
  return { ...forced, secret: { path, is } };
}
