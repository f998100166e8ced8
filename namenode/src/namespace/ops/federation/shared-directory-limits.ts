import { failure } from '@rfs/protocol/exceptions';
import type { DecideCommand } from '../../../generated/mounts.js';
import { aclAndXAttrBytesOf } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import type { Directory } from '../../inodes/inode.js';
import {
  type FederationSharedDirectory,
  type FederationState,
  MAX_SHARED_DIRECTORIES,
} from '../../mounts/federation.js';
import type { Refusal } from '../../refusal.js';
import { inodeIdOfTransferRecord } from '../../subtree-transfer/inode-records.js';

/**
 * The maximum number of shared directories that one unprivileged user's calls may create. All unprivileged users
 * together get half of the overall limit.
 */
const MAX_DIRECTORIES_OF_USER = 64;
/**
 * The bytes of ACLs and extended attributes that each shared directory may have, regardless of the other directories.
 */
const ALLOWANCE_BYTES = 4096;
/**
 * The additional bytes that superusers may use, for all directories together. All attributes are copied in one log
 * entry.
 */
const RESERVE_BYTES = 1 << 20;

/** Refuses a decision whose newly shared directories exceed a limit. */
export function checkSharedDirectoryLimits(
  { view }: NamespaceOpContext,
  before: FederationState,
  { table, directories }: DecideCommand,
): Refusal | undefined {
  const [first] = directories;
  if (first === undefined) return undefined;
  const all = table.directories;
  const user = all.find(({ id }) => id === inodeIdOfTransferRecord(first))?.sharedBy;
  const limit = user === undefined ? MAX_SHARED_DIRECTORIES : MAX_SHARED_DIRECTORIES / 2;
  const what = 'mount points and directories above them';
  if (user !== undefined && all.filter(({ sharedBy }) => sharedBy === user).length > MAX_DIRECTORIES_OF_USER) {
    const next = 'Empty the trash, or keep mount points in fewer directories';
    return failure('IOException', `The calls of ${user} may cause at most ${MAX_DIRECTORIES_OF_USER} ${what}. ${next}`);
  }
  if (all.length > limit)
    return failure('IOException', `A federation has at most ${limit} ${what}. Merge some with "rfs federation merge"`);
  const sizes = directories.map(({ inode }) => (inode?.acl?.length ?? 0) + (inode?.xattrs?.length ?? 0));
  const large = directories[sizes.findIndex((bytes) => bytes > ALLOWANCE_BYTES)];
  if (large === undefined) return undefined;
  return user === undefined ? checkReserve(view, before, sizes) : beyondAllowance(large.name);
}

/**
 * Checks whether a shared directory may get up to `moreBytes` of additional attributes. Unprivileged users may use only
 * the directory's own allowance.
 */
export function checkSharedAttributeLimit(
  { view, caller }: NamespaceOpContext,
  federation: FederationState,
  { id, path }: FederationSharedDirectory,
  moreBytes: number,
): Refusal | undefined {
  const bytes = aclAndXAttrBytesOf(view, view.tree.byId(id) as Directory) + moreBytes;
  if (bytes <= ALLOWANCE_BYTES) return undefined;
  return caller.superuserByRight
    ? checkReserve(view, federation, [ALLOWANCE_BYTES + moreBytes])
    : beyondAllowance(path);
}

/** Checks the superusers' reserve. `more` has the attribute sizes of additional directories. */
function checkReserve(
  view: NamespaceBatchView,
  { shared }: FederationState,
  more: readonly number[],
): Refusal | undefined {
  const sizes = [...shared.keys()].map((id) => aclAndXAttrBytesOf(view, view.tree.byId(id) as Directory));
  const used = [...sizes, ...more].reduce((sum, bytes) => sum + Math.max(0, bytes - ALLOWANCE_BYTES), 0);
  if (used <= RESERVE_BYTES) return undefined;
  const limit = `${RESERVE_BYTES} bytes of ACLs and extended attributes beyond ${ALLOWANCE_BYTES} each`;
  return failure('IOException', `Mount points and the directories above them have more than ${limit}. Remove some`);
}

function beyondAllowance(directory: string): Refusal {
  const limit = `${ALLOWANCE_BYTES} bytes of ACLs and extended attributes`;
  return failure(
    'IOException',
    `A mount point or a directory above one has at most ${limit}, and ${directory} would have more. Remove some, or ask a superuser`,
  );
}
