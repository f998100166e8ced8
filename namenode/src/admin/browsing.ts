import { type Failure, isFailure } from '@rfs/base/failure';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { type Callers, treeFor } from '../clients/index.js';
import {
  Access,
  type Caller,
  type ExplainedAccess,
  explainAccess,
  getAccess,
  getFileInfo,
  listOpenFiles,
} from '../namespace/index.js';
import { withRows } from '../runtime/index.js';
import { findKnown, type UsageDeps } from './usage.js';

/** What a caller may do with a path, by policies, its mode and its ACL. */
export interface Rights {
  readonly read: boolean;
  readonly write: boolean;
  readonly execute: boolean;
  /** dfs.permissions.allow.owner.set.quota */
  readonly ownersSetQuota: boolean;
}

/** The caller's rights on a path. Unlike `checkAccess`, the query is not an access attempt, so it is not audited. */
export function readRights(
  deps: UsageDeps,
  caller: Caller,
  path: string,
  done: (found: Rights | Failure) => void,
): void {
  const read = (): void => {
    const tree = treeFor(deps, path);
    const probing = caller.unaudited();
    const reached = getFileInfo(tree, probing, path) ?? failure('FileNotFoundException', `Path not found: ${path}`);
    const may = (access: Access): boolean => getAccess(tree, probing, path, access) === true;
    const { ownersSetQuota } = deps.machine.limits;
    if (isFailure(reached)) done(reached);
    else done({ read: may(Access.READ), write: may(Access.WRITE), execute: may(Access.EXECUTE), ownersSetQuota });
  };
  withRows(deps.machine.misses, read, { fail: done });
}

export interface OpenFiles {
  /** As in HDFS, only superusers learn which client writes a file. */
  readonly files: readonly { readonly path: string; readonly client: string | null; readonly machine: string | null }[];
  /** False if the cluster has more open files than were examined. */
  readonly complete: boolean;
}

const MAX_OPEN_FILES = 1000;

/** The files at or below a path that are open for writing and visible to the caller. */
export function findOpenFiles(
  deps: UsageDeps,
  caller: Caller,
  below: string,
  done: (found: OpenFiles | Failure) => void,
): void {
  const prefix = below.replace(/\/*$/, '/');
  const find = (): void => {
    const open = listOpenFiles(deps.machine.tree, deps.machine.leases, MAX_OPEN_FILES);
    const paths = open.map(({ path }) => path).filter((path) => `${path}/`.startsWith(prefix));
    findKnown(deps, caller, paths, (known) => {
      if (isFailure(known)) return done(known);
      const files = open
        .filter(({ path }) => known.has(path))
        .map(({ path, holder, clientMachine }) =>
          caller.superuserByRight
            ? { path, client: holder, machine: clientMachine }
            : { path, client: null, machine: null },
        );
      done({ files, complete: open.length < MAX_OPEN_FILES });
    });
  };
  withRows(deps.machine.misses, find, { fail: done });
}

export interface AccessQuery {
  readonly user: string;
  readonly path: string;
  /** The IP address from which the user would call. */
  readonly address: string;
}

export interface UserAccess {
  readonly groups: string[];
  readonly actions: ExplainedAccess[];
}

/** What a user may do at a path, and why. Only superusers may query the access of other users. */
export function readAccess(
  deps: UsageDeps & { readonly callers: Callers },
  requester: Caller,
  { user, path, address }: AccessQuery,
  done: (found: UserAccess | Failure) => void,
): void {
  const explain = (caller: Caller): void => {
    const actions = explainAccess(treeFor(deps, path), caller.unaudited(), path);
    done(isFailure(actions) ? actions : { groups: [...caller.groups], actions });
  };
  const found = (caller: Caller | Failure): void =>
    isFailure(caller) ? done(caller) : withRows(deps.machine.misses, () => explain(caller), { fail: done });
  if (
    user === requester.user &&
    (requester.superuser || address === requester.call.address || requester.call.address === '')
  )
    found(requester);
  else if (!requester.superuserByRight) done(superuserRefusal(requester.user));
  else deps.callers.resolveIdentity({ user, clientAddress: address }, 'access', found);
}
