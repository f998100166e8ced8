import type { PathAccessRights } from '@rfs/namenode/admin';
import { currentUser, type FileStatus, getFileStatus, getJson, superuserRequiredReason } from '../api/index.js';
import { isInSnapshot } from './paths.js';
import { useRequest } from './use-request.js';

/** For each operation on a path, the reason why it is denied; undefined if it is allowed or not yet known. */
export interface DeniedOperations {
  readonly read?: string | undefined;
  /** To change its attributes, such as the replication. */
  readonly write?: string | undefined;
  /** To create an entry in a directory. */
  readonly create?: string | undefined;
  /** To change its mode or ACL, and to take snapshots. */
  readonly own?: string | undefined;
  readonly administer?: string | undefined;
  readonly setQuota?: string | undefined;
  /** To delete, rename or move entries of a directory. */
  remove(entries: readonly FileStatus[]): string | undefined;
}

const STICKY = 0o1000;
const NONE: DeniedOperations = { remove: () => undefined };
const READ_ONLY = 'A snapshot cannot be changed.';
const IN_SNAPSHOT: DeniedOperations = {
  write: READ_ONLY,
  create: READ_ONLY,
  own: READ_ONLY,
  administer: READ_ONLY,
  setQuota: READ_ONLY,
  remove: () => READ_ONLY,
};

/**
 * The operations that the user may not perform on a path. They only disable controls: the namenode checks every call.
 * @param version the permissions are fetched again when this changes
 */
export function useDeniedOperations(path: string, version: unknown): DeniedOperations {
  const now = currentUser.value;
  const { value = NONE } = useRequest(async () => {
    if (isInSnapshot(path)) return IN_SNAPSHOT;
    if (now === undefined || now.superuser) return NONE;
    const [rights, status] = await Promise.all([
      getJson<PathAccessRights>(`/rights?${new URLSearchParams({ path })}`),
      getFileStatus(path),
    ]);
    return refusalsOf(path, status, rights, now.user);
  }, [path, now, version]);
  return value;
}

function refusalsOf(path: string, status: FileStatus, rights: PathAccessRights, user: string): DeniedOperations {
  const unless = (allowed: boolean, what: string) => (allowed ? undefined : `${what} You are ${user}.`);
  const isOwner = status.owner === user;
  const create = unless(rights.write && rights.execute, `You do not have write permission on ${path}.`);
  const isSticky = (Number.parseInt(status.permission, 8) & STICKY) !== 0 && !isOwner;
  return {
    read: unless(rights.read, `You do not have read permission on ${path}.`),
    write: unless(rights.write, `You do not have write permission on ${path}.`),
    create,
    own: unless(isOwner, `Only the owner, ${status.owner}, may change this.`),
    administer: superuserRequiredReason(),
    setQuota: rights.ownersSetQuota ? undefined : superuserRequiredReason(),
    remove: (entries) =>
      create ??
      unless(!isSticky || entries.every(({ owner }) => owner === user), `In ${path}, only owners may delete or move.`),
  };
}
