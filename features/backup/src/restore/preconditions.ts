// What a restore checks before it writes anything. Each function throws StartRefused.

import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { diskSpace } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { inspectJournal, JournalCorruption } from '@rfs/namenode/consensus/journal';
import { describeAllMembers } from '@rfs/namenode/consensus/peers';
import { readJournalRoster } from '@rfs/namenode/consensus/replicator';
import type { OfflineCommandEnv } from '@rfs/namenode/environment';
import { nodeConfigOf } from '@rfs/namenode/environment';
import type { BackupHeader } from '@rfs/namenode/generated/backup';
import { FILES_REPLACED_BY_RESTORE, readStoreClusterId } from '@rfs/namenode/offline';
import { clusterSecretPath, JOURNAL_DIRECTORY_NAME, openClusterSecret, RESTORING_MARKER } from '@rfs/namenode/storage';
import type { RemoteStoreEngine } from '@rfs/namenode/store';
import { RpcClientIdentity } from '@rfs/protocol/rpc';

/** LMDB maps its lock file into memory. Without room for that, the process ends with SIGBUS and no message. */
const MIN_FREE_BYTES = 1 << 20;

/** What is to be restored. */
interface Wanted {
  /** See `raftGroupIdOf`. */
  readonly clusterId: string;
  readonly file: string;
  readonly overwrites: boolean;
}

/** The number of the nameservice in a backup that the namenode of this configuration belongs to. */
export function findNameserviceInBackup({ nameservices }: BackupHeader, config: Config, file: string): number {
  if (config.get(options.isSpare)) throw new StartRefused('a spare belongs to no group. Run this on a namenode');
  const { additional } = nodeConfigOf(config);
  const own = config.get(options.nameserviceId);
  const number = nameservices.findIndex(({ name }, at) => at !== ROOT_GROUP && name === own);
  if (additional === undefined && number < 0) return ROOT_GROUP;
  if (additional !== undefined && number >= 0) return number;
  const names = nameservices.slice(1).map(({ name }) => name);
  throw new StartRefused(
    additional === undefined
      ? `${own} is not the root group in ${file}. Set ${options.federationRoot.key} to the addresses of the root group`
      : `${file} has no nameservice ${own}. Besides the root group it has ${names.join(', ') || 'none'}. Correct ` +
          `${options.nameserviceId.key}, or use another backup`,
  );
}

/** Refuses the restore if one of the configured members is a leader, because the Raft group is then not lost. */
export async function requireNoLiveLeader(
  config: Config,
  { clock, disk, random, user }: OfflineCommandEnv,
  directory: string,
): Promise<void> {
  // Members respond only to a node that has their cluster secret.
  if (!disk.exists(clusterSecretPath(config, directory))) return;
  const secret = openClusterSecret(config, directory, false);
  const caller = { user, secret, identity: new RpcClientIdentity(random.fork('members')), clock };
  const others = await describeAllMembers(caller, nodeConfigOf(config).contacts);
  const leader = others.find(({ response }) => !isFailure(response) && response.leading);
  if (leader === undefined) return;
  throw new StartRefused(
    `the group is running, with its leader at ${leader.address}, and a second group would use the same ` +
      'datanodes. Start this namenode normally, or stop the others first',
  );
}

/** The remains of an interrupted restore do not count as a file system. */
export function checkRestoreDirectory(disk: Disk, directory: string, wanted: Wanted): void {
  const names = disk.list(directory);
  if (names.includes(RESTORING_MARKER) || !names.some((name) => FILES_REPLACED_BY_RESTORE.test(name))) return;
  checkReplaceable(directory, clusterOfJournal(disk, join(directory, JOURNAL_DIRECTORY_NAME)), wanted);
}

export async function checkRestoreRemoteStore(engine: RemoteStoreEngine, wanted: Wanted): Promise<void> {
  const found = await readStoreClusterId(engine);
  if (found !== undefined) checkReplaceable('the remote store', found, wanted);
}

/** @param found the cluster that the destination currently contains; undefined if that cannot be determined */
function checkReplaceable(place: string, found: string | undefined, { clusterId, file, overwrites }: Wanted): void {
  if (found !== undefined && found !== clusterId) {
    throw new StartRefused(
      `${file} is a backup of cluster ${clusterId}, but ${place} contains cluster ${found}. Use another backup, or an empty location`,
    );
  }
  if (overwrites) return;
  throw new StartRefused(
    `${place} contains a file system, or the remains of one, which may be newer than ${file}. To recover from ` +
      'it, run "rfs restore --in-place". To delete it, add --overwrite',
  );
}

/** The cluster ID in the journal. Undefined if the journal is empty or damaged. */
function clusterOfJournal(disk: Disk, directory: string): string | undefined {
  try {
    const journal = inspectJournal(disk, directory);
    return (journal && readJournalRoster(journal)?.clusterId) || undefined;
  } catch (error) {
    if (error instanceof JournalCorruption) return undefined;
    throw error;
  }
}

/** Throws StartRefused if the disk of a name directory has no room even for an empty store. */
export async function requireFreeDiskSpace(directory: string): Promise<void> {
  const { availableBytes } = await diskSpace(directory);
  if (availableBytes < MIN_FREE_BYTES)
    throw new StartRefused(`The disk of ${directory} is full. Free some space, and run this command again`);
}
