import { join } from 'node:path';
import type { Config } from '@rfs/base/config';
import type { Disk } from '@rfs/base/env';
import { type ForcedCluster, forceNewCluster, type StoredCheckpoint } from '../../consensus/replicator/index.js';
import { CommandEncoder, CommandKind, type CommandMessage } from '../../namespace/index.js';
import type { OfflineEnv } from '../env.js';
import { nodeConfigOf } from '../node-config.js';
import { openSecret, secretPath } from '../secret.js';
import { JOURNAL } from '../storage/directories/files.js';
import { HistoryFile } from '../storage/history-file.js';

/** A stopped namenode that has become the only member of its group. */
export interface SoleMember extends ForcedCluster {
  /**
   * The file of the cluster secret. A missing secret is regenerated in the root group, and must be copied to the
   * others.
   */
  readonly secret: { readonly path: string; readonly is: 'kept' | 'new' | 'missing' };
}

/** Where the new log begins. */
export interface NewLog {
  readonly disk: Disk;
  /** The first name directory. */
  readonly directory: string;
  readonly checkpoint: StoredCheckpoint | undefined;
  /** The first command of the new log. */
  readonly safeMode: CommandMessage<typeof CommandKind.SET_SAFE_MODE>;
}

/**
 * Writes the journal with which the namenode of this configuration continues as the only member; see `forceNewCluster`.
 */
export async function becomeSoleMember(
  config: Config,
  { clock, random, log }: OfflineEnv,
  { disk, directory, checkpoint, safeMode }: NewLog,
): Promise<SoleMember> {
  const { node, additional } = nodeConfigOf(config);
  const header = { timeMs: clock.nowMs(), user: '', groups: [], superuser: true, callId: -1 };
  const command = new CommandEncoder().encode(CommandKind.SET_SAFE_MODE, header, safeMode);
  const journal = { disk, directory: join(directory, JOURNAL), clock, random: random.fork('restore') };
  const forced = await new Promise<ForcedCluster>((resolve, reject) => {
    forceNewCluster(journal, { node, command, checkpoint, backupMs: safeMode.restore?.backupMs }, (result) =>
      result instanceof Error ? reject(result) : resolve(result),
    );
  });
  // The operator has chosen this state, whatever the other members thought of it.
  new HistoryFile(directory, log).update({ rejectedBy: undefined, mismatches: [] });
  const path = secretPath(config, directory);
  const is = disk.exists(path) ? 'kept' : additional === undefined ? 'new' : 'missing';
  if (is === 'new') openSecret(config, directory, true);
  return { ...forced, secret: { path, is } };
}
