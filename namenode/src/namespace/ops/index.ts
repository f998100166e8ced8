import type { Codec } from '@rfs/base/bytes';
import { NewerRelease } from '@rfs/base/failure';
import type { CommandKind } from '../../generated/command.js';
import type { Command } from '../commands/command.js';
import type { Refusal } from '../refusal.js';
import { NEWEST_VERSION } from '../rows/versions.js';
import { accessPolicyCommands } from './access-policies.js';
import { accessTimeCommands } from './attributes/access-times.js';
import { aclCommands } from './attributes/change-acl.js';
import { xattrCommands } from './attributes/change-xattr.js';
import { ownerAndTimesCommands } from './attributes/owner-and-times.js';
import { quotaCommands } from './attributes/set-quota.js';
import { replicationCommands } from './attributes/set-replication.js';
import { storagePolicyCommands } from './attributes/set-storage-policy.js';
import { bootstrapCommands } from './bootstrap.js';
import { cacheDirectiveCommands } from './caching/directives.js';
import { cachePoolCommands } from './caching/pools.js';
import { reencryptionCommands } from './encryption/reencryption.js';
import { zoneCommands } from './encryption/zones.js';
import { ecPolicyCommands } from './erasure-coding/policies.js';
import { swapBlocksCommands } from './erasure-coding/swap-blocks.js';
import { importCommands } from './federation/import.js';
import { installCommands } from './federation/install.js';
import { prepareCommands } from './federation/prepare.js';
import { abandonBlockCommands } from './files/abandon-block.js';
import { addBlockCommands } from './files/add-block.js';
import { appendCommands } from './files/append.js';
import { synchronizationCommands } from './files/commit-synchronization.js';
import { completeCommands } from './files/complete.js';
import { concatCommands } from './files/concat.js';
import { createCommands } from './files/create.js';
import { fsyncCommands } from './files/fsync.js';
import { pipelineCommands } from './files/pipeline.js';
import { publishCommands } from './files/publish.js';
import { releaseLeaseCommands } from './files/release-lease.js';
import { truncateCommands } from './files/truncate.js';
import { knownStorageCommands } from './known-storages.js';
import { s3KeyCommands } from './s3-keys.js';
import { snapshotCommands } from './snapshots/commands.js';
import { tokenCommands } from './tokens.js';
import { symlinkCommands } from './tree/create-symlink.js';
import { deleteCommands } from './tree/delete.js';
import { mkdirsCommands } from './tree/mkdirs.js';
import { purgeCommands } from './tree/purge.js';
import { renameCommands } from './tree/rename.js';
import { rename2Commands } from './tree/rename2.js';
import { undeleteCommands } from './tree/undelete.js';
import { trialCommands } from './trial.js';

/** The declarations of all commands. A kind of command.proto that is missing here does not compile. */
const commands = {
  ...accessPolicyCommands,
  ...accessTimeCommands,
  ...aclCommands,
  ...xattrCommands,
  ...ownerAndTimesCommands,
  ...quotaCommands,
  ...replicationCommands,
  ...storagePolicyCommands,
  ...bootstrapCommands,
  ...cacheDirectiveCommands,
  ...cachePoolCommands,
  ...reencryptionCommands,
  ...zoneCommands,
  ...ecPolicyCommands,
  ...swapBlocksCommands,
  ...importCommands,
  ...installCommands,
  ...prepareCommands,
  ...abandonBlockCommands,
  ...addBlockCommands,
  ...appendCommands,
  ...synchronizationCommands,
  ...completeCommands,
  ...concatCommands,
  ...createCommands,
  ...fsyncCommands,
  ...pipelineCommands,
  ...publishCommands,
  ...releaseLeaseCommands,
  ...truncateCommands,
  ...knownStorageCommands,
  ...s3KeyCommands,
  ...snapshotCommands,
  ...tokenCommands,
  ...trialCommands,
  ...symlinkCommands,
  ...deleteCommands,
  ...mkdirsCommands,
  ...purgeCommands,
  ...renameCommands,
  ...rename2Commands,
  ...undeleteCommands,
} satisfies Record<CommandKind, unknown>;

/** The message type of a kind of command. */
export type CommandMessage<K extends CommandKind> = MessageOf<(typeof commands)[K]['codec']>;
type MessageOf<C> = C extends Codec<infer Message> ? Message : never;

/** What applying a kind of command returns, unless the command is refused. */
export type CommandResult<K extends CommandKind> = Exclude<ReturnType<(typeof commands)[K]['apply']>, Refusal>;

/** Throws NewerRelease for a kind that this release does not have. */
export function commandOf(kind: CommandKind): Command {
  const command = commands[kind] as Command | undefined;
  if (command === undefined)
    throw new NewerRelease(`The log has a command of the unknown kind ${kind}`, NEWEST_VERSION);
  return command;
}

/**
 * Refuses a command with a number outside its range. This is checked for every sender before a command is proposed,
 * and again when it is applied, because another program may have written the log.
 */
export function checkRanges<K extends CommandKind>(kind: K, message: CommandMessage<K>): Refusal | undefined {
  return commandOf(kind).ranges(message);
}
