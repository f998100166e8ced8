import type { FileStatus } from '@rfs/client/dfs';
import { REPLICATION_EC_POLICY } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import { type MirroredAttributes, setAttributes } from './attributes.js';
import type { ClusterDirectory } from './cluster-directory.js';
import { joinPath, STAGING_DIRECTORY } from './paths.js';
import { controlFilePath } from './state.js';

const MODE = 0o700;

/** Creates the staging directory if it is missing. Only its owner may enter it, and it passes on no default ACL. */
export async function createStagingDirectory(target: ClusterDirectory): Promise<FileStatus> {
  const path = target.absolute(STAGING_DIRECTORY);
  await target.client.mkdirs(path, MODE, false);
  const status = await target.existing(STAGING_DIRECTORY);
  if (status.hasAcl) await target.client.attributes.removeAcl(path);
  return status;
}

/**
 * Like `createStagingDirectory`, but replaces a directory that this process's user does not own. Anyone with write access to the
 * target's root could create one, and then read or replace staged files.
 */
export async function claimStagingDirectory(target: ClusterDirectory): Promise<FileStatus> {
  const owner = await ownName(target);
  const isOwn = (status: FileStatus): boolean => status.kind === 'directory' && status.owner === owner;
  const found = await target.status(STAGING_DIRECTORY);
  if (found !== undefined && !(isOwn(found) && found.mode === MODE)) await target.client.delete(found.path, true);
  const status = await createStagingDirectory(target);
  if (isOwn(status)) return status;
  throw refusalError('IOException', `${status.owner} created ${status.path}, a path that is reserved for the mirror`);
}

/** The name that the target's namenode gives this process's user. With Kerberos or a token, the client cannot be sure of it. */
async function ownName(target: ClusterDirectory): Promise<string | undefined> {
  const probe = controlFilePath(target, 'owner-probe');
  await target.client.delete(probe, true);
  await target.client.mkdirs(probe, MODE, false);
  return (await target.client.getFileInfo(probe))?.owner;
}

/**
 * Tries the attributes on an empty entry, so that the target rejects them before the commit point, after which every
 * step must succeed.
 */
export async function probeTargetAcceptsAttributes(
  target: ClusterDirectory,
  like: FileStatus,
  attributes: MirroredAttributes,
): Promise<void> {
  const { client } = target;
  const probe = joinPath(STAGING_DIRECTORY, `${like.fileId}.probe`);
  const path = target.absolute(probe);
  await client.delete(path, true);
  if (like.kind === 'directory') await client.mkdirs(path, MODE, false);
  else await (await client.create(path, { createParent: false, ecPolicyName: REPLICATION_EC_POLICY.name })).close();
  await setAttributes(client, await target.existing(probe), attributes);
}
